package io.vigil.embed;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Ports for nodes that were given none. They lie below those that Linux hands to outgoing
 * connections, so that no client sits on the port of a node that is down for a moment.
 */
final class Ports {
  private static final int FIRST = 20_000;
  private static final int END = 32_768;
  private static final int TRIES = 1_000;
  private static final int STARTS = 5;

  /** Those of nodes of this process, which may be down now and come back. */
  private static final Set<Integer> HELD = ConcurrentHashMap.newKeySet();

  private Ports() {}

  /**
   * Starts something at so many free ports, which are then held until they are let go. Should
   * another process take one in between, it is tried again with others.
   */
  static <T> T startAtFree(int count, Function<List<Integer>, T> start) {
    for (int tries = 1; ; tries++) {
      List<Integer> ports = new ArrayList<>();
      while (ports.size() < count) {
        ports.add(hold());
      }
      try {
        return start.apply(ports);
      } catch (VigilException e) {
        ports.forEach(Ports::letGo);
        if (tries == STARTS || ports.stream().allMatch(Ports::isFree)) {
          throw e;
        }
      }
    }
  }

  private static int hold() {
    for (int i = 0; i < TRIES; i++) {
      int port = ThreadLocalRandom.current().nextInt(FIRST, END);
      if (HELD.add(port)) {
        if (isFree(port)) {
          return port;
        }
        HELD.remove(port);
      }
    }
    throw new VigilException("there is no free port from " + FIRST + " to " + (END - 1));
  }

  static int checked(int value) {
    if (value < 1 || value > 65_535) {
      throw new IllegalArgumentException("port " + value + ": must be from 1 to 65535");
    }
    return value;
  }

  static void letGo(int port) {
    HELD.remove(port);
  }

  private static boolean isFree(int port) {
    try (ServerSocket socket = new ServerSocket()) {
      socket.setReuseAddress(true);
      socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 1);
      return true;
    } catch (IOException ignored) {
      return false;
    }
  }
}
