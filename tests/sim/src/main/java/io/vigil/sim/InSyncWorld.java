package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.resp.Reply;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Sentinel or Cluster with default settings, under faults that overlap. A client writes to each
 * data node directly, whatever its role. Once everything has healed, the deployment must recover
 * without an operator, and its primary must have every write that any node has acknowledged.
 */
final class InSyncWorld {
  private static final String KEY = ClusterDeployment.TAG;
  private static final String CONFIG = "appendonly yes";
  private static final long PACE_MS = 60;
  private static final long WRITE_TIMEOUT_MS = 1_500;

  enum Mode {
    SENTINEL,
    CLUSTER
  }

  final Scenario scenario;
  final Rng rng;
  final Mode mode;
  private final int replicaCount;
  private final List<String> acknowledged = new ArrayList<>();
  private SentinelGroup sentinels;
  private ClusterDeployment cluster;
  private long writes;
  private boolean writing = true;

  /** The first one is the primary at the start. */
  List<SimMachine> nodes;

  /** The Sentinels, or the primaries of the other shards. */
  List<SimMachine> managers;

  InSyncWorld(Scenario scenario, Mode mode, int replicaCount) {
    this.scenario = scenario;
    this.rng = scenario.rng("faults");
    this.mode = mode;
    this.replicaCount = replicaCount;
  }

  /** Runs random faults on a random deployment. */
  static Outcome<ClusterIncidentWorld.Counts> run(long seed, boolean loud) {
    Scenario scenario = new Scenario(seed, loud);
    Rng plan = scenario.rng("plan");
    return new InSyncWorld(scenario, Deployment.oneOf(plan, Mode.values()), 1 + plan.nextInt(2))
        .run(InSyncFaults::random);
  }

  Outcome<ClusterIncidentWorld.Counts> run(Consumer<InSyncWorld> faults) {
    String violation =
        Violation.foundBy(
            () -> {
              start();
              faults.accept(this);
              verify();
            });
    var counts = new ClusterIncidentWorld.Counts();
    counts.incidents = scenario.totals.faults;
    counts.verifiedWrites = acknowledged.size();
    return new Outcome<>(
        scenario.seed, scenario.trace.hash(), scenario.scheduler.executed(), counts, violation);
  }

  private void start() {
    if (mode == Mode.SENTINEL) {
      sentinels = SentinelGroup.start(scenario, replicaCount + 1, CONFIG, "");
      sentinels.awaitGroupId();
      nodes = sentinels.servers();
      managers = sentinels.sentinels();
    } else {
      cluster = new ClusterDeployment(scenario, replicaCount, CONFIG);
      nodes = cluster.shard();
      managers = cluster.voters();
    }
    nodes.forEach(node -> new NodeWriter(node).write());
    awaitWrites();
  }

  /** Cuts these machines off from all others, until the network heals. */
  void isolate(List<SimMachine> side) {
    waysOut(side).forEach(scenario.network::cut);
  }

  /** The ways between these machines and all others, in both directions. */
  List<SimNetwork.Way> waysOut(List<SimMachine> side) {
    return Scenario.ways(
        side, scenario.machines().stream().filter(each -> !side.contains(each)).toList());
  }

  private void awaitWrites() {
    int wanted = acknowledged.size() + 5;
    scenario.await("acknowledged writes", 15_000, () -> acknowledged.size() >= wanted);
  }

  private SimMachine awaitHealthy() {
    if (mode == Mode.SENTINEL) {
      return sentinels.awaitHealthy().primary();
    }
    cluster.awaitHealthy();
    return cluster.primary();
  }

  private void verify() {
    scenario.print("--------", "healing");
    scenario.network.heal();
    for (SimMachine machine : scenario.machines()) {
      if (!machine.isAlive()) {
        machine.start();
      } else if (machine.isPaused()) {
        machine.resume();
      }
    }
    awaitHealthy();
    awaitWrites();
    writing = false;
    scenario.run(WRITE_TIMEOUT_MS);
    Set<String> held = new HashSet<>(List.of(awaitHealthy().call("SMEMBERS", KEY).split("\\W+")));
    long lost = acknowledged.stream().filter(each -> !held.contains(each)).count();
    Violation.check(
        lost == 0, lost + " of " + acknowledged.size() + " acknowledged writes are lost");
  }

  /** Has one write in flight, and reconnects after an error or a timeout. */
  private final class NodeWriter {
    private final SimMachine node;
    private ClientLink link;

    /** The value whose reply is awaited, or null. */
    private String pending;

    NodeWriter(SimMachine node) {
      this.node = node;
    }

    void write() {
      if (!writing) {
        return;
      }
      String value = "v" + ++writes;
      pending = value;
      if (link == null) {
        link = new ClientLink(scenario.clients, node.address(), node.port(), () -> link = null);
      }
      link.send(reply -> ended(value, reply), "SADD", KEY, value);
      scenario.after(WRITE_TIMEOUT_MS, () -> ended(value, null));
    }

    private void ended(String value, Reply reply) {
      if (!value.equals(pending)) {
        return;
      }
      pending = null;
      if (reply instanceof Reply.Int) {
        acknowledged.add(value);
      } else if (reply == null && link != null) {
        link.close();
        link = null;
      }
      scenario.after(PACE_MS, this::write);
    }
  }
}
