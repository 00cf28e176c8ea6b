package io.vigil.transport.epoll;

import static io.vigil.transport.epoll.SystemCalls.SCRATCH;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.net.ProtocolFamily;
import java.net.SocketOption;
import java.net.StandardProtocolFamily;
import java.net.StandardSocketOptions;
import java.util.Map;
import java.util.Set;
import jdk.net.ExtendedSocketOptions;

/** What is done with a socket's descriptor now and then. None of them ever blocks. */
final class Descriptors {
  private static final int SOCK_STREAM = 1;

  /** SOCK_NONBLOCK and SOCK_CLOEXEC, or the same of an eventfd. */
  static final int NON_BLOCKING_CLOSE_ON_EXEC = 0x80800;

  private static final int SOL_SOCKET = 1;
  private static final int SO_REUSEADDR = 2;
  private static final int SIOCOUTQ = 0x5411;
  private static final int SO_ERROR = 4;
  private static final int IPPROTO_TCP = 6;
  private static final int IPPROTO_IPV6 = 41;
  private static final int IPV6_V6ONLY = 26;

  private record Option(int level, int name) {}

  private static final Map<SocketOption<?>, Option> OPTIONS =
      Map.of(
          StandardSocketOptions.TCP_NODELAY, new Option(IPPROTO_TCP, 1),
          StandardSocketOptions.SO_KEEPALIVE, new Option(SOL_SOCKET, 9),
          StandardSocketOptions.SO_SNDBUF, new Option(SOL_SOCKET, 7),
          StandardSocketOptions.SO_RCVBUF, new Option(SOL_SOCKET, 8),
          ExtendedSocketOptions.TCP_KEEPIDLE, new Option(IPPROTO_TCP, 4),
          ExtendedSocketOptions.TCP_KEEPINTERVAL, new Option(IPPROTO_TCP, 5),
          ExtendedSocketOptions.TCP_KEEPCOUNT, new Option(IPPROTO_TCP, 6));

  private Descriptors() {}

  static Set<SocketOption<?>> options() {
    return OPTIONS.keySet();
  }

  static int family(ProtocolFamily family) {
    if (family == StandardProtocolFamily.UNIX) {
      return SocketAddresses.UNIX;
    }
    return family == StandardProtocolFamily.INET ? SocketAddresses.IPV4 : SocketAddresses.IPV6;
  }

  /** A socket of {@code family}. One of IPv6 leaves IPv4 to others. */
  static int open(ProtocolFamily family) throws IOException {
    int number = family(family);
    long descriptor =
        SystemCalls.rareCall(
            SystemCalls.SOCKET, number, SOCK_STREAM | NON_BLOCKING_CLOSE_ON_EXEC, 0, 0, 0);
    if (descriptor == SystemCalls.NO_SUCH_FAMILY) {
      throw new UnsupportedOperationException("Address family not supported by protocol");
    }
    int opened = SystemCalls.check(descriptor);
    if (number == SocketAddresses.IPV6) {
      set(opened, new Option(IPPROTO_IPV6, IPV6_V6ONLY), 1);
    }
    return opened;
  }

  static void reuseAddress(int descriptor) throws IOException {
    set(descriptor, new Option(SOL_SOCKET, SO_REUSEADDR), 1);
  }

  static void set(int descriptor, SocketOption<?> option, Object value) throws IOException {
    Option known = OPTIONS.get(option);
    if (known == null) {
      throw new UnsupportedOperationException("'" + option + "' not supported");
    }
    set(descriptor, known, value instanceof Boolean on ? (on ? 1 : 0) : (Integer) value);
  }

  private static void set(int descriptor, Option option, int value) throws IOException {
    synchronized (SCRATCH) {
      SCRATCH.set(JAVA_INT, 0, value);
      SystemCalls.require(
          SystemCalls.SETSOCKOPT,
          descriptor,
          option.level,
          option.name,
          SCRATCH.address(),
          Integer.BYTES);
    }
  }

  /** Takes the error that a connection being made has come to; 0 for none. */
  static int takeError(int descriptor) throws IOException {
    synchronized (SCRATCH) {
      SCRATCH.set(JAVA_INT, Integer.BYTES, Integer.BYTES);
      long value = SCRATCH.address();
      SystemCalls.require(
          SystemCalls.GETSOCKOPT, descriptor, SOL_SOCKET, SO_ERROR, value, value + Integer.BYTES);
      return SCRATCH.get(JAVA_INT, 0);
    }
  }

  /** 0 if the kernel does not tell. */
  static int sendQueueBytes(int descriptor) {
    synchronized (SCRATCH) {
      long result =
          SystemCalls.rareCall(SystemCalls.IOCTL, descriptor, SIOCOUTQ, SCRATCH.address(), 0, 0);
      return result < 0 ? 0 : SCRATCH.get(JAVA_INT, 0);
    }
  }

  /** The descriptor is gone whatever the kernel says of it. */
  static void close(int descriptor) {
    SystemCalls.rareCall(SystemCalls.CLOSE, descriptor, 0, 0, 0, 0);
  }
}
