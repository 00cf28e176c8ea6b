package io.vigil.transport;

import io.vigil.core.base.Address;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network.Acceptor;
import io.vigil.core.env.Network.Listener;
import io.vigil.core.env.Timers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.channels.SelectionKey;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import javax.net.ssl.SSLException;

/**
 * A listening socket of loop 0. When the process runs out of descriptors the kernel keeps saying
 * that a connection waits; accepting then pauses, so that the loop does not spin and what is
 * connected is served on.
 */
final class SocketListener implements Listener, EventLoop.Ready {
  private static final int ACCEPTS_PER_TURN = 1000;

  /** Few, so that connected clients are served during a reconnect storm. */
  private static final int TLS_ACCEPTS_PER_TURN = 8;

  private static final long PAUSE_MS = 100;

  /** Time to shake hands in; who takes longer is cut. */
  private static final long HANDSHAKE_MS = 15_000;

  /**
   * Over TLS, so many that are turned away may shake hands at a time, to read why; nobody counts
   * them among the clients, and each keeps a descriptor meanwhile.
   */
  static final int MOST_LEAVING = 16;

  private final EventLoop loop;
  private final LoopChoice choice;
  private final TimerHeap timers;
  private final Log log;
  private final HandshakeLog handshakes;
  private final Acceptor acceptor;
  private final String unixPath;
  private final Runnable onClosed;
  private ServerSocketChannel channel;
  private SelectionKey key;
  private int port;
  private InetAddress address;
  private volatile boolean closed;
  private boolean refusesIpv6;

  /** Own IPv4 addresses that are served; null for all. */
  private Set<InetAddress> ipv4;

  private Supplier<TlsProvider> tls;
  private boolean mutualTls;

  /** Those turned away that were still shaking hands when the last of them came. */
  private final List<StreamConnection> leaving = new ArrayList<>();

  /** Which loop the next connection belongs to. */
  interface LoopChoice {
    EventLoop next();
  }

  SocketListener(
      EventLoop loop,
      LoopChoice choice,
      TimerHeap timers,
      Log log,
      Acceptor acceptor,
      String unixPath,
      Runnable onClosed) {
    this.loop = loop;
    this.choice = choice;
    this.timers = timers;
    this.log = log;
    this.handshakes = new HandshakeLog(log, System::nanoTime);
    this.acceptor = acceptor;
    this.unixPath = unixPath;
    this.onClosed = onClosed;
  }

  void attach(ServerSocketChannel bound) throws IOException {
    channel = bound;
    if (unixPath == null) {
      InetSocketAddress own = (InetSocketAddress) bound.getLocalAddress();
      port = own.getPort();
      address = own.getAddress();
    }
    bound.configureBlocking(false);
    key = loop.register(bound, SelectionKey.OP_ACCEPT, this);
    loop.wakeUp();
  }

  /** From before the start: connections are encrypted, with what is in force as each comes. */
  void secure(Supplier<TlsProvider> contexts, boolean mutual) {
    tls = contexts;
    mutualTls = mutual;
  }

  /** From before the start: the socket is one of both families, but only IPv4 was asked for. */
  void refuseIpv6() {
    refusesIpv6 = true;
  }

  /** IPv6 was asked for as well. */
  void admitIpv6() {
    refusesIpv6 = false;
  }

  boolean isClosed() {
    return closed;
  }

  /** What a socket on TCP is bound to. */
  InetAddress address() {
    return address;
  }

  boolean admitsIpv6() {
    return !refusesIpv6;
  }

  /** Of a socket of both families: at {@code address} it is to answer too, a wildcard for all. */
  void admitIpv4(InetAddress address) {
    if (ipv4 == null) {
      ipv4 = new HashSet<>();
    }
    ipv4.add(address);
  }

