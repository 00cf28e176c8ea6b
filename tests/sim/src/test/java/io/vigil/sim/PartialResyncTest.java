package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nodes that have diverged or are slightly behind rejoin without a full sync. */
@Tag("extended")
final class PartialResyncTest {
  private static final String AOF = "appendonly yes\nappendfsync always";
  private static final String KEY = "{b}count";

  private final Scenario scenario = new Scenario(1);
  private SentinelGroup group;
  private ClusterDeployment cluster;
  private List<SimMachine> nodes;
  private SimMachine first;

  private void form(boolean clustered, boolean strong) {
    String config = AOF + (strong ? "\nvigil-consistency strong" : "");
    if (clustered) {
      cluster = new ClusterDeployment(scenario, 2, config);
      nodes = List.of(cluster.primary(), cluster.replicas().get(0), cluster.replicas().get(1));
    } else {
      group = SentinelGroup.start(scenario, 3, config, "");
      nodes = group.servers();
    }
    scenario.run(3_000);
    first = primary();
    assertThat(first.call("INCR", KEY)).isEqualTo("1");
    scenario.run(100);
  }

  private SimMachine primary() {
    if (cluster == null) {
      return group.awaitHealthy().primary();
    }
    cluster.awaitHealthy();
    return cluster.primary();
  }

  private List<SimMachine> others(List<SimMachine> all) {
    List<SimMachine> others = new ArrayList<>(all);
    others.remove(first);
    return others;
  }

  private static String tails(SimMachine node) {
    return node.disk().list(".").stream()
        .filter(name -> name.startsWith("vigil-tail-"))
        .map(name -> new String(node.disk().contentOf(name), ISO_8859_1))
        .collect(Collectors.joining());
  }

  private static String read(SimMachine node, String key) {
    SimClient client = node.connect();
    if (node.node().mode().isClustered()) {
      client.call("READONLY");
    }
    return client.call("GET", key);
  }

  private void awaitLink(SimMachine replica) {
    scenario.await("a link", 20_000, () -> replica.node().replica().isConnected());
    scenario.run(500);
  }

  private SimMachine replicaOf(SimMachine primary, String address, String config) {
    SimMachine replica =
        scenario.server(address, "replicaof " + primary.address() + " 6379", config);
    awaitLink(replica);
    scenario.run(1_000);
    return replica;
  }

  @ParameterizedTest
  @CsvSource({
    "false,false,false", "false,false,true", "false,true,false", "false,true,true",
    "true,false,false", "true,false,true", "true,true,false", "true,true,true"
  })
  void aFormerPrimaryCutsItsTail(boolean clustered, boolean strong, boolean crashes) {
    form(clustered, strong);
    scenario.partition(List.of(first), others(scenario.machines()), 30_000);
    first.connect().send("INCRBY", KEY, "100");
    scenario.run(100);
    if (crashes) {
      first.kill();
      others(nodes).forEach(each -> each.call("CLIENT", "KILL", "TYPE", "master"));
    }
    scenario.run(25_000);
    SimMachine successor = others(nodes).stream().filter(SimMachine::isPrimary).findAny().get();
    assertThat(successor.call("INCR", KEY)).isEqualTo("2");
    String fullSyncs = successor.info("sync_full");
    scenario.run(5_000);
    if (crashes) {
      first.start();
    }

    assertThat(primary()).isSameAs(successor);
    scenario.run(4_000); // A demoted primary closes its clients once the Sentinels know.
    assertThat(read(first, KEY)).isEqualTo("2");
    assertThat(successor.info("sync_full")).isEqualTo(fullSyncs);
    assertThat(tails(first)).endsWith("INCRBY\r\n$8\r\n{b}count\r\n$3\r\n100\r\n");

    // The truncated AOF goes on, and loads again.
    assertThat(successor.call("INCR", KEY)).isEqualTo("3");
    scenario.run(100);
    first.powerOff().start();
    primary();
    assertThat(read(first, KEY)).isEqualTo("3");
    assertThat(successor.info("sync_full")).isEqualTo(fullSyncs);
    if (strong) {
      assertThat(first.log()).noneMatch(line -> line.contains("may have lost acknowledged"));
    }
  }

  @Test
  void aCutInsideABatchKeepsWhatTheNewPrimaryHas() {
    SimMachine primary = scenario.server("10.0.0.1", "appendonly yes");
    SimMachine replica = replicaOf(primary, "10.0.0.2", "");
    // While an fsync is slow, writes reach the replica one by one and the AOF in one batch.
    primary.slowDisk(1_500);
    SimClient client = primary.connect();
    client.call("SELECT", "2");
    client.call("INCR", "shared");
    scenario.run(200);
    client.call("INCR", "shared");
    // The graph's checksums follow in the stream, but not in the AOF.
    primary.require(
        "FT.CREATE i SCHEMA v VECTOR HNSW 6 TYPE INT8 DIM 1 DISTANCE_METRIC L2".split(" "));
    scenario.run(150);
    scenario.run(50);
    replica.call("REPLICAOF", "NO", "ONE");
    client.call("SET", "lost", "1");
    primary.slowDisk(0);
    scenario.run(3_000);

    primary.call("REPLICAOF", replica.address(), "6379");
    awaitLink(primary);

    assertThat(replica.info("sync_full")).isEqualTo("0");
    assertThat(primary.node().keyspace().digest()).isEqualTo(replica.node().keyspace().digest());
    assertThat(tails(primary)).contains("SELECT\r\n$1\r\n2", "lost").doesNotContain("shared");
  }

