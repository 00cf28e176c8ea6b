package io.vigil.core.sentinel.failover;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.env.Log.Level;
import io.vigil.core.sentinel.config.ConfigurationStore;
import io.vigil.core.sentinel.monitor.LocalSentinel;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;

/** This Sentinel's vote in a group: at most one per epoch, fsynced before anyone is told. */
public final class Voter {
  /** Receives the vote that stands; null and 0 if it could not be saved. */
  @FunctionalInterface
  public interface Outcome {
    void voted(String leader, long epoch);
  }

  private final LocalSentinel sentinel;
  private final MonitoredPrimary primary;
  private final Runnable votedForAnother;
  private String leader;
  private long epoch;
  private long savedEpoch;

  Voter(MonitoredPrimary primary, Runnable votedForAnother) {
    this.sentinel = primary.sentinel();
    this.primary = primary;
    this.votedForAnother = votedForAnother;
  }

  /** The epoch of the last vote. */
  public long epoch() {
    return epoch;
  }

  /** The candidate voted for in {@code asked}; null if there is none or it is no longer known. */
  String leaderIn(long asked) {
    return epoch == asked ? leader : null;
  }

  /** Takes the epoch from the configuration file, which does not name the candidate. */
  public void restore(long saved) {
    epoch = saved;
    savedEpoch = saved;
  }

  void forgetLeader() {
    leader = null;
  }

  /**
   * Votes for {@code candidate} unless a vote in this or a later epoch was given. The outcome comes
   * once the vote that stands is on disk, immediately if it already was.
   */
  public void vote(long requested, String candidate, Outcome outcome) {
    sentinel.adoptEpoch(requested, primary);
    if (Long.compareUnsigned(epoch, requested) < 0
        && Long.compareUnsigned(sentinel.currentEpoch(), requested) <= 0) {
      leader = candidate;
      epoch = requested;
      if (!candidate.equals(sentinel.myId())) {
        votedForAnother.run();
      }
    } else if (!candidate.equals(leader)) {
      sentinel
          .env()
          .log()
          .verbose(
              "Vote for " + candidate + " refused in epoch " + Long.toUnsignedString(requested));
    }
    String votedLeader = leader;
    long votedEpoch = epoch;
    ConfigurationStore.Outcome saved =
        error -> {
          if (error == null && savedEpoch != votedEpoch) {
            savedEpoch = votedEpoch;
            primary.observer().voted(primary, votedLeader);
            String text = votedLeader + " " + Long.toUnsignedString(votedEpoch);
            sentinel.events().plain(Level.WARNING, "+vote-for-leader", primary, text);
          }
          outcome.voted(error == null ? votedLeader : null, error == null ? votedEpoch : 0);
        };
    if (savedEpoch == epoch || sentinel.hasBug(PlantedBug.VOTE_NOT_PERSISTED)) {
      saved.saved(null);
    } else {
      sentinel.saveConfiguration(saved);
    }
  }
}
