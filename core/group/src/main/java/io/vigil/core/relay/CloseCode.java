package io.vigil.core.relay;

import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import java.util.stream.Stream;

/** What a relay does about a {@link Frame#CLOSED}. The frame has the ordinal, and a text to log. */
public enum CloseCode {
  /** The client is closed. */
  OTHER(null),

  /** See {@link NotRun#MOVED}. */
  MOVED("moved"),

  /** The client can go on with other commands. */
  REPLY_LOST("its command has been applied, but the reply was not recorded"),

  /** A command has blocked after a {@link Frame#FINISH}. */
  MUST_NOT_BLOCK("its node shuts down");

  /** Release 0.9.0 sends no code, and reads only this. */
  public final String text;

  CloseCode(String text) {
    this.text = text;
  }

  static CloseCode decode(Fields in, String text) throws Malformed {
    if (in.remaining() == 0) {
      return Stream.of(values()).filter(each -> text.equals(each.text)).findAny().orElse(OTHER);
    }
    long code = in.number();
    return code < values().length ? values()[(int) code] : OTHER;
  }
}
