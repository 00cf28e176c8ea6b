package io.vigil.core.session;

import io.vigil.core.base.Arguments;
import io.vigil.core.resp.RequestIndex;

/** What the node gives its sessions to call. */
public interface CommandRunner {
  /** Commands of one connection follow; returns the monotonic time in milliseconds. */
  long beginBurst();

  /**
   * Runs one command of {@code session}; {@code arguments} are views that die when this returns.
   */
  void run(Session session, Arguments arguments);

  /**
   * A request cannot be run, and is to get an error. True if the runner sees to that, because
   * earlier replies are still to come.
   *
   * @param error null for none, if the client is only closed
   */
  default boolean refuses(Session session, String error, boolean closes) {
    return false;
  }

  /**
   * A half-read request is too large for this process. Null unless it can be forwarded as it
   * arrives.
   *
   * @param outline its complete arguments, followed by some empty ones
   */
  default RequestStream stream(Session session, Arguments outline) {
    return null;
  }

  /** More commands have arrived and follow: what their keys touch may be fetched ahead. */
  default void prepare(Session session, RequestIndex requests) {}

  /** The commands of {@code session} have been run for now; their answers are about to go out. */
  void endBurst(Session session);
}
