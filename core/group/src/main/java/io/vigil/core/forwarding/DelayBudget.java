package io.vigil.core.forwarding;

/**
 * Bounds the time for which one proxy's near cache may delay commits. It is a token bucket. A proxy
 * that empties it may not cache for a while, which doubles with each repetition.
 */
final class DelayBudget {
  /** The part of each wait that is not charged: a healthy neighbour needs it to confirm. */
  static final long GRACE_MS = 1;

  static final long BURST_MS = 100;

  /** The bucket gains one millisecond in this many, so a proxy may delay 50 ms per second. */
  static final long MS_PER_TOKEN = 20;

  private static final long FIRST_SUSPENSION_MS = 2_000;
  private static final long MAX_SUSPENSION_MS = 64_000;
  private static final long FORGIVEN_AFTER_MS = 60_000;

  /** What a delay leads to. */
  enum Verdict {
    WITHIN,
    /** More than a third of the bucket is used. */
    NOTICEABLE,
    SUSPENDED
  }

  /** When the bucket is full again. */
  private long fullAtMs;

  private long suspendedUntilMs;
  private long suspensionMs;

  DelayBudget(long nowMs) {
    fullAtMs = nowMs;
    suspendedUntilMs = nowMs;
  }

  /** Charges a delay that has just passed. The end of one that has led to a suspension is free. */
  Verdict charge(long delayMs, long nowMs) {
    if (isSuspended(nowMs)) {
      return Verdict.WITHIN;
    }
    fullAtMs = Math.max(fullAtMs, nowMs) + delayMs * MS_PER_TOKEN;
    long usedMs = usedMs(nowMs);
    if (usedMs < BURST_MS) {
      return usedMs > BURST_MS / 3 ? Verdict.NOTICEABLE : Verdict.WITHIN;
    }
    suspend(nowMs);
    return Verdict.SUSPENDED;
  }

  /** The recent delays that the bucket has not yet made up for. */
  long usedMs(long nowMs) {
    return Math.max(0, fullAtMs - nowMs) / MS_PER_TOKEN;
  }

  void suspend(long nowMs) {
    suspensionMs =
        suspensionMs == 0 || nowMs - suspendedUntilMs >= FORGIVEN_AFTER_MS
            ? FIRST_SUSPENSION_MS
            : Math.min(2 * suspensionMs, MAX_SUSPENSION_MS);
    suspendedUntilMs = nowMs + suspensionMs;
  }

  boolean isSuspended(long nowMs) {
    return nowMs < suspendedUntilMs;
  }

  /** The length of the last suspension. */
  long suspensionMs() {
    return suspensionMs;
  }

  /** True if a new budget would behave the same. */
  boolean isForgiven(long nowMs) {
    return nowMs >= fullAtMs
        && (suspensionMs == 0 || nowMs - suspendedUntilMs >= FORGIVEN_AFTER_MS);
  }
}
