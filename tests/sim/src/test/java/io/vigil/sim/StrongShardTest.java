package io.vigil.sim;

import static io.vigil.sim.StrongGroupTest.DURABLE;
import static io.vigil.sim.StrongGroupTest.hasVoters;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.cluster.NewCluster;
import io.vigil.core.type.builtin.BuiltinTypes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What clients and operators see of strong mode in a cluster. */
@Tag("extended")
final class StrongShardTest {
  private static final String KEY = ClusterDeployment.TAG;
  private static final String SLOT = "3300";

  private final Scenario scenario = new Scenario(1);
  private final ClusterDeployment cluster = new ClusterDeployment(scenario, 2, DURABLE);
  private final SimMachine primary = awaitVoters(3);
  private final SimMachine other = cluster.voters().getFirst();

  StrongShardTest() {
    primary.require("SET", KEY, "value");
  }

  private SimMachine awaitVoters(int count) {
    scenario.await(
        count + " voters",
        30_000,
        () -> cluster.primary() != null && hasVoters(cluster.primary(), count));
    return cluster.primary();
  }

  private static String id(SimMachine node) {
    return ClusterDeployment.view(node).id();
  }

  private static void migrate(SimMachine source, SimMachine target) {
    source.require("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", SLOT, SLOT, "NODE", id(target));
  }

  private static String ledger(SimMachine node) {
    return node.node().replication().consensus().view().slots();
  }

  @Test
  void aDamagedVoterRepairsItselfAlthoughItsNodesConfNamesNoReplica() {
    SimDisk disk = primary.kill().disk();
    String nodes = new String(disk.contentOf("nodes.conf"), StandardCharsets.ISO_8859_1);
    disk.install(
        "nodes.conf", nodes.replaceAll(".* slave .*\n", "").getBytes(StandardCharsets.ISO_8859_1));
    DiskDamage.FLIP_DIGIT.apply(primary, scenario.rng("damage"));
    primary.start();

    scenario.await(
        "a repair", 30_000, () -> primary.isAlive() && primary.node().replica().isConnected());
    assertThat(awaitVoters(3).call("GET", KEY)).isEqualTo("value");
  }

  @Test
  void aReplicaWithoutAShardIdWaitsForItsOwnPrimary() {
    List<NewCluster.Member> members = new ArrayList<>();
    for (int i = 0; i < 4; i++) {
      members.add(
          new NewCluster.Member(
              "%040d".formatted(i + 1), i % 3, null, "10.0.3." + (i + 1), 6379, 16379));
    }
    List<SimMachine> nodes = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      SimMachine node =
          scenario
              .server(members.get(i).host(), "cluster-enabled yes", StrongGroupTest.DURABLE)
              .kill()
              .wipe();
      String file = String.join("\n", new NewCluster(3, members).fileOf(i)) + "\n";
      node.disk().install("nodes.conf", file.getBytes(StandardCharsets.US_ASCII));
      nodes.add(node);
    }
    for (int index : new int[] {1, 2, 3, 0}) {
      nodes.get(index).start();
      scenario.run(1_000);
    }

