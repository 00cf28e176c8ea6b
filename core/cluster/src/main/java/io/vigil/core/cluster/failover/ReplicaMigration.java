package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A replica of a primary that has several moves to one that has lost all of its own, so that no
 * primary stays without a successor. Of all that work and might move, the one with the smallest id
 * does.
 */
final class ReplicaMigration {
  /** So long a primary must have been without replicas: after a failover they may yet report. */
  private static final int ORPHANED_MS = 5000;

  private final ClusterContext context;
  private final Failover failover;
  private final ClusterMap map;

  /** Since when each orphaned primary has had no working replica. */
  private final Map<ClusterNode, Long> orphanedMs = new LinkedHashMap<>();

  ReplicaMigration(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
    this.map = context.map();
  }

  void tick() {
    ClusterNode self = map.myself();
    if (!self.isReplica() || self.primary() == null || !failover.policy.allowsReplicaMigration()) {
      return;
    }
    List<ClusterNode> nodes = map.nodes();
    orphanedMs.keySet().removeIf(node -> map.find(node.id()) != node);
    ClusterNode orphan = null;
    for (ClusterNode node : nodes) {
      if (isOrphan(node)) {
        orphanedMs.putIfAbsent(node, context.nowMs());
        orphan = orphan == null ? node : orphan;
      } else {
        orphanedMs.remove(node);
      }
    }
    if (orphan != null
        && context.settings().clusterAllowReplicaMigration.get()
        && failover.health.isOk()
        && context.nowMs() - orphanedMs.get(orphan) > ORPHANED_MS
        && spare(nodes, context.settings().clusterMigrationBarrier.get()).orElse(null) == self) {
      context.log().warning("Migrating to orphaned master " + orphan);
      failover.roles.get().follow(orphan);
    }
  }

  private static boolean isOrphan(ClusterNode node) {
    return node.isPrimary()
        && !node.is(NodeFlag.FAILED)
        && node.is(NodeFlag.WANTS_REPLICAS)
        && node.slotCount() > 0
        && node.workingReplicas() == 0;
  }

  /** The replica that moves, if {@code barrier} others are then left to its primary. */
  static Optional<ClusterNode> spare(List<ClusterNode> nodes, long barrier) {
    List<ClusterNode> primaries = nodes.stream().filter(ClusterNode::isPrimary).toList();
    int most =
        primaries.stream()
            .filter(node -> !node.is(NodeFlag.FAILED))
            .mapToInt(ClusterNode::workingReplicas)
            .reduce(0, Math::max);
    return primaries.stream()
        .filter(node -> most >= 2 && node.workingReplicas() == most)
        .flatMap(ReplicaMigration::healthyReplicas)
        .min(Comparator.comparing(ClusterNode::id))
        .filter(first -> healthyReplicas(first.primary()).count() > barrier);
  }

  private static Stream<ClusterNode> healthyReplicas(ClusterNode primary) {
    return primary.replicas().stream().filter(replica -> !replica.isDoubted());
  }
}
