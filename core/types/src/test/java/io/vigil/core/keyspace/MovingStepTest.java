package io.vigil.core.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.config.Settings;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.BigBytes;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import io.vigil.core.type.hash.HashValues;
import io.vigil.core.type.zset.ZsetValues;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Moving the elements of a big collection together, and its end, keep nobody waiting. */
class MovingStepTest {
  private static final int ELEMENTS = 120_000;
  private static final int STEP_UNITS = 4096;

  /** A moved element is worth at least four units, and a step may end a few buckets late. */
  private static final int MOST_MOVED = STEP_UNITS / 4 + 200;

  /** The largest block that the table itself gives back at once. */
  private static final int SEGMENT_BYTES = 68 * 64;

  private final Keyspace keyspace =
      new Keyspace(
          new Settings(new ManualEnv()),
          BuiltinTypes.ALL.valueTypes(),
          new Keyspace.Options(1, 3, Long.MAX_VALUE, false));
  private final Database database = keyspace.database(0);
  private final byte[] key = bytes("big");

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  static List<ValueType> tableTypes() {
    return List.of(HashValues.TYPE, ZsetValues.TYPE);
  }

  private void put(ValueType type, byte[] element, int number) {
    long record = database.peek(key, 0, key.length);
    if (type == ZsetValues.TYPE) {
      long at = record == 0 ? ZsetValues.of(database).create(Arguments.of(key), 0) : record;
      ZsetValues.of(database).put(at, element, 0, element.length, number, Double.NaN);
    } else {
      long at = record == 0 ? HashValues.of(database).create(Arguments.of(key), 0) : record;
      HashValues.of(database).put(at, element, 0, element.length, element, 0, element.length);
    }
  }

  private void remove(ValueType type, byte[] element) {
    long record = database.peek(key, 0, key.length);
    if (type == ZsetValues.TYPE) {
      ZsetValues.of(database).remove(record, element, 0, element.length);
    } else {
      HashValues.of(database).remove(record, element, 0, element.length);
    }
  }

  private Set<Long> addresses() {
    Set<Long> addresses = new HashSet<>();
    long record = database.peek(key, 0, key.length);
    ElementTable table = (ElementTable) CollectionHandler.structure(database.records(), record);
    table.forEach(addresses::add);
    return addresses;
  }

  @ParameterizedTest
  @MethodSource("tableTypes")
  void aStepMovesFewElements(ValueType type) {
    for (int i = 0; i < ELEMENTS; i++) {
      put(type, bytes("element:" + i), i);
    }
    for (int i = 0; i < ELEMENTS; i++) {
      if (i % 12 != 0) {
        remove(type, bytes("element:" + i));
      }
    }
    assertThat(keyspace.isMovingDue()).isTrue();
    int moved = 0;
    Set<Long> before = addresses();
    while (keyspace.isMovingDue()) {
      keyspace.moveStep(STEP_UNITS);
      Set<Long> after = addresses();
      before.removeAll(after);
      assertThat(before.size()).isLessThanOrEqualTo(MOST_MOVED);
      moved += before.size();
      before = after;
    }
    assertThat(moved).isGreaterThan(MOST_MOVED);
    keyspace.verify();
  }

  /** Of two strings that grew side by side one is gone: half of every slab is a hole. */
  @Test
  void aStepMovesFewChunksOfALongString() {
    byte[] other = bytes("other");
    byte[] chunk = new byte[BigBytes.CHUNK_BYTES];
    for (int i = 0; i < 2000; i++) {
      Arrays.fill(chunk, (byte) i);
      database.strings().append(key, 0, key.length, chunk, 0, chunk.length);
      database.strings().append(other, 0, other.length, chunk, 0, chunk.length);
    }
    byte[] value = database.strings().bytes(database.peek(key, 0, key.length));
    database.delete(other, 0, other.length);
    Allocator allocator = database.records().allocator;
    long holeBytes = allocator.holeBytes();
    while (keyspace.isMovingDue()) {
      long before = allocator.holeBytes();
      keyspace.moveStep(STEP_UNITS);
      assertThat(before - allocator.holeBytes()).isLessThan(4L * STEP_UNITS * 64);
    }
    assertThat(allocator.holeBytes()).isLessThan(holeBytes / 10);
    assertThat(database.strings().bytes(database.peek(key, 0, key.length))).isEqualTo(value);
    keyspace.verify();
  }

  /** Elements lie scattered over all memory: some hundred at once are a wait where that is slow. */
  @ParameterizedTest
  @MethodSource("tableTypes")
  void aStepGivesBackFewElements(ValueType type) {
    for (int i = 0; i < ELEMENTS; i++) {
      put(type, bytes("element:" + i), i);
    }
    long elementBytes = keyspace.usedBytes() / ELEMENTS;
    database.delete(key, 0, key.length);
    int steps = 0;
    while (keyspace.isReclaiming()) {
      long before = keyspace.usedBytes();
      keyspace.reclaimStep(32);
      assertThat(before - keyspace.usedBytes()).isLessThan(100 * elementBytes + SEGMENT_BYTES);
      steps++;
    }
    assertThat(steps).isGreaterThan(ELEMENTS / 100);
    keyspace.verify();
  }

  /** What is being given back leaves holes that no moving can fill. */
  @Test
  void nothingMovesWhileACollectionIsGivenBack() {
    for (int i = 0; i < ELEMENTS; i++) {
      put(HashValues.TYPE, bytes("element:" + i), i);
    }
    database.delete(key, 0, key.length);
    keyspace.reclaimStep(ELEMENTS * 3 / 4);
    assertThat(keyspace.isReclaiming()).isTrue();
    assertThat(keyspace.isMovingDue()).isFalse();
    assertThat(keyspace.moveStep(STEP_UNITS)).isZero();
  }
}
