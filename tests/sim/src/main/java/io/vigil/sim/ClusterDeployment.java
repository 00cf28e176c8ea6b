package io.vigil.sim;

import io.vigil.core.cluster.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * A cluster in a {@link Scenario}: three primaries, of which the first has replicas and serves the
 * hash tag {@link #TAG}. Every node has a DNS name that follows it when it moves.
 */
final class ClusterDeployment {
  static final String TAG = "b";
  static final long NODE_TIMEOUT_MS = 2_000;

  private static final long HEAL_MS = 40_000;
  private static final long POLL_MS = 100;
  private static final String[][] SLOTS = {{"0", "5460"}, {"5461", "10922"}, {"10923", "16383"}};

  private final Scenario scenario;
  private final String config;
  private final List<SimMachine> nodes = new ArrayList<>();

  /** Forms the cluster. In {@code config}, {@code %s} stands for the node's DNS name. */
  ClusterDeployment(Scenario scenario, int replicas, String... config) {
    this.scenario = scenario;
    this.config = String.join("\n", config);
    for (String[] range : SLOTS) {
      SimMachine primary = startNode();
      expectOk(primary, "CLUSTER", "ADDSLOTSRANGE", range[0], range[1]);
      expectOk(primary, "CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(nodes.size()));
      meetAll(primary);
    }
    for (int i = 0; i < replicas; i++) {
      join(startNode());
    }
    awaitHealthy();
  }

  /** Starts a node that has yet to {@link #join}. */
  SimMachine startNode() {
    String address = "10.0.0." + (nodes.size() + 1);
    String name = "pod" + (nodes.size() + 1);
    scenario.network.name(name, address);
    SimMachine node =
        scenario.server(
            address,
            "cluster-enabled yes",
            "cluster-node-timeout " + NODE_TIMEOUT_MS,
            "cluster-allow-replica-migration no",
            "repl-diskless-sync-delay 0",
            config.replace("%s", name));
    nodes.add(node);
    return node;
  }

  /** Makes an empty node a replica in the first shard, without waiting for its sync. */
  void join(SimMachine node) {
    meetAll(node);
    String primary = view(primary()).id();
    scenario.await("the handshakes", HEAL_MS, () -> view(node).members().size() >= nodes.size());
    expectOk(node, "CLUSTER", "REPLICATE", primary);
  }

  private void meetAll(SimMachine node) {
    for (SimMachine other : except(node)) {
      expectOk(node, "CLUSTER", "MEET", other.address(), Integer.toString(other.port()));
    }
  }

  static void expectOk(SimMachine node, String... command) {
    String reply = node.call(command);
    if (!reply.equals("OK")) {
      throw new Violation(node + " replied to " + String.join(" ", command) + ": " + reply);
    }
  }

  static ClusterView view(SimMachine node) {
    return ClusterView.of(node.node().cluster());
  }

  List<SimMachine> nodes() {
    return List.copyOf(nodes);
  }

  List<SimMachine> except(SimMachine node) {
    return nodes.stream().filter(other -> other != node).toList();
  }

  /** The primaries of the other two shards. */
  List<SimMachine> voters() {
    return List.copyOf(nodes.subList(1, SLOTS.length));
  }

  /** All nodes of the first shard. */
  List<SimMachine> shard() {
    return nodes.stream().filter(node -> !voters().contains(node)).toList();
  }

  /** The running node that claims the first shard under the highest epoch, or null. */
  SimMachine primary() {
    SimMachine best = null;
    for (SimMachine node : shard()) {
      if (node.isPrimary()
          && view(node).self().slots().get(0)
          && (best == null || view(node).self().epoch() > view(best).self().epoch())) {
        best = node;
      }
    }
    return best;
  }

  List<SimMachine> replicas() {
    return shard().stream().filter(node -> node.isAlive() && !node.isPrimary()).toList();
  }

  /** Replaces the data of a stopped node with a backup, and keeps its nodes.conf. */
  static SimMachine restoreData(SimMachine node, SimDisk backup) {
    byte[] identity = node.disk().contentOf("nodes.conf");
    node.restore(backup).disk().install("nodes.conf", identity);
    return node;
  }

  /** Waits until all nodes agree on roles and addresses, and all replicas are linked. */
  void awaitHealthy() {
    long deadlineMs = scenario.nowMs() + HEAL_MS;
    for (String problem = problem(); problem != null; problem = problem()) {
      if (scenario.nowMs() > deadlineMs) {
        throw new Violation("The cluster does not heal: " + problem);
      }
      scenario.run(POLL_MS);
    }
  }

  private String problem() {
    for (SimMachine node : nodes) {
      if (!node.isAlive() || !node.node().cluster().isWhole()) {
        return node + " is down or misses a node";
      }
    }
    for (SimMachine node : nodes) {
      String problem = wrongView(node);
      if (problem != null) {
        return node + problem;
      }
    }
    SimMachine primary = primary();
    for (SimMachine node : shard()) {
      if (primary == null || node != primary && !follows(node, primary)) {
        return node + " does not replicate from " + primary;
      }
    }
    return null;
  }

  private static boolean follows(SimMachine replica, SimMachine primary) {
    return replica.call("ROLE").contains("connected")
        && replica.node().stream().id().equals(primary.node().stream().id());
  }

  private String wrongView(SimMachine node) {
    List<String> lines = node.call("CLUSTER", "NODES").lines().toList();
    if (lines.size() != nodes.size()) {
      return " lists " + lines;
    }
    for (String line : lines) {
      String[] fields = line.split("[ :]", -1);
      SimMachine there = scenario.machineAt(fields[1]);
      if (!nodes.contains(there)
          || !view(there).id().equals(fields[0])
          || !Objects.requireNonNullElse(view(there).self().primary(), "-").equals(fields[4])) {
        return " has a wrong address or role: " + line;
      }
    }
    return null;
  }
}