    scenario.await("two voters", 20_000, () -> StrongGroupTest.hasVoters(nodes.getFirst(), 2));
    assertThat(nodes.getLast().info("master_host")).isEqualTo("10.0.3.1");
  }

  @Test
  void whatCouldLoseWritesIsRefused() {
    assertThat(cluster.replicas().getFirst().call("CLUSTER", "FAILOVER", "TAKEOVER"))
        .contains("ACCEPT-LOSS");
    assertThat(primary.call("CLUSTER", "SETSLOT", SLOT, "MIGRATING", id(other)))
        .contains("MIGRATESLOTS");
    assertThat(other.call("CLUSTER", "SETSLOT", SLOT, "NODE", id(other))).contains("MIGRATESLOTS");

    other.require("CONFIG", "SET", "vigil-consistency", "async");
    migrate(primary, other);
    scenario.run(500);

    assertThat(primary.call("CLUSTER", "GETSLOTMIGRATIONS")).contains("same vigil-consistency");
    assertThat(primary.call("GET", KEY)).isEqualTo("value");
  }

  @Test
  void everyTypeOutlastsAFailoverAndAMigration() {
    List<Operation> written = new ArrayList<>();
    writeEveryType(primary, written);
    primary.powerOff();
    SimMachine successor = awaitVoters(3);
    primary.start();
    scenario.run(6_000);
    writeEveryType(successor, written);
    byte[] digest = successor.node().keyspace().digest();
    assertThat(primary.node().keyspace().digest()).isEqualTo(digest);

    migrate(successor, other);
    scenario.run(2_000);

    assertThat(other.node().keyspace().digest()).isEqualTo(digest);
    assertThat(written)
        .allMatch(operation -> operation.isApplied(probe -> other.connect().send(probe).read()));
  }

  private static void writeEveryType(SimMachine node, List<Operation> written) {
    SimClient client = node.connect();
    for (Operation.Type type : Operation.Type.workload(BuiltinTypes.ALL)) {
      if (!type.name().endsWith("TTL") && type != Operation.Type.BLOCKING_POP) {
        written.add(new Operation(type, "b", written.size() + 1));
        written.getLast().commands().forEach(client::call);
      }
    }
  }

  @Test
  void aSlotMovesToANewNodeAndBack() {
    SimMachine empty =
        scenario.server("10.0.0.9", DURABLE, "cluster-enabled yes", "cluster-node-timeout 2000");
    assertThat(empty.call("DBSIZE")).isEqualTo("0");
    empty.require("CLUSTER", "MEET", primary.address(), "6379");
    scenario.run(6_000);

    migrate(primary, empty);
    scenario.run(1_000);
    assertThat(empty.call("GETSET", KEY, "moved")).isEqualTo("value");
    assertThat(primary.call("GET", KEY)).startsWith("MOVED");
    assertThat(primary.call("CLUSTER", "COUNTKEYSINSLOT", SLOT)).isEqualTo("0");

    migrate(empty, primary);
    scenario.run(1_000);
    assertThat(primary.call("GET", KEY)).isEqualTo("moved");
    empty.require("CLUSTER", "REPLICATE", id(primary));
    awaitVoters(4);
  }

  @ParameterizedTest
  @CsvSource({
    "true, :in:, 0",
    "true, :out:, 0",
    "true, :out:, 3",
    "false, :in:, 0",
    "false, :in:, 3",
    "false, :out:, 0",
    "false, :out:, 3"
  })
  void aMigrationInterruptedByAFailoverLeavesOneOwnerWithTheKeys(
      boolean sourceDies, String stage, int laterMs) {
    if (!sourceDies) {
      migrate(primary, other);
      scenario.run(1_000);
    }
    SimMachine source = sourceDies ? primary : other;
    SimMachine target = sourceDies ? other : primary;
    source.connect().send("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", SLOT, SLOT, "NODE", id(target));
    scenario.await("that stage", 2_000, () -> (ledger(source) + ledger(target)).contains(stage));
    scenario.run(laterMs);

    primary.powerOff();
    SimMachine successor = awaitVoters(3);
    scenario.run(6_000);

    assertThat(List.of(successor.call("GET", KEY), other.call("GET", KEY)))
        .containsOnlyOnce("value")
        .anyMatch(reply -> reply.startsWith("MOVED"));
    assertThat(ledger(successor) + ledger(other)).doesNotContain(":");
    primary.start();
    cluster.awaitHealthy();
  }

  @Test
  void theLastReplicaIsPromotedOnlyByForce() {
    SimMachine last = cluster.replicas().getLast();
    cluster.replicas().getFirst().kill();
    primary.kill();
    scenario.run(15_000);
    assertThat(last.isPrimary()).isFalse();

    last.require("CONSISTENCY", "ACCEPT-LOSS");
    scenario.run(3_000);

    assertThat(last.call("GETSET", KEY, "later")).isEqualTo("value");
    cluster.shard().stream().filter(each -> each != last).forEach(SimMachine::start);
    assertThat(awaitVoters(3).call("GET", KEY)).isEqualTo("later");
  }

  @Test
  void aReplicaThatIsMovedOrForgottenStopsCounting() {
    List<SimMachine> replicas = cluster.replicas();
    replicas.getFirst().require("CLUSTER", "REPLICATE", id(other));
    scenario.await("the move", 10_000, () -> hasVoters(primary, 2) && hasVoters(other, 2));

    String gone = id(replicas.getLast());
    replicas.getLast().kill();
    primary.require("CLUSTER", "FORGET", gone);

    assertThat(awaitVoters(1).call("GET", KEY)).isEqualTo("value");
  }

  @Test
  void aShardOfOneNodeSurvivesAPowerCut() {
    other.require("SET", "c", "1");

    other.powerOff().start();
    cluster.awaitHealthy();

    assertThat(other.call("GET", "c")).isEqualTo("1");
  }
}
