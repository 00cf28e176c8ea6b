package io.vigil.core.env;

/** The work of the event loops. Guarded by the core's lock. */
public final class IoCounters {
  /** Counted only with {@code io-threads} above 1, like {@link #writes}. */
  public long reads;

  public long writes;

  /** Time for which the lock was held: the part of the work that more threads do not speed up. */
  public long lockedNanos;

  /** Iterations of the first loop, and their time without the wait for events. */
  public long cycles;

  public long cycleNanos;

  public void reset() {
    cycles = 0;
    cycleNanos = 0;
    reads = 0;
    writes = 0;
    lockedNanos = 0;
  }
}
