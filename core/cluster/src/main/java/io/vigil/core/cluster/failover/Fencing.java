package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.propagation.Position;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * What a candidate does before it requests votes: it fences the other replicas of its shard, and
 * catches up from any whose final position is ahead. It then holds every write that a replica has
 * acknowledged, even if the old primary is still running.
 *
 * <pre>
 *   candidate --PING, FENCING--> sibling          suspends replication ({@link ReplicaFence})
 *   candidate <--PONG, FENCED, position--
 *   candidate --PSYNC--> sibling                  only if that is ahead
 * </pre>
 *
 * <p>All waits are bounded, and nodes that cannot be fenced (Redis, Valkey) are skipped.
 */
final class Fencing {
  private static final int RENEW_MS = 500;

  /** CLUSTER FAILOVER FORCE has five seconds in all. */
  private static final int FORCED_REPLY_TIMEOUT_MS = 2000;

  private static final int MIN_CATCH_UP_MS = 10_000;

  private final ClusterContext context;
  private final Failover failover;
  private final Map<ClusterNode, Position> finalPositions = new LinkedHashMap<>();
  private long startedMs = ClusterNode.NEVER;
  private long renewedMs;
  private ClusterNode catchUpSource;

  Fencing(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
  }

  boolean isActive() {
    return startedMs != ClusterNode.NEVER;
  }

  /** The sibling that this node replicates from instead of its primary, or null. */
  ClusterNode catchUpSource() {
    return catchUpSource;
  }

  void begin() {
    if (!isActive()) {
      startedMs = context.nowMs();
      pingShard();
    }
  }

  /** Withdraws the request. After a win the siblings stay fenced until they follow this node. */
  void end() {
    if (isActive()) {
      startedMs = ClusterNode.NEVER;
      finalPositions.clear();
      catchUpSource = null;
      pingShard();
    }
  }

  void tick() {
    if (isActive() && (context.nowMs() - renewedMs >= RENEW_MS || lacksReply())) {
      pingShard();
    }
  }

  private void pingShard() {
    renewedMs = context.nowMs();
    ClusterNode primary = context.myself().primary();
    if (primary != null) {
      failover.gossip.ping(primary.replicas());
      failover.gossip.ping(List.of(primary));
    }
  }

  /** A PONG has arrived on the outbound link to {@code sibling}. */
  void replied(ClusterNode sibling, Header header) {
    if (!isActive() || !header.has(BusMessage.FENCED) || sibling.position() == null) {
      finalPositions.remove(sibling);
    } else if (finalPositions.put(sibling, sibling.position()) == null) {
      context.schedule(0, failover.candidacy::step);
    }
  }

  /** Starts to catch up if needed; true once the election may start. */
  boolean prepare() {
    if (!isActive()) {
      return true;
    }
    long elapsedMs = context.nowMs() - startedMs;
    ClusterNode best = failover.ranking().catchUpSource(finalPositions);
    Step step = step(lacksReply(), best != null, elapsedMs - replyTimeoutMs(), context.timeoutMs());
    if (step == Step.STAND_WITH_LOSS) {
      context
          .log()
          .warning("Could not catch up with replica " + best + ": its last writes are lost.");
    } else if (step == Step.CATCH_UP && best != catchUpSource) {
      context.log().notice("Catching up with replica " + best + " before the election.");
      catchUpSource = best;
      failover.upstream.update();
    }
    return step == Step.STAND || step == Step.STAND_WITH_LOSS;
  }

  enum Step {
    AWAIT_REPLIES,
    CATCH_UP,
    STAND,
    STAND_WITH_LOSS
  }

  /** {@code lateMs} counts from when the siblings' replies were due. */
  static Step step(boolean lacksReply, boolean behind, long lateMs, long nodeTimeoutMs) {
    if (lacksReply && lateMs < 0) {
      return Step.AWAIT_REPLIES;
    }
    if (!behind) {
      return Step.STAND;
    }
    return lateMs > Math.max(nodeTimeoutMs, MIN_CATCH_UP_MS) ? Step.STAND_WITH_LOSS : Step.CATCH_UP;
  }

  /** An election that relies on the fences must end before they can expire. */
  long maxAttemptMs() {
    return isActive() && repliesDependedOnReplicas()
        ? failover.fence.expiryMs() - context.exchangeTimeoutMs()
        : Long.MAX_VALUE;
  }

  boolean repliesDependedOnReplicas() {
    ClusterNode primary = context.myself().primary();
    return context.waitsForReplicas()
        || (primary != null && primary.has(BusMessage.WAITS_FOR_REPLICAS));
  }

  /** A slow sibling is worth a long wait only if replies to clients depended on it. */
  private long replyTimeoutMs() {
    if (!repliesDependedOnReplicas()) {
      return Candidacy.FIXED_DELAY_MS;
    }
    return failover.handover.isActive() ? FORCED_REPLY_TIMEOUT_MS : context.exchangeTimeoutMs();
  }

  private boolean lacksReply() {
    ClusterNode self = context.myself();
    return self.primary() != null
        && self.primary().replicas().stream()
            .filter(
                node ->
                    node != self
                        && node.has(BusMessage.READS_POSITION)
                        && !node.is(NodeFlag.FAILED))
            .anyMatch(node -> !finalPositions.containsKey(node));
  }
}
