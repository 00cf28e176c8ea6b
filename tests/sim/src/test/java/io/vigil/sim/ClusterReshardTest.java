package io.vigil.sim;

import static io.vigil.sim.ClusterDeployment.NODE_TIMEOUT_MS;
import static io.vigil.sim.ClusterDeployment.expectOk;
import static io.vigil.sim.ClusterDeployment.restoreData;
import static io.vigil.sim.ClusterDeployment.view;
import static io.vigil.sim.ClusterReshard.marks;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A slot that moves key by key stays readable through failovers and restarts of either side. */
final class ClusterReshardTest {
  private final Scenario scenario = new Scenario(1);
  private ClusterDeployment cluster;
  private SimMachine primary;
  private SimMachine replica;
  private SimMachine other;

  private ClusterReshard form(boolean outgoing, String... config) {
    cluster = new ClusterDeployment(scenario, 1, config);
    primary = cluster.primary();
    replica = cluster.replicas().getFirst();
    other = cluster.voters().getFirst();
    return new ClusterReshard(scenario, cluster, outgoing);
  }

  private void crashPrimary(SimMachine successor) {
    primary.kill();
    scenario.await("the failover", 6 * NODE_TIMEOUT_MS, successor::isPrimary);
    scenario.run(500);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theOtherSideFollowsACrashedPrimarysSuccessor(boolean outgoing) {
    ClusterReshard reshard = form(outgoing).begin();
    assertThat(marks(replica)).hasSize(1).isEqualTo(marks(primary));
    crashPrimary(replica);
    assertThat(marks(other)).singleElement().asString().contains(view(replica).id());
    reshard.verify();
    reshard.finish();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void theStateSurvivesAFailoverAndBack(boolean outgoing) {
    ClusterReshard reshard = form(outgoing).begin();
    for (SimMachine successor : List.of(replica, primary)) {
      expectOk(successor, "CLUSTER", "FAILOVER");
      scenario.run(3 * NODE_TIMEOUT_MS);
      assertThat(cluster.primary()).isSameAs(successor);
      reshard.verify();
    }
    reshard.finish();
  }

  @ParameterizedTest
  @ValueSource(strings = {"repl-diskless-sync yes", "repl-diskless-sync no"})
  void aReplicaThatJoinsLaterGetsTheStateWithItsFullSync(String config) {
    ClusterReshard reshard = form(true, config).begin();
    SimMachine late = cluster.startNode();
    cluster.join(late);
    cluster.awaitHealthy();
    replica.kill();
    crashPrimary(late);
    reshard.verify();
  }

  @Test
  void aReplicaWhoseNodesFileIsOlderThanItsDataIsCorrected() {
    ClusterReshard reshard = form(true, "appendonly yes");
    scenario.run(500);
    byte[] closed = replica.disk().contentOf("nodes.conf");
    reshard.begin();
    scenario.run(2_000);
    replica.kill().disk().install("nodes.conf", closed);
    replica.start();
    cluster.awaitHealthy();
    scenario.run(200);
    assertThat(primary.info("sync_full")).isEqualTo("1");
    assertThat(marks(replica)).hasSize(1);

    byte[] open = replica.disk().contentOf("nodes.conf");
    expectOk(primary, "CLUSTER", "SETSLOT", reshard.slot(), "STABLE");
    scenario.run(2_000);
    replica.kill().disk().install("nodes.conf", open);
    replica.start();
    cluster.awaitHealthy();
    scenario.run(200);
    assertThat(marks(replica)).isEmpty();
  }

  @Test
  void aSourceHasSavedItsMarkWhenItReplies() {
    ClusterReshard reshard = form(true);
    primary.slowDisk(300);
    reshard.setSlot(primary, "MIGRATING", other);
    assertThat(primary.disk().contentOf("nodes.conf")).asString().contains("->-");
  }

  @Test
  void aMarkWaitsForTheNodeThatItNames() {
    ClusterReshard reshard = form(true);
    SimMachine added = cluster.startNode();
    scenario.partition(List.of(added), List.of(replica), 3 * NODE_TIMEOUT_MS);
    expectOk(primary, "CLUSTER", "MEET", added.address(), "" + added.port());
    scenario.await("the handshake", NODE_TIMEOUT_MS, () -> view(primary).members().size() == 5);
    scenario.run(50);
    reshard.setSlot(primary, "MIGRATING", added);
    scenario.run(10 * NODE_TIMEOUT_MS);
    assertThat(marks(replica)).hasSize(1).isEqualTo(marks(primary));
  }

  @Test
  void aTargetThatCrashesAfterTheFinalSetslotLeavesTheSlotToItsReplica() {
    ClusterReshard reshard = form(false, "enable-debug-command yes").begin();
    reshard.moveRest();
    byte[] unsaved = primary.disk().contentOf("nodes.conf");
    expectOk(replica, "DEBUG", "DROP-CLUSTER-PACKET-FILTER", "1"); // The PONG that announces it.
    reshard.setSlot(primary, "NODE", primary);
    primary.kill();
    scenario.run(20);
    expectOk(replica, "DEBUG", "DROP-CLUSTER-PACKET-FILTER", "-1");
    crashPrimary(replica);
    assertThat(view(replica).self().slots().get(Integer.parseInt(reshard.slot()))).isTrue();
    reshard.awaitClosed();
    reshard.verify();
    primary.disk().install("nodes.conf", unsaved);
    primary.start();
    cluster.awaitHealthy();
  }

  @Test
  void aSourceThatFailsOverUnawareOfTheFinalSetslotCostsNoKeys() {
    ClusterReshard reshard = form(true).begin();
    reshard.moveRest();
    other.call("CLUSTER", "BUMPEPOCH"); // So that the next epoch is the successor's alone.
    scenario.run(2 * NODE_TIMEOUT_MS);
    scenario.partition(cluster.shard(), cluster.voters(), 1_000);
    reshard.setSlot(other, "NODE", other);
    expectOk(replica, "CLUSTER", "FAILOVER", "TAKEOVER");
    scenario.run(2 * NODE_TIMEOUT_MS);
    cluster.awaitHealthy();
    assertThat(marks(other)).hasSize(1);
    reshard.verify();
    reshard.finish();
  }

  @Test
  void setslotWaitsOnceForAStalledReplica() {
    ClusterReshard reshard = form(true, "cluster-node-timeout 15000");
    replica.pause(10_000);
    long startMs = scenario.nowMs();
    String target = view(other).id();
    expectOk(primary, "CLUSTER", "SETSLOT", reshard.slot(), "MIGRATING", target, "TIMEOUT", "500");
    assertThat(scenario.nowMs() - startMs).isBetween(500L, 700L);
    expectOk(primary, "CLUSTER", "SETSLOT", reshard.slot(), "STABLE");
    assertThat(scenario.nowMs() - startMs).isLessThan(800L);
  }

  @Test
  void askWaitsUntilAReplicaHasTheDeletionIfWritesDo() {
    ClusterReshard reshard = form(true, "vigil-min-replicas-to-answer 1").begin();
    replica.pause(500);
    primary.connect().send("MIGRATE", other.address(), "6379", reshard.key(9), "0", "1000");
    scenario.run(50);
    SimClient client = primary.connect().send("SET", reshard.key(9), "newer");
    assertThat(SimClient.text(client.read(200))).isEqualTo(SimClient.TIMEOUT);
    assertThat(SimClient.text(client.read())).startsWith("ASK ");
  }

  @Test
  void aReplicaWithoutItsFirstSyncRedirectsReads() {
    ClusterReshard reshard = form(true);
    expectOk(primary, "CONFIG", "SET", "repl-diskless-sync-delay", "60");
    restoreData(replica.kill(), new SimDisk()).start();
    scenario.run(NODE_TIMEOUT_MS);
    assertThat(readOnly(replica, reshard.key(0))).startsWith("MOVED ");
    expectOk(primary, "CONFIG", "SET", "repl-diskless-sync-delay", "0");
    cluster.awaitHealthy();
    assertThat(readOnly(replica, reshard.key(0))).isEqualTo(reshard.key(0));
  }

  @Test
  void aReplicaThatMovedToAnotherShardRedirectsReadsEvenAfterARestart() {
    ClusterReshard reshard = form(false, "appendonly yes");
    expectOk(primary, "SET", "{b}", "old shard");
    scenario.run(2_000);
    expectOk(other, "CONFIG", "SET", "repl-diskless-sync-delay", "60");
    expectOk(replica, "CLUSTER", "REPLICATE", view(other).id());
    assertThat(readOnly(replica, reshard.key(0))).startsWith("MOVED ");
    replica.kill().start();
    scenario.run(NODE_TIMEOUT_MS);
    assertThat(readOnly(replica, reshard.key(0))).startsWith("MOVED ");
  }

  private static String readOnly(SimMachine node, String key) {
    try (SimClient client = node.connect()) {
      client.call("READONLY");
      return client.call("GET", key);
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"REPLICATE", "REPLICATE NO ONE", "RESET"})
  void aReplicaThatLeavesItsShardUnsubscribesItsShardChannels(String command) {
    form(true);
    SimClient subscriber = subscribe(replica.connect(), "{b}");
    String argument = command.equals("REPLICATE") ? " " + view(other).id() : "";
    expectOk(replica, ("CLUSTER " + command + argument).split(" ", -1));
    assertThat(SimClient.text(subscriber.read())).isEqualTo("[sunsubscribe, {b}, 0]");
  }

  private static SimClient subscribe(SimClient client, String channel) {
    assertThat(client.call("SSUBSCRIBE", channel)).startsWith("[ssubscribe");
    return client.send(); // An empty command has no reply, so the client awaits the next push.
  }

  @Test
  void anAbandonedImportUnsubscribesItsShardChannels() {
    ClusterReshard reshard = form(false).begin();
    SimClient subscriber = primary.connect();
    subscriber.call("ASKING");
    subscribe(subscriber, reshard.key(0));
    expectOk(primary, "CLUSTER", "SETSLOT", reshard.slot(), "STABLE");
    assertThat(SimClient.text(subscriber.read())).startsWith("[sunsubscribe");
  }
}
