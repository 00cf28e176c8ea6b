package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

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
    int most = 0;
    ClusterNode orphan = null;
    for (ClusterNode node : nodes) {
      boolean works = node.isPrimary() && !node.is(NodeFlag.FAILED);
      most = works ? Math.max(most, node.workingReplicas()) : most;
      if (isOrphan(node)) {
        orphanedMs.putIfAbsent(node, context.nowMs());
        orphan = orphan == null ? node : orphan;
      } else {
        orphanedMs.remove(node);
      }
    }
    boolean may =
        orphan != null
            && context.settings().clusterAllowReplicaMigration.get()
            && failover.health.isOk()
            && most >= 2
            && self.primary().workingReplicas() == most
            && isSpare();
    if (may
        && context.nowMs() - orphanedMs.get(orphan) > ORPHANED_MS
        && self == firstCandidate(nodes, most)) {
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

  /** {@code cluster-migration-barrier} replicas must be left to this node's primary. */
  private boolean isSpare() {
    int working = 0;
    for (ClusterNode replica : map.myself().primary().replicas()) {
      working += replica.isDoubted() ? 0 : 1;
    }
    return working > context.settings().clusterMigrationBarrier.get();
  }

  private static ClusterNode firstCandidate(List<ClusterNode> nodes, int most) {
    ClusterNode first = null;
    for (ClusterNode node : nodes) {
      if (!node.isPrimary() || node.workingReplicas() != most) {
        continue;
      }
      for (ClusterNode replica : node.replicas()) {
        boolean smaller = first == null || replica.id().compareTo(first.id()) < 0;
        first = smaller && !replica.isDoubted() ? replica : first;
      }
    }
    return first;
  }
}
