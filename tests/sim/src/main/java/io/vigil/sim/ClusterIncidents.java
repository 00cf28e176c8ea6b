package io.vigil.sim;

import static io.vigil.sim.ClusterDeployment.NODE_TIMEOUT_MS;
import static io.vigil.sim.ClusterDeployment.expectOk;
import static io.vigil.sim.ClusterDeployment.restoreData;

import io.vigil.core.base.Rng;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/** Single failures and routine operations on a healthy {@link ClusterDeployment}. */
final class ClusterIncidents {
  private static final long FAILOVER_MS = 6 * NODE_TIMEOUT_MS;

  enum Kind {
    RESTART,
    RESTART_WITH_OLD_DATA,
    RESTART_EMPTY,
    RESTART_DAMAGED,
    REPLICA_DAMAGED,
    /** The primary loses nodes.conf too, and is added again under its new id. */
    RETURN_AS_STRANGER,
    /** The primary dies while its replicas wait for their first sync. */
    CRASH_BEFORE_SYNC,
    PLANNED_FAILOVER,
    /** A planned failover whose candidate crashes around the time it wins. */
    CANDIDATE_CRASH,
    FORCED_FAILOVER,
    /** The primary is paused, and resumes during the election. */
    RESUME_IN_ELECTION,
    ISOLATE_PRIMARY,
    /** The primary loses the other primaries, but not its replicas. */
    PARTITION_FROM_VOTERS,
    /** All nodes restart, at new addresses. */
    MOVE_ALL,
    /** All nodes restart, at each other's addresses. */
    SWAP_ALL,
    /** A node of another cluster takes the address of the dead primary. */
    REUSE_ADDRESS,
    /** The shard fails over while it is the source or the target of a key-by-key migration. */
    FAILOVER_IN_RESHARD
  }

  private final Scenario scenario;
  private final ClusterDeployment cluster;
  private final Rng rng;
  private int usedAddresses;

  ClusterIncidents(Scenario scenario, ClusterDeployment cluster) {
    this.scenario = scenario;
    this.cluster = cluster;
    this.rng = scenario.rng("incidents");
  }

  /** Returns once all nodes run again. {@code backup} is an older disk of the primary. */
  void run(Kind kind, SimDisk backup) {
    SimMachine primary = cluster.primary();
    SimMachine replica = cluster.replicas().get(rng.nextInt(cluster.replicas().size()));
    switch (kind) {
      case RESTART -> startSoon(primary.powerOff());
      case RESTART_WITH_OLD_DATA -> startSoon(restoreData(primary.kill(), backup));
      case RESTART_EMPTY -> startSoon(restoreData(primary.kill(), new SimDisk()));
      case RESTART_DAMAGED -> startSoon(damage(primary));
      case REPLICA_DAMAGED -> startSoon(damage(replica));
      case RETURN_AS_STRANGER -> returnAsStranger(primary);
      case CRASH_BEFORE_SYNC -> crashBeforeSync(primary);
      case PLANNED_FAILOVER -> {
        if (rng.nextInt(2) == 0) {
          expectOk(primary, "CLIENT", "PAUSE", "60000", "WRITE");
        }
        expectOk(replica, "CLUSTER", "FAILOVER");
        awaitReplacement(primary);
      }
      case CANDIDATE_CRASH -> crashCandidate(replica);
      case FORCED_FAILOVER -> {
        scenario.delay(List.of(primary), List.of(replica), rng.nextLong(400), 2_000);
        scenario.run(500);
        expectOk(replica, "CLUSTER", "FAILOVER", "FORCE");
        awaitReplacement(primary);
      }
      case RESUME_IN_ELECTION -> {
        primary.pause(FAILOVER_MS);
        awaitLog(replica, "Start of election delayed");
        scenario.run(rng.nextLong(200));
        primary.resume();
      }
      case ISOLATE_PRIMARY -> partition(primary, cluster.except(primary));
      case PARTITION_FROM_VOTERS -> partition(primary, cluster.voters());
      case MOVE_ALL -> restartAll(cluster.nodes().stream().map(_ -> freshAddress()).toList());
      case SWAP_ALL -> {
        List<String> addresses =
            new ArrayList<>(cluster.nodes().stream().map(SimMachine::address).toList());
        Collections.rotate(addresses, rng.nextInt(addresses.size()));
        restartAll(addresses);
      }
      case REUSE_ADDRESS -> reuseAddress(primary);
      case FAILOVER_IN_RESHARD -> failOverInReshard(primary, replica);
    }
  }

