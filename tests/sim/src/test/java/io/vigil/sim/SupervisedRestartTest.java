package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Readiness, postponed shutdowns, small disks and garbage tails. */
@Tag("extended")
class SupervisedRestartTest {
  private final Scenario scenario = new Scenario(1);
  private OneLineGroup group;

  private SimMachine start(String level) {
    group = OneLineGroup.start(scenario, 3, "vigil-group-durability " + level);
    group.primary().require("SET", "key", "value");
    return group.awaitWhole().primary();
  }

  /** Sends SIGTERM to the only node with data, whose copies take over a minute. */
  private SimMachine terminateLastHolder() {
    SimMachine primary = start("memory");
    primary.slowDisk(25_000);
    group.others(primary).forEach(node -> node.kill().start());
    primary.terminate();
    scenario.run(65_000);
    assertThat(primary.isAlive()).isTrue();
    return primary;
  }

  private void awaitEnd(SimMachine node, long timeoutMs) {
    scenario.await("the end of " + node, timeoutMs, () -> !node.isAlive());
  }

  @Test
  void theLastHolderEndsOnceItsDataAreCopied() {
    SimMachine holder = terminateLastHolder();
    assertThat(group.others(holder)).noneMatch(SimMachine::hasStarted);
    assertThat(group.nodes()).allMatch(node -> node.info("vigil_ready").equals("0"));
    holder.slowDisk(0);
    awaitEnd(holder, 30_000);
    assertThat(group.awaitSuccessor(holder, 1_000).call("GET", "key")).isEqualTo("value");
    assertThat(group.primary().info("vigil_group_last_loss_epoch")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(strings = {"NOW", "FORCE"})
  void anOperatorCanEndTheLastHolder(String option) {
    SimMachine holder = terminateLastHolder();
    holder.connect().send("SHUTDOWN", option);
    awaitEnd(holder, 11_000);
  }

  @Test
  void theLastHolderEndsWhenNobodyIsLeftToCopy() {
    SimMachine holder = terminateLastHolder();
    group.others(holder).forEach(SimMachine::kill);
    awaitEnd(holder, 9_000);
    assertThat(holder.log()).anyMatch(line -> line.startsWith("No other node is known to have"));
  }

  @Test
  void repliesFromBeforeTheSignalProveNoCopy() {
    SimMachine holder = replicaOf(start("memory"));
    scenario.run(500);
    group.others(holder).forEach(SimMachine::kill);
    holder.terminate();
    scenario.run(5_000);
    group.others(holder).forEach(SimMachine::start);
    awaitEnd(holder, 5_000);
    assertThat(group.awaitSuccessor(holder, 1_000).call("GET", "key")).isEqualTo("value");
  }

  @Test
  void twoHoldersDoNotRelyOnEachOther() {
    SimMachine empty = replicaOf(start("memory"));
    group.others(empty).forEach(node -> node.slowDisk(8_000));
    empty.kill().start();
    scenario.run(500);
    group.others(empty).forEach(SimMachine::terminate);
    group.others(empty).forEach(node -> awaitEnd(node, 240_000));
    assertThat(empty.node().keyspace().size()).isOne();
  }

  private SimMachine replicaOf(SimMachine primary) {
    return group.others(primary).getFirst();
  }

  @Test
  void aNodeThatCannotLogInStopsARollingRestart() {
    SimMachine primary = start("memory");
    SimMachine node = group.others(primary).getFirst().kill().wipe();
    primary.require("CONFIG", "SET", "requirepass", "new");
    node.config(node.config() + "requirepass old\n").start();
    assertThat(scenario.runUntil(30_000, node::hasStarted)).as("%s", node.log()).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"memory", "always"})
  void silenceIsNoEvidenceOfAColdStart(String level) {
    SimMachine primary = start(level);
    SimMachine node = replicaOf(primary).kill();
    scenario.partition(List.of(node), group.others(node), 600_000);
    assertThat(scenario.runUntil(20_000, node.start()::hasStarted)).isFalse();
    assertThat(node.startProblem()).contains("may be serving", "start another node");

    primary.kill();
    scenario.network.heal();
    scenario.partition(
        List.of(node), group.others(node).stream().filter(SimMachine::isAlive).toList(), 600_000);
    scenario.await("a cold start, since one node cannot serve", 20_000, node::hasStarted);
  }

  @Test
  void aFirstStartGoesOnWhileTheOtherNamesDoNotExist() {
    SimMachine node = new OneLineGroup(scenario).add(OneLineGroup.line(3));
    scenario.await("a cold start", 20_000, node::hasStarted);
  }

  private void refuseConnections(SimMachine node, boolean outgoing) {
    List<String> others = group.others(node).stream().map(SimMachine::id).toList();
    scenario.network.failNewConnections(
        SimNetwork.ways(node.id(), others, outgoing, !outgoing), SimNetwork.DialFailure.REFUSED);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFirewallThatRejectsOneDirectionStopsARollingRestart(boolean outgoing) {
    SimMachine node = replicaOf(start("memory")).kill();
    refuseConnections(node, outgoing);
    assertThat(scenario.runUntil(20_000, node.start()::hasStarted)).isFalse();
    scenario.network.heal();
    scenario.await("readiness", 10_000, node::hasStarted);
  }

  private SimMachine stop(SimMachine node) {
    node.terminate();
    awaitEnd(node, 20_000);
    return node;
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void aFirewallThatRejectsBothDirectionsStopsARolloutBeforeTheLastHolder(int placeOfPrimary) {
    SimMachine primary = start("memory");
    List<SimMachine> order = new ArrayList<>(group.others(primary));
    order.add(placeOfPrimary, primary);
    for (SimMachine node : order) {
      refuseConnections(stop(node), true);
      refuseConnections(node, false);
      if (!scenario.runUntil(20_000, node.start()::hasStarted)) {
        break;
      }
    }
    scenario.network.heal();
    assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("value");
    assertThat(order.get(1).disk().paths()).noneMatch(path -> path.endsWith(".last-holder"));
  }

  @ParameterizedTest
  @CsvSource({"0, 1", "5000, 0", "5000, 2"})
  void aGroupThatWasStoppedInTurnStartsInTurn(long pauseMs, int first) {
    start("memory");
    for (SimMachine node : group.nodes()) {
      stop(node);
      scenario.run(pauseMs);
    }
    for (int i = 0; i < 3; i++) {
      SimMachine node = group.nodes().get((first + i) % 3).start();
      assertThat(scenario.runUntil(10_000, node::hasStarted)).as("%s", node.log()).isTrue();
    }
  }

  @Test
  void theLastHolderOutwaitsNodesThatItCannotDial() {
    SimMachine holder = replicaOf(start("memory"));
    refuseConnections(holder, true);
    group.others(holder).forEach(node -> node.kill().start());
    holder.terminate();
    scenario.run(20_000);
    scenario.network.heal();
    awaitEnd(holder, 30_000);
    assertThat(group.others(holder)).anyMatch(node -> node.node().keyspace().size() == 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "masterauth wrong"})
  void aPlainReplicaThatIsTurnedAwayStopsARollingRestart(String login) {
    SimMachine primary = scenario.server("10.0.0.1", "requirepass right");
    SimMachine replica = scenario.server("10.0.0.2", "replicaof 10.0.0.1 6379", login);
    assertThat(scenario.runUntil(30_000, replica::hasStarted)).isFalse();
    assertThat(replica.startProblem()).contains("turns it away");
    primary.kill();
    scenario.await("a cold start", 10_000, replica::hasStarted);
  }

  @ParameterizedTest
  @ValueSource(strings = {"yes", "no"})
  void aChainOfReplicasStartsBeforeItsPrimary(String stale) {
    scenario.server("10.0.0.2", "replicaof 10.0.0.1 6379", "replica-serve-stale-data " + stale);
    SimMachine last = scenario.server("10.0.0.3", "replicaof 10.0.0.2 6379");
    scenario.run(3_500);
    scenario.await("a cold start", 2_000, last::hasStarted);
  }

  @Test
  void aSignalWaitsForWritesThatTheAofLacks() {
    SimMachine node = scenario.server("10.0.0.1", "save \"\"", "appendonly yes");
    node.require("SET", "key", "old");
    node.disk().full(true);
    node.require("SET", "key", "new");
    node.terminate();
    scenario.run(5_000);
    node.disk().full(false);
    awaitEnd(node, 20_000);
    assertThat(node.start().call("GET", "key")).isEqualTo("new");
  }

  @Test
  void theLastHolderOutwaitsNodesThatCannotRejoin() {
    SimMachine holder = start("memory");
    List<SimMachine> others = group.others(holder);
    holder.require("CONFIG", "SET", "requirepass", "new");
    others.forEach(node -> node.kill().wipe().config(node.config() + "requirepass old\n").start());
    holder.terminate();
    scenario.run(70_000);
    assertThat(holder.isAlive()).isTrue();

    others.forEach(node -> node.kill().config(node.config() + "requirepass new\n").start());
    awaitEnd(holder, 30_000);
    assertThat(others).anyMatch(node -> node.node().keyspace().size() == 1);
  }

  @Test
  void aPlainReplicaWaitsForItsDataButNotForAnAbsentPrimary() {
    SimMachine primary = scenario.server("10.0.0.1");
    primary.require("SET", "key", "value");
    SimMachine replica = scenario.server("10.0.0.2", "replicaof 10.0.0.1 6379");
    scenario.await("readiness", 10_000, replica::hasStarted);
    assertThat(replica.node().keyspace().size()).isOne();
    primary.kill();
    scenario.await("readiness", 100, replica.kill().start()::hasStarted);
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING", "BGSAVE"})
  void aSignalDuringTheFirstAofIsObeyedAfterIt(String before) {
    SimMachine node = scenario.server("10.0.0.1", "save \"\"");
    node.slowDisk(5_000);
    node.call(before);
    node.require("SET", "key", "value");
    node.require("CONFIG", "SET", "appendonly", "yes");
    node.terminate();
    awaitEnd(node, 60_000);
    node.config(node.config() + "appendonly yes\n").start();
    assertThat(node.call("GET", "key")).isEqualTo("value");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSignalOutlastsAFailedSaveUnlessItIsAborted(boolean aborts) {
    SimMachine node = scenario.server("10.0.0.1", "save 3600 1");
    node.disk().full(true);
    node.terminate();
    scenario.run(5_000);
    assertThat(node.isAlive()).isTrue();
    if (aborts) {
      node.require("SHUTDOWN", "ABORT");
    }
    node.disk().full(false);
    scenario.run(10_000);
    assertThat(node.isAlive()).isEqualTo(aborts);
  }

  @Test
  void damageInTheLastFsyncedWriteIsNotTakenForATail() {
    SimMachine node = replicaOf(start("everysec"));
    scenario.run(2_000);
    SimDisk disk = node.kill().disk();
    String path =
        disk.paths().stream().filter(each -> each.endsWith("incr.aof")).toList().getLast();
    String log = new String(disk.contentOf(path), ISO_8859_1);
    disk.install(path, log.replace("value", "walue").getBytes(ISO_8859_1));
    node.start();
    group.awaitWhole();
    assertThat(node.log()).anyMatch(line -> line.startsWith("The damaged files are now"));
  }

  @Test
  void theFirstSeedHolds() {
    var summary = SimMain.restarts(1, 1, List.of());
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHolds() {
    FixedSeeds.assertHold(30, seed -> SimMain.restarts(seed, seed, List.of()));
  }

  @Tag("slow")
  @ParameterizedTest
  @CsvSource({
    "READY_BEFORE_SYNC, is ready without its data",
    "LAST_COPY_ENDS, keys are left",
    "SYNC_NEEDS_DISK, the group is not whole",
    "GARBAGE_TAIL_IS_DAMAGE, has set its files aside"
  })
  void eachRuleIsNeeded(PlantedBug bug, String violation) {
    bug.assertCaught(violation, 25, seed -> RestartWorld.run(seed, false).violation());
  }
}
