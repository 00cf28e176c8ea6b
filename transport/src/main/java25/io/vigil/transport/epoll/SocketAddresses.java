package io.vigil.transport.epoll;

import static io.vigil.transport.epoll.SystemCalls.SCRATCH;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_INT_UNALIGNED;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import io.vigil.core.env.IoError;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteOrder;
import java.nio.channels.UnresolvedAddressException;
import java.nio.charset.StandardCharsets;

/**
 * Addresses as the kernel has them.
 *
 * <pre>
 *   unix   [family 2][path, ended by a zero]
 *   IPv4   [family 2][port 2][address 4][- 8]
 *   IPv6   [family 2][port 2][flow 4][address 16][scope 4]
 * </pre>
 *
 * <p>Ports are in the order of the network, all else in the machine's own.
 */
final class SocketAddresses {
  static final int UNIX = 1;
  static final int IPV4 = 2;
  static final int IPV6 = 10;

  private static final int MOST_BYTES = 110;
  private static final int LENGTH_AT = 112;
  private static final int MOST_PATH_BYTES = 107;
  private static final ValueLayout.OfShort PORT = JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN);

  private SocketAddresses() {}

  /** Calls {@code number}, which takes an address and its length, for {@code descriptor}. */
  static long pass(long number, int descriptor, int family, SocketAddress address)
      throws IOException {
    synchronized (SCRATCH) {
      int length = write(SCRATCH.fill((byte) 0), family, address);
      return SystemCalls.rareCall(number, descriptor, SCRATCH.address(), length, 0, 0);
    }
  }

  private static int write(MemorySegment place, int family, SocketAddress address)
      throws IOException {
    place.set(JAVA_SHORT, 0, (short) family);
    if (address instanceof UnixDomainSocketAddress unix) {
      byte[] path = unix.getPath().toString().getBytes(StandardCharsets.UTF_8);
      if (path.length > MOST_PATH_BYTES) {
        throw new IOException("Unix domain path too long");
      }
      MemorySegment.copy(path, 0, place, JAVA_BYTE, 2, path.length);
      return 3 + path.length;
    }
    InetSocketAddress internet = (InetSocketAddress) address;
    if (internet.isUnresolved()) {
      throw new UnresolvedAddressException();
    }
    place.set(PORT, 2, (short) internet.getPort());
    byte[] bytes = internet.getAddress().getAddress();
    if (family == IPV4) {
      if (!(internet.getAddress() instanceof Inet4Address)) {
        throw IoError.UNSUPPORTED.exception("Address family not supported by protocol");
      }
      MemorySegment.copy(bytes, 0, place, JAVA_BYTE, 4, 4);
      return 16;
    }
    if (bytes.length == 4) {
      place.set(JAVA_SHORT, 18, (short) -1); // ::ffff:a.b.c.d
      MemorySegment.copy(bytes, 0, place, JAVA_BYTE, 20, 4);
    } else {
      MemorySegment.copy(bytes, 0, place, JAVA_BYTE, 8, 16);
      place.set(JAVA_INT_UNALIGNED, 24, ((Inet6Address) internet.getAddress()).getScopeId());
    }
    return 28;
  }

  /** What {@code number} tells, GETSOCKNAME or GETPEERNAME; null for a unix socket. */
  static SocketAddress ask(long number, int descriptor) throws IOException {
    synchronized (SCRATCH) {
      SCRATCH.set(JAVA_INT, LENGTH_AT, MOST_BYTES);
      long start = SCRATCH.address();
      SystemCalls.require(number, descriptor, start, start + LENGTH_AT, 0, 0);
      return read(SCRATCH);
    }
  }

  private static InetSocketAddress read(MemorySegment place) throws IOException {
    int family = place.get(JAVA_SHORT, 0);
    if (family == UNIX) {
      return null;
    }
    int port = place.get(PORT, 2) & 0xFFFF;
    byte[] bytes = new byte[family == IPV4 ? 4 : 16];
    MemorySegment.copy(place, JAVA_BYTE, family == IPV4 ? 4 : 8, bytes, 0, bytes.length);
    int scope = family == IPV4 ? 0 : place.get(JAVA_INT_UNALIGNED, 24);
    InetAddress address =
        scope == 0
            ? InetAddress.getByAddress(bytes)
            : Inet6Address.getByAddress(null, bytes, scope);
    return new InetSocketAddress(address, port);
  }
}
