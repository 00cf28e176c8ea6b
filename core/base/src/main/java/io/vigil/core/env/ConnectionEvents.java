package io.vigil.core.env;

import io.vigil.core.resp.RequestIndex;

/** What happens on a connection. All calls come in the core; none after {@link #closed}. */
public interface ConnectionEvents {
  /** An outgoing connection is up. Not called for accepted ones. */
  default void opened() {}

  /** An accepted connection has completed its TLS handshake; precedes {@link #received}. */
  default void secured() {}

  /** {@link Connection#tlsStateBytes} or {@link Connection#partialRecordBytes} has changed. */
  default void tlsMemoryChanged() {}

  /** Bytes arrived: {@code buffer[offset, offset+length)}, valid only during the call. */
  void received(byte[] buffer, int offset, int length);

  /** The same from an I/O thread, which has scanned the bytes for requests. */
  default void received(byte[] buffer, int offset, int length, RequestIndex index) {
    received(buffer, offset, length);
  }

  /**
   * True in the middle of something long, of which more should be read, if it is there, before
   * others have their turn. Asked after {@link #received}.
   */
  default boolean expectsMore() {
    return false;
  }

  /** The most bytes to read at once; TLS may exceed it. The only call made outside the core. */
  default int readLimit() {
    return 64 * 1024;
  }

  /** Everything that was in the output has been handed to the kernel. */
  default void drained() {}

  /**
   * The peer has closed its sending side, or the whole connection: the two look the same.
   *
   * @return true to go on writing, and close the connection later; false to close it now
   */
  default boolean inputEnded() {
    return false;
  }

  /** The stream is gone, once, for {@code reason}; also called when this side closed it. */
  void closed(String reason);
}
