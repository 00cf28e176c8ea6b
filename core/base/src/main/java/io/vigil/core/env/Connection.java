package io.vigil.core.env;

import io.vigil.core.base.OutputBuffer;
import java.util.List;

/**
 * One byte stream. The core appends to {@link #output} and says {@link #flush}; the transport
 * writes the {@link OutputBuffer#sendableBytes} after the burst.
 */
public interface Connection {
  int MAX_BUSY_MESSAGE_BYTES = 8 * 1024;

  /** See {@link #whileBusy}. It is called from any thread. */
  @FunctionalInterface
  interface BusyMessage {
    long PERIOD_MS = 50;

    /** Null to send nothing; {@code last} if the core has failed or the process exits. */
    byte[] bytes(boolean last);
  }

  /** Where the core appends what is to be sent. */
  OutputBuffer output();

  /**
   * The same, to look at only: of a connection to which nothing was ever written it may be an empty
   * one of all such connections.
   */
  default OutputBuffer written() {
    return output();
  }

  /**
   * Asks the transport to write the output at the end of this burst; cheap to call more than once.
   */
  void flush();

  /**
   * From now on what this peer is sent leaves before what others are told in the same burst, as far
   * as one thread writes to both.
   */
  default void writeFirst() {}

  /**
   * The peer uses this connection to detect failures. From now on it is also served between other
   * connections' slow commands, so that it waits for at most one of them.
   */
  default void serveBetweenSlowCommands() {}

  /**
   * From the next write on, {@code message} is sent several times a second while the core computes
   * without a break, as in a slow command. It may overtake output, but never splits a message.
   */
  default void whileBusy(BusyMessage message) {}

  /** The same with a fixed message, and none at the end. */
  default void whileBusy(byte[] message) {
    whileBusy(last -> last ? null : message);
  }

  /**
   * The process is about to exit: sends the last {@link BusyMessage}, or else the output, at once
   * if it can.
   */
  default void signalEnd() {}

  /**
   * Closes now; output not yet written is lost. {@link ConnectionEvents#closed} follows, not from
   * inside this call.
   */
  void close(String reason);

  /** The kind of error that has closed this connection, or kept it from being made. */
  default IoError error() {
    return IoError.OTHER;
  }

  /** Closes once the output has been written; no more bytes are received meanwhile. */
  void closeAfterFlush(String reason);

  /**
   * Makes {@link #closeAfterFlush}, also one under way, end only the sending side and discard input
   * until the peer closes or {@link #close} is called. A closed socket answers input with a reset,
   * which destroys the output that the peer has not read yet.
   */
  default void linger() {}

  /**
   * True if output has yet to reach the peer, or if a lingering connection has discarded input
   * since the last call.
   */
  default boolean isDelivering() {
    return !written().isEmpty();
  }

  /** True if the peer's host has not confirmed all that was sent; false if that is unknown. */
  default boolean hasUnacknowledgedOutput() {
    return false;
  }

  /**
   * Stops reading from the peer until {@link #resumeReading}: how a blocked or paused client is
   * held back.
   */
  void pauseReading();

  /** Reads again. */
  void resumeReading();

  /** The peer as {@code ip:port}, {@code [ipv6]:port}, or {@code path:0} for a unix socket. */
  String remoteAddress();

  /** This side, in the same form. */
  String localAddress();

  /** The link from the relay that this client has connected to; null if it has connected here. */
  default Connection carrier() {
    return null;
  }

  /** True for a connection over a unix socket. */
  boolean isUnixSocket();

  /** True for a connection over TLS. */
  default boolean isEncrypted() {
    return false;
  }

  /** An estimate of the TLS engine and its session, on the heap or in native memory. */
  default int tlsStateBytes() {
    return 0;
  }

  /** Bytes of TLS records that have been received or sent only in part. */
  default int partialRecordBytes() {
    return 0;
  }

  /** The names in the peer's verified certificate: {@code field} is CN, or URI for those SANs. */
  default List<String> certificateNames(String field) {
    return List.of();
  }

  /** The file descriptor number where there is one, else -1; shown by CLIENT LIST. */
  int descriptor();

  /** Sets the TCP keep-alive interval in seconds; 0 turns it off. */
  void keepAlive(int seconds);
}
