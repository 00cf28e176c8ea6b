package io.vigil.core.forwarding;

/**
 * Bounds the time for which all near caches together may delay commits. Without it, many proxies
 * that each keep to their {@link DelayBudget} could hold up writes in turn. It is a token bucket.
 */
final class SharedDelayBudget {
  private static final long BURST_MS = 3 * DelayBudget.BURST_MS;

  /** The proxies together may delay 100 ms per second. */
  private static final long MS_PER_TOKEN = DelayBudget.MS_PER_TOKEN / 2;

  /** What an empty bucket gets back, so that a prompt proxy's jitter does not empty it again. */
  private static final long REFUND_MS = 20;

  /** When the bucket is full again. */
  private long fullAtMs = Long.MIN_VALUE;

  /** Charges a delay that has just passed. False if a proxy must be suspended for it. */
  boolean allows(long delayMs, long nowMs) {
    long emptyAtMs = nowMs + BURST_MS * MS_PER_TOKEN;
    fullAtMs = Math.max(fullAtMs, nowMs) + delayMs * MS_PER_TOKEN;
    if (fullAtMs < emptyAtMs) {
      return true;
    }
    fullAtMs = emptyAtMs - REFUND_MS * MS_PER_TOKEN;
    return false;
  }
}
