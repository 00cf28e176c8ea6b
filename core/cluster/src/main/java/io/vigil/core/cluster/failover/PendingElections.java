package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * A primary's view of its replicas' elections whose outcome it does not know.
 *
 * <p>A replica can win, save its epoch and crash before anyone hears of it. On its return that
 * epoch would take the slots and discard everything written since. So once such a replica has
 * failed, and a further node timeout brings no news of a win, the primary takes a higher epoch.
 * Under an in-sync set, that takes a {@link Reelection} instead.
 */
final class PendingElections {
  /** The wait for news during a manual failover, when the shard takes no writes meanwhile. */
  private static final long PAUSED_WAIT_MS = 500;

  /** The wait for news of a win that has crossed the new epoch on its way to the voters. */
  private static final long CROSSING_WAIT_MS = 150;

  private final ClusterContext context;
  private final Failover failover;
  private final ClusterMap map;

  /** Each candidate, and the time after which it can no longer win. */
  private final Map<ClusterNode, Long> deadlines = new LinkedHashMap<>();

  /** Since when all candidates have been failed while this node was in touch with the cluster. */
  private long quietSinceMs = ClusterNode.NEVER;

  /** The new epoch is taken, but the shard's writes wait until the voters know it. */
  private boolean announcing;

  PendingElections(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
    this.map = context.map();
  }

  /** True if {@code replica} may have won an election. */
  boolean includes(ClusterNode replica) {
    return deadlines.containsKey(replica);
  }

  Set<ClusterNode> candidates() {
    return deadlines.keySet();
  }

  /** This node has an epoch above any that a candidate has won. */
  void superseded() {
    deadlines.clear();
    failover.handover.endIfSuccessorFailed();
  }

  boolean isAnnouncing() {
    return announcing;
  }

  void heard(ClusterNode sender, BusMessage message) {
    Header header = message.header();
    if (!map.myself().id().equals(header.primary()) || !failover.policy.usesFencing()) {
      return;
    }
    if (message.type() == Type.VOTE_REQUEST || header.has(BusMessage.FENCING)) {
      long limitMs =
          header.has(BusMessage.FORCED) ? Handover.LIMIT_MS : failover.candidacy.timeoutMs();
      // Repeated vote requests of a manual failover do not extend its time limit.
      if (failover.handover.successor() != sender || !includes(sender)) {
        deadlines.put(sender, context.nowMs() + limitMs);
      }
      restartWait();
    } else if (includes(sender) && context.nowMs() > deadlines.get(sender)) {
      deadlines.remove(sender);
    }
  }

  /**
   * {@code replica} starts or disowns a manual failover, so it has not won any earlier election.
   */
  void forget(ClusterNode replica) {
    deadlines.remove(replica);
  }

  /** A successor that has asked for no votes yet may wake and do so until {@code deadlineMs}. */
  void presume(ClusterNode successor, long deadlineMs) {
    if (failover.policy.usesFencing()) {
      deadlines.putIfAbsent(successor, deadlineMs);
    }
  }

  void tick() {
    ClusterNode self = map.myself();
    deadlines.keySet().removeIf(node -> !self.isPrimary() || !self.replicas().contains(node));
    if (failover.inSync.binds()) {
      return;
    }
    long nowMs = context.nowMs();
    var seen = new Snapshot(map, deadlines.keySet(), failover.health.isOk(), quietSinceMs);
    long waitMs =
        includes(failover.handover.successor()) ? PAUSED_WAIT_MS : context.exchangeTimeoutMs();
    switch (seen.step(nowMs, announcing ? CROSSING_WAIT_MS : waitMs)) {
      case NONE -> restartWait();
      case ASK -> {
        quietSinceMs = nowMs;
        // Any node that knows of a win replies with UPDATE.
        failover.gossip.ping(map.nodes());
      }
      case WAIT -> {}
      case SUPERSEDE -> {
        if (!announcing) {
          supersede();
        }
        announcing = !announcing && includes(failover.handover.successor());
        quietSinceMs = ClusterNode.NEVER;
        if (!announcing) {
          superseded();
        }
      }
    }
  }

  private void restartWait() {
    quietSinceMs = ClusterNode.NEVER;
    announcing = false;
  }

  private void supersede() {
    context.log().warning("A replica failed during its election: superseding any epoch it won.");
    context.takeNewEpoch();
    context.server().leadAgain(map.myself().configEpoch());
    failover.gossip.saveAndAnnounce();
  }

  enum Step {
    NONE,
    ASK,
    WAIT,
    SUPERSEDE
  }

  record Snapshot(ClusterMap map, Set<ClusterNode> candidates, boolean healthy, long quietSinceMs) {
    Step step(long nowMs, long timeoutMs) {
      if (candidates.isEmpty() || !healthy || !onlyCandidatesFailed()) {
        return Step.NONE;
      }
      if (quietSinceMs == ClusterNode.NEVER) {
        return Step.ASK;
      }
      return nowMs - quietSinceMs > timeoutMs && allReplied() ? Step.SUPERSEDE : Step.WAIT;
    }

    /** An unreachable replica may be following the winner and acknowledging its writes. */
    private boolean onlyCandidatesFailed() {
      return map.myself().replicas().stream()
          .allMatch(
              node -> candidates.contains(node) ? node.is(NodeFlag.FAILED) : !node.isDoubted());
    }

    private boolean allReplied() {
      return map.nodes().stream()
          .filter(
              node ->
                  node != map.myself() && !node.is(NodeFlag.FAILED) && !node.is(NodeFlag.HANDSHAKE))
          .allMatch(node -> node.dataReceivedMs() >= quietSinceMs);
    }
  }
}
