package io.vigil.core.relay;

import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;

/** Reads and writes the {@link Frame}s of one link. */
public final class Framing {
  private static final int HEADER_BYTES = 5;
  private static final int CLOSED = -1;
  private static final int MAX_FRAME_BYTES = ConnectionState.MAX_BYTES + 2 * Frame.CHUNK_BYTES;

  private final ByteQueue unread = new ByteQueue();
  private final ByteQueue outgoing = new ByteQueue();
  private final Fields fields = new Fields();

  /** Takes the frames that have arrived. */
  @FunctionalInterface
  public interface Receiver {
    /** Returns false once the link has closed. */
    boolean received(Frame frame, Fields fields) throws Malformed;
  }

  public void read(byte[] buffer, int offset, int length, Receiver receiver) throws Malformed {
    int at = offset;
    int end = offset + length;
    // Only a frame that spans two reads is copied.
    while (!unread.isEmpty() && at < end) {
      int wanted = HEADER_BYTES + (unread.size() < HEADER_BYTES ? 0 : sizeAt(unread.array(), 0));
      int part = Math.min(end - at, wanted - unread.size());
      unread.append(buffer, at, part);
      at += part;
      int used = readWhole(unread.array(), 0, unread.size(), receiver);
      if (used == CLOSED) {
        return;
      }
      if (used > 0) {
        unread.restartAt(0);
      }
    }
    int used = readWhole(buffer, at, end - at, receiver);
    if (used != CLOSED) {
      unread.append(buffer, at + used, end - at - used);
    }
  }

  private static int sizeAt(byte[] buffer, int header) {
    int size = 0;
    for (int i = 1; i < HEADER_BYTES; i++) {
      size = size << Byte.SIZE | (buffer[header + i] & 0xff);
    }
    return size;
  }

  private int readWhole(byte[] buffer, int offset, int length, Receiver receiver) throws Malformed {
    int at = offset;
    while (offset + length - at >= HEADER_BYTES) {
      Frame frame = Frame.of(buffer[at]);
      int size = sizeAt(buffer, at);
      if (frame == null || size < 0 || size > MAX_FRAME_BYTES) {
        throw new Malformed("a frame has an unknown type or length");
      }
      if (offset + length - at - HEADER_BYTES < size) {
        break;
      }
      if (!receiver.received(frame, fields.view(buffer, at + HEADER_BYTES, size))) {
        return CLOSED;
      }
      at += HEADER_BYTES + size;
    }
    return at - offset;
  }

  public long heapBytes() {
    return unread.heapBytes() + outgoing.heapBytes();
  }

  /** Where the fields of the next frame go. */
  public ByteQueue begin() {
    outgoing.restartAt(0);
    return outgoing;
  }

  /** A whole frame by itself. */
  public static byte[] encode(Frame frame, ByteQueue fields) {
    byte[] bytes = new byte[HEADER_BYTES + fields.size()];
    writeHeader(bytes, 0, frame, fields.size());
    System.arraycopy(fields.array(), 0, bytes, HEADER_BYTES, fields.size());
    return bytes;
  }

  private static void writeHeader(byte[] target, int at, Frame frame, int size) {
    target[at] = frame.code;
    for (int i = 1; i < HEADER_BYTES; i++) {
      target[at + i] = (byte) (size >>> Byte.SIZE * (HEADER_BYTES - 1 - i));
    }
  }

  /** Sends those fields. The caller then writes {@code payloadBytes} more to the connection. */
  public void send(Connection connection, Frame frame, int payloadBytes) {
    OutputBuffer output = connection.output();
    byte[] header = output.reserve(HEADER_BYTES);
    int at = output.tailPosition();
    writeHeader(header, at, frame, outgoing.size() + payloadBytes);
    output.advanceTo(at + HEADER_BYTES);
    output.write(outgoing.array(), 0, outgoing.size());
    connection.flush();
  }
}
