package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A restore reaches the whole group once, and lasts, in every mode. */
@Tag("extended")
final class GroupRestoreTest {
  private static final String KEY = "{b}key";
  private static final String STRONG =
      "appendonly yes\nappendfsync always\nvigil-consistency strong";

  private final Scenario scenario = new Scenario(1);
  private SentinelGroup group;
  private ClusterDeployment cluster;
  private List<SimMachine> nodes;
  private SimMachine first;
  private byte[] backup;

  private void form(boolean clustered, String config) {
    if (clustered) {
      cluster = new ClusterDeployment(scenario, 2, config, "vigil-hand-over-at-shutdown yes");
      nodes = List.of(cluster.primary(), cluster.replicas().get(0), cluster.replicas().get(1));
    } else {
      group = SentinelGroup.start(scenario, 3, config + "\nvigil-hand-over-at-shutdown yes", "");
      nodes = List.of(group.server(0), group.server(1), group.server(2));
    }
    first = nodes.getFirst();
    scenario.run(3_000);
    write("backup");
    first.call("SAVE");
    backup = first.disk().contentOf("dump.rdb");
    write("mistake");
  }

  private SimMachine primary() {
    if (cluster == null) {
      return group.awaitHealthy().primary();
    }
    cluster.awaitHealthy();
    return cluster.primary();
  }

  private void write(String value) {
    assertThat(primary().call("SET", KEY, value)).isEqualTo("OK");
    scenario.run(1_500);
  }

  private void startWithBackup() {
    first.disk().install("backup.rdb", backup);
    first.config(first.config() + "preload-file rdb:backup.rdb\n").start();
  }

  private void assertAllHold(String value) {
    scenario.run(20_000);
    primary();
    for (SimMachine node : nodes) {
      SimClient client = node.connect();
      client.call("READONLY");
      assertThat(client.call("GET", KEY)).as(node.address()).isEqualTo(value);
    }
  }

  @ParameterizedTest
  @CsvSource({"false,appendonly yes", "true,appendonly yes", "false,save 900 1", "true,save ''"})
  void aForgottenOptionDoesNotRestoreAgain(boolean clustered, String config) {
    form(clustered, config);
    first.kill();
    startWithBackup();
    assertAllHold("backup");
    write("later");
    first.kill().start();
    assertAllHold("later");
  }

  @ParameterizedTest
  @CsvSource({"false,0", "true,0", "false,20000", "true,20000"})
  void theGroupRemembersARestoreThatTheNodeForgot(boolean clustered, long downMs) {
    form(clustered, "appendonly yes");
    first.kill();
    startWithBackup();
    assertAllHold("backup");
    write("later");
    first.kill();
    if (clustered) {
      ClusterDeployment.restoreData(first, new SimDisk());
    } else {
      first.wipe();
    }
    first.disk().install("backup.rdb", backup);
    scenario.run(downMs);
    first.start();
    assertAllHold("later");
  }

