package io.vigil.core.cluster;

import io.vigil.core.cluster.BusMessage.Header;
import io.vigil.core.cluster.BusMessage.Type;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * A primary's view of its replicas' elections whose outcome it does not know.
 *
 * <p>A replica can win, save its epoch and crash before anyone hears of it. On its return that
 * epoch would take the slots and discard everything written since. So once such a replica has
 * failed, and a further node timeout brings no news of a win, the primary takes a higher epoch.
 */
final class PendingElections {
  private final Cluster cluster;
  private final ClusterMap map;

  /** Each candidate, and the time after which it can no longer win. */
  private final Map<ClusterNode, Long> deadlines = new LinkedHashMap<>();

  /** Since when all candidates have been failed while this node was in touch with the cluster. */
  private long quietSinceMs = ClusterNode.NEVER;

  PendingElections(Cluster cluster) {
    this.cluster = cluster;
    this.map = cluster.map;
  }

  /** True if {@code replica} may have won an election. */
  boolean includes(ClusterNode replica) {
    return deadlines.containsKey(replica);
  }

  void heard(ClusterNode sender, BusMessage message) {
    Header header = message.header();
    if (!map.myself().id.equals(header.primary()) || cluster.strong.isActive()) {
      return;
    }
    if (message.type() == Type.VOTE_REQUEST || header.has(BusMessage.FENCING)) {
      long limitMs =
          header.has(BusMessage.FORCED) ? Handover.LIMIT_MS : cluster.candidacy.timeoutMs();
      // Repeated vote requests of a manual failover do not extend its time limit.
      if (cluster.handover.successor() != sender || !includes(sender)) {
        deadlines.put(sender, cluster.nowMs() + limitMs);
      }
      quietSinceMs = ClusterNode.NEVER;
    } else if (includes(sender) && cluster.nowMs() > deadlines.get(sender)) {
      deadlines.remove(sender);
    }
  }

  /** {@code replica} starts a manual failover, so it has not won any earlier election. */
  void forget(ClusterNode replica) {
    deadlines.remove(replica);
  }

  void tick() {
    ClusterNode self = map.myself();
    deadlines.keySet().removeIf(node -> !self.isPrimary() || !self.replicas.contains(node));
    if (deadlines.isEmpty() || !cluster.health.isOk() || !onlyCandidatesFailed()) {
      quietSinceMs = ClusterNode.NEVER;
    } else if (quietSinceMs == ClusterNode.NEVER) {
      quietSinceMs = cluster.nowMs();
      // Any node that knows of a win replies with UPDATE.
      cluster.gossip.ping(map.nodes());
    } else if (cluster.nowMs() - quietSinceMs > cluster.exchangeTimeoutMs() && allReplied()) {
      cluster.log.warning("A replica failed during its election: superseding any epoch it won.");
      cluster.claims.takeNewEpoch();
      cluster.server.leadAgain(self.configEpoch);
      deadlines.clear();
      cluster.file.save(error -> cluster.gossip.announce(map.nodes()));
    }
  }

  /** An unreachable replica may be following the winner and acknowledging its writes. */
  private boolean onlyCandidatesFailed() {
    return map.myself().replicas.stream()
        .allMatch(node -> includes(node) ? node.is(NodeFlag.FAILED) : !node.isDoubted());
  }

  private boolean allReplied() {
    return map.nodes().stream()
        .filter(
            node ->
                node != map.myself() && !node.is(NodeFlag.FAILED) && !node.is(NodeFlag.HANDSHAKE))
        .allMatch(node -> node.dataReceivedMs >= quietSinceMs);
  }
}
