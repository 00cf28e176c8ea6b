package io.vigil.core.sentinel.failover;

import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The votes of one epoch as far as they are known: this Sentinel's own, and what the others told.
 */
final class Tally {
  /** Stands for a vote in a later epoch, or one whose candidate the voter no longer knows. */
  private static final String ELSEWHERE = "";

  private final Map<String, Integer> votes = new LinkedHashMap<>();
  private final String myId;
  private int decided;
  private int silent;

  private Tally(String myId) {
    this.myId = myId;
  }

  /** A voter that looks down still counts as undecided for {@code voteTimeoutMs}. */
  static Tally of(MonitoredPrimary primary, Voter voter, long epoch, long voteTimeoutMs) {
    String myId = primary.sentinel().myId();
    Tally tally = new Tally(myId);
    if (voter.leaderIn(epoch) != null) {
      tally.votes.merge(voter.leaderIn(epoch), 1, Integer::sum);
    }
    for (OtherSentinel other : primary.sentinels()) {
      tally.count(other, epoch, voteTimeoutMs);
    }
    return tally;
  }

  private void count(OtherSentinel other, long epoch, long voteTimeoutMs) {
    if (Long.compareUnsigned(other.votedEpoch(), epoch) >= 0) {
      boolean here = other.votedEpoch() == epoch && other.votedLeader() != null;
      votes.merge(here ? other.votedLeader() : ELSEWHERE, 1, Integer::sum);
      decided++;
    } else if (other.hasRefused(epoch)) {
      decided++;
    } else if (other.isReachable() || other.maySaveVote(epoch, voteTimeoutMs)) {
      silent++;
    }
  }

  int mine() {
    return votes.getOrDefault(myId, 0);
  }

  /** True when another candidate has {@code needed} votes: nothing is left to hope for. */
  boolean isWonByAnother(int needed) {
    return mine() < needed && mostVotes() >= needed;
  }

  /**
   * True when the election is lost without a winner as far as this Sentinel can know: enough have
   * voted, nobody reachable is left to ask, and no candidate has {@code needed} votes.
   */
  boolean isSplit(int needed) {
    return silent == 0 && decided + 1 >= needed && mostVotes() < needed;
  }

  private int mostVotes() {
    int most = 0;
    for (Map.Entry<String, Integer> candidate : votes.entrySet()) {
      boolean counts = !candidate.getKey().equals(ELSEWHERE);
      most = Math.max(most, counts ? candidate.getValue() : 0);
    }
    return most;
  }
}
