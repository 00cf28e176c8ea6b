package io.vigil.it.consistency;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Partitions without privileges. Each process has a loopback address of its own and announces the
 * port of a proxy, which knows the sender by its source address. Across a cut, bytes and closes
 * wait as under TCP retransmission. Clients reach every node.
 */
final class ProxyNetwork implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ProxyNetwork.class.getName());

  private record Link(InetAddress from, InetAddress to) {}

  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Set<Link> cuts = new HashSet<>();

  /** Starts a proxy for a port of {@code host}, and returns the proxy's port on the same host. */
  int expose(InetAddress host, int port) throws IOException {
    ServerSocket listener = new ServerSocket(0, 511, host);
    listeners.add(listener);
    Thread.startVirtualThread(() -> accept(listener, port));
    return listener.getLocalPort();
  }

  private void accept(ServerSocket listener, int port) {
    try {
      while (true) {
        Socket near = listener.accept();
        Thread.startVirtualThread(() -> relay(near, port));
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void relay(Socket near, int port) {
    Link link = new Link(near.getInetAddress(), near.getLocalAddress());
    try (near;
        Socket far = new Socket()) {
      awaitOpen(link);
      far.bind(new InetSocketAddress(link.from(), 0));
      far.connect(new InetSocketAddress(link.to(), port));
      Thread.startVirtualThread(() -> copy(far, near, link));
      copy(near, far, link);
    } catch (IOException | InterruptedException e) {
      LOG.log(System.Logger.Level.DEBUG, "The target is down", e);
    }
  }

  private void copy(Socket from, Socket to, Link link) {
    byte[] buffer = new byte[16_384];
    try (to) {
      to.setTcpNoDelay(true);
      try {
        for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
          awaitOpen(link);
          to.getOutputStream().write(buffer, 0, count);
        }
      } finally {
        awaitOpen(link);
      }
    } catch (IOException | InterruptedException e) {
      LOG.log(System.Logger.Level.DEBUG, "The connection has ended", e);
    }
  }

  private synchronized void awaitOpen(Link link) throws InterruptedException {
    while (cuts.contains(link)) {
      wait();
    }
  }

  /** Cuts {@code side} off from those of {@code others} that are not part of it. */
  synchronized void cut(List<Member> side, List<Member> others) {
    for (Member inside : side) {
      for (Member outside : others) {
        if (!side.contains(outside)) {
          cuts.add(new Link(inside.host, outside.host));
          cuts.add(new Link(outside.host, inside.host));
        }
      }
    }
  }

  synchronized void heal() {
    cuts.clear();
    notifyAll();
  }

  @Override
  public void close() throws IOException {
    heal();
    for (ServerSocket listener : listeners) {
      listener.close();
    }
  }
}
