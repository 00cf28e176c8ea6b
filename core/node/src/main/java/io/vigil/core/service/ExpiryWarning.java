package io.vigil.core.service;

import io.vigil.core.base.Arithmetic;

/** Decides when the log mentions a certificate's expiry. A proxy has no other way to report it. */
final class ExpiryWarning {
  private static final long DAY_MS = 86_400_000;

  /** As for the alert VigilCertificateExpiring. */
  private static final long NOTICE_DAYS = 14;

  private long lastDays = Long.MAX_VALUE;

  /** The warning if one is due, which is once a day; otherwise null. */
  String next(long leftMs) {
    long days = Arithmetic.ceilDiv(leftMs, DAY_MS);
    boolean due = days <= NOTICE_DAYS && days != lastDays;
    lastDays = days;
    if (!due) {
      return null;
    }
    String when = days == 1 ? "a day" : days + " days";
    return "The TLS certificate of this process, or one of its issuers, "
        + (days > 0 ? "expires within " + when : "has expired")
        + ". Replace the files.";
  }
}
