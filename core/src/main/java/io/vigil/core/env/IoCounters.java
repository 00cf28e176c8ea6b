package io.vigil.core.env;

/** The work of the event loops under {@code io-threads} above 1. Guarded by the core's lock. */
public final class IoCounters {
  public long reads;
  public long writes;

  /** Time for which the lock was held: the part of the work that more threads do not speed up. */
  public long lockedNanos;

  public void reset() {
    reads = 0;
    writes = 0;
    lockedNanos = 0;
  }
}
