package io.vigil.core.consensus;

import io.vigil.core.base.Arithmetic;

/**
 * The time for which a primary may serve reads without asking its voters.
 *
 * <p>If an entry appended at time t commits, a majority acknowledged it after t. Any later election
 * includes one of them, which reports the rest of the lease, and the winner waits that out, unless
 * its predecessor has {@link Status#RESIGNED}. The lease is renewed only while reads need it, so an
 * idle stream stays idle.
 *
 * <p>Its length is in the {@link View}, so a voter has stored it before it acknowledges a renewal.
 */
final class ReadLease {
  static final long MIN_MS = 200;

  private static final long MAX_MS = 2_000;
  private static final long STEP_MS = 100;

  /** A lease must outlast its own commit and the next. The third is for fsyncs and jitter. */
  private static final int ROUND_TRIPS = 3;

  /** Up to this round trip, the lease is the shortest. */
  static final long NEAR_MS = MIN_MS / (ROUND_TRIPS + 1);

  private static final int RENEWALS_PER_LEASE = 4;
  private static final long NOT_RENEWING = Long.MAX_VALUE;

  private long startMs = Long.MIN_VALUE / 2;
  private long renewalOffset = NOT_RENEWING;
  private long renewalMs;

  // Of the running lease, of the one that is being renewed, and of later ones.
  private long lengthMs = MIN_MS;
  private long renewalLengthMs = MIN_MS;
  private long nextLengthMs = MIN_MS;

  /** The length for this round trip to a majority. A small decrease keeps {@code currentMs}. */
  static long fit(long currentMs, long roundTripMs) {
    return Arithmetic.clamp(
        currentMs, lengthFor(roundTripMs), lengthFor(roundTripMs + roundTripMs / 4));
  }

  private static long lengthFor(long roundTripMs) {
    return Arithmetic.clamp(
        Arithmetic.ceilDiv(ROUND_TRIPS * roundTripMs, STEP_MS) * STEP_MS, MIN_MS, MAX_MS);
  }

  /** How long a new primary waits for a lease with {@code leftMs} to run on a voter's clock. */
  static long waitFor(long leftMs) {
    return leftMs == 0 ? 0 : leftMs + leftMs / 8 + 2;
  }

  /** For how long a voter reports a lease of this length after it acknowledges something new. */
  static long reportedFor(long lengthMs) {
    return lengthMs + lengthMs / 4;
  }

  /** A shorter length applies at once, and a longer one from the next renewal. */
  void resize(long ms) {
    nextLengthMs = ms;
    lengthMs = Math.min(lengthMs, ms);
    renewalLengthMs = Math.min(renewalLengthMs, ms);
  }

  boolean isHeld(long nowMs) {
    return nowMs - startMs < lengthMs;
  }

  long leftMs(long nowMs) {
    return Math.max(0, lengthMs - (nowMs - startMs));
  }

  boolean isRenewalDue(long nowMs) {
    return nowMs - startMs >= lengthMs / RENEWALS_PER_LEASE && renewalOffset == NOT_RENEWING;
  }

  /** The commit of {@code offset}, which is yet to be appended, starts a lease at {@code nowMs}. */
  void renewBy(long offset, long nowMs) {
    renewalOffset = offset;
    renewalMs = nowMs;
    renewalLengthMs = nextLengthMs;
  }

  void committed(long offset) {
    if (offset >= renewalOffset) {
      startMs = renewalMs;
      lengthMs = renewalLengthMs;
      renewalOffset = NOT_RENEWING;
    }
  }
}
