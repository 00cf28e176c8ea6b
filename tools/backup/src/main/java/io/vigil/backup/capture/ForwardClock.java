package io.vigil.backup.capture;

import java.util.function.LongSupplier;

/**
 * The wall clock, except that after a step back it runs at half speed until that has caught up. If
 * it stood still, so would the uploads, and all writes meanwhile would have one time.
 */
final class ForwardClock {
  private static final long NANOS_PER_SLOW_MS = 2_000_000;

  private final LongSupplier wallMs;
  private final LongSupplier monotonicNanos;
  private long baseMs;
  private long baseNanos;

  ForwardClock(LongSupplier wallMs, LongSupplier monotonicNanos) {
    this.wallMs = wallMs;
    this.monotonicNanos = monotonicNanos;
    baseNanos = monotonicNanos.getAsLong();
  }

  synchronized long nowMs() {
    return notBefore(wallMs.getAsLong());
  }

  /** Moves the clock forward to {@code ms} if it is earlier, and returns its time. */
  synchronized long notBefore(long ms) {
    long nanos = monotonicNanos.getAsLong();
    long slowMs = baseMs + (nanos - baseNanos) / NANOS_PER_SLOW_MS;
    if (ms <= slowMs) {
      return slowMs;
    }
    baseMs = ms;
    baseNanos = nanos;
    return ms;
  }
}