  @Test
  void aTailWithoutWritesNeedsNoReload() {
    SimMachine primary = scenario.server("10.0.0.1", AOF);
    SimMachine replica = replicaOf(primary, "10.0.0.2", "");
    primary.call("SET", "key", "1");
    scenario.run(100);
    replica.call("REPLICAOF", "NO", "ONE");
    primary.call("PUBLISH", "channel", "hello");

    primary.call("REPLICAOF", replica.address(), "6379");
    awaitLink(primary);

    assertThat(replica.info("sync_full")).isEqualTo("0");
    assertThat(primary.log()).noneMatch(line -> line.contains("DB loaded"));
    assertThat(tails(primary)).isEmpty();
  }

  @Test
  void aReplicaThatWasPromotedByMistakeGoesBack() {
    SimMachine primary = scenario.server("10.0.0.1");
    SimMachine replica = replicaOf(primary, "10.0.0.2", AOF);
    primary.call("INCR", KEY);
    scenario.run(100);
    replica.call("REPLICAOF", "NO", "ONE");
    replica.call("INCRBY", KEY, "100");
    primary.call("INCR", KEY);

    replica.call("REPLICAOF", primary.address(), "6379");
    awaitLink(replica);

    assertThat(read(replica, KEY)).isEqualTo("2");
    assertThat(primary.info("sync_full")).isEqualTo("1");
  }

  @Test
  void damageThatTheReloadFindsEndsInAFullSync() {
    SimMachine primary = scenario.server("10.0.0.1", AOF);
    SimMachine replica = replicaOf(primary, "10.0.0.2", "");
    primary.call("SET", KEY, "1");
    scenario.run(100);
    replica.call("REPLICAOF", "NO", "ONE");
    primary.call("SET", KEY, "lost");
    String base = "appendonlydir/appendonly.aof.1.base.rdb";
    byte[] bytes = primary.disk().contentOf(base);
    bytes[bytes.length - 1] ^= 1;
    primary.disk().install(base, bytes);

    primary.call("REPLICAOF", replica.address(), "6379");
    awaitLink(primary);

    assertThat(read(primary, KEY)).isEqualTo("1");
    assertThat(replica.info("sync_full")).isEqualTo("1");
    scenario.await("the end of the repair", 2_000, () -> !primary.disk().exists("dump.rdb.repair"));
  }

  @Test
  void aTailThatIsInTheBaseNeedsAFullSync() {
    SimMachine primary = scenario.server("10.0.0.1", AOF);
    SimMachine replica = replicaOf(primary, "10.0.0.2", "");
    replica.call("REPLICAOF", "NO", "ONE");
    replica.call("SET", KEY, "1");
    primary.call("SET", KEY, "lost");
    primary.call("BGREWRITEAOF");
    scenario.run(1_000);

    primary.call("REPLICAOF", replica.address(), "6379");
    awaitLink(primary);

    assertThat(read(primary, KEY)).isEqualTo("1");
    assertThat(replica.info("sync_full")).isEqualTo("1");
    assertThat(tails(primary)).contains("lost");
  }

  @ParameterizedTest
  @CsvSource({"false,false", "false,true", "true,false", "true,true"})
  void aCrashedPrimaryKeepsItsBacklog(boolean clustered, boolean strong) {
    form(clustered, strong);
    SimMachine behind = others(nodes).getFirst().kill();
    assertThat(first.call("INCR", KEY)).isEqualTo("2");
    scenario.run(2_500);
    assertThat(first.call("INCR", KEY)).isEqualTo("3");
    scenario.run(100);

    first.kill().start();
    behind.start();

    assertThat(primary().info("sync_full")).isEqualTo("0");
    assertThat(read(behind, KEY)).isEqualTo("3");
  }

  @Test
  void withoutAnAofAShutdownKeepsTheBacklog() {
    SimMachine primary = scenario.server("10.0.0.1", "save 900 1");
    SimMachine replica = replicaOf(primary, "10.0.0.2", AOF).kill();
    primary.call("INCR", KEY);
    primary.connect().send("SHUTDOWN");
    scenario.run(1_000);

    primary.start();
    awaitLink(replica.start());

    assertThat(read(replica, KEY)).isEqualTo("1");
    assertThat(primary.info("sync_full")).isEqualTo("0");
  }

  @ParameterizedTest
  @CsvSource({"false,0", "true,1"})
  void theBacklogSpansBothFilesAndIsNotUsedIfDamaged(boolean damaged, String fullSyncs) {
    SimMachine primary = scenario.server("10.0.0.1", AOF);
    SimMachine replica = replicaOf(primary, "10.0.0.2", AOF);
    for (int i = 0; i < 14; i++) {
      if (i == 8) {
        replica.kill();
      }
      primary.call("SET", "key" + i, "x".repeat(100_000));
      scenario.run(100);
    }
    primary.kill();
    if (damaged) {
      byte[] bytes = primary.disk().contentOf("dump.rdb.backlog.0");
      bytes[bytes.length / 2] ^= 1;
      primary.disk().install("dump.rdb.backlog.0", bytes);
    }

    primary.start();
    awaitLink(replica.start());

    assertThat(primary.info("sync_full")).isEqualTo(fullSyncs);
    assertThat(replica.node().keyspace().digest()).isEqualTo(primary.node().keyspace().digest());
  }
}
