package io.vigil.core.relay;

import io.vigil.core.base.ByteString;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;

/**
 * A client that has left without the reply to a write that was sent. Only a primary's record of the
 * channel shows whether that write was applied.
 *
 * @param done the end of the last command whose reply the client had
 * @param library null if the client has announced none
 */
public record Departure(long channel, long done, ByteString library) {
  /** Appends the fields that follow the channel in {@link Frame#CLOSE}. */
  void encode(ByteQueue out) {
    out.number(done).bytes(library == null ? null : library.array());
  }

  /** Null if the frame reports none. */
  public static Departure decode(long channel, Fields in) throws Malformed {
    if (in.remaining() == 0) {
      return null;
    }
    long done = in.number();
    byte[] library = in.bytesOrNull();
    return new Departure(channel, done, library == null ? null : ByteString.wrap(library));
  }
}
