package io.vigil.core.type.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Rng;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.node.ManualEnv;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pending entries come in the order of their last delivery, seldom by a walk over all of them. */
class DeliveryOrderTest {
  private static final int IDS = 3000;

  private final Keyspace keyspace =
      new Keyspace(
          new Settings(new ManualEnv()),
          BuiltinTypes.ALL.valueTypes(),
          new Keyspace.Options(1, 7, Long.MAX_VALUE, true));
  private final StreamGroup group =
      StreamValues.of(keyspace.database(0))
          .create(Arguments.of("s"), 0)
          .addGroup(new byte[] {'g'}, StreamId.MIN, 0);
  private final StreamConsumer consumer = group.addConsumer(new byte[] {'c'}, 0);

  /** When each pending entry was delivered last. */
  private final TreeMap<StreamId, Long> twin = new TreeMap<>();

  private int asked;

  private void deliver(int id, long atMs) {
    group.deliver(new StreamId(id, 0), consumer, atMs, 1);
    twin.put(new StreamId(id, 0), atMs);
  }

  private List<StreamId> until(long untilMs, long most) {
    asked = 0;
    return group.deliveredUntil(untilMs, most, _ -> ++asked > 0);
  }

  private List<StreamId> expected(long untilMs, long most) {
    return twin.entrySet().stream()
        .filter(each -> each.getValue() <= untilMs)
        .sorted(Map.Entry.comparingByValue(Comparator.<Long>naturalOrder()))
        .limit(most)
        .map(Map.Entry::getKey)
        .toList();
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4})
  void sameAsASortedList(long seed) {
    Rng chance = Rng.stream(seed, "deliveries");
    for (int round = 0; round < 200; round++) {
      long nowMs = 1000 + 10 * round;
      for (int i = chance.nextInt(300); i > 0; i--) {
        int id = 1 + chance.nextInt(IDS);
        switch (chance.nextInt(8)) {
          case 0 -> deliver(id, 0);
          case 1 -> deliver(id, chance.nextInt((int) nowMs));
          case 2, 3 -> {
            StreamId gone = new StreamId(id, 0);
            assertThat(group.acknowledge(gone)).isEqualTo(twin.remove(gone) != null);
          }
          default -> deliver(id, nowMs);
        }
      }
      long untilMs = nowMs - chance.nextInt(1000);
      long most = chance.nextInt(5) == 0 ? Long.MAX_VALUE : 1 + chance.nextInt(700);
      List<StreamId> found = until(untilMs, most);
      assertThat(found).isEqualTo(expected(untilMs, most));
      if (found.isEmpty()) {
        assertThat(twin.values()).allMatch(atMs -> atMs >= group.deliveredFromMs());
        assertThat(group.deliveredFromMs()).isGreaterThan(untilMs);
      }
    }
  }

  /** As XNACK does it, again and again. */
  @Test
  void anEarlierDeliveryNeedsNoWalk() {
    for (int id = 1; id <= IDS; id++) {
      deliver(id, 1000 + id);
    }
    until(5000, 1);
    for (int id = IDS; id > IDS - 100; id--) {
      deliver(id, 0);
      assertThat(until(5000, 1)).containsExactly(new StreamId(id, 0));
      assertThat(asked).isEqualTo(1);
      deliver(id, 6000);
    }
  }
}