  @ParameterizedTest
  @CsvSource({"false,appendonly yes", "true,appendonly yes", "false,save 900 1", "true,save 900 1"})
  void aHandOverAtShutdownDoesNotUndoIt(boolean clustered, String config) {
    form(clustered, config);
    first.connect().send("SHUTDOWN");
    scenario.run(10_000);
    assertThat(nodes.subList(1, 3)).anyMatch(SimMachine::isPrimary);
    startWithBackup();
    assertAllHold("backup");
    write("later");
    first.kill().start();
    assertAllHold("later");
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void aFailoverDuringTheRestartDoesNotUndoIt(boolean clustered) {
    form(clustered, "appendonly yes");
    first.kill();
    scenario.run(30_000);
    assertThat(nodes.subList(1, 3)).anyMatch(SimMachine::isPrimary);
    startWithBackup();
    assertAllHold("backup");
  }

  @ParameterizedTest
  @CsvSource({"false,appendonly yes", "true,appendonly yes", "false,save 900 1"})
  void aCrashBeforeTheReplicasHaveItDoesNotUndoIt(boolean clustered, String config) {
    form(clustered, config);
    first.kill();
    scenario.partition(List.of(first), nodes.subList(1, 3), 600);
    startWithBackup();
    scenario.run(400);
    assertThat(first.disk().exists("dump.rdb.restored")).isTrue();
    first.kill().start();
    assertAllHold("backup");
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void aReplicaDoesNotRestoreItsGroup(boolean clustered) {
    form(clustered, "appendonly yes");
    first = nodes.get(1).kill();
    startWithBackup();
    assertAllHold("mistake");
  }

  @ParameterizedTest
  @CsvSource({"false,false", "true,false", "false,true", "true,true"})
  void theOtherNodesOfASelfManagedGroupSaveTheirDataAndRejoin(boolean foreignFile, boolean wiped) {
    OneLineGroup own = OneLineGroup.start(scenario, 3);
    first = own.primary();
    SimMachine source = foreignFile ? scenario.server("10.0.9.1") : first;
    scenario.run(100);
    source.require("SET", KEY, "backup");
    source.require("SAVE");
    backup = source.disk().contentOf("dump.rdb");
    first.require("SET", KEY, "mistake");
    scenario.run(500);
    own.nodes().forEach(SimMachine::kill);
    if (wiped) {
      first.wipe();
    }
    startWithBackup();
    scenario.run(3_000);
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    own.others(first).forEach(SimMachine::start);
    own.awaitWhole();
    for (SimMachine node : own.others(first)) {
      assertThat(new RawClient(scenario, node).call("READONLY", "GET " + KEY)).endsWith("backup");
      assertThat(node.info("vigil_kept_tail")).endsWith(".rdb");
    }
  }

  @ParameterizedTest
  @CsvSource({"false", "true"})
  void inStrongModeItLastsOnceTheLossIsAccepted(boolean clustered) {
    form(clustered, STRONG);
    first.connect().send("SHUTDOWN");
    scenario.run(10_000);
    nodes.subList(1, 3).forEach(SimMachine::kill);
    startWithBackup();
    scenario.run(1_000);
    first.kill().start();
    scenario.run(1_000);
    assertThat(first.call("CONSISTENCY", "ACCEPT-LOSS")).isEqualTo("OK");
    nodes.subList(1, 3).forEach(SimMachine::start);
    assertAllHold("backup");
    write("later");
    nodes.forEach(SimMachine::kill);
    nodes.forEach(SimMachine::start);
    assertAllHold("later");
  }

  @ParameterizedTest
  @CsvSource({"0,0", "1,0", "0,2000", "1,2000"})
  void inStrongModeTheOthersGiveWayToANodeThatHadLostItsDisk(int index, long sentinelsAwayMs) {
    restoreOnAnEmptyDisk(index, sentinelsAwayMs);
    SimClient operator = first.connect().send("CONSISTENCY", "ACCEPT-LOSS");
    scenario.run(6_000);
    assertThat(SimClient.text(operator.read())).isEqualTo("OK");
    first.require("SET", KEY, "forced");
    nodes.stream().filter(node -> node != first).forEach(SimMachine::start);
    assertAllHold("forced");
    assertThat(primary().info("vigil_voters")).isEqualTo("3");
  }

  @Test
  void acceptLossTakesEffectAtOnceAndOnlyOnce() {
    restoreOnAnEmptyDisk(0, 60_000);
    first.slowFsync(20);
    SimClient leaving = first.connect().send("CONSISTENCY", "ACCEPT-LOSS");
    SimClient second = first.connect().send("CONSISTENCY", "ACCEPT-LOSS");
    scenario.run(100);
    leaving.close();
    second.close();
    scenario.run(1_000);
    assertThat(first.call("GET", KEY)).isEqualTo("backup");
    assertThat(first.log()).filteredOn(line -> line.contains("the only voter")).hasSize(1);
  }

  private void restoreOnAnEmptyDisk(int index, long sentinelsAwayMs) {
    form(false, STRONG);
    nodes.forEach(SimMachine::kill);
    first = nodes.get(index).wipe();
    group.sentinels().forEach(each -> each.pause(sentinelsAwayMs));
    startWithBackup();
    scenario.await("the restore", 1_000, () -> "0".equals(first.info("loading")));
  }

  @Test
  void aBackupThatIsRestoredElsewhereDoesNotOverruleItsGroup() {
    OneLineGroup production = OneLineGroup.start(scenario, 3);
    production.primary().require("SAVE");
    backup = production.primary().disk().contentOf("dump.rdb");
    production.primary().require("SET", KEY, "production");
    // The new machine has been given the name of a member that is down.
    production.node(2).kill();
    first = scenario.outsider();
    scenario.network.name("node3.sim", first.id());
    first.config("protected-mode no\nvigil-group node3.sim:6379 10.0.8.1:6379 10.0.8.2:6379\n");
    scenario.partition(List.of(first), production.nodes(), 5_000);
    startWithBackup();
    scenario.run(3_000);
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    scenario.run(15_000);

    assertThat(first.log()).anyMatch(line -> line.contains("remembers no group"));
    assertThat(production.node(0).call("GET", KEY)).isEqualTo("production");
  }

  /** Stops everything, and forces the first node before any Sentinel can name the group's id. */
  private String acceptLossWithoutSentinels(boolean fromBackup) {
    form(false, STRONG);
    String id = first.info("vigil_group_id");
    assertThat(id).hasSize(40);
    group.sentinels().forEach(SimMachine::kill);
    nodes.forEach(SimMachine::kill);
    if (fromBackup) {
      startWithBackup();
    } else {
      nodes.forEach(SimMachine::wipe);
      first.start();
    }
    scenario.run(1_000);
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    first.require("SET", KEY, "forced");
    return id;
  }

  private void assertAllHaveId(String id) {
    assertAllHold("forced");
    assertThat(nodes).allMatch(node -> node.info("vigil_group_id").equals(id));
    first.kill();
    scenario.await("a failover", 10_000, () -> group.primary() != null);
    assertThat(group.primary().call("GET", KEY)).isEqualTo("forced");
  }

  @ParameterizedTest
  @CsvSource({
    "true,false,false", "true,false,true", "true,true,false", "true,true,true",
    "false,false,false", "false,false,true", "false,true,false", "false,true,true"
  })
  void sentinelsThatComeAfterAForcedElectionKnowTheirGroup(
      boolean fromBackup, boolean restarts, boolean replicasFirst) {
    String id = acceptLossWithoutSentinels(fromBackup);
    if (restarts) {
      scenario.run(620_000); // The restore is no longer recent.
      first.require("SET", KEY, "forced");
      first.kill().start();
    }
    List<SimMachine> replicas = nodes.subList(1, 3);
    (replicasFirst ? replicas : group.sentinels()).forEach(SimMachine::start);
    scenario.run(5_000);
    (replicasFirst ? group.sentinels() : replicas).forEach(SimMachine::start);
    assertAllHaveId(id);
  }

  @Test
  void withoutSentinelsAFormerMemberNamesTheGroup() {
    String id = acceptLossWithoutSentinels(true);
    nodes.subList(1, 3).forEach(SimMachine::start);
    scenario.run(5_000);
    assertThat(nodes).allMatch(node -> node.info("vigil_group_id").equals(id));
  }

  @Test
  void ifNobodyRemembersTheGroupItGetsANewId() {
    String old = acceptLossWithoutSentinels(false);
    for (SimMachine sentinel : group.sentinels()) {
      sentinel.config(sentinel.config().replaceAll("(?m)^.*group-id.*\n", "")).start();
    }
    nodes.subList(1, 3).forEach(SimMachine::start);
    group.awaitGroupId();
    String id = first.info("vigil_group_id");
    assertThat(id).hasSize(40).isNotEqualTo(old);
    assertAllHaveId(id);
  }
}