  private boolean serves(SocketChannel accepted) throws IOException {
    if (unixPath != null) {
      return true;
    }
    InetAddress own = ((InetSocketAddress) accepted.getLocalAddress()).getAddress();
    if (own instanceof Inet6Address) {
      return !refusesIpv6;
    }
    return ipv4 == null || ipv4.contains(own) || ipv4.contains(Addresses.ANY_IPV4);
  }

  @Override
  public void ready(SelectionKey ready) {
    int limit = tls == null ? ACCEPTS_PER_TURN : TLS_ACCEPTS_PER_TURN;
    for (int i = 0; i < limit && !closed; i++) {
      SocketChannel accepted;
      try {
        accepted = channel.accept();
      } catch (IOException e) {
        pause(e);
        return;
      }
      if (accepted == null) {
        return;
      }
      loop.enterCore();
      welcome(accepted);
      loop.exitCore();
    }
  }

  private void welcome(SocketChannel accepted) {
    StreamConnection connection = null;
    try {
      accepted.configureBlocking(false);
      if (!serves(accepted)) {
        discard(accepted);
        return;
      }
      if (unixPath == null) {
        accepted.setOption(StandardSocketOptions.TCP_NODELAY, true);
      }
      connection = new StreamConnection(choice.next(), accepted, unixPath);
      if (tls != null) {
        secure(connection);
      }
      ConnectionEvents handler = acceptor.accepted(connection);
      if (handler == null) {
        turnAway(connection);
      } else {
        connection.start(handler);
      }
    } catch (IOException e) {
      // The peer went away between the accept and here.
      log.verbose("Error accepting a client connection: " + SystemErrors.reason(e));
      if (connection != null && connection.hasHandler()) {
        connection.close(SystemErrors.reason(e));
      } else {
        discard(accepted);
      }
    }
  }

  private void turnAway(StreamConnection connection) throws IOException {
    connection.refuse();
    if (!connection.isShakingHands()) {
      return;
    }
    leaving.removeIf(each -> !each.isShakingHands());
    if (leaving.size() < MOST_LEAVING) {
      leaving.add(connection);
    } else {
      connection.close("too many connections are being rejected");
    }
  }

  private void secure(StreamConnection connection) throws IOException {
    connection.secure(tls.get().forAccepted(mutualTls));
    Timers.Timer timer = timers.schedule(HANDSHAKE_MS, () -> cutHandshake(connection));
    connection.onClosed(timer::cancel);
    connection.onTlsFailure(
        cause ->
            handshakes.failed(
                "A connection from " + Address.hostOf(connection.remoteAddress()), cause));
  }

  private static void cutHandshake(StreamConnection connection) {
    if (connection.isShakingHands()) {
      connection.fail(new SSLException("timed out"));
    }
  }

  private void discard(SocketChannel accepted) {
    try {
      accepted.close();
    } catch (IOException e) {
      log.verbose("Error closing a refused connection: " + SystemErrors.reason(e));
    }
  }

  private void pause(IOException reason) {
    loop.enterCore();
    if (!closed) { // Another loop may close it at any time; that is no error.
      log.warning("Accepting client connection: " + SystemErrors.reason(reason));
      SelectionKey paused = key;
      paused.interestOps(0);
      timers.schedule(PAUSE_MS, () -> resume(paused));
    }
    loop.exitCore();
  }

  private void resume(SelectionKey paused) {
    if (closed || !paused.isValid()) {
      return;
    }
    try {
      paused.interestOps(SelectionKey.OP_ACCEPT);
    } catch (UncheckedIOException e) {
      log.warning("Accepting client connection: " + SystemErrors.reason(e.getCause()));
      timers.schedule(PAUSE_MS, () -> resume(paused));
    }
  }

  @Override
  public int port() {
    return port;
  }

  @Override
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    try {
      channel.close();
      loop.releaseClosed();
    } catch (IOException e) {
      log.warning("Error closing a listening socket: " + SystemErrors.reason(e));
    }
    onClosed.run();
  }
}
