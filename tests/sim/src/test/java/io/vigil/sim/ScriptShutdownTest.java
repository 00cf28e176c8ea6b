package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A shutdown during an endless script keeps none of its writes, and all earlier ones. */
class ScriptShutdownTest {
  private static final String LOOP = "while(true)do\nend";
  private static final String TIMEOUT = "shutdown-timeout 1";
  private final Scenario scenario = new Scenario(1);

  private void terminateInScript(SimMachine node, SimMachine entry, boolean inTransaction) {
    entry.require("MSET", "from", "100", "to", "0");
    RawClient client = new RawClient(scenario, entry);
    node.slowCpu(100); // Otherwise a script takes no simulated time.
    if (inTransaction) {
      client.send("INCR n", "MULTI", "DECR from", "EVAL " + LOOP + " 0", "INCR to", "EXEC");
    } else {
      client.send("INCR n", "EVAL redis.call('DECR','from')" + LOOP + " 0");
    }
    scenario.await("the script", 1_000, node.node().scripting()::isRunning);
    node.terminate();
  }

  private void awaitDiscard(SimMachine node) {
    scenario.await("the exit", 3_000, () -> !node.isAlive());
    assertThat(node.log()).anyMatch(line -> line.contains("are discarded"));
  }

  private void awaitUntouchedAccounts(SimMachine node) {
    scenario.await("the old balance", 5_000, () -> node.call("GET", "from").equals("100"));
    assertThat(node.call("GET", "to")).isEqualTo("0");
  }

  @ParameterizedTest
  @CsvSource({"always, false", "everysec, true", "memory, false"})
  void aGroupGoesOnWithoutIt(String level, boolean inTransaction) {
    OneLineGroup group =
        OneLineGroup.start(scenario, 3, TIMEOUT, "vigil-group-durability " + level);
    SimMachine primary = group.primary();
    SimMachine replica = group.others(primary).getFirst();
    group.others(primary).forEach(node -> node.slowCpu(10));
    terminateInScript(primary, replica, inTransaction);
    awaitDiscard(primary);
    awaitUntouchedAccounts(replica);
  }

  @Test
  void aServerRestartsFromItsAof() {
    SimMachine server = scenario.server("10.0.0.1", TIMEOUT, "appendonly yes", "save 3600 1");
    terminateInScript(server, server, true);
    awaitDiscard(server);
    awaitUntouchedAccounts(server.start());
  }

  @Test
  void aLimitDuringTheWaitKeepsNoHalfEither() {
    SimMachine server = scenario.server("10.0.0.1", "shutdown-timeout 2", "appendonly yes");
    server.require("MSET", "from", "100", "to", "0");
    server.slowCpu(100);
    String failsLater =
        "redis.call('DECR', 'from') for i = 1, 10000000 do end error('not enough memory')";
    server.connect().send("EVAL", failsLater, "0");
    scenario.await("the script", 1_000, server.node().scripting()::isRunning);
    server.terminate();
    awaitDiscard(server);
    awaitUntouchedAccounts(server.start());
  }

  @Test
  void aServerWithOnlySnapshotsWaitsForNosave() {
    SimMachine server = scenario.server("10.0.0.1", TIMEOUT, "save 3600 1");
    terminateInScript(server, server, false);
    scenario.run(2_000);
    assertThat(server.isAlive()).isTrue();
    server.connect().send("SHUTDOWN", "NOSAVE");
    awaitDiscard(server);
  }

  @Test
  void theLastCopyOfAMemoryGroupStays() {
    OneLineGroup group = OneLineGroup.start(scenario, 3, TIMEOUT, "vigil-group-durability memory");
    SimMachine primary = group.primary();
    terminateInScript(primary, primary, false);
    group.others(primary).forEach(node -> node.kill().start());
    scenario.run(3_000);
    assertThat(primary.isAlive()).isTrue();
  }
}
