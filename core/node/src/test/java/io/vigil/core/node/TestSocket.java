package io.vigil.core.node;

import io.vigil.core.base.Latin1;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.NoConnection;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.nio.charset.StandardCharsets;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * An accepted connection that is as strict as the transport. Unlike a {@link TestClient}, it keeps
 * input back while reading is paused, obeys the read limit, and takes output only after a flush.
 */
public final class TestSocket extends NoConnection {
  private final ByteQueue unsent = new ByteQueue();
  private final StringBuilder unread = new StringBuilder();
  private final Runnable settle;
  private final ConnectionEvents events;
  private BusyMessage busyMessage = last -> null;
  private String closeReason;
  private boolean closed;
  private boolean flushed;
  private boolean paused;
  private boolean reads = true;
  private boolean lingers;

  /** {@code settle} runs the server, and {@link #transfer}, until nothing moves. */
  public TestSocket(Sessions sessions, String remote, String local, Runnable settle) {
    super(remote, local);
    this.settle = settle;
    this.events = sessions.accept(this);
  }

  /** Encodes commands whose arguments are separated by spaces. */
  public static String encode(String... commands) {
    return Stream.of(commands)
        .map(each -> TestClient.encode(each.split(" ")))
        .collect(Collectors.joining());
  }

  public Session session() {
    return (Session) events;
  }

  public TestSocket send(String... commands) {
    return write(encode(commands));
  }

  public TestSocket write(String bytes) {
    enqueue(bytes);
    settle.run();
    return this;
  }

  /** Sends bytes without letting the server run. */
  public void enqueue(String bytes) {
    unsent.append(Latin1.bytes(bytes), 0, bytes.length());
  }

  public String call(String... commands) {
    return send(commands).read();
  }

  /** What has arrived since the last call, with a space for each line end. */
  public String read() {
    settle.run();
    return takeBytes().replace("\r\n", " ").strip();
  }

  public String takeBytes() {
    String bytes = unread.toString();
    unread.setLength(0);
    return bytes;
  }

  public TestSocket reads(boolean value) {
    reads = value;
    settle.run();
    return this;
  }

  /** The input that the server has not read. */
  public int unsentBytes() {
    return unsent.size();
  }

  public void shutdownOutput() {
    if (!events.inputEnded()) {
      close("end of input");
    }
    settle.run();
  }

  public void hangUp() {
    close("peer");
    settle.run();
  }

  /** Null while the connection is open. */
  public String closeReason() {
    return closed ? closeReason : null;
  }

  public boolean lingers() {
    return lingers;
  }

  public byte[] busyMessage(boolean last) {
    return busyMessage.bytes(last);
  }

  /** Does one write and one read; false if there was nothing to do. */
  public boolean transfer() {
    if (closed) {
      events.closed(closeReason);
      return false;
    }
    int sendable = reads && flushed ? (int) output().sendableBytes() : 0;
    if (sendable > 0) {
      byte[] bytes = new byte[sendable];
      output().peek(bytes, 0, sendable);
      output().consume(sendable);
      unread.append(new String(bytes, StandardCharsets.ISO_8859_1));
      if (output().isEmpty()) {
        flushed = false;
        events.drained();
      }
    }
    if (closeReason != null) {
      closed |= output().isEmpty();
      return closed;
    }
    int length = paused ? 0 : Math.min(unsent.size(), events.readLimit());
    if (length > 0) {
      events.received(unsent.array(), unsent.indexOf(unsent.start()), length);
      unsent.dropTo(unsent.start() + length);
    }
    return sendable + length > 0;
  }

  @Override
  public void flush() {
    flushed = true;
  }

  @Override
  public void close(String reason) {
    closeAfterFlush(reason);
    closed = true;
  }

  @Override
  public void closeAfterFlush(String reason) {
    closeReason = closeReason == null ? reason : closeReason;
    flushed = true;
  }

  @Override
  public void linger() {
    lingers = true;
  }

  @Override
  public void whileBusy(BusyMessage message) {
    busyMessage = message;
  }

  @Override
  public void pauseReading() {
    paused = true;
  }

  @Override
  public void resumeReading() {
    paused = false;
  }
}
