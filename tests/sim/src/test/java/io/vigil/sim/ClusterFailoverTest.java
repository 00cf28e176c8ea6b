package io.vigil.sim;

import static io.vigil.sim.ClusterDeployment.NODE_TIMEOUT_MS;
import static io.vigil.sim.ClusterDeployment.expectOk;
import static io.vigil.sim.ClusterDeployment.restoreData;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cluster failovers in particular states, with real nodes in simulated time. */
final class ClusterFailoverTest {
  private static final String KEY = "{b}key";

  private final Scenario scenario = new Scenario(1);
  private ClusterDeployment cluster;
  private SimMachine primary;
  private SimMachine replica;

  private void form(int replicas, String... config) {
    cluster = new ClusterDeployment(scenario, replicas, config);
    primary = cluster.primary();
    replica = replicas == 0 ? null : cluster.replicas().getFirst();
    write("old");
  }

  private void write(String value) {
    expectOk(primary, "SET", KEY, value);
    scenario.run(50);
  }

  private void assertHealsWith(SimMachine expectedPrimary, String value) {
    cluster.awaitHealthy();
    assertThat(cluster.primary()).isSameAs(expectedPrimary);
    assertThat(expectedPrimary.call("GET", KEY)).isEqualTo(value);
  }

  @ParameterizedTest
  @ValueSource(strings = {"replica-priority 100", "replica-priority 0"})
  void aPrimaryThatRestartsWithLessIsReplacedWithinASecond(String config) {
    form(1, "cluster-node-timeout 15000", config);
    expectOk(primary, "SAVE");
    write("new");
    primary.kill().start();
    scenario.await("the promotion", 1_000, replica::isPrimary);
    assertHealsWith(replica, "new");
  }

  @Test
  void aPrimaryThatRestartsWithEverythingResumes() {
    form(2, "appendonly yes");
    scenario.run(11_000);
    primary.kill().start();
    assertHealsWith(primary, "old");
    assertThat(primary.info("sync_full")).isEqualTo("0");
  }

  @Test
  void aRestartedReplicaTakesOverFromAPrimaryThatLostItsDisk() {
    form(1, "appendonly yes");
    scenario.run(2_000);
    replica.kill();
    restoreData(primary.kill(), new SimDisk()).start();
    scenario.run(5_000);
    replica.start();
    assertHealsWith(replica, "old");
  }

  @Test
  void aReplicaThatMayNotFailOverKeepsItsDataUntilItIsForced() {
    form(1, "cluster-replica-no-failover yes");
    restoreData(primary.kill(), new SimDisk()).start();
    scenario.run(40_000);
    assertThat(primary.call("GET", KEY)).startsWith("CLUSTERDOWN");
    expectOk(replica, "CLUSTER", "FAILOVER", "FORCE");
    assertHealsWith(replica, "old");
  }

  @Test
  void aPrimaryRestoredFromItsTimeAsAReplicaDoesNotOverwriteTheShard() {
    form(1, "appendonly yes");
    scenario.run(2_000);
    SimDisk snapshot = replica.disk().copy();
    expectOk(replica, "CLUSTER", "FAILOVER");
    scenario.run(500);
    expectOk(replica, "SET", KEY, "new");
    scenario.run(50);
    replica.kill().restore(snapshot).start();
    assertHealsWith(primary, "new");
  }

  @Test
  void aPrimaryThatLoadsAnotherServersFileDoesNotOverwriteTheShard() {
    form(1);
    SimMachine other = scenario.server("10.0.9.1");
    expectOk(other, "SET", KEY, "foreign");
    expectOk(other, "SAVE");
    primary.kill().disk().install("dump.rdb", other.disk().contentOf("dump.rdb"));
    primary.start();
    assertHealsWith(replica, "old");
  }

  @Test
  void aFenceOutlivesARestartAndEndsWithTheElection() {
    form(2, "appendonly yes", "vigil-min-replicas-to-answer 1");
    SimMachine sibling = cluster.replicas().getLast();
    scenario.run(2_000);
    scenario.partition(List.of(replica), cluster.voters(), 1_500);
    expectOk(replica, "CLUSTER", "FAILOVER", "FORCE");
    scenario.awaitLog("Starting a failover election", 1_000);
    replica.pause(3_000);
    sibling.powerOff().start();
    scenario.run(1_500);
    assertThat(sibling.info("master_link_status")).isEqualTo("down");
    scenario.run(10_000);
    cluster.awaitHealthy();
    assertThat(sibling.disk().contentOf("nodes.conf")).asString().doesNotContain("fences");
  }

  @Test
  void aReplicaThatCannotSaveItsFenceDoesNotDelayTheElection() {
    form(2, "vigil-min-replicas-to-answer 1");
    cluster.replicas().getLast().disk().bar("nodes.conf");
    expectOk(replica, "CLUSTER", "FAILOVER", "FORCE");
    scenario.await("the promotion", 500, replica::isPrimary);
  }

