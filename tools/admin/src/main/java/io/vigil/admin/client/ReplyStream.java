package io.vigil.admin.client;

import io.vigil.core.resp.Reply;
import io.vigil.core.resp.ReplyReader;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.ProtocolException;

/** Feeds a {@link ReplyReader} from a blocking stream. Not thread-safe. */
public final class ReplyStream {
  private static final int MAX_DEPTH = 64;
  private static final int MAX_LINE_BYTES = 64 * 1024;

  private final InputStream in;
  private final ReplyReader reader = new ReplyReader(Integer.MAX_VALUE, MAX_DEPTH);
  private final byte[] buffer = new byte[16 * 1024];
  private int position;
  private int limit;

  public ReplyStream(InputStream in) {
    this.in = in;
  }

  /**
   * Waits for the next reply.
   *
   * @throws EOFException if the peer closed the connection
   * @throws ProtocolException if the input is not RESP
   */
  public Reply read() throws IOException {
    try {
      Reply reply = reader.next();
      while (reply == null) {
        fillIfEmpty();
        reader.feed(buffer, position, limit - position);
        position = limit;
        reply = reader.next();
      }
      return reply;
    } catch (ReplyReader.MalformedReply e) {
      throw new ProtocolException(e.getMessage());
    }
  }

  /** Waits for a line that is not a reply; it may end with a line feed alone. */
  String readLine() throws IOException {
    StringBuilder line = new StringBuilder();
    byte[] next = new byte[1];
    while (readRaw(next, 0, 1) == 1 && next[0] != '\n') {
      if (next[0] != '\r') {
        line.append((char) (next[0] & 0xff));
      }
      if (line.length() > MAX_LINE_BYTES) {
        throw new ProtocolException("line longer than " + MAX_LINE_BYTES + " bytes");
      }
    }
    return line.toString();
  }

  /** Waits for at most {@code length} unparsed bytes and returns their count. */
  int readRaw(byte[] target, int offset, int length) throws IOException {
    // What follows a complete reply arrived with its last byte, so it is still in the buffer.
    position -= reader.takeRemaining().length;
    fillIfEmpty();
    int count = Math.min(limit - position, length);
    System.arraycopy(buffer, position, target, offset, count);
    position += count;
    return count;
  }

  private void fillIfEmpty() throws IOException {
    if (position == limit) {
      int count = in.read(buffer, 0, buffer.length);
      if (count < 0) {
        throw new EOFException("Server closed the connection");
      }
      position = 0;
      limit = count;
    }
  }
}
