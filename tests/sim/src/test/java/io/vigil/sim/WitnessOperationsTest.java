package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Durability;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Setting a witness up, converting a node, and other planned work on such a group. */
@Tag("extended")
final class WitnessOperationsTest extends WitnessFixture {
  private static final String LINE = OneLineGroup.witnessLine(2) + "\n";

  private void stop(SimMachine node) {
    node.terminate();
    scenario.await("the exit", PATIENCE_MS, () -> !node.isAlive());
  }

  private void startWithThreeCopies(Durability level) {
    group = OneLineGroup.start(scenario, 3, "vigil-group-durability " + level.wireName());
    primary = group.primary();
    witness = group.node(2);
    primary.require("SET", "key", "old");
    awaitSpare();
  }

  @ParameterizedTest
  @EnumSource
  void aReplicaBecomesTheWitnessAndReturnsUnderLoad(Durability level) {
    startWithThreeCopies(level);
    Counter counter = new Counter(group.node(1));

    stop(witness);
    witness.wipe().config(witness.config() + LINE).start();
    awaitSpare();
    assertThat(primary.info("vigil_group_witness")).isEqualTo("node3.sim:6379");
    assertThat(witness.node().keyspace().size()).isZero();

    stop(witness);
    witness.config(witness.config().replace(LINE, "")).start();
    awaitSpare();
    assertThat(primary.info("vigil_group_witness")).isEmpty();
    assertThat(witness.node().keyspace().size()).isEqualTo(2);
    counter.assertUndisturbed(100);

    primary.kill();
    assertThat(write(witness, "new", 400)).isEqualTo("OK");
  }

  @Test
  void theLineBesideDataEndsTheNodeAndDeletesNothing() {
    startWithThreeCopies(Durability.ALWAYS);
    group.nodes().forEach(SimMachine::kill);

    witness.config(witness.config() + LINE).start();

    scenario.await("the exit", PATIENCE_MS, () -> !witness.isAlive());
    assertThat(witness.process().exitStatus()).isEqualTo(1);
    assertThat(witness.log().getLast()).contains("Nothing has been deleted");
    witness.config(witness.config().replace(LINE, "")).start();
    scenario.await("its data", PATIENCE_MS, () -> witness.node().keyspace().size() == 1);
  }

  @Test
  void aSecondWitnessIsRefused() {
    start(Durability.ALWAYS);
    SimMachine second = group.add(OneLineGroup.line(4), OneLineGroup.witnessLine(3));
    scenario.run(10_000);

    assertThat(primary.info("vigil_voters")).isEqualTo("3");
    assertThat(second.info("vigil_group_waiting_for")).contains("already has a witness");
  }

  @Test
  void aNewGroupWithTwoWitnessesDoesNotForm() {
    group = new OneLineGroup(scenario);
    for (int named : new int[] {2, 1, 2}) {
      group.add(OneLineGroup.line(3), OneLineGroup.witnessLine(named));
    }
    scenario.run(10_000);

    assertThat(group.primary()).isNull();
    assertThat(group.node(0).info("vigil_group_waiting_for")).contains("are both witnesses");
  }

  @Test
  void theGroupTakesOverFromAnOutsidePrimary() {
    SimMachine old = scenario.server("10.0.4.1", "repl-diskless-sync-delay 0");
    old.require("SET", "key", "old");
    group = new OneLineGroup(scenario);
    for (int i = 0; i < 3; i++) {
      witness = group.add(OneLineGroup.line(3), LINE, "replicaof 10.0.4.1 6379");
    }
    awaitValue(group.node(0), "old");
    awaitValue(group.node(1), "old");
    assertThat(old.info("connected_slaves")).isEqualTo("2");
    assertThat(witness.call("GET", "key")).startsWith("MASTERDOWN");

    scenario.run(1_000);
    old.require("FAILOVER");

    awaitSpare();
    assertThat(witness.call("GET", "key")).isEqualTo("old");
    assertThat(witness.node().keyspace().size()).isZero();
    group.primary().kill();
    assertThat(write(witness, "new", 400)).isEqualTo("OK");
  }

  @ParameterizedTest
  @EnumSource
  void aRollingRestartThatWaitsForReadinessNeverStopsWrites(Durability level) {
    start(level);
    SimMachine proxy = GroupFixture.Entry.PROXY.of(scenario, group);
    Counter counter = new Counter(proxy);

    for (SimMachine node : List.of(replica, primary, witness, replica, witness, primary, replica)) {
      stop(node);
      scenario.run(200);
      node.start();
      scenario.awaitNoProblem(PATIENCE_MS, () -> node.telemetry().readiness().problem());
    }

    scenario.run(500);
    counter.assertUndisturbed(150);
    assertThat(proxy.call("GET", "key")).isEqualTo("old");
  }

