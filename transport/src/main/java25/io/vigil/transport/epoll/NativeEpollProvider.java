package io.vigil.transport.epoll;

import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.net.ProtocolFamily;
import java.net.StandardProtocolFamily;
import java.nio.channels.DatagramChannel;
import java.nio.channels.Pipe;
import java.nio.channels.SocketChannel;

/** The implementation of {@link EpollProvider} on the foreign function API. */
final class NativeEpollProvider extends EpollProvider {
  @Override
  boolean hasNativeAccess() {
    return getClass().getModule().isNativeAccessEnabled();
  }

  @Override
  void linkSystemCalls() {
    SystemCalls.rareCall(SystemCalls.CLOSE, -1, 0, 0, 0, 0);
    MemorySegment nothing = MemorySegment.ofArray(new byte[0]);
    SystemCalls.heapCall(SystemCalls.newErrorNote(), SystemCalls.READ, -1, nothing);
  }

  @Override
  void timeSlice(long threadId, long nanos) throws IOException {
    TimeSlices.set(threadId, nanos);
  }

  @Override
  int sendQueueBytes(int descriptor) {
    return Descriptors.sendQueueBytes(descriptor);
  }

  @Override
  int descriptorOf(SocketChannel channel) {
    return channel instanceof EpollSocket socket && socket.isOpen() ? socket.descriptor() : -1;
  }

  @Override
  public EpollSelector openSelector() throws IOException {
    return new EpollSelector(this);
  }

  @Override
  public EpollSocket openSocketChannel() throws IOException {
    return openSocketChannel(StandardProtocolFamily.INET6);
  }

  @Override
  public EpollSocket openSocketChannel(ProtocolFamily family) throws IOException {
    return new EpollSocket(this, Descriptors.open(family), Descriptors.family(family), false);
  }

  @Override
  public EpollListener openServerSocketChannel() throws IOException {
    return openServerSocketChannel(StandardProtocolFamily.INET6);
  }

  @Override
  public EpollListener openServerSocketChannel(ProtocolFamily family) throws IOException {
    return new EpollListener(this, Descriptors.open(family), Descriptors.family(family));
  }

  @Override
  public DatagramChannel openDatagramChannel() {
    throw new UnsupportedOperationException("no datagrams here");
  }

  @Override
  public DatagramChannel openDatagramChannel(ProtocolFamily family) {
    return openDatagramChannel();
  }

  @Override
  public Pipe openPipe() {
    throw new UnsupportedOperationException("no pipes here");
  }
}
