package io.vigil.core.observe;

import java.util.function.LongSupplier;

/** For how long something has been so: in the span under way, and in all spans together. */
public final class SpanTime {
  private static final long NANOS_PER_MS = 1_000_000;

  private final LongSupplier monotonicNanos;
  private boolean open;
  private long sinceNanos;
  private long endedNanos;

  /** Spans measured by this clock. */
  public SpanTime(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
  }

  /** Says whether it is so now. */
  public void now(boolean so) {
    if (so == open) {
      return;
    }
    long nanos = monotonicNanos.getAsLong();
    if (so) {
      sinceNanos = nanos;
    } else {
      endedNanos += nanos - sinceNanos;
    }
    open = so;
  }

  /** Milliseconds of the span under way; 0 when it is not so. */
  public long currentMs() {
    return open ? (monotonicNanos.getAsLong() - sinceNanos) / NANOS_PER_MS : 0;
  }

  /** Milliseconds of all spans, the one under way included. */
  public long totalMs() {
    return endedNanos / NANOS_PER_MS + currentMs();
  }

  /** Forgets the spans that are over. */
  public void reset() {
    endedNanos = 0;
  }
}
