package io.vigil.core.consensus;

import io.vigil.core.base.ObservedDelay;
import io.vigil.core.base.Rng;
import io.vigil.core.env.Env;

/**
 * Every timeout of an election and of a new primary. Each has a minimum that suits a fast machine,
 * and grows with the fsyncs, event-loop lag and round trips that this node observes. Failed
 * attempts double the timeout and the backoff, which covers a peer that is slower still.
 *
 * <p>Safety depends on none of these; {@link ReadLease} has the one duration that it does.
 */
final class ElectionTiming {
  /** How often a candidate asks its peers. */
  static final long POLL_MS = 100;

  private static final long NOTABLE_LAG_MS = 20;
  private static final int MAX_DOUBLINGS = 3;
  private static final long FORGET_FAILURES_MS = 30_000;

  /** Time for a manager to see its primary again after a partition. */
  private static final long HEALING_MS = 2_000;

  private final Env env;

  /** For how long this node keeps others waiting; its peers are presumably alike. */
  private final ObservedDelay local = new ObservedDelay();

  private final ObservedDelay roundTrip = new ObservedDelay();
  private long lastLagMs;
  private long lastRoundTripMs;
  private int failures;
  private long failedMs;
  private long cutOffMs = Long.MIN_VALUE / 2;

  ElectionTiming(Env env) {
    this.env = env;
  }

  private void record(ObservedDelay delay, long ms) {
    delay.record(nowMs(), ms);
  }

  private long nowMs() {
    return env.clock().monotonicMs();
  }

  // ---- observations

  /** Making something durable took this long. */
  void synced(long tookMs) {
    record(local, tookMs);
  }

  /** A timer fired this late. It takes two in a row to count, since one may be a pause. */
  void lagged(long lateMs) {
    record(local, Math.min(lateMs, lastLagMs));
    lastLagMs = lateMs;
    roundTrip.age(nowMs());
  }

  /** True while this node is so busy that its round trips say little about the links. */
  boolean isLagging() {
    return lastLagMs > NOTABLE_LAG_MS;
  }

  /** A peer replied after this long. Only a vote counts at once, since it includes an fsync. */
  void replied(long afterMs, boolean voted) {
    record(roundTrip, voted ? afterMs : Math.min(afterMs, lastRoundTripMs));
    lastRoundTripMs = afterMs;
  }

  /** This node requested votes in vain. */
  void attemptFailed() {
    failures = Math.min(failures() + 1, MAX_DOUBLINGS + 1);
    failedMs = nowMs();
  }

  /** No majority has replied to a candidate, which has been polling for this long. */
  void missedMajority(long pollingMs) {
    if (pollingMs > Math.max(500, 4 * stepMs())) {
      cutOffMs = nowMs();
    }
  }

  boolean wasJustCutOff() {
    return nowMs() - cutOffMs < HEALING_MS;
  }

  /** The group has a primary that commits. */
  void settled() {
    failures = 0;
  }

  private int failures() {
    return nowMs() - failedMs < FORGET_FAILURES_MS ? failures : 0;
  }

  /** The longest that one step of an election has lately taken. */
  private long stepMs() {
    return Math.max(local.ms(), roundTrip.ms());
  }

  /** One failure is usually a split vote, which more time would not have prevented. */
  private int doublings() {
    return Math.max(0, failures() - 1);
  }

  // ---- a candidate

  /** An attempt ends after this long without progress. */
  long attemptMs() {
    return Math.max(1_500L << doublings(), 4 * stepMs());
  }

  /**
   * The pause before the next attempt. Candidates collide for as long as an fsync takes, so each
   * also leaves that time to the rivals that rank before it. After a split vote, a self-managed
   * group takes turns, since random pauses often end on the same tick.
   */
  long backoffMs(Rng random, int rivalsAhead, boolean takesTurns) {
    if (takesTurns) {
      return turnMs(random, rivalsAhead);
    }
    return 2 * stepMs() * rivalsAhead
        + random.nextLong(Math.max(3 * POLL_MS, stepMs()) << doublings());
  }

  /** In a self-managed group, the time for {@code rank} better nodes to request votes first. */
  long turnMs(Rng random, int rank) {
    long oneMs = Math.max(2 * POLL_MS, 2 * stepMs());
    return rank * oneMs + random.nextLong((oneMs / 4) << doublings());
  }

  /** For how long a peer's reply shows that it is there. */
  long replyValidMs() {
    return Math.max(1_500, 4 * stepMs());
  }

  /** A link is redialed after this long without a reply. A late vote is still worth measuring. */
  long replyTimeoutMs(boolean vote) {
    return vote ? 2 * ObservedDelay.MAX_MS : Math.max(2_000, 4 * stepMs());
  }

  /** A primary that is behind leaves its manager this long to replace it, then catches up. */
  long replacementMs() {
    return Math.max(5_000, 8 * stepMs());
  }

  // ---- a voter

  /** A candidate repeats its request more often than this while it is at work. */
  long votePendingMs() {
    return Math.max(1_000, 4 * stepMs());
  }

  // ---- a primary

  /** How long the voters may take to reconnect to a winner and to store its marker. */
  long takeOfficeMs() {
    return Math.max(500, 6 * stepMs());
  }

  /** For how long rivals leave a winner alone, so that its manager can learn of it. */
  long newWinnerMs() {
    return Math.max(2_000, busyWinnerMs());
  }

  /** For how long its voters speak for a winner, which may be fsyncing, but may also be dead. */
  long busyWinnerMs() {
    return 12 * stepMs();
  }

  /** A voter is offline after this long; it acknowledges several times a second. */
  long silenceMs() {
    return local.timeoutMs(2_000, 3);
  }

  /** How long clients wait for an interruption to end before they get errors. */
  long graceMs() {
    return local.timeoutMs(1_000, 2);
  }
}
