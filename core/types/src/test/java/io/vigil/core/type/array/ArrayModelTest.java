package io.vigil.core.type.array;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Rng;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.DisturbedSnapshot;
import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemStream;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Arrays behave like sorted maps of java.util, wherever their elements lie, and a snapshot gives
 * exactly what was there when it began.
 */
@Tag("extended")
class ArrayModelTest {
  private static final Arguments KEY = Arguments.of("a");

  private final Keyspace keyspace =
      new Keyspace(
          new Settings(new ManualEnv()),
          BuiltinTypes.ALL.valueTypes(),
          new Keyspace.Options(1, 7, Long.MAX_VALUE, true));
  private final Database database = keyspace.database(0);
  private final ArrayValues arrays = ArrayValues.of(database);
  private final TreeMap<Long, String> twin = new TreeMap<>(Long::compareUnsigned);
  private Rng rng;
  private long next;

  /** Where most elements lie: a test begins anew when this is changed. */
  private Supplier<Long> place;

  private long record() {
    return database.lookupWrite(KEY, 0);
  }

  private void begin(long seed) {
    rng = Rng.stream(seed, "arrays");
    place =
        switch ((int) (seed % 4)) {
          case 0 -> () -> (long) rng.nextInt(60);
          case 1 -> () -> (long) rng.nextInt(3000);
          case 2 -> () -> 5_000_000_000L + rng.nextInt(100_000) * 7L;
          default -> () -> Long.remainderUnsigned(rng.nextLong() >>> rng.nextInt(64), -1);
        };
  }

  private String value() {
    return switch (rng.nextInt(60)) {
      case 0 -> "L".repeat(rng.nextInt(40_000));
      case 1, 2, 3 -> Long.toString(rng.nextLong() >> rng.nextInt(60));
      case 4 -> "m".repeat(rng.nextInt(1500));
      default -> "v" + rng.nextInt(1000);
    };
  }

  private void set(long index) {
    byte[] value = value().getBytes(StandardCharsets.ISO_8859_1);
    long found = record();
    long record = found == 0 ? arrays.create(KEY, 0) : found;
    boolean isNew = arrays.set(record, index, value, 0, value.length);
    String before = twin.put(index, new String(value, StandardCharsets.ISO_8859_1));
    assertThat(isNew).isEqualTo(before == null);
  }

  private IndexRange range(boolean wide) {
    long one = place.get();
    return IndexRange.between(one, wide ? place.get() : one);
  }

  private void remove(IndexRange range) {
    long record = record();
    if (record == 0) {
      return;
    }
    Map<Long, String> gone = twin.subMap(range.least(), true, range.greatest(), true);
    assertThat(arrays.remove(record, range)).isEqualTo(gone.size());
    gone.clear();
    if (twin.isEmpty()) {
      assertThat(record()).isZero();
      next = 0;
    }
  }

  private void write() {
    switch (rng.nextInt(40)) {
      case 0 -> keyspace.moveStep(400);
      case 1 -> keyspace.reclaimStep(30);
      case 2 -> remove(range(rng.nextInt(8) == 0));
      case 3 -> copy();
      case 4, 5, 6, 7, 8 -> remove(range(false));
      case 9, 10 -> {
        long record = record();
        if (record != 0) {
          next = rng.nextLong() >>> rng.nextInt(64);
          arrays.setNext(record, next);
        }
      }
      case 11, 12, 13 -> {
        long from = place.get();
        for (int i = 0; i < 40 && from + i != -1; i++) {
          set(from + i);
        }
      }
      default -> set(place.get());
    }
  }

  /** The copy takes the place of the original. */
  private void copy() {
    if (record() != 0 && rng.nextInt(10) == 0) {
      byte[] key = {'a'};
      byte[] other = {'b'};
      database.keys().copy(key, database, other);
      database.delete(key, 0, 1);
      database.keys().rename(other, key);
    }
  }

  private static String text(Item item) {
    return new String(item.bytes(), StandardCharsets.ISO_8859_1);
  }

