package io.vigil.core.cluster.failover;

import io.vigil.core.base.Invariant;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.propagation.InSyncSet;
import java.util.OptionalInt;

/**
 * A request for a primary's vote, by a replica or for a {@link Reelection}.
 *
 * @param admitted see {@link ElectionPolicy#admits}
 * @param steppingDown whether the voter is that replica's primary, and waits to be replaced
 * @param recentMs a vote about that shard after this time rules out its other replicas
 */
record VoteRequest(
    ClusterMap map,
    ClusterNode candidate,
    Header request,
    boolean admitted,
    boolean steppingDown,
    long recentMs) {
  enum Answer {
    GRANT,
    OLD_EPOCH,
    ALREADY_VOTED,
    NOT_A_REPLICA,
    UNKNOWN_PRIMARY,
    NOT_STRONG,
    PRIMARY_IS_UP,
    TOO_SOON,
    OTHER_SHARD,
    NOT_IN_SYNC,
    OUTDATED_SLOTS
  }

  Answer answer() {
    Invariant.check(map.myself().slotCount() > 0, "a node without slots votes");
    if (request.currentEpoch() < map.currentEpoch()) {
      return Answer.OLD_EPOCH;
    }
    if (map.lastVoteEpoch() == map.currentEpoch()) {
      return Answer.ALREADY_VOTED;
    }
    ClusterNode primary = candidate.primary();
    if (candidate.isPrimary()) {
      boolean stays = request.primary() == null && candidate.slotCount() > 0;
      return !stays
          ? Answer.NOT_A_REPLICA
          : takenSlot().isPresent() ? Answer.OUTDATED_SLOTS : Answer.GRANT;
    }
    if (primary == null) {
      return Answer.UNKNOWN_PRIMARY;
    }
    if (!admitted) {
      return Answer.NOT_STRONG;
    }
    if (!request.has(BusMessage.FORCED)) {
      if (!(primary == map.myself() ? steppingDown : primary.is(NodeFlag.FAILED))) {
        return Answer.PRIMARY_IS_UP;
      }
      if (primary.votedMs() > recentMs && !candidate.id().equals(primary.votedFor())) {
        return Answer.TOO_SOON;
      }
      if (isStray()) {
        return Answer.OTHER_SHARD;
      }
      if (!mayTakeOver()) {
        return Answer.NOT_IN_SYNC;
      }
    }
    return takenSlot().isPresent() ? Answer.OUTDATED_SLOTS : Answer.GRANT;
  }

  /**
   * The ids of Redis nodes do not count, since they can differ within a shard. A strong shard's own
   * majority checks the candidate's data.
   */
  private boolean isStray() {
    ClusterNode primary = candidate.primary();
    return request.has(BusMessage.KNOWS_SHARD)
        && !request.has(BusMessage.STRONG)
        && BusMessage.mayBeVigil(primary)
        && !primary.shardId().isEmpty()
        && !primary.shardId().equals(candidate.shardId());
  }

  /**
   * Only a member of the in-sync set may. The set does not bind if the primary has restarted with
   * less data, and the candidate could catch up with every member. Nor does it bind Redis and
   * Valkey where no Vigil replica could take over.
   */
  private boolean mayTakeOver() {
    ClusterNode primary = candidate.primary();
    InSyncSet set = primary.inSync();
    if (set.admits(candidate.id()::equals, request.offset())) {
      return true;
    }
    if (primary.has(BusMessage.STEPPING_DOWN)) {
      return primary.replicas().stream()
          .noneMatch(each -> each.isDoubted() && set.members().containsKey(each.id()));
    }
    return set.members().isEmpty()
        && primary.replicas().stream()
            .noneMatch(
                each ->
                    BusMessage.mayBeVigil(each)
                        && (each == candidate || !each.is(NodeFlag.NO_FAILOVER)));
  }

  /** The candidate must know of everybody who has taken one of its slots since. */
  private OptionalInt takenSlot() {
    return request.slots().stream()
        .filter(slot -> !map.isFree(slot) && map.owner(slot).configEpoch() > request.configEpoch())
        .findFirst();
  }

  String objection() {
    return switch (answer()) {
      case GRANT -> "";
      case OLD_EPOCH ->
          "reqEpoch (" + request.currentEpoch() + ") < curEpoch(" + map.currentEpoch() + ")";
      case ALREADY_VOTED -> "already voted for epoch " + map.currentEpoch();
      case NOT_A_REPLICA -> "it is a master node";
      case UNKNOWN_PRIMARY -> "I don't know its master";
      case NOT_STRONG -> "its shard is strongly consistent and it is not";
      case PRIMARY_IS_UP -> "its master is up";
      case OTHER_SHARD -> "it has the data of a shard that its master has left";
      case NOT_IN_SYNC ->
          "it lacks writes that its master has acknowledged. Start that master again, or give"
              + " them up with CLUSTER FAILOVER FORCE on the replica";
      case TOO_SOON ->
          "can't vote about this master before "
              + (candidate.primary().votedMs() - recentMs)
              + " milliseconds";
      case OUTDATED_SLOTS -> {
        int slot = takenSlot().orElseThrow();
        long epoch = map.owner(slot).configEpoch();
        yield "slot " + slot + " epoch (" + epoch + ") > reqEpoch (" + request.configEpoch() + ")";
      }
    };
  }
}
