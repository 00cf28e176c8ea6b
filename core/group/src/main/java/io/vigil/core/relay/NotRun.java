package io.vigil.core.relay;

import io.vigil.core.session.Session;

/**
 * A promise that a closing connection's unanswered commands have not been applied, and never will
 * be. Only the side that holds those commands can give it. A router resends nothing without one.
 */
public enum NotRun {
  /** The next command belongs to another shard. */
  MOVED("moved"),
  /**
   * The relay has given an error to every command that it had sent, usually for lack of a primary.
   */
  REFUSED("there is no primary");

  /** For the log. */
  public final String text;

  /** A connection that takes the promise towards the client's router. */
  public interface Receiver {
    /** It holds only if all output that has been written is delivered. */
    void notRun(NotRun promise);
  }

  NotRun(String text) {
    this.text = text;
  }

  /** Call just before closing {@code session}. An earlier reason for closing it prevails. */
  public void declareFor(Session session) {
    if (!session.isClosing()
        && !session.isClosingAfterReply()
        && session.connection() instanceof Receiver receiver) {
      receiver.notRun(this);
    }
  }
}
