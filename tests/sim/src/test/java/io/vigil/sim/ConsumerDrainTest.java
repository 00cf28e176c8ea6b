package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A stopping process gives its workers no more jobs, and lets them record those that they have. */
@Tag("extended")
class ConsumerDrainTest implements GroupFixture {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = startGroup(scenario);

  private RawClient connect(SimMachine machine) {
    RawClient client = new RawClient(scenario, machine);
    client.call("SET n 0");
    return client;
  }

  private String onPrimary(String... commands) {
    return new RawClient(scenario, group.primary()).call(commands);
  }

  @ParameterizedTest
  @EnumSource
  void aWorkerCanRecordTheJobThatItGetsDuringTheShutdown(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient popper = connect(machine);
    RawClient recorder = connect(machine);
    onPrimary("RPUSH jobs one two");
    group.primary().slowFsync(100);
    group.others(group.primary()).forEach(node -> node.slowFsync(100));

    assertThat(popper.send("BLPOP jobs 0").read(20)).isEmpty();
    machine.terminate();
    assertThat(popper.read(600)).contains("one");
    popper.send("BLPOP jobs 0");

    assertThat(recorder.send("HSET unacked one 1").read(400)).isEqualTo(":1");
    assertThat(popper.isClosed()).isFalse();
    scenario.await("the exit", 5_000, () -> !machine.isAlive());
    assertThat(popper.read(100)).isEmpty();
    assertThat(onPrimary("LRANGE jobs 0 -1", "HLEN unacked")).isEqualTo("*1 $3 two :1");
  }

  @ParameterizedTest
  @EnumSource
  void aBlockedPopTakesNoLaterJobAndStaysOpenWhileOtherCommandsRun(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient popper = connect(machine);
    assertThat(popper.send("BLPOP jobs 0").read(100)).isEmpty();

    machine.terminate();
    scenario.run(400);

    assertThat(new RawClient(scenario, machine).call("RPUSH jobs one")).isEqualTo(":1");
    assertThat(popper.isClosed()).isFalse();
    scenario.await("the exit", 3_000, () -> !machine.isAlive());
    assertThat(popper.read(100)).isEmpty();
    assertThat(popper.isClosed()).isTrue();
    assertThat(onPrimary("LLEN jobs")).isEqualTo(":1");
  }

  @ParameterizedTest
  @EnumSource
  void aWorkerThatHasGoneOnToOtherCommandsHasTimeToo(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient worker = connect(machine);
    onPrimary("RPUSH jobs one two");
    assertThat(worker.call("BLPOP jobs 0", "GET n")).contains("one");

    machine.terminate();
    scenario.run(400);

    assertThat(worker.call("MULTI", "INCR n", "BLPOP other 0", "EXEC")).endsWith("*2 :1 *-1");
    assertThat(worker.call("XREADGROUP GROUP g c STREAMS s >")).startsWith("-NOGROUP");
  }

  @ParameterizedTest
  @EnumSource
  void aPopWithCommandsBehindItIsRecalledToo(Entry entry) {
    SimMachine machine = entry.of(scenario, group);
    RawClient popper = connect(machine);
    assertThat(popper.call("BLPOP jobs 0", "BLPOP jobs 0", "INCR n")).isEmpty();

    machine.terminate();
    scenario.run(400);

    assertThat(onPrimary("RPUSH jobs one")).isEqualTo(":1");
    assertThat(popper.isClosed()).isFalse();
    scenario.await("the exit", 3_000, () -> !machine.isAlive());
    assertThat(popper.read(100)).isEmpty();
    assertThat(onPrimary("LLEN jobs", "GET n")).isEqualTo(":1 $1 0");
  }

  @Test
  void aWorkerWhosePopWasServedDespiteItsRecallMayBlockAgain() {
    SimMachine replica = Entry.REPLICA.of(scenario, group);
    RawClient worker = connect(replica);
    onPrimary("RPUSH jobs one");
    group.primary().slowFsync(100);
    group.others(group.primary()).forEach(node -> node.slowFsync(100));
    assertThat(worker.send("BLPOP jobs 0").read(20)).isEmpty();
    new RawClient(scenario, replica).send("SHUTDOWN");
    assertThat(worker.read(400)).contains("one");

    assertThat(worker.send("WAIT 9 50").read(300)).isEqualTo(":2");
    assertThat(new RawClient(scenario, replica).call("SHUTDOWN ABORT")).isEqualTo("+OK");
    assertThat(worker.send("BLPOP jobs 0.1").read(1_000)).isEqualTo("*-1");
    assertThat(worker.isClosed()).isFalse();
  }

  @Test
  void anAbortedShutdownServesThePopAgain() {
    SimMachine replica = Entry.REPLICA.of(scenario, group);
    RawClient popper = connect(replica);
    assertThat(popper.send("BLPOP jobs 0").read(100)).isEmpty();
    new RawClient(scenario, replica).send("SHUTDOWN");
    scenario.run(300);

    assertThat(new RawClient(scenario, replica).call("SHUTDOWN ABORT")).isEqualTo("+OK");
    assertThat(popper.read(2_000)).isEmpty();
    onPrimary("RPUSH jobs one");

    assertThat(popper.read(1_000)).contains("one");
    assertThat(popper.isClosed()).isFalse();
  }
}
