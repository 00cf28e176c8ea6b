package io.vigil.core.session;

import io.vigil.core.base.Arguments;

/** Who keeps a client blocked, and answers for it. */
public interface Waiter {
  /**
   * The time is up, or CLIENT UNBLOCK says so: writes the reply. The session is no longer blocked.
   */
  void timedOut();

  /** The client is gone, or was unblocked with an error: forget it. Nothing may be written. */
  void forget();

  /** Asks for another attempt, since one was skipped; see {@link Attachment#mayBeServed}. */
  default void retrySoon() {}

  /**
   * True if it will {@linkplain Session#dismiss dismiss} the client itself, once it has replied.
   */
  default boolean postponesDismissal(String reason) {
    return false;
  }

  /** The command with its arguments as they were resolved when it began, or null if none were. */
  default Arguments resolvedCommand() {
    return null;
  }
}
