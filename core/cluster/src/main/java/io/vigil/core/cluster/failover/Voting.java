package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.env.Log;
import java.util.List;

/**
 * How a primary with slots votes when a replica wants to take the place of its own primary: once
 * per epoch, and its word is on disk before it is given. So no two replicas can win one epoch.
 */
final class Voting {
  private static final int PATIENCE_TIMEOUTS = 2;

  private final ClusterContext context;
  private final Failover failover;
  private final ClusterMap map;

  Voting(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
    this.map = context.map();
  }

  /** {@code candidate} asks for a vote. */
  void asked(ClusterNode candidate, Header request) {
    ClusterNode self = map.myself();
    if (!self.isPrimary() || self.slotCount() == 0) {
      return;
    }
    ClusterNode primary = candidate.primary();
    var asked =
        new VoteRequest(
            map,
            candidate,
            request,
            primary == null || failover.policy.admits(primary, request),
            primary == self && failover.recovery.isSteppingDown(),
            context.nowMs() - PATIENCE_TIMEOUTS * context.timeoutMs());
    Log log = context.log();
    if (asked.answer() != VoteRequest.Answer.GRANT) {
      log.warning("Failover auth denied to " + candidate + ": " + asked.objection());
      if (asked.answer() == VoteRequest.Answer.OTHER_SHARD) {
        // The request carries no shard id, and the one on record may be out of date.
        failover.gossip.ping(List.of(candidate));
      }
      return;
    }
    if (primary != null && request.has(BusMessage.KNOWS_SHARD) && !primary.shardId().isEmpty()) {
      // If the winner fails before its next ping, an outdated id would rule out all its replicas.
      candidate.shardId(primary.shardId());
    }
    long epoch = map.recordVote();
    candidate.shardPrimary().votedEpoch(epoch);
    if (primary != null) {
      primary.voted(candidate, context.nowMs());
    }
    // Made now: the epoch it names must be the one it is for, whatever is heard meanwhile.
    BusMessage vote = failover.outbox.message(BusMessage.Type.VOTE, 0);
    Runnable give =
        () -> {
          log.warning("Failover auth granted to " + candidate + " for epoch " + epoch);
          if (primary != null) {
            failover.recorder.voted(self, candidate);
          }
          // A vote is sent only once, so not into a connection attempt that may fail.
          boolean inbound = !candidate.isConnected() && failover.bus.inbound(candidate) != null;
          failover.bus.send(
              inbound ? failover.bus.inbound(candidate) : failover.bus.outbound(candidate), vote);
        };
    context
        .file()
        .save(
            error -> {
              if (error == null) {
                give.run();
              }
            });
  }
}
