package io.vigil.core.relay;

/** What a client of a node, a proxy or a shard sees once the client timeout has passed. */
public enum Outcome {
  WAIT,

  /** As when Redis is down. */
  CLOSE,

  /** INDOUBT for each command that may have run, and MASTERDOWN for the others. */
  ERRORS;

  /** The default timeout in a silence, where Redis would go on and a close could end a worker. */
  public static final long SILENT_TIMEOUT_MS = 20_000;

  enum Network {
    /** The outage is known. */
    DOWN,
    /** See {@link #isSilence}. */
    SILENT,
    /** The same for all nodes, so that a client of Redis would only wait. */
    CUT_OFF
  }

  /** With {@code givesErrors}, a client wants a reason, and with a set timeout no longer wait. */
  record Outage(long lastedMs, Network network, boolean isTimeoutSet, boolean givesErrors) {
    boolean hasDeadline() {
      return isTimeoutSet && givesErrors;
    }
  }

  /** True if a group's silent nodes could make a majority, beside those that are gone. */
  public static boolean isSilence(long nodes, long silent, long gone) {
    return silent > 0 && 2 * gone < nodes;
  }

  static Outcome of(Fate fate, Outage outage) {
    boolean isRetained = outage.lastedMs < Relay.RETENTION_MS;
    boolean isSilent = outage.network != Network.DOWN && isRetained;
    boolean isPatient = outage.network == Network.CUT_OFF && !outage.givesErrors;
    boolean waits =
        switch (fate) {
          case IDLE -> true;
          case LISTENING -> isRetained;
          case NOT_RUN, REST_NOT_RUN ->
              isSilent
                  && !outage.isTimeoutSet
                  && (isPatient || outage.lastedMs < SILENT_TIMEOUT_MS);
          case BLOCKED_POP, POP -> isRetained && !outage.hasDeadline();
          case WRITE -> isSilent && !outage.hasDeadline();
        };
    return waits ? WAIT : withoutWaiting(fate, outage.givesErrors);
  }

  /** For a client that cannot get its true replies. */
  static Outcome withoutWaiting(Fate fate, boolean givesErrors) {
    return switch (fate) {
      case IDLE, LISTENING, NOT_RUN, BLOCKED_POP -> givesErrors ? ERRORS : CLOSE;
      case REST_NOT_RUN, POP, WRITE -> ERRORS;
    };
  }
}
