package io.vigil.core.type.list;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.ListLimits;
import io.vigil.core.memory.Allocator;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LongListTest {
  private static final byte[] ELEMENT = new byte[100];
  private static final int PER_NODE = 77;

  private final Keyspace keyspace =
      new Keyspace(
          new Settings(new ManualEnv()),
          BuiltinTypes.ALL.valueTypes(),
          new Keyspace.Options(1, 7, Long.MAX_VALUE, false));
  private final Database database = keyspace.database(0);
  private final Allocator allocator = database.records().allocator;

  private void create() {
    Arguments key = Arguments.of("list");
    database.lookupWrite(key, 0);
    ListValues.of(database).create(key, 0);
  }

  /** Pushes so many elements; returns how often memory was asked for or given back. */
  private int push(boolean atHead, int elements) {
    int changes = 0;
    for (int i = 0; i < elements; i++) {
      long usedBytes = allocator.usedBytes();
      long record = database.lookupWrite(Arguments.of("list"), 0);
      ListValues.of(database).push(record, atHead, ELEMENT, 0, ELEMENT.length);
      changes += allocator.usedBytes() == usedBytes ? 0 : 1;
    }
    return changes;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anEndNodeOfALongListHasAllItsRoomFromTheStart(boolean atHead) {
    create();
    push(atHead, 20 * PER_NODE);

    assertThat(push(atHead, 50 * PER_NODE)).isBetween(49, 51);
    keyspace.verify();
  }

  @Test
  void oneLargeElementLeavesNoLargeNodesBehind() {
    keyspace.settings().lists = new ListLimits(16, 0, 1L << 30);
    create();
    for (int i = 0; i < 16 * 100; i++) {
      byte[] element = new byte[i == 16 * 40 ? 8000 : 20];
      long record = database.lookupWrite(Arguments.of("list"), 0);
      ListValues.of(database).push(record, false, element, 0, element.length);
    }
    assertThat(allocator.usedBytes()).isLessThan(100 * 450 + 6 * 8200);
  }
}
