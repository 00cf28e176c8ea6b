package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;

/**
 * This replica's promise to the candidates of its shard: it stops replicating, so that its position
 * is final and the old primary gets no more acknowledgements. {@link Fencing} is the other side.
 *
 * <p>A candidate that falls silent may have won. Its fence therefore stands until the primary has
 * taken a higher epoch (see {@link PendingElections}), or until a timeout restores availability. It
 * is kept in nodes.conf, and a restart begins its timeout again.
 */
final class ReplicaFence {
  /** Long enough to detect a candidate's failure and for the primary to react. */
  private static final int EXPIRY_TIMEOUTS = 6;

  private final ClusterContext context;
  private final Failover failover;
  private final Map<ClusterNode, Grant> grants = new LinkedHashMap<>();

  /** Candidates whose grant is being written. */
  private final Set<ClusterNode> unsaved = new LinkedHashSet<>();

  record Grant(long renewedMs, long primaryEpoch) {
    boolean isOver(ClusterNode candidate, ClusterNode primary, long expiredMs) {
      return primary == null
          || candidate.is(NodeFlag.FAILED) && primary.configEpoch() > primaryEpoch
          || renewedMs < expiredMs;
    }
  }

  /** What becomes of the fence that a sibling's PING asks for. */
  enum Request {
    WITHDRAWN,
    REFUSED,
    GRANTED,
    RENEWED;

    static Request of(Header header, ClusterNode primary, boolean held) {
      if (!header.has(BusMessage.FENCING)) {
        return WITHDRAWN;
      }
      if (held) {
        return RENEWED;
      }
      // A replica that alone cannot reach the primary must not stop the others from replicating.
      return primary.isDoubted() || header.has(BusMessage.FORCED) ? GRANTED : REFUSED;
    }
  }

  ReplicaFence(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
  }

  /** Takes up the grants of before a restart. */
  void load() {
    Map<String, Long> saved = context.map().fences();
    saved.keySet().removeIf(id -> context.map().find(id) == null || context.myself().isPrimary());
    saved.forEach(
        (id, epoch) -> {
          grants.put(context.map().find(id), new Grant(context.nowMs(), epoch));
          context.log().notice("Replication stays suspended for the election of replica " + id);
        });
  }

  boolean isActive() {
    return !grants.isEmpty();
  }

  /** True if {@code candidate} may rely on the position that this replica reports now. */
  boolean holdsFor(ClusterNode candidate) {
    return grants.containsKey(candidate)
        && !(unsaved.contains(candidate) && isPromised(candidate))
        && (context.server().isSuspended() || failover.fencing.catchUpSource() != null);
  }

  /** Otherwise the candidate waits only briefly, and a slow disk would hide this replica's data. */
  private boolean isPromised(ClusterNode candidate) {
    return failover.fencing.repliesDependedOnReplicas()
        || candidate.has(BusMessage.WAITS_FOR_REPLICAS);
  }

  /** Requests and withdrawals are both PINGs, which arrive in order. */
  void pinged(ClusterNode sender, Header header) {
    ClusterNode primary = context.myself().primary();
    if (primary == null
        || !failover.policy.acceptsFence()
        || !primary.id().equals(header.primary())) {
      return;
    }
    var grant = new Grant(context.nowMs(), primary.configEpoch());
    switch (Request.of(header, primary, grants.containsKey(sender))) {
      case WITHDRAWN -> grants.remove(sender);
      case REFUSED -> {}
      case RENEWED -> grants.put(sender, grant);
      case GRANTED -> {
        grants.put(sender, grant);
        context.log().notice("Replication suspended for the election of replica " + sender);
        save(sender);
      }
    }
    record();
    failover.upstream.update();
  }

  /** A full or read-only disk must not prevent a failover, so a failed write counts too. */
  private void save(ClusterNode candidate) {
    unsaved.add(candidate);
    record();
    context
        .file()
        .save(
            error -> {
              unsaved.remove(candidate);
              if (holdsFor(candidate) && isPromised(candidate)) {
                failover.gossip.greet(failover.bus.inbound(candidate), BusMessage.Type.PONG);
              }
            });
  }

  /** Brings nodes.conf up to date with the grants. */
  private void record() {
    Map<String, Long> current = new LinkedHashMap<>();
    grants.forEach((candidate, grant) -> current.put(candidate.id(), grant.primaryEpoch()));
    Map<String, Long> saved = context.map().fences();
    if (!saved.equals(current)) {
      saved.clear();
      saved.putAll(current);
      context.file().saveSoon();
    }
  }

  /** This node has a new role or a new primary. */
  void clear() {
    grants.clear();
    record();
  }

  void tick() {
    ClusterNode primary = context.myself().primary();
    long expiredMs = context.nowMs() - expiryMs();
    grants.entrySet().removeIf(each -> each.getValue().isOver(each.getKey(), primary, expiredMs));
    record();
  }

  /** How long a shard waits for the outcome of an election whose candidate is silent. */
  long expiryMs() {
    return EXPIRY_TIMEOUTS * context.exchangeTimeoutMs();
  }
}
