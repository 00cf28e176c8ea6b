package io.vigil.core.cluster;

import java.util.List;

/**
 * A replica of a primary that has several moves to one that has lost all of its own, so that no
 * primary stays without a successor. Of all that work and might move, the one with the smallest id
 * does.
 */
final class ReplicaMigration {
  /** So long a primary must have been without replicas: after a failover they may yet report. */
  private static final int ORPHANED_MS = 5000;

  private final Cluster cluster;
  private final ClusterMap map;

  ReplicaMigration(Cluster cluster) {
    this.cluster = cluster;
    this.map = cluster.map;
  }

  void tick() {
    ClusterNode self = map.myself();
    if (!self.isReplica() || self.primary == null || cluster.strong.applies()) {
      return;
    }
    List<ClusterNode> nodes = map.nodes();
    int most = 0;
    ClusterNode orphan = null;
    for (ClusterNode node : nodes) {
      boolean works = node.isPrimary() && !node.is(NodeFlag.FAILED);
      most = works ? Math.max(most, node.workingReplicas()) : most;
      if (isOrphan(node)) {
        node.orphanedMs = node.orphanedMs == ClusterNode.NEVER ? cluster.nowMs() : node.orphanedMs;
        orphan = orphan == null ? node : orphan;
      } else {
        node.orphanedMs = ClusterNode.NEVER;
      }
    }
    boolean may =
        orphan != null
            && cluster.settings.clusterAllowReplicaMigration.get()
            && cluster.health.isOk()
            && most >= 2
            && self.primary.workingReplicas() == most
            && isSpare();
    if (may
        && cluster.nowMs() - orphan.orphanedMs > ORPHANED_MS
        && self == firstCandidate(nodes, most)) {
      cluster.log.warning("Migrating to orphaned master " + orphan);
      cluster.follow(orphan);
    }
  }

  private static boolean isOrphan(ClusterNode node) {
    return node.isPrimary()
        && !node.is(NodeFlag.FAILED)
        && node.is(NodeFlag.WANTS_REPLICAS)
        && node.slotCount > 0
        && node.workingReplicas() == 0;
  }

  /** {@code cluster-migration-barrier} replicas must be left to this node's primary. */
  private boolean isSpare() {
    int working = 0;
    for (ClusterNode replica : map.myself().primary.replicas) {
      working += replica.isDoubted() ? 0 : 1;
    }
    return working > cluster.settings.clusterMigrationBarrier.get();
  }

  private static ClusterNode firstCandidate(List<ClusterNode> nodes, int most) {
    ClusterNode first = null;
    for (ClusterNode node : nodes) {
      if (!node.isPrimary() || node.workingReplicas() != most) {
        continue;
      }
      for (ClusterNode replica : node.replicas) {
        boolean smaller = first == null || replica.id.compareTo(first.id) < 0;
        first = smaller && !replica.isDoubted() ? replica : first;
      }
    }
    return first;
  }
}
