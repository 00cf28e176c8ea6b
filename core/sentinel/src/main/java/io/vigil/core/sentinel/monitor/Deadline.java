package io.vigil.core.sentinel.monitor;

/**
 * Gathers the earliest moment at which something is due, in milliseconds of the monotonic clock.
 */
public final class Deadline {
  private long earliestMs;

  Deadline(long latestMs) {
    earliestMs = latestMs;
  }

  public void at(long dueMs) {
    earliestMs = Math.min(earliestMs, dueMs);
  }

  long earliestMs() {
    return earliestMs;
  }
}
