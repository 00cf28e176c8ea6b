package io.vigil.core.sentinel.failover;

import io.vigil.core.base.Invariant;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The votes of one epoch as far as they are known: this Sentinel's own, and what the others told.
 *
 * @param votes the candidate of each
 * @param decided how many others have voted or refused, also in later epochs
 * @param silent how many may still vote
 */
record Tally(String myId, List<String> votes, int decided, int silent) {
  enum Result {
    OPEN,
    WON,
    WON_BY_ANOTHER,
    /** Enough have voted, nobody reachable is left to ask, and no candidate has won. */
    SPLIT
  }

  /** A voter that looks down still counts as undecided for {@code voteTimeoutMs}. */
  static Tally of(MonitoredPrimary primary, Voter voter, long epoch, long voteTimeoutMs) {
    List<String> votes = new ArrayList<>();
    if (voter.leaderIn(epoch) != null) {
      votes.add(voter.leaderIn(epoch));
    }
    int decided = 0;
    int silent = 0;
    for (OtherSentinel other : primary.sentinels()) {
      if (other.votedEpoch() == epoch && other.votedLeader() != null) {
        votes.add(other.votedLeader());
      }
      if (Long.compareUnsigned(other.votedEpoch(), epoch) >= 0 || other.hasRefused(epoch)) {
        decided++;
      } else if (other.isReachable() || other.maySaveVote(epoch, voteTimeoutMs)) {
        silent++;
      }
    }
    return new Tally(primary.sentinel().myId(), votes, decided, silent);
  }

  Result result(int needed) {
    Invariant.check(votes.size() <= decided + 1, "a Sentinel's vote counts twice");
    if (Collections.frequency(votes, myId) >= needed) {
      return Result.WON;
    }
    if (votes.stream().anyMatch(each -> Collections.frequency(votes, each) >= needed)) {
      return Result.WON_BY_ANOTHER;
    }
    return silent == 0 && decided + 1 >= needed ? Result.SPLIT : Result.OPEN;
  }
}
