package io.vigil.transport.epoll;

import java.io.IOException;
import java.net.ServerSocket;
import java.net.SocketAddress;
import java.net.SocketOption;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.util.Set;

/** A socket that connections come to. It never blocks. */
final class EpollListener extends ServerSocketChannel implements EpollChannel {
  private final int descriptor;
  private final int family;
  private EpollKey key;

  EpollListener(SelectorProvider provider, int descriptor, int family) throws IOException {
    super(provider);
    this.descriptor = descriptor;
    this.family = family;
    if (family != SocketAddresses.UNIX) {
      Descriptors.reuseAddress(descriptor);
    }
  }

  @Override
  public int descriptor() {
    return descriptor;
  }

  @Override
  public void registered(EpollKey first) {
    key = first;
  }

  @Override
  public ServerSocketChannel bind(SocketAddress address, int backlog) throws IOException {
    SystemCalls.check(SocketAddresses.pass(SystemCalls.BIND, descriptor, family, address));
    SystemCalls.require(SystemCalls.LISTEN, descriptor, backlog, 0, 0, 0);
    return this;
  }

  /** Alone with {@link #implCloseSelectableChannel}: the number may be another's a moment later. */
  @Override
  public synchronized SocketChannel accept() throws IOException {
    if (!isOpen()) {
      throw new ClosedChannelException();
    }
    long accepted =
        SystemCalls.rareCall(
            SystemCalls.ACCEPT4, descriptor, 0, 0, Descriptors.NON_BLOCKING_CLOSE_ON_EXEC, 0);
    if (accepted >= 0) {
      return new EpollSocket(provider(), (int) accepted, family, true);
    }
    if (accepted == SystemCalls.WOULD_BLOCK
        || accepted == SystemCalls.INTERRUPTED
        || accepted == SystemCalls.ABORTED) {
      return null;
    }
    throw SystemCalls.error(accepted);
  }

  @Override
  public SocketAddress getLocalAddress() throws IOException {
    return SocketAddresses.ask(SystemCalls.GETSOCKNAME, descriptor);
  }

  @Override
  public <T> ServerSocketChannel setOption(SocketOption<T> option, T value) throws IOException {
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
  public ServerSocket socket() {
    throw new UnsupportedOperationException("a channel only");
  }

  @Override
  protected void implConfigureBlocking(boolean block) {
    if (block) {
      throw new UnsupportedOperationException("this socket never blocks");
    }
  }

  @Override
  protected synchronized void implCloseSelectableChannel() {
    if (key != null) {
      key.selector().forget(key);
    }
    Descriptors.close(descriptor);
  }
}
