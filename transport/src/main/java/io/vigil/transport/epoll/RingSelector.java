package io.vigil.transport.epoll;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.function.Consumer;

/** A selector that can use io_uring while many sockets are busy. For the selecting thread only. */
public interface RingSelector {
  /** Allows io_uring. {@code log} hears once whether the kernel provides it. */
  void allowRing(Consumer<String> log);

  /**
   * Adds a write from a direct buffer to the batch.
   *
   * @return a ticket for {@link #written}, or -1 if the caller must write by itself
   */
  int queueWrite(SocketChannel channel, ByteBuffer buffer, int offset, int length)
      throws IOException;

  /** Performs the queued writes in order, without blocking. */
  void submitWrites() throws IOException;

  /** The result of a write in the last batch, as {@link SocketChannel#write} gives it. */
  int written(int ticket) throws IOException;

  /** Call when the thread stops selecting. Sockets may then only be closed. */
  void closeRing() throws IOException;
}
