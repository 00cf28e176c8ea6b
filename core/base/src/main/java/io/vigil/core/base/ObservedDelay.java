package io.vigil.core.base;

/**
 * The recent peak of a delay, such as an fsync, a round trip or event-loop lag, from which timeouts
 * are derived. It rises at once, and halves every ten seconds while shorter delays are recorded.
 */
public final class ObservedDelay {
  /** A longer delay is an outage, and says nothing about the next operation. */
  public static final long MAX_MS = 5_000;

  private static final long HALF_LIFE_MS = 10_000;

  private long peakMs;
  private long peakAtMs;
  private long currentMs;

  /** An operation that took {@code delayMs} has ended at {@code nowMs}, of a monotonic clock. */
  public void record(long nowMs, long delayMs) {
    long halvings = Arithmetic.clamp((nowMs - peakAtMs) / HALF_LIFE_MS, 0, Long.SIZE - 1);
    currentMs = peakMs >> halvings;
    if (delayMs >= currentMs) {
      peakMs = Math.min(delayMs, MAX_MS);
      peakAtMs = nowMs;
      currentMs = peakMs;
    }
  }

  /** Lets the peak decay without a sample, for an operation that is rare. */
  public void age(long nowMs) {
    record(nowMs, 0);
  }

  /** The recent peak; 0 before the first sample. */
  public long ms() {
    return currentMs;
  }

  /** A timeout for {@code steps} such operations in series, and at least {@code minimumMs}. */
  public long timeoutMs(long minimumMs, int steps) {
    return Math.max(minimumMs, steps * currentMs);
  }
}
