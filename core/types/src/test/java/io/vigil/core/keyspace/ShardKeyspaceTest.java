package io.vigil.core.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.KeySlot;
import io.vigil.core.config.Settings;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A keyspace of which one database is spread over shards. */
class ShardKeyspaceTest {
  private static final int SPREAD = 2;

  private final Keyspace keyspace = keyspace(1);
  private final Database spread = keyspace.database(SPREAD);

  private static Keyspace keyspace(long seed) {
    return new Keyspace(
        new Settings(new ManualEnv()),
        BuiltinTypes.ALL.valueTypes(),
        new Keyspace.Options(3, seed, Long.MAX_VALUE, true, true, SPREAD));
  }

  private static List<String> fill(Database database, String prefix, int count) {
    List<String> keys = IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    for (String key : keys) {
      byte[] bytes = Ascii.bytes(key);
      database.strings().set(bytes, 0, bytes.length, bytes, 0, 1, Database.NO_DEADLINE);
    }
    return keys;
  }

  private static int slot(String key) {
    return KeySlot.of(Ascii.bytes(key), 0, key.length());
  }

  private static BitSet slots(int from, int to) {
    BitSet slots = new BitSet();
    slots.set(from, to);
    return slots;
  }

  private static long scan(Database database, long cursor, List<String> found) {
    List<byte[]> keys = new ArrayList<>();
    long next = database.slotKeys().scanServed(cursor, 10, keys);
    keys.forEach(key -> found.add(new String(key, StandardCharsets.ISO_8859_1)));
    assertThat(next).isBetween(0L, (1L << 53) - 1);
    return next;
  }

  @Test
  void evictionGivesUpIfOnlyKeysThatAreBeingImportedHaveATtl() {
    keyspace.settings().evictionPolicy = EvictionPolicy.VOLATILE_LRU;
    fill(spread, "{kept}", 10);
    byte[] key = Ascii.bytes("imported");
    spread.strings().set(key, 0, key.length, key, 0, 1, Long.MAX_VALUE / 2);
    keyspace.unservedSlots(slots(slot("imported"), slot("imported") + 1));

    assertThat(IntStream.range(0, 200).mapToObj(i -> keyspace.evictor().evictOne()))
        .contains(Evictor.Outcome.NOTHING_LEFT)
        .doesNotContain(Evictor.Outcome.EVICTED);
  }

  @Test
  void slotsConcernOnlyTheSpreadDatabaseAlsoAfterASwap() {
    List<String> keys = fill(keyspace.database(0), "a", 500);
    fill(spread, "b", 300);
    keyspace.swap(0, SPREAD);
    long low = keys.stream().filter(key -> slot(key) < 5000).count();

    SnapshotCursor cursor = keyspace.openSnapshot(slots(0, 5000));
    assertThat(cursor.totalRecords()).isEqualTo(low);
    cursor.close();
    keyspace.unservedSlots(slots(5000, KeySlot.COUNT));
    assertThat(spread.slotKeys().servedSize()).isEqualTo(low);
    assertThat(keyspace.database(0).slotKeys().servedSize()).isEqualTo(300);
  }

  @Test
  void drawsTheOnlyServedKey() {
    fill(spread, "{many}", 20_000);
    fill(spread, "one", 1);
    keyspace.unservedSlots(slots(slot("many"), slot("many") + 1));
    assertThat(spread.keys().randomKey()).isEqualTo(Ascii.bytes("one0"));
  }

  @Test
  void aScanShowsEachServedKeyOnce() {
    List<String> keys = new ArrayList<>(fill(spread, "{large}", 30_000));
    keys.addAll(fill(spread, "small", 3000));
    keyspace.unservedSlots(slots(0, slot("large")));
    keys.removeIf(key -> slot(key) < slot("large"));

    List<String> found = new ArrayList<>();
    int steps = 0;
    for (long cursor = scan(spread, 0, found); cursor != 0; steps++) {
      cursor = scan(spread, cursor, found);
    }
    assertThat(found.stream().sorted().toList()).isEqualTo(keys.stream().sorted().toList());
    assertThat(steps).isGreaterThan(100);
  }

  @Test
  void aScanRepeatsNoKeyWhileALargeSlotShrinks() {
    List<String> keys = fill(spread, "{tag}", 10_000);
    List<String> found = new ArrayList<>();
    long cursor = scan(spread, 0, found);
    keys.stream().skip(100).forEach(key -> spread.delete(Ascii.bytes(key), 0, key.length()));
    while (cursor != 0) {
      cursor = scan(spread, cursor, found);
    }
    assertThat(found).containsAll(keys.subList(0, 100)).doesNotHaveDuplicates();
  }

  @Test
  void anotherNodeStartsTheSlotOver() {
    List<String> keys = fill(spread, "{tag}", 10_000);
    Database other = keyspace(2).database(SPREAD);
    fill(other, "{tag}", 10_000);

    List<String> found = new ArrayList<>();
    long cursor = 0;
    while (found.size() < 500) {
      cursor = scan(spread, cursor, found);
    }
    assertThat(found).hasSizeLessThan(5_000);
    while (cursor != 0) {
      cursor = scan(other, cursor, found);
    }
    assertThat(Set.copyOf(found)).hasSameSizeAs(keys);
  }

  @Test
  void aCursorBetweenOrdinarySlotsIsTheSameOnEveryNode() {
    List<String> keys = fill(spread, "{b}", 1024);
    fill(spread, "{a}", 1);
    List<String> found = new ArrayList<>();
    assertThat(scan(spread, 0, found)).isEqualTo(slot("a"));
    assertThat(found).hasSameSizeAs(keys);
  }
}
