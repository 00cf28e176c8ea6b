package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.env.Counter;
import java.util.HashMap;
import org.junit.jupiter.api.Test;

final class CacheTableTest {
  private static final long ROOM_FOR_THREE = 35_000;
  private static final ByteString KEY = ByteString.of("k");

  private final CacheTable table = new CacheTable(new HashMap<>());
  private final CacheTable.Lease lease = new CacheTable.Lease(new Counter());

  private CacheTable.Entry add(String id, String key) {
    var entry =
        new CacheTable.Entry(lease, ByteString.of(id), ByteString.of(key), new byte[10_000], 100);
    table.add(entry, ROOM_FOR_THREE);
    return entry;
  }

  @Test
  void anEntryNeedsItsLeaseAndItsLifetime() {
    CacheTable.Entry entry = add("a", "k");
    lease.endMs = 50;
    assertThat(entry.isValidAt(50)).isFalse();
    lease.endMs = 200;
    assertThat(entry.isValidAt(99)).isTrue();
    assertThat(entry.isValidAt(100)).isFalse();
  }

  @Test
  void anInvalidationEndsEveryCopyThatAReaderMayHold() {
    lease.endMs = 200;
    CacheTable.Entry[] copies = {add("a", "k"), add("a", "k"), add("b", "k")};
    CacheTable.Entry other = add("c", "other");
    table.invalidate(KEY, 0);
    assertThat(copies).noneMatch(each -> each.isValidAt(0) || table.get(each.id) != null);
    assertThat(other.isValidAt(0)).isTrue();
    assertThat(lease.entries).isOne();
  }

  @Test
  void aFullTableRefusesNewEntriesAndShrinksFromTheOldest() {
    CacheTable.Entry oldest = add("a", "k");
    add("b", "k");
    add("c", "k");
    assertThat(table.get(add("d", "k").id)).isNull();
    table.trim(0, table.bytes() - 1);
    assertThat(table.get(oldest.id)).isNull();
    assertThat(lease.entries).isEqualTo(2);
    table.trim(100, ROOM_FOR_THREE);
    assertThat(table.bytes()).isZero().isEqualTo(lease.bytes);
  }

  @Test
  void onlyAKeyWithTooFewHitsBetweenWritesIsRefusedForAWhile() {
    int bucket = CachedRead.bucket(KEY.array());
    rewriteAfterHits(CacheTable.BREAK_EVEN_HITS);
    assertThat(table.admits(bucket, 0)).isTrue();
    rewriteAfterHits(CacheTable.BREAK_EVEN_HITS - 1);
    assertThat(table.admits(bucket, 0)).isFalse();
    assertThat(table.admits(bucket, 60_000)).isTrue();
  }

  private void rewriteAfterHits(int hits) {
    for (int round = 0; round < 200; round++) {
      CacheTable.Entry entry = add("a", "k");
      for (int i = 0; i < hits; i++) {
        entry.countHit();
      }
      table.invalidate(KEY, 0);
    }
  }
}
