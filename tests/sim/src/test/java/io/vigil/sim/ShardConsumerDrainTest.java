package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** As {@link ConsumerDrainTest}, for the clients of a router. */
@Tag("extended")
class ShardConsumerDrainTest extends ShardFixture {
  @ParameterizedTest
  @EnumSource
  void blockedPopsTakeNoLaterJobWhileOtherCommandsRun(Entry entry) {
    start(2);
    SimMachine machine = at(entry);
    RawClient first = connect(machine);
    RawClient second = connect(machine);
    RawClient producer = connect(machine);
    assertThat(call(first, "BLPOP A 0")).isEmpty();
    assertThat(call(second, "BLPOP B 0")).isEmpty();

    machine.terminate();
    scenario.run(400);

    assertThat(call(producer, "RPUSH A one", "RPUSH B two")).isEqualTo(":1 :1");
    assertThat(first.isClosed() || second.isClosed()).isFalse();
    scenario.await("the exit", 3_000, () -> !machine.isAlive());
    assertThat(first.read(100) + second.read(100)).isEmpty();
    assertThat(call(connect(groups.primary(0)), "LLEN A", "LLEN B")).isEqualTo(":1 :1");
  }
}
