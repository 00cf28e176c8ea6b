package io.vigil.core.relay;

import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.Session;
import java.util.stream.Stream;

/**
 * Why a channel or lane closes, for the relay or router that acts on it. A router resends nothing
 * without a code that promises that the unanswered commands have not run, and never will. {@link
 * Frame#CLOSED} carries the ordinal.
 */
public enum CloseCode {
  /** The client is closed. */
  OTHER(null),

  /** The next command belongs to another shard, and has not run. */
  MOVED("moved"),

  /** The client can go on with other commands. */
  REPLY_LOST("its command has been applied, but the reply was not recorded"),

  /** A command has blocked after a {@link Frame#FINISH}. */
  MUST_NOT_BLOCK("its node shuts down"),

  /**
   * The relay has given an error to every command that it had sent, and the others have not run.
   */
  REFUSED("there is no primary");

  /** For the log. Release 0.9.0 sends no code, and reads only this. */
  public final String text;

  /** A connection that takes the code towards its client. */
  public interface Receiver {
    /** It holds only if all output that has been written is delivered. */
    void closes(CloseCode code);
  }

  CloseCode(String text) {
    this.text = text;
  }

  /** Call just before closing {@code session}. An earlier reason for closing it prevails. */
  public void declareFor(Session session) {
    if (!session.isClosing()
        && !session.isClosingAfterReply()
        && session.connection() instanceof Receiver receiver) {
      receiver.closes(this);
    }
  }

  static CloseCode decode(Fields in, String text) throws Malformed {
    long code = in.numberOr(-1);
    return Stream.of(values())
        .filter(each -> code < 0 ? text.equals(each.text) : code == each.ordinal())
        .findAny()
        .orElse(OTHER);
  }
}