  private void compare() {
    database.verify();
    long record = record();
    assertThat(record == 0).isEqualTo(twin.isEmpty());
    if (record == 0) {
      return;
    }
    assertThat(arrays.count(record)).isEqualTo(twin.size());
    assertThat(arrays.length(record)).isEqualTo(twin.lastKey() + 1);
    assertThat(arrays.next(record)).isEqualTo(next);
    IndexRange asked = range(true);
    for (IndexRange range : new IndexRange[] {IndexRange.ALL, asked}) {
      for (boolean backwards : new boolean[] {false, true}) {
        TreeMap<Long, String> found = new TreeMap<>(Long::compareUnsigned);
        long[] last = {0};
        arrays.visit(
            record,
            new IndexRange(range.least(), range.greatest(), backwards),
            (index, element) -> {
              int order = Long.compareUnsigned(index, last[0]);
              assertThat(found.isEmpty() || (backwards ? order < 0 : order > 0)).isTrue();
              last[0] = index;
              found.put(index, text(element));
              return true;
            });
        assertThat(found).isEqualTo(twin.subMap(range.least(), true, range.greatest(), true));
      }
    }
    for (int i = 0; i < 20; i++) {
      long index = place.get();
      Item element = arrays.get(record, index);
      assertThat(element == null ? null : text(element)).isEqualTo(twin.get(index));
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void behavesAsASortedMap(long seed) {
    begin(seed);
    for (int i = 0; i < 4000; i++) {
      write();
      if (i % 100 == 0) {
        compare();
      }
    }
    compare();
    database.delete(KEY, 0);
    database.verify();
  }

  /** The parts of the array, as a snapshot frames them. */
  private byte[] parts() {
    ItemStream items = new ItemStream();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    arrays.tell(record(), items);
    while (!items.drain() || items.staged() > 0) {
      out.write(items.stage(), 0, items.staged());
      items.clearStage();
    }
    return out.toByteArray();
  }

  /** What {@link #parts} gives of a small array, from the bytes of its record. */
  private static byte[] partsOfSmall(ImageBuffer buffer) {
    ItemStream items = new ItemStream();
    ArrayValues.tellSmall(buffer.array(), buffer.valueOffset(), items);
    int countBytes = 16;
    return java.util.Arrays.copyOfRange(items.stage(), countBytes, items.staged());
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void aSnapshotIsOfTheMomentItBegan(long seed) {
    begin(seed);
    for (int round = 0; round < 8; round++) {
      for (int i = 0; i < 300; i++) {
        write();
      }
      set(0);
      byte[] expected = parts();
      boolean abandoned = round % 4 == 3;
      byte[] found =
          DisturbedSnapshot.read(
              keyspace, rng, abandoned, this::write, ArrayModelTest::partsOfSmall);
      if (!abandoned) {
        assertThat(found).isEqualTo(expected);
      }
      compare();
    }
  }

  /** What a run of elements is, told in the simplest way. */
  private TreeMap<Long, String> run(long last, long most) {
    long length = twin.lastKey() + 1;
    TreeMap<Long, String> backwards = new TreeMap<>();
    for (long at = last; backwards.size() < most && twin.containsKey(at); ) {
      backwards.put((long) backwards.size(), twin.get(at));
      at = at == 0 ? length - 1 : at - 1;
      if (at == last) {
        break;
      }
    }
    TreeMap<Long, String> run = new TreeMap<>(Long::compareUnsigned);
    backwards.forEach((index, text) -> run.put(backwards.size() - 1 - index, text));
    return run;
  }

  @ParameterizedTest
  @ValueSource(longs = {4, 8, 1})
  void keepsARunOfElements(long seed) {
    begin(seed);
    for (int i = 0; i < 200; i++) {
      int from = rng.nextInt(10);
      for (int j = rng.nextInt(i + 1); j >= 0; j--) {
        set(from + j);
      }
      remove(range(false));
      set(from);
      long last = Math.floorMod(place.get(), twin.lastKey() + 1);
      long most = 1 + rng.nextInt(400);
      Map<Long, String> kept = run(last, most);
      assertThat(arrays.keepRun(record(), last, most)).isEqualTo(kept.size());
      twin.clear();
      twin.putAll(kept);
      next = 0;
      byte[] value = {'x'};
      arrays.set(arrays.record(), kept.size(), value, 0, 1);
      twin.put((long) kept.size(), "x");
      compare();
    }
  }

  /** How far elements lie apart does not matter. */
  @Test
  void takesMemoryByItsElements() {
    byte[] value = {'x'};
    long before = database.contents().records.allocator.usedBytes();
    long record = arrays.create(KEY, 0);
    for (int i = 0; i < 10_000; i++) {
      arrays.set(record, i * 1_000_000_000_007L, value, 0, 1);
      record = arrays.record();
    }
    long sparse = database.contents().records.allocator.usedBytes() - before;
    assertThat(sparse).isLessThan(10_000 * 24);
    for (int i = 0; i < 10_000; i++) {
      arrays.remove(record, IndexRange.between(i * 1_000_000_000_007L, i * 1_000_000_000_007L));
      record = arrays.record();
    }
    assertThat(record).isZero();
    record = arrays.create(KEY, 0);
    for (int i = 0; i < 10_000; i++) {
      arrays.set(record, i, value, 0, 1);
      record = arrays.record();
    }
    keyspace.reclaimStep(Long.MAX_VALUE);
    long dense = database.contents().records.allocator.usedBytes() - before;
    assertThat(dense).isLessThan(10_000 * 9);
  }
}
