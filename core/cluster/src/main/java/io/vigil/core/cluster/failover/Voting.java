package io.vigil.core.cluster.failover;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.env.Log;
import java.util.BitSet;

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
    String objection = objection(candidate, request);
    Log log = context.log();
    if (objection != null) {
      log.warning("Failover auth denied to " + candidate + ": " + objection);
      return;
    }
    long epoch = map.recordVote();
    candidate.primary().votedMs(context.nowMs());
    // Made now: the epoch it names must be the one it is for, whatever is heard meanwhile.
    BusMessage vote = failover.outbox.message(BusMessage.Type.VOTE, 0);
    Runnable give =
        () -> {
          log.warning("Failover auth granted to " + candidate + " for epoch " + epoch);
          failover.recorder.voted(self, candidate);
          // A vote is sent only once, so not into a connection attempt that may fail.
          boolean inbound = !candidate.isConnected() && failover.bus.inbound(candidate) != null;
          failover.bus.send(
              inbound ? failover.bus.inbound(candidate) : failover.bus.outbound(candidate), vote);
        };
    if (context.env().hasBug(PlantedBug.CLUSTER_VOTE_NOT_SAVED)) {
      give.run();
      return;
    }
    context
        .file()
        .save(
            error -> {
              if (error == null) {
                give.run();
              }
            });
  }

  /** Why it gets no vote; null when it does. */
  private String objection(ClusterNode candidate, Header request) {
    if (request.currentEpoch() < map.currentEpoch()) {
      return "reqEpoch (" + request.currentEpoch() + ") < curEpoch(" + map.currentEpoch() + ")";
    }
    if (map.lastVoteEpoch() == map.currentEpoch()) {
      return "already voted for epoch " + map.currentEpoch();
    }
    ClusterNode primary = candidate.primary();
    if (candidate.isPrimary()) {
      return "it is a master node";
    }
    if (primary == null) {
      return "I don't know its master";
    }
    String mismatch = failover.policy.voteObjection(primary, request);
    if (mismatch != null) {
      return mismatch;
    }
    boolean failed =
        primary == map.myself() ? failover.recovery.isSteppingDown() : primary.is(NodeFlag.FAILED);
    if (!failed && !request.has(BusMessage.FORCED)) {
      return "its master is up";
    }
    long waitMs = PATIENCE_TIMEOUTS * context.timeoutMs() - (context.nowMs() - primary.votedMs());
    if (waitMs > 0 && !request.has(BusMessage.FORCED)) {
      return "can't vote about this master before " + waitMs + " milliseconds";
    }
    return newerClaim(request.slots(), request.configEpoch());
  }

  /** The candidate must know of everybody who has taken one of its slots since. */
  private String newerClaim(BitSet slots, long epoch) {
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      if (!map.isFree(slot) && map.owner(slot).configEpoch() > epoch) {
        return "slot "
            + slot
            + " epoch ("
            + map.owner(slot).configEpoch()
            + ") > reqEpoch ("
            + epoch
            + ")";
      }
    }
    return null;
  }
}