  private void failOverInReshard(SimMachine primary, SimMachine replica) {
    ClusterReshard reshard = new ClusterReshard(scenario, cluster, rng.nextInt(2) == 0).begin();
    if (rng.nextInt(3) == 0) {
      reshard.moveRest();
    }
    if (rng.nextInt(2) == 0) {
      replica.kill();
      (rng.nextInt(2) == 0 ? restoreData(replica, new SimDisk()) : replica).start();
      scenario.run(500);
      cluster.awaitHealthy();
    }
    switch (rng.nextInt(3)) {
      case 0 -> expectOk(replica, "CLUSTER", "FAILOVER");
      case 1 -> primary.kill();
      default -> partition(primary, cluster.except(primary));
    }
    if (!primary.isAlive()) {
      awaitReplacement(primary);
      scenario.run(500);
      // ASK waits like a write, so a successor without the required replicas sends none.
      if (!cluster.primary().call("INFO", "replication").contains("too-few-replicas")) {
        reshard.verify();
      }
      primary.start();
    }
    scenario.run(NODE_TIMEOUT_MS);
    cluster.awaitHealthy();
    reshard.verify();
    reshard.finish();
    reshard.undo();
  }

  private SimMachine damage(SimMachine node) {
    node.save();
    Deployment.oneOf(rng, DiskDamage.values()).apply(node.kill(), rng);
    return node;
  }

  private void startSoon(SimMachine node) {
    scenario.run(rng.nextLong(rng.nextInt(3) == 0 ? 2 * NODE_TIMEOUT_MS : 300));
    if (rng.nextInt(3) == 0) {
      node.moveTo(freshAddress());
    }
    node.start();
  }

  private String freshAddress() {
    return "10.0.1." + ++usedAddresses;
  }

  private void awaitReplacement(SimMachine old) {
    scenario.await(
        "a failover",
        FAILOVER_MS,
        () -> cluster.shard().stream().anyMatch(node -> node != old && node.isPrimary()));
  }

  private void awaitLog(SimMachine node, String prefix) {
    List<String> log = node.log();
    int from = log.size();
    scenario.await(
        prefix,
        FAILOVER_MS,
        () -> log.subList(from, log.size()).stream().anyMatch(line -> line.startsWith(prefix)));
  }

  private void partition(SimMachine node, List<SimMachine> from) {
    long durationMs = NODE_TIMEOUT_MS + rng.nextLong(2 * NODE_TIMEOUT_MS);
    scenario.partition(List.of(node), from, durationMs);
    scenario.run(durationMs);
  }

  private void returnAsStranger(SimMachine primary) {
    String id = ClusterDeployment.view(primary).id();
    primary.kill().wipe().start();
    awaitReplacement(primary);
    scenario.run(500);
    cluster.except(primary).forEach(node -> expectOk(node, "CLUSTER", "FORGET", id));
    cluster.join(primary);
  }

  private void crashBeforeSync(SimMachine primary) {
    expectOk(primary, "CONFIG", "SET", "repl-diskless-sync-delay", "60");
    cluster.replicas().forEach(replica -> restoreData(replica.kill(), new SimDisk()).start());
    scenario.run(500);
    expectOk(primary, "SAVE");
    primary.kill();
    scenario.run(2 * NODE_TIMEOUT_MS);
    primary.start();
  }

  private void crashCandidate(SimMachine replica) {
    scenario.after(0, () -> replica.connect().send("CLUSTER", "FAILOVER"));
    awaitLog(
        replica, rng.nextInt(2) == 0 ? "Starting a failover election" : "Failover election won");
    scenario.run(rng.nextLong(4));
    replica.kill();
    scenario.run(rng.nextLong(FAILOVER_MS));
    replica.start();
  }

  private void restartAll(List<String> addresses) {
    List<SimMachine> nodes = cluster.nodes();
    nodes.forEach(node -> node.connect().send("SHUTDOWN", "SAVE", "NOW"));
    scenario.await(
        "the shutdown", FAILOVER_MS, () -> nodes.stream().noneMatch(SimMachine::isAlive));
    for (int i = 0; i < nodes.size(); i++) {
      scenario.after(rng.nextLong(1_500), nodes.get(i).moveTo(addresses.get(i))::start);
    }
    scenario.run(1_500);
  }

  private void reuseAddress(SimMachine primary) {
    SimMachine foreign =
        scenario.server(freshAddress(), "cluster-enabled yes", "repl-diskless-sync-delay 0");
    expectOk(foreign, "CLUSTER", "SET-CONFIG-EPOCH", "1000");
    // Not the slot that the workload uses: clients with a stale address would write here.
    expectOk(foreign, "CLUSTER", "ADDSLOTSRANGE", "5461", "16383");
    expectOk(foreign, "CONFIG", "SET", "cluster-require-full-coverage", "no");
    scenario.await("the other cluster", FAILOVER_MS, foreign.node().cluster()::isOk);
    expectOk(foreign, "SET", "a", "foreign");
    expectOk(foreign, "SAVE");
    String address = primary.address();
    primary.kill().moveTo(freshAddress());
    foreign.kill().moveTo(address).start();
    scenario.run(rng.nextLong(3 * NODE_TIMEOUT_MS));
    primary.start();
    cluster.awaitHealthy();
    if (!foreign.call("DBSIZE").equals("1")
        || ClusterDeployment.view(foreign).members().size() != 1) {
      throw new Violation("The other cluster was changed: " + foreign.call("CLUSTER", "NODES"));
    }
    foreign.kill();
  }
}