  /** The partition stands for a long save, during which the node's connections stay open. */
  @ParameterizedTest
  @CsvSource({
    "replica, SIGTERM, 50",
    "replica, SHUTDOWN NOW, 50",
    "primary, SIGTERM, 150",
    "primary, SHUTDOWN SAVE, 150",
    "primary, SHUTDOWN NOW, 400"
  })
  void aFinalSaveStallsNoLongerThanAKill(String role, String order, long boundMs) {
    start(3, "save 3600 1");
    SimMachine node = role.equals("primary") ? primary : replica;
    scenario.onLog(
        (machine, line) -> {
          if (line.contains("Saving the final RDB")) {
            scenario.partition(List.of(node), group.others(node), PATIENCE_MS);
          }
        });
    Counter counter = new Counter(witness);
    scenario.run(3_000);

    if (order.equals("SIGTERM")) {
      node.terminate();
    } else {
      new RawClient(scenario, node).send(order);
    }

    scenario.run(3_000);
    assertThat(node.log()).anyMatch(line -> line.contains("Saving the final RDB"));
    counter.assertUndisturbed(boundMs);
  }

  @Test
  void aNodeWhoseShutdownFailsIsASpareAgain() {
    start(3, "save 3600 1");
    replica.disk().bar("temp");
    assertThat(replica.call("SHUTDOWN")).contains("Errors trying to SHUTDOWN");

    awaitSpare();
    assertThat(primary.info("vigil_group_single_copy")).isEqualTo("0");
  }

  @Test
  void atMemoryTheLastCopyStaysWhileTheWitnessRuns() {
    start(Durability.MEMORY);
    stop(replica);

    primary.terminate();
    scenario.run(PATIENCE_MS);
    assertThat(witness.call("GET", "key")).isEqualTo("old");

    stop(witness);
    scenario.await("the primary's exit", PATIENCE_MS, () -> !primary.isAlive());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aCopiedFileIsServedOnceTheWitnessIsEmptyOrTheLossIsAccepted(boolean wipesWitness) {
    start(Durability.ALWAYS);
    primary.require("SAVE");
    byte[] backup = primary.disk().contentOf("dump.rdb");
    primary.require("SET", "key", "mistake");
    primary.require("SAVE");
    replica.require("SAVE");
    group.nodes().forEach(SimMachine::kill);
    for (SimMachine node : List.of(primary, replica)) {
      node.disk().paths().stream()
          .filter(path -> path.contains("appendonly"))
          .forEach(node.disk()::delete);
      node.disk().install("dump.rdb", backup);
    }
    if (wipesWitness) {
      witness.wipe();
    }
    group.nodes().forEach(SimMachine::start);

    if (!wipesWitness) {
      scenario.run(PATIENCE_MS);
      assertThat(replica.log()).anyMatch(line -> line.endsWith("with the data that it has."));
      assertThat(replica.call("GET", "key")).startsWith("MASTERDOWN");
      replica.require("CONSISTENCY", "ACCEPT-LOSS");
    }

    awaitValue(witness, "old");
    awaitSpare();
  }

  @ParameterizedTest
  @EnumSource
  void theWitnessTakesANewPasswordAndKeepsItThroughARestart(Durability level) {
    start(level);
    primary.require("CONFIG", "SET", "requirepass", "secret");
    scenario.run(2_000);
    witness.kill().start();
    awaitSpare();
    primary.kill();

    assertThat(witness.call("GET", "key")).startsWith("NOAUTH");
    try (SimClient client = witness.connect()) {
      assertThat(client.call("AUTH", "secret")).isEqualTo("OK");
      assertThat(client.call("SET", "key", "new")).isEqualTo("OK");
    }
  }

  @ParameterizedTest
  @CsvSource({"allkeys-lru, false", "allkeys-lru, true", "noeviction, false"})
  void aSmallWitnessLimitsNothingEvenWithoutItsLine(String policy, boolean wiped) {
    scenario.dataLimits.put("10.0.0.3", 4L << 20);
    start(3, "maxmemory-policy " + policy);

    for (int i = 0; i < 200; i++) {
      witness.require("SET", "large" + i, "v".repeat(50_000));
    }
    scenario.run(3_000);

    assertThat(witness.call("DBSIZE")).isEqualTo("201");

    stop(witness);
    (wiped ? witness.wipe() : witness).config(witness.config().replace(LINE, "")).start();
    scenario.run(3_000);

    assertThat(witness.info("vigil_group_is_witness")).isEqualTo("0");
    primary.require("SET", "later", "v".repeat(50_000));
    assertThat(primary.call("DBSIZE")).isEqualTo("202");
  }
}
