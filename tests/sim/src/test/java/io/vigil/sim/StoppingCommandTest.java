package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.vigil.core.base.Address;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A command that has stopped one primary is not sent to the next. */
@Tag("extended")
class StoppingCommandTest implements GroupFixture {
  private static final String LOOP = "redis.call('SET','{n}k',1)while(true)do\nend";

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group =
      startGroup(scenario, "databases 1", "enable-debug-command yes");
  private final SimMachine primary = group.primary();
  private final SimMachine replica = group.others(primary).getFirst();

  enum Ending {
    SHUTDOWN,
    KILL,
    KILL_ONCE_BUSY,
    ELECTION
  }

  @ParameterizedTest
  @CsvSource({"SHUTDOWN, false", "KILL, true", "KILL_ONCE_BUSY, false", "ELECTION, true"})
  void onlyItsClientGetsAnError(Ending ending, boolean functionThroughProxy) {
    SimMachine relay =
        functionThroughProxy
            ? scenario.proxy("10.0.1.1", List.of(new Address(primary.address(), primary.port())))
            : replica;
    primary.call(
        "FUNCTION",
        "LOAD",
        "#!lua name=l\nredis.register_function('f', function() " + LOOP + " end)");
    primary.require(
        "CONFIG", "SET", "busy-reply-threshold", ending == Ending.KILL_ONCE_BUSY ? "20" : "60000");
    RawClient culprit = new RawClient(scenario, relay);
    RawClient other = new RawClient(scenario, relay);
    culprit.call("CLIENT SETNAME culprit");
    other.call("INCR n");
    group.nodes().forEach(node -> node.slowCpu(40)); // Otherwise a script takes no simulated time.

    if (functionThroughProxy) {
      culprit.send("MULTI", "INCR n", "FCALL f 1 n", "EXEC").read(1_800);
    } else {
      culprit.send("EVAL " + LOOP + " 1 n").read(400);
    }
    other.send("INCR n");
    switch (ending) {
      case SHUTDOWN -> primary.connect().send("SHUTDOWN", "NOSAVE");
      case KILL, KILL_ONCE_BUSY -> primary.kill();
      case ELECTION -> primary.pause(60_000);
    }
    assertThat(culprit.read(5_000)).contains("-INDOUBT");
    assertThat(other.send("EXISTS {n}k").read(2_000)).isEqualTo(":2 :0");
    assertThat(relay.log()).anyMatch(line -> line.contains("name=culprit"));
  }

  @Test
  void aDeposedPrimaryClosesItsOwnClientOfASlowCommand() {
    assumeFalse(this instanceof Routed, "a router refuses DEBUG in a transaction");
    RawClient culprit = new RawClient(scenario, primary);
    RawClient other = new RawClient(scenario, primary);
    culprit.call("CLIENT SETNAME culprit", "MULTI", "INCR n", "DEBUG SLEEP 3");
    scenario.network.cut(
        SimNetwork.ways(
            primary.id(), group.others(primary).stream().map(SimMachine::id).toList(), true, true),
        4_000);
    other.send("INCR n").read(10);

    assertThat(culprit.send("EXEC").read(8_000)).startsWith("-INDOUBT");
    assertThat(culprit.isClosed()).isTrue();
    assertThat(other.call("INCR n")).isEqualTo(":1 :2");
    assertThat(primary.log()).anyMatch(line -> line.contains("name=culprit"));
  }

  @Test
  void aScriptWhosePrimaryCrashesAtOnceStopsOnlyOneMore() {
    SimMachine proxy =
        scenario.proxy("10.0.1.1", List.of(new Address(primary.address(), primary.port())));
    RawClient culprit = new RawClient(scenario, proxy);
    culprit.call("INCR n");
    group.nodes().forEach(node -> node.slowCpu(40));
    culprit.send("EVAL " + LOOP + " 1 n").read(100);
    primary.kill();
    scenario.run(3_000);
    assertThat(culprit.read(0)).isEmpty();

    group.others(primary).stream()
        .filter(node -> node.node().sessions().exclusive().isActive())
        .findFirst()
        .orElseThrow()
        .kill();
    primary.start().slowCpu(40);
    assertThat(culprit.readAll(1)).startsWith("-INDOUBT");
    assertThat(new RawClient(scenario, proxy).send("INCR n", "EXISTS {n}k").read(2_000))
        .isEqualTo(":2 :0");
  }
}
