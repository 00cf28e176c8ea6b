package io.vigil.core.consensus;

/**
 * The time for which a primary may serve reads without asking its voters.
 *
 * <p>If an entry appended at time t commits, a majority acknowledged it after t. Any later election
 * includes one of them, which reports the rest of the lease, and the winner waits that out, unless
 * its predecessor has {@link Status#RESIGNED}. The lease is renewed only while reads need it, so an
 * idle stream stays idle.
 */
final class ReadLease {
  static final long DURATION_MS = 200;

  private static final long RENEW_AFTER_MS = 50;
  private static final long NOT_RENEWING = Long.MAX_VALUE;

  private long startMs = Long.MIN_VALUE / 2;
  private long renewalOffset = NOT_RENEWING;
  private long renewalMs;

  /** How long a new primary waits for a lease with {@code leftMs} to run on a voter's clock. */
  static long waitFor(long leftMs) {
    return leftMs == 0 ? 0 : leftMs + leftMs / 8 + 2;
  }

  /** What a voter reports {@code sinceMs} after it last acknowledged something new. */
  static long remainder(long sinceMs) {
    return Math.max(0, DURATION_MS + DURATION_MS / 4 - sinceMs);
  }

  boolean isHeld(long nowMs) {
    return nowMs - startMs < DURATION_MS;
  }

  boolean isRenewalDue(long nowMs) {
    return nowMs - startMs >= RENEW_AFTER_MS && renewalOffset == NOT_RENEWING;
  }

  /** The commit of {@code offset}, which is yet to be appended, starts a lease at {@code nowMs}. */
  void renewBy(long offset, long nowMs) {
    renewalOffset = offset;
    renewalMs = nowMs;
  }

  void committed(long offset) {
    if (offset >= renewalOffset) {
      startMs = renewalMs;
      renewalOffset = NOT_RENEWING;
    }
  }
}