  @Test
  void aBackupCanBeRestoredOnPurpose() {
    form(1);
    expectOk(primary, "SAVE");
    primary.disk().install("backup.rdb", primary.disk().contentOf("dump.rdb"));
    write("new");
    primary.kill().config(primary.config() + "preload-file rdb:/backup.rdb\n").start();
    assertHealsWith(primary, "old");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aRestoreUndoesAFailoverInItsOwnShardOrWarns(boolean knowsItsReplica) {
    form(1);
    expectOk(primary, "SAVE");
    primary.disk().install("backup.rdb", primary.disk().contentOf("dump.rdb"));
    write("new");
    String ownId = primary.call("CLUSTER", "MYSHARDID");
    String nodes = new String(primary.kill().disk().contentOf("nodes.conf"), US_ASCII);
    if (!knowsItsReplica) {
      nodes = nodes.replaceAll(ownId + "(?=.* myself)", "a".repeat(40));
      primary.disk().install("nodes.conf", nodes.getBytes(US_ASCII));
    }
    scenario.await("the promotion", 2 * NODE_TIMEOUT_MS, replica::isPrimary);
    List<String> log = new ArrayList<>();
    scenario.onLog((node, line) -> log.add(line));
    primary.config(primary.config() + "preload-file rdb:/backup.rdb\n").start();
    scenario.run(2_000);

    assertHealsWith(knowsItsReplica ? primary : replica, knowsItsReplica ? "old" : "new");
    assertThat(log)
        .filteredOn(line -> line.contains("replace the restored backup"))
        .hasSize(knowsItsReplica ? 0 : 1);
  }

  @Test
  void aManualFailoverNeedsACompletedSync() {
    form(0, "repl-diskless-sync-delay 20");
    replica = cluster.startNode();
    cluster.join(replica);
    scenario.run(2_000);
    assertThat(replica.call("CLUSTER", "FAILOVER", "FORCE")).contains("never completed a sync");
    expectOk(replica, "CLUSTER", "FAILOVER");
    assertHealsWith(primary, "old");
  }

  @Test
  void aCandidateCatchesUpWithAReplicaThatMayNotFailOver() {
    form(2, "vigil-min-replicas-to-answer 1");
    expectOk(cluster.replicas().getLast(), "CONFIG", "SET", "cluster-replica-no-failover", "yes");
    scenario.partition(List.of(primary), List.of(replica), 60_000);
    write("new");
    primary.kill();
    scenario.await("the promotion", 2 * NODE_TIMEOUT_MS, replica::isPrimary);
    assertThat(replica.call("GET", KEY)).isEqualTo("new");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "CLIENT PAUSE 60000 WRITE",
        "CONFIG SET maxmemory 1",
        "CONFIG SET min-replicas-to-write 1"
      })
  void aPlannedFailoverWorksInAnyState(String command) {
    form(1);
    SimClient blocked = primary.connect().send("BLPOP", "{b}queue", "0");
    expectOk(replica, command.split(" "));
    write("new");
    expectOk(primary, command.split(" "));
    expectOk(replica, "CLUSTER", "FAILOVER");
    assertThat(blocked.read(500).asText()).isEqualTo("MOVED 3300 " + replica.address() + ":6379");
    assertThat(replica.call("DEL", "{b}other")).isEqualTo("0");
    assertHealsWith(replica, "new");
  }

  @Test
  void aPausedReplicaAppliesItsStreamBeforeItReplacesAHungPrimary() {
    form(1);
    expectOk(primary, "CONFIG", "SET", "vigil-min-replicas-to-answer", "0");
    expectOk(replica, "CLIENT", "PAUSE", "60000", "ALL");
    write("new");
    primary.pause(60_000);
    scenario.await("the promotion", 2 * NODE_TIMEOUT_MS, replica::isPrimary);
    assertThat(replica.call("GET", KEY)).isEqualTo("new");
  }

  @Test
  void aNodeThatHearsOfTheDemotionFirstKeepsServing() {
    form(1);
    SimMachine bystander = cluster.voters().getLast();
    scenario.delay(List.of(replica), List.of(bystander), 500, 2_000);
    expectOk(replica, "CLUSTER", "FAILOVER");
    assertThat(scenario.runUntil(2_000, () -> !bystander.node().cluster().isOk())).isFalse();
    assertHealsWith(replica, "old");
  }

  @ParameterizedTest
  @ValueSource(strings = {"CLUSTER FAILOVER", "CLUSTER FAILOVER FORCE"})
  void aWinThatNobodyHeardOfDoesNotDiscardLaterWrites(String command) {
    form(2, "appendonly yes", "vigil-min-replicas-to-answer 1");
    scenario.onLog(
        (node, line) -> {
          if (line.startsWith("Failover election won")) {
            scenario.partition(List.of(node), cluster.except(node), 20_000);
          }
        });
    expectOk(replica, command.split(" "));
    scenario.await("the win", 1_000, replica::isPrimary);
    write("new");
    assertHealsWith(primary, "new");
  }

  @Test
  void aPlannedFailoverOutlivesTheLinkThatCarriedItsRequest() {
    form(1);
    scenario.partition(List.of(primary), List.of(replica), 500);
    replica.node().cluster().closeLinks(ClusterDeployment.view(primary).id(), false, true);
    scenario.run(200);
    expectOk(replica, "CLUSTER", "FAILOVER");
    scenario.await("the promotion", 5_000, replica::isPrimary);
    assertHealsWith(replica, "old");
  }

  @Test
  void clientsAreNotSentToAStranger() {
    form(0);
    primary.kill().wipe().start();
    scenario.run(500);
    SimMachine other = cluster.voters().getFirst();
    assertThat(other.call("GET", KEY)).isEqualTo("CLUSTERDOWN Hash slot not served");
    assertThat(other.call("CLUSTER", "SLOTS")).startsWith("[[5461, ");
  }
}
