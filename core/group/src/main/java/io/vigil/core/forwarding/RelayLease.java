package io.vigil.core.forwarding;

/**
 * Says whether a relay still has its clients, so that their commands may run. Each ping promises to
 * keep them until some time, counted from the last pong that the relay has seen; a ping that was
 * delayed therefore proves nothing. Silence ends the lease sooner. It is counted in checks, so that
 * a stall of the primary itself is not taken for it.
 *
 * <p>Times are the link's age.
 */
final class RelayLease {
  static final long CHECK_MS = 250;

  private static final int SILENT_CHECKS = 3;

  private long endsMs;
  private long revokedMs;
  private int silentChecks;

  boolean isHeld(long nowMs) {
    return nowMs < endsMs;
  }

  void heard() {
    silentChecks = 0;
  }

  void renew(long pongMs, long lengthMs) {
    if (pongMs >= revokedMs) {
      endsMs = Math.max(endsMs, pongMs + lengthMs);
    }
  }

  /** Call every {@link #CHECK_MS}. */
  void check(long nowMs) {
    if (++silentChecks > SILENT_CHECKS) {
      endsMs = 0;
      revokedMs = nowMs;
    }
  }
}
