package io.vigil.sim;

import static io.vigil.sim.ClusterDeployment.view;

import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.ClusterView;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Three shards, of which the last is a single node. The keys' slot starts in the first. */
final class StrongCluster extends StrongDeployment {
  private static final int SLOT =
      KeySlot.of(TAG.getBytes(StandardCharsets.US_ASCII), 0, TAG.length());
  private static final int SLOTS_PER_SHARD = 8;

  private final List<String> removedIds = new ArrayList<>();

  StrongCluster(Scenario scenario, StrongPlan plan) {
    super(scenario, plan);
    boolean migrates = plan.has(FaultStep.Fault.MIGRATE_SLOT);
    for (int size : new int[] {plan.size(), migrates ? 3 : 1, 1}) {
      SimMachine primary = startNode();
      // Few slots keep gossip cheap.
      int first = SLOT + shards.size() * SLOTS_PER_SHARD;
      primary.require(
          "CLUSTER",
          "ADDSLOTSRANGE",
          Integer.toString(first),
          Integer.toString(first + SLOTS_PER_SHARD - 1));
      primary.require("CLUSTER", "SET-CONFIG-EPOCH", Integer.toString(shards.size() + 1));
      servers().forEach(other -> meet(primary, other));
      shards.add(new ArrayList<>(List.of(primary)));
      for (int i = 1; i < size; i++) {
        addReplica(shards.getLast());
      }
    }
  }

  private SimMachine startNode() {
    return startServer(
        """
        cluster-enabled yes
        cluster-node-timeout %d
        cluster-require-full-coverage no
        cluster-allow-replica-migration no
        """
            .formatted(plan.timeoutMs()));
  }

  private void meet(SimMachine node, SimMachine other) {
    send(node, "CLUSTER", "MEET", other.address(), Integer.toString(other.port()));
  }

  @Override
  List<SimMachine> activeShard() {
    return shards.stream()
        .filter(shard -> view(primary(shard)).self().slots().get(SLOT))
        .findFirst()
        .orElse(shards.getFirst());
  }

  @Override
  List<SimMachine> managers(List<SimMachine> shard) {
    return shards.stream().filter(other -> other != shard).map(this::primary).toList();
  }

  @Override
  List<SimMachine> sentinels() {
    return List.of();
  }

  @Override
  void locate(Consumer<String> found) {
    found.accept(any(servers()).address());
  }

  @Override
  void addReplica(List<SimMachine> shard) {
    SimMachine node = startNode();
    servers().forEach(other -> meet(node, other));
    shard.add(node);
    joining.add(node);
  }

  @Override
  void remove(SimMachine server, boolean replaced) {
    shardOf(server).remove(server);
    joining.remove(server);
    removedIds.add(view(server).id());
  }

  /** A node that loses nodes.conf too is a new node, as in a replacement. */
  @Override
  void loseDisk(SimMachine machine) {
    ClusterDeployment.restoreData(machine, new SimDisk());
  }

  @Override
  void plannedFailover(SimMachine replica) {
    send(replica, any(List.of("CLUSTER FAILOVER", "CLUSTER FAILOVER FORCE")).split(" "));
  }

  @Override
  void forcePromotion(SimMachine replica) {
    send(replica, "CLUSTER", "FAILOVER", "TAKEOVER");
  }

  /** Starts moving the keys' slot between the first two shards. */
  void migrateSlot() {
    List<SimMachine> source = activeShard();
    SimMachine target = primary(shards.get(source == shards.getFirst() ? 1 : 0));
    String slot = Integer.toString(SLOT);
    send(
        primary(source),
        "CLUSTER",
        "MIGRATESLOTS",
        "SLOTSRANGE",
        slot,
        slot,
        "NODE",
        view(target).id());
  }

  @Override
  void reconcile() {
    for (SimMachine node : joining) {
      SimMachine primary = primary(shardOf(node));
      if (!knows(node, view(primary).id()) || !knows(primary, view(node).id())) {
        meet(node, primary);
      } else if (node.isPrimary() && node != primary && view(node).self().slots().isEmpty()) {
        send(node, "CLUSTER", "REPLICATE", view(primary).id());
      }
    }
    for (String id : removedIds) {
      if (servers().stream().anyMatch(node -> needsFailoverOf(node, id))) {
        continue;
      }
      servers().stream()
          .filter(node -> knows(node, id))
          .forEach(node -> send(node, "CLUSTER", "FORGET", id));
    }
  }

  /** A node that was promoted just before its removal must not be forgotten yet. */
  private static boolean needsFailoverOf(SimMachine node, String id) {
    return view(node).members().stream()
            .anyMatch(member -> member.id().equals(id) && !member.slots().isEmpty())
        || id.equals(view(node).self().primary());
  }

  private static boolean knows(SimMachine node, String id) {
    return view(node).members().stream().anyMatch(member -> member.id().equals(id));
  }

  @Override
  String managerProblem() {
    List<SimMachine> servers = servers();
    String owner = view(primary(activeShard())).id();
    for (SimMachine node : servers) {
      ClusterView view = view(node);
      if (!view.ok()
          || view.members().size() != servers.size()
          || view.members().stream().anyMatch(ClusterView.Member::failed)) {
        return node + " is down or misses a node";
      }
      if (view.members().stream()
          .anyMatch(member -> member.slots().get(SLOT) != member.id().equals(owner))) {
        return node + " disagrees on the owner of slot " + SLOT;
      }
    }
    return null;
  }

  @Override
  void awaitDiscovery() {
    scenario.run(plan.timeoutMs()); // Every node pings every other within that time.
    joining.clear();
  }
}
