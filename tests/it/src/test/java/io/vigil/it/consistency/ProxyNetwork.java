package io.vigil.it.consistency;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Partitions and delays without privileges. Each process has a loopback address of its own and
 * announces the port of a proxy, which knows the sender by its source address. Across a cut, bytes
 * and closes wait as under TCP retransmission. Clients reach every node.
 */
public final class ProxyNetwork implements AutoCloseable {
  private static final System.Logger LOG = System.getLogger(ProxyNetwork.class.getName());

  private record Link(InetAddress from, InetAddress to) {}

  /** Without bytes, it marks the end of the stream. */
  @SuppressWarnings("ArrayRecordComponent")
  private record Packet(byte[] bytes, long dueNanos) {}

  private final List<ServerSocket> listeners = new ArrayList<>();
  private final Set<Link> cuts = new HashSet<>();
  private final Map<Link, Long> delaysNanos = new ConcurrentHashMap<>();

  private final Map<Link, Integer> bytesPerSecond = new ConcurrentHashMap<>();

  /** Starts a proxy for a port of {@code host}, and returns the proxy's port on the same host. */
  int expose(InetAddress host, int port) throws IOException {
    return expose(host, 0, new InetSocketAddress(host, port));
  }

  /** Starts a proxy at a chosen address. */
  public int expose(InetAddress host, int port, InetSocketAddress target) throws IOException {
    ServerSocket listener = new ServerSocket(port, 511, host);
    listeners.add(listener);
    Thread.startVirtualThread(() -> accept(listener, target));
    return listener.getLocalPort();
  }

  private void accept(ServerSocket listener, InetSocketAddress target) {
    try {
      while (true) {
        Socket near = listener.accept();
        Thread.startVirtualThread(() -> relay(near, target));
      }
    } catch (IOException e) {
      if (!listener.isClosed()) {
        throw new UncheckedIOException(e);
      }
    }
  }

  private void relay(Socket near, InetSocketAddress target) {
    Link link = new Link(near.getInetAddress(), near.getLocalAddress());
    try (near;
        Socket far = new Socket()) {
      awaitOpen(link);
      Thread.sleep(Duration.ofNanos(2 * delaysNanos.getOrDefault(link, 0L))); // TCP's handshake
      far.bind(new InetSocketAddress(link.from(), 0));
      far.connect(target);
      Thread.startVirtualThread(() -> copy(far, near, link));
      copy(near, far, link);
    } catch (IOException | InterruptedException e) {
      LOG.log(System.Logger.Level.DEBUG, "The target is down", e);
    }
  }

  private void copy(Socket from, Socket to, Link link) {
    BlockingQueue<Packet> inFlight = new ArrayBlockingQueue<>(256);
    long delayNanos = delaysNanos.getOrDefault(link, 0L);
    Thread reader = Thread.startVirtualThread(() -> read(from, inFlight, delayNanos));
    try (to) {
      to.setTcpNoDelay(true);
      Packet packet;
      do {
        packet = inFlight.take();
        Thread.sleep(Duration.ofNanos(packet.dueNanos - System.nanoTime()));
        awaitOpen(link);
        to.getOutputStream().write(packet.bytes);
        int rate = bytesPerSecond.getOrDefault(link, 0);
        if (rate > 0) {
          Thread.sleep(Duration.ofSeconds(packet.bytes.length).dividedBy(rate));
        }
      } while (packet.bytes.length > 0);
    } catch (IOException | InterruptedException e) {
      LOG.log(System.Logger.Level.DEBUG, "The connection has ended", e);
      reader.interrupt();
    }
  }

  private static void read(Socket from, BlockingQueue<Packet> inFlight, long delayNanos) {
    byte[] buffer = new byte[16_384];
    try {
      try {
        for (int count; (count = from.getInputStream().read(buffer)) >= 0; ) {
          inFlight.put(new Packet(Arrays.copyOf(buffer, count), System.nanoTime() + delayNanos));
        }
      } catch (IOException e) {
        LOG.log(System.Logger.Level.DEBUG, "The sender has gone", e);
      }
      inFlight.put(new Packet(new byte[0], System.nanoTime() + delayNanos));
    } catch (InterruptedException e) {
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
          cut(inside.host, outside.host);
        }
      }
    }
  }

  public synchronized void cut(InetAddress one, InetAddress other) {
    cuts.add(new Link(one, other));
    cuts.add(new Link(other, one));
  }

  /** Applies to connections that are opened later. */
  public void delay(InetAddress one, InetAddress other, Duration oneWay) {
    delaysNanos.put(new Link(one, other), oneWay.toNanos());
    delaysNanos.put(new Link(other, one), oneWay.toNanos());
  }

  /** Limits each connection between the processes of one address; 0 lifts the limit. */
  void limit(InetAddress host, int rate) {
    bytesPerSecond.put(new Link(host, host), rate);
  }

  public synchronized void heal() {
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
