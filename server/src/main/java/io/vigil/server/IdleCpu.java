package io.vigil.server;

import java.util.function.LongSupplier;

/**
 * Finds out whether there is CPU time to spare by using some. Unlike the load average, this ignores
 * cores that the process cannot use. It sees a container's CPU quota only if that runs out
 * meanwhile.
 */
final class IdleCpu {
  /** Several scheduler time slices, since a thread that has just woken gets the first at once. */
  private static final long PROBE_NANOS = 50_000_000;

  /** A longer gap between two clock readings means that the thread was descheduled. */
  private static final long GAP_NANOS = 200_000;

  private IdleCpu() {}

  /** Spins for 50 ms; true if the calling thread ran for at least three quarters of that time. */
  static boolean isAvailable(LongSupplier monotonicNanos) {
    long start = monotonicNanos.getAsLong();
    long previous = start;
    long waited = 0;
    while (previous - start < PROBE_NANOS) {
      long now = monotonicNanos.getAsLong();
      if (now - previous > GAP_NANOS) {
        waited += now - previous;
      }
      previous = now;
    }
    return waited <= PROBE_NANOS / 4;
  }
}
