package io.vigil.core.relay;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.ByteString;
import io.vigil.core.env.Counter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import org.junit.jupiter.api.Test;

final class CacheTableTest {
  private static final long ROOM_FOR_THREE = 35_000;
  private static final ByteString KEY = ByteString.of("k");

  private final CacheTable table = new CacheTable(HashMap::new);
  private final CacheAdmission admission = new CacheAdmission(new Counter(), 0);
  private final CacheTable.Lease lease =
      new CacheTable.Lease(new Counter()) {
        @Override
        void reportHits(CacheTable.Entry entry, long nowMs) {}
      };

  private CacheTable.Entry add(String id, String key) {
    var entry =
        new CacheTable.Entry(
            lease, ByteString.of(id), 0, ByteString.of(key), new byte[10_000], 100);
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
    table.invalidate(KEY);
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
  void visitsReachEveryEntryWhileOthersAreRemoved() {
    List<CacheTable.Entry> entries = List.of(add("a", "x"), add("b", "k"), add("c", "y"));
    List<CacheTable.Entry> visited = new ArrayList<>();
    table.visit(1, visited::add);
    table.invalidate(KEY);
    table.visit(5, visited::add);
    table.visit(1, visited::add);
    assertThat(visited).containsExactly(entries.get(0), entries.get(2), entries.get(0));
  }

  @Test
  void anEntryThatOutlivesThousandsIsStillFoundAndInvalidated() {
    for (int i = 0; i <= 5_000; i++) {
      ByteString id = ByteString.of("" + i);
      table.add(new CacheTable.Entry(lease, id, 0, id, new byte[1], i), Long.MAX_VALUE);
    }
    table.trim(4_999, Long.MAX_VALUE);
    ByteString last = ByteString.of("5000");
    assertThat(table.get(last)).isNotNull();
    assertThat(table.invalidate(last)).isZero();
    assertThat(table.get(last)).isNull();
    assertThat(table.bytes()).isZero();
  }

  @Test
  void onlyAKeyWithTooFewHitsBetweenWritesIsRefusedForAWhile() {
    rewriteAfterHits(CacheAdmission.BREAK_EVEN_HITS);
    assertThat(admission.admits(0, 0, false, 0, 0)).isTrue();
    rewriteAfterHits(CacheAdmission.BREAK_EVEN_HITS - 1);
    assertThat(admission.admits(0, 0, false, 0, 0)).isFalse();
    assertThat(admission.admits(0, 0, false, 0, 60_000)).isTrue();
  }

  private void rewriteAfterHits(int hits) {
    for (int round = 0; round < 200; round++) {
      CacheTable.Entry entry = add("a", "k");
      for (int i = 0; i < hits; i++) {
        entry.countHit(admission, true);
      }
      admission.invalidated(0, table.invalidate(KEY), 0);
    }
  }
}
