package io.vigil.core.cluster;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.cluster.BusMessage.Type;

/**
 * Has a primary replaced that restarted with less data than one of its replicas holds.
 *
 * <p>Replication finds that out when the replica reconnects. The primary then declares itself
 * failed, which starts an ordinary election without the node timeout, on Redis nodes too.
 *
 * <p>Conversely, a primary that was replaced while it restored a backup takes its slots back.
 */
final class RestartRecovery {
  /** Peers that had no link yet missed the message, and Redis clears the flag after a while. */
  private static final int REPEAT_MS = 500;

  private final Cluster cluster;
  private long declaredMs = ClusterNode.NEVER;

  RestartRecovery(Cluster cluster) {
    this.cluster = cluster;
  }

  /** True while this primary waits to be replaced. */
  boolean isSteppingDown() {
    return declaredMs != ClusterNode.NEVER
        && (cluster.server.isBehindReplica() || cluster.strong.wantsReplacement());
  }

  void tick() {
    ClusterNode self = cluster.map.myself();
    LocalServer server = cluster.server;
    if (self.primary != null && server.holdsNewRestore()) {
      cluster.takeOver();
    }
    server.expectReplicas(self.slotCount == 0 ? 0 : self.workingReplicas());
    if (cluster.health.isOk()) {
      // By now gossip has added the replicas that an outdated nodes.conf lacked.
      server.concludeRestart(self.replicas.size());
    }
    boolean stuck = cluster.strong.wantsReplacement();
    if (!self.isPrimary() || !(stuck || server.isBehindReplica())) {
      declaredMs = ClusterNode.NEVER;
    } else if ((self.slotCount == 0 && !stuck)
        || cluster.env.hasBug(PlantedBug.CLUSTER_RESTART_NOT_CHECKED)) {
      // A shard without slots has no keys to keep, and holds no elections.
      server.acceptLoss();
    } else if (cluster.nowMs() - declaredMs >= REPEAT_MS) {
      if (declaredMs == ClusterNode.NEVER) {
        cluster.log.warning(
            "Declaring myself failed so that a replica with newer data takes over. If none does,"
                + " run CLUSTER FAILOVER FORCE on it.");
      }
      declaredMs = cluster.nowMs();
      cluster.health.update();
      cluster.broadcast(Type.FAIL, 0, new BusMessage.Failure(self.id));
    }
  }
}
