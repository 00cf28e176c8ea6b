package io.vigil.transport.epoll;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Set;

/**
 * One end of a stream. It never blocks, and is used by one thread at a time; a close may come from
 * any other. The selector's thread reads and writes without a copy.
 */
final class EpollSocket extends SocketChannel implements EpollChannel {
  /** Moving to io_uring and back costs system calls, which short-lived connections are spared. */
  private static final int SHORT_READS_FOR_RING = 32;

  private final int descriptor;
  private final int family;
  private boolean connected;
  private boolean connecting;
  private EpollKey key;
  private int shortReads;

  EpollSocket(SelectorProvider provider, int descriptor, int family, boolean connected) {
    super(provider);
    this.descriptor = descriptor;
    this.family = family;
    this.connected = connected;
  }

  @Override
  public int descriptor() {
    return descriptor;
  }

  @Override
  public void registered(EpollKey first) {
    key = first;
  }

  // ---- bytes

  @Override
  public int read(ByteBuffer buffer) throws IOException {
    if (key != null && key.receiver() != null) {
      int buffered = key.selector().ring().read(key.receiver(), buffer);
      if (key.receiver() != null) {
        return buffered;
      }
      shortReads = 0;
    }
    int count = (int) transfer(SystemCalls.READ, buffer);
    if (count >= IoUring.BUFFER_BYTES || !buffer.hasRemaining()) {
      shortReads = 0;
    } else if (count > 0
        && ++shortReads >= SHORT_READS_FOR_RING
        && key != null
        && key.selector().isOwner()) {
      key.selector().offerToRing(key);
    }
    return count == 0 && buffer.hasRemaining() ? -1 : Math.max(count, 0);
  }

  @Override
  public int write(ByteBuffer buffer) throws IOException {
    return (int) Math.max(transfer(SystemCalls.WRITE, buffer), 0);
  }

  /** Returns the bytes moved, or {@link SystemCalls#WOULD_BLOCK}. */
  private long transfer(long call, ByteBuffer buffer) throws IOException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
    EpollSelector selector = key == null ? null : key.selector();
    int from = buffer.position();
    int bytes = buffer.remaining();
    long result;
    do {
      if (selector == null || !selector.isUser()) {
        result = transferCopy(call, buffer);
      } else if (buffer.isDirect()) {
        result = selector.quickCall(call, descriptor, selector.address(buffer) + from, bytes);
      } else {
        result = selector.heapCall(call, descriptor, buffer);
      }
    } while (result == SystemCalls.INTERRUPTED);
    if (result > 0) {
      buffer.position(from + (int) result);
    } else if (result < 0 && result != SystemCalls.WOULD_BLOCK) {
      throw SystemCalls.error(result);
    }
    return result;
  }

  /** For other threads, which is rare. */
  private long transferCopy(long call, ByteBuffer buffer) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = MemorySegment.ofBuffer(buffer);
      MemorySegment copy = arena.allocate(Math.max(bytes.byteSize(), 1));
      if (call == SystemCalls.WRITE) {
        copy.copyFrom(bytes);
      }
      long result = SystemCalls.rareCall(call, descriptor, copy.address(), bytes.byteSize(), 0, 0);
      if (call == SystemCalls.READ && result > 0) {
        bytes.copyFrom(copy.asSlice(0, result));
      }
      return result;
    }
  }

  @Override
  public long read(ByteBuffer[] buffers, int offset, int length) throws IOException {
    throw new UnsupportedOperationException("one buffer at a time");
  }

  @Override
  public long write(ByteBuffer[] buffers, int offset, int length) throws IOException {
    throw new UnsupportedOperationException("one buffer at a time");
  }

  // ---- connecting

  @Override
  public SocketChannel bind(SocketAddress address) throws IOException {
    SystemCalls.check(SocketAddresses.pass(SystemCalls.BIND, descriptor, family, address));
    return this;
  }

  @Override
  public boolean connect(SocketAddress address) throws IOException {
    long result = SocketAddresses.pass(SystemCalls.CONNECT, descriptor, family, address);
    connecting = result == SystemCalls.IN_PROGRESS || result == SystemCalls.INTERRUPTED;
    if (!connecting) {
      SystemCalls.check(result);
      connected = true;
    }
    return connected;
  }

  @Override
  public boolean finishConnect() throws IOException {
    if (connecting) {
      SystemCalls.check(-Descriptors.takeError(descriptor));
      connecting = false;
      connected = true;
    }
    return connected;
  }

  @Override
  public boolean isConnected() {
    return connected;
  }

  @Override
  public boolean isConnectionPending() {
    return connecting;
  }

  @Override
  public SocketAddress getRemoteAddress() throws IOException {
    return SocketAddresses.ask(SystemCalls.GETPEERNAME, descriptor);
  }

  @Override
  public SocketAddress getLocalAddress() throws IOException {
    return SocketAddresses.ask(SystemCalls.GETSOCKNAME, descriptor);
  }

  // ---- options and the end

  @Override
  public <T> SocketChannel setOption(SocketOption<T> option, T value) throws IOException {
    Descriptors.set(descriptor, option, value);
    return this;
  }

  @Override
  public <T> T getOption(SocketOption<T> option) {
    throw new UnsupportedOperationException("'" + option + "' not supported");
  }

  @Override
  public Set<SocketOption<?>> supportedOptions() {
    return Descriptors.options();
  }

  @Override
  public SocketChannel shutdownInput() throws IOException {
    return shutdown(0);
  }

  @Override
  public SocketChannel shutdownOutput() throws IOException {
    return shutdown(1);
  }

  private SocketChannel shutdown(int direction) throws IOException {
    SystemCalls.require(SystemCalls.SHUTDOWN, descriptor, direction, 0, 0, 0);
    return this;
  }

  @Override
  public Socket socket() {
    throw new UnsupportedOperationException("a channel only");
  }

  @Override
  protected void implConfigureBlocking(boolean block) {
    if (block) {
      throw new UnsupportedOperationException("this socket never blocks");
    }
  }

  @Override
  protected void implCloseSelectableChannel() throws IOException {
    if (key == null) {
      Descriptors.close(descriptor);
    } else {
      key.selector().close(key);
    }
  }
}
