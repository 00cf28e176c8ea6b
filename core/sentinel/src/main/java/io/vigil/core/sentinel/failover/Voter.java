package io.vigil.core.sentinel.failover;

import io.vigil.core.env.Log.Level;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;

/**
 * This Sentinel's vote in a group: at most one per epoch, fsynced before anyone is told.
 *
 * <p>Only the group's own epochs decide whether a request is outdated. The current epoch is shared
 * by all groups, so when many fail together it overtakes every request in flight.
 */
public final class Voter {
  /** Receives the vote that stands; null and 0 if it could not be saved. */
  @FunctionalInterface
  public interface Outcome {
    void voted(String leader, long epoch);
  }

  private static final class Vote {
    final long epoch;

    /** Those who wait for the save in progress. */
    final List<Outcome> waiting = new ArrayList<>();

    String leader;
    boolean durable;

    Vote(String leader, long epoch) {
      this.leader = leader;
      this.epoch = epoch;
    }
  }

  private final LocalSentinel sentinel;
  private final MonitoredPrimary primary;
  private final Predicate<String> wouldDisrupt;
  private final Runnable votedForAnother;
  private Vote vote;

  /** The vote that this Sentinel's own candidacy can be withdrawn to; null once it cannot. */
  private Vote beforeCandidacy;

  /** {@code wouldDisrupt} is true for a candidate that must let another one finish first. */
  Voter(MonitoredPrimary primary, Predicate<String> wouldDisrupt, Runnable votedForAnother) {
    this.sentinel = primary.sentinel();
    this.primary = primary;
    this.wouldDisrupt = wouldDisrupt;
    this.votedForAnother = votedForAnother;
    restore(0);
  }

  /** The epoch of the last vote. */
  public long epoch() {
    return vote.epoch;
  }

  /** The candidate of the last vote; null if it is not known. */
  String leader() {
    return vote.leader;
  }

  /** The candidate voted for in {@code asked}; null if there is none or it is no longer known. */
  String leaderIn(long asked) {
    return vote.epoch == asked ? vote.leader : null;
  }

  /** Takes the epoch from the configuration file, which does not name the candidate. */
  public void restore(long saved) {
    vote = new Vote(null, saved);
    vote.durable = true;
  }

  void forgetLeader() {
    vote.leader = null;
    beforeCandidacy = null;
  }

  /**
   * Votes for this Sentinel. Until the vote is saved nobody knows of it, so if {@code yields}, it
   * goes instead to a candidate that asks meanwhile: slow disks then cause no split votes.
   */
  void voteForSelf(long epoch, boolean yields, Outcome outcome) {
    beforeCandidacy = yields ? vote : null;
    vote = new Vote(sentinel.myId(), epoch);
    whenDurable(outcome);
  }

  /**
   * Votes for {@code candidate} unless a vote in this or a later epoch was given. The outcome comes
   * once the vote that stands is on disk, immediately if it already was.
   */
  public void vote(long requested, String candidate, Outcome outcome) {
    boolean yields = beforeCandidacy != null;
    long lastEpoch = (yields ? beforeCandidacy : vote).epoch;
    beforeCandidacy = null;
    if (isOpen(requested, lastEpoch, primary.configEpoch()) && !wouldDisrupt.test(candidate)) {
      if (yields) {
        vote.leader = null;
      }
      grant(requested, candidate);
    } else {
      sentinel.adoptEpoch(requested, primary);
      if (!candidate.equals(vote.leader)) {
        String epoch = Long.toUnsignedString(requested);
        sentinel.log().verbose("Vote for " + candidate + " refused in epoch " + epoch);
      }
    }
    whenDurable(outcome);
  }

  /** True for an epoch after both the last vote and the last failover. */
  static boolean isOpen(long epoch, long votedEpoch, long configEpoch) {
    return Long.compareUnsigned(epoch, votedEpoch) > 0
        && Long.compareUnsigned(epoch, configEpoch) > 0;
  }

  private void grant(long requested, String candidate) {
    if (sentinel.raiseEpoch(requested)) { // It is saved with the vote.
      sentinel.announceEpoch(primary);
    }
    // The file names only the epoch, so the save of a withdrawn candidacy can serve this vote.
    if (vote.epoch != requested) {
      vote = new Vote(candidate, requested);
    }
    vote.leader = candidate;
    if (!candidate.equals(sentinel.myId())) {
      votedForAnother.run();
    }
  }

  private void whenDurable(Outcome outcome) {
    Vote current = vote;
    if (current.durable) {
      outcome.voted(current.leader, current.epoch);
      return;
    }
    current.waiting.add(outcome);
    if (current.waiting.size() == 1) {
      sentinel.saveConfiguration(error -> saved(current, error == null));
    }
  }

  private void saved(Vote saved, boolean durable) {
    saved.durable = durable;
    if (saved == vote) {
      beforeCandidacy = null;
    }
    String leader = durable ? saved.leader : null;
    if (leader != null) {
      primary.observer().voted(primary, leader);
      String text = leader + " " + Long.toUnsignedString(saved.epoch);
      sentinel.events().plain(Level.WARNING, "+vote-for-leader", primary, text);
    }
    List<Outcome> waiting = List.copyOf(saved.waiting);
    saved.waiting.clear();
    waiting.forEach(outcome -> outcome.voted(leader, durable ? saved.epoch : 0));
  }
}
