package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.local.LocalServer;
import io.vigil.core.cluster.topology.ClusterNode;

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

  private final ClusterContext context;
  private final Failover failover;
  private long declaredMs = ClusterNode.NEVER;

  RestartRecovery(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
  }

  /** True while this primary waits to be replaced. */
  boolean isSteppingDown() {
    return declaredMs != ClusterNode.NEVER
        && (context.server().isBehindReplica() || failover.policy.wantsReplacement());
  }

  enum Step {
    NONE,
    ACCEPT_LOSS,
    STEP_DOWN
  }

  static Step step(ClusterNode self, boolean behind, boolean stuck) {
    if (!self.isPrimary() || !(behind || stuck)) {
      return Step.NONE;
    }
    // A shard without slots has no keys to keep, and holds no elections.
    return self.slotCount() == 0 && !stuck ? Step.ACCEPT_LOSS : Step.STEP_DOWN;
  }

  void tick() {
    ClusterNode self = context.myself();
    LocalServer server = context.server();
    if (self.primary() != null && server.holdsNewRestore()) {
      failover.roles.get().takeOver();
    }
    server.expectReplicas(self.slotCount() == 0 ? 0 : self.workingReplicas());
    if (failover.health.isOk()) {
      // By now gossip has added the replicas that an outdated nodes.conf lacked.
      server.concludeRestart(self.replicas().size());
    }
    Step step = step(self, server.isBehindReplica(), failover.policy.wantsReplacement());
    if (step == Step.NONE) {
      declaredMs = ClusterNode.NEVER;
    } else if (step == Step.ACCEPT_LOSS) {
      server.acceptLoss();
    } else if (context.nowMs() - declaredMs >= REPEAT_MS) {
      if (declaredMs == ClusterNode.NEVER) {
        context
            .log()
            .warning(
                "Declaring myself failed so that a replica with newer data takes over. If none"
                    + " does, run CLUSTER FAILOVER FORCE on it.");
      }
      declaredMs = context.nowMs();
      failover.health.update();
      failover.outbox.broadcast(Type.FAIL, 0, new BusMessage.Failure(self.id()));
    }
  }
}
