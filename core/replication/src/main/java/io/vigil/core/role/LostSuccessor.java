package io.vigil.core.role;

/**
 * A primary has stepped down for FAILOVER, and its connection to the successor has failed.
 *
 * @param asked PSYNC FAILOVER was sent, so the successor may have been promoted
 * @param stopped nothing listens on the successor's port
 * @param sinceMs the time since the primary stepped down
 */
record LostSuccessor(Decider decider, boolean asked, boolean stopped, long sinceMs) {
  /** After that, Sentinels may have promoted a third node. */
  private static final long UNNOTICED_MS = 1_000;

  /** Who else can name a primary. */
  enum Decider {
    NOBODY,
    SENTINELS,
    VOTERS
  }

  enum Verdict {
    LEAD_AGAIN,
    WAIT
  }

  Verdict verdict() {
    boolean hasNoRival =
        switch (decider) {
          case NOBODY -> stopped || !asked;
          case SENTINELS -> stopped && !asked && sinceMs < UNNOTICED_MS;
          case VOTERS -> false;
        };
    return hasNoRival ? Verdict.LEAD_AGAIN : Verdict.WAIT;
  }
}
