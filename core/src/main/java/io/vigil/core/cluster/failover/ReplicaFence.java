package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * This replica's promise to the candidates of its shard: it stops replicating, so that its position
 * is final and the old primary gets no more acknowledgements. {@link Fencing} is the other side.
 *
 * <p>A candidate that falls silent may have won. Its fence therefore stands until the primary has
 * taken a higher epoch (see {@link PendingElections}), or until a timeout restores availability.
 */
final class ReplicaFence {
  /** Long enough to detect a candidate's failure and for the primary to react. */
  private static final int EXPIRY_TIMEOUTS = 6;

  private final ClusterContext context;
  private final Failover failover;
  private final Map<ClusterNode, Grant> grants = new LinkedHashMap<>();

  private record Grant(long renewedMs, long primaryEpoch) {}

  ReplicaFence(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
  }

  boolean isActive() {
    return !grants.isEmpty();
  }

  /** True if {@code candidate} may rely on the position that this replica reports now. */
  boolean holdsFor(ClusterNode candidate) {
    return grants.containsKey(candidate)
        && (context.server().isSuspended() || failover.fencing.catchUpSource() != null);
  }

  /** Requests and withdrawals are both PINGs, which arrive in order. */
  void pinged(ClusterNode sender, Header header) {
    ClusterNode primary = context.myself().primary();
    if (primary == null
        || !failover.policy.acceptsFence()
        || !primary.id().equals(header.primary())) {
      return;
    }
    // A replica that alone cannot reach the primary must not stop the others from replicating.
    boolean justified = primary.isDoubted() || header.has(BusMessage.FORCED);
    if (!header.has(BusMessage.FENCING)) {
      grants.remove(sender);
    } else if (justified || grants.containsKey(sender)) {
      if (grants.put(sender, new Grant(context.nowMs(), primary.configEpoch())) == null) {
        context.log().notice("Replication suspended for the election of replica " + sender);
      }
    }
    failover.upstream.update();
  }

  /** This node has a new role or a new primary. */
  void clear() {
    grants.clear();
  }

  void tick() {
    grants.entrySet().removeIf(entry -> isOver(entry.getKey(), entry.getValue()));
  }

  private boolean isOver(ClusterNode candidate, Grant grant) {
    ClusterNode primary = context.myself().primary();
    return primary == null
        || candidate.is(NodeFlag.FAILED) && primary.configEpoch() > grant.primaryEpoch()
        || context.nowMs() - grant.renewedMs() > expiryMs();
  }

  /** How long a shard waits for the outcome of an election whose candidate is silent. */
  long expiryMs() {
    return EXPIRY_TIMEOUTS * context.exchangeTimeoutMs();
  }
}
