package io.vigil.transport;

import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Dns;
import io.vigil.core.env.Host;
import io.vigil.core.env.IoCounters;
import io.vigil.core.env.IoError;
import io.vigil.core.env.LoadedTls;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network;
import io.vigil.core.env.Timers;
import io.vigil.core.env.TlsOptions;
import io.vigil.transport.epoll.EpollProvider;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.channels.spi.SelectorProvider;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.GroupPrincipal;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.nio.file.attribute.UserPrincipalNotFoundException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/**
 * TCP and unix sockets.
 *
 * <p>Where the system's own calls serve, each family has a socket of its own, as with Redis. An
 * IPv6 socket of the JDK always serves IPv4 as well, so {@code *} and {@code ::*} on one port
 * cannot both be bound as Redis binds them. So {@code *} is a socket on {@code ::} that turns IPv6
 * peers away until {@code ::*} is asked for too: nobody who connects in between is cut off, as they
 * would be if one socket replaced the other. Where {@code ::*} meets single addresses of IPv4, or
 * {@code 0.0.0.0}, its socket takes their place and turns peers of others away. {@code ::*} alone
 * also answers on IPv4.
 */
final class SocketNetwork implements Network {
  private final EventLoop[] loops;
  private final TimerHeap timers;
  private final Dns dns;
  private final Host host;
  private final Log log;
  private final SelectorProvider sockets;

  /** Open listeners on TCP. */
  private final List<SocketListener> listeners = new ArrayList<>();

  private int nextLoop;
  private TlsProvider tls;
  private PeerNames peerNames;
  private volatile WatchedTlsFiles tlsFiles;
  private final HandshakeLog handshakes;

  SocketNetwork(EventLoop[] loops, TimerHeap timers, Dns dns, Host host, Log log) {
    this.loops = loops;
    this.timers = timers;
    this.dns = dns;
    this.host = host;
    this.log = log;
    this.handshakes = new HandshakeLog(log, System::nanoTime);
    this.sockets = loops[0].selector.provider();
  }

  private EventLoop chooseLoop() {
    EventLoop chosen = loops[nextLoop];
    nextLoop = (nextLoop + 1) % loops.length;
    return chosen;
  }

  @Override
  public long busyPeriods() {
    return loops[0].busySignal.periods();
  }

  @Override
  public IoCounters ioCounters() {
    return loops[0].counters();
  }

  @Override
  public void beforeOutput(Runnable gate) {
    for (EventLoop loop : loops) {
      loop.beforeOutput(gate);
    }
  }

  @Override
  public void secure(TlsOptions options) throws IOException {
    install(new WatchedTlsFiles(options, host, this::install));
  }

  @Override
  public LoadedTls tls() {
    return tlsFiles;
  }

  private void install(WatchedTlsFiles files) throws IOException {
    TlsProvider previous = tls;
    boolean nativeAllowed = host.ownsProcess() && sockets instanceof EpollProvider;
    TlsContexts contexts = files.contexts;
    tls = TlsProvider.choose(contexts, nativeAllowed, log);
    tlsFiles = files;
    List<String> given = contexts.options.peerNames();
    peerNames =
        given == null
            ? null
            : new PeerNames(given, false, name -> "set tls-expected-peer-name to '" + name + "'");
    if (contexts.options.authorityDirectory() != null
        && contexts.trust.getAcceptedIssuers().length == 0) {
      log.warning("No peer's certificate is trusted: " + TlsFiles.NO_HASHED_FILES + ".");
    }
    if (previous == null || !previous.name().equals(tls.name())) {
      log.notice("TLS provider: " + tls.name());
    }
    if (previous != null) {
      previous.release();
    }
  }

  void encryptOutgoing(SuppliedTls supplied) {
    tls = supplied;
  }

  SSLEngine httpsEngine() {
    return tlsFiles.contexts.forHttps();
  }

  @Override
  public Listener listen(ListenAddress address, Acceptor acceptor) throws IOException {
    return address.unixPath() != null
        ? listenUnix(address, acceptor)
        : listenTcp(address, acceptor);
  }

  private Listener listenTcp(ListenAddress address, Acceptor acceptor) throws IOException {
    String name = address.host();
    boolean anyIpv6 = name.equals("::*") || name.equals("::");
    try {
      InetAddress bindTo = bindAddress(name, anyIpv6);
      if (address.encryption() != Encryption.NONE && tls == null) {
        throw new IOException("TLS is not configured");
      }
      if (EpollProvider.servesApart(sockets)) {
        return attach(listener(acceptor, null, () -> {}), bindTo, address);
      }
      SocketListener merged = ofBothFamilies(address.port());
      if (merged != null && anyIpv6) {
        merged.admitIpv6();
        return new SharedListener(merged.port());
      }
      if (merged != null && merged.admitsIpv6() && bindTo instanceof Inet4Address) {
        merged.admitIpv4(bindTo);
        return new SharedListener(merged.port());
      }
      SocketListener listener =
          listener(acceptor, null, () -> listeners.removeIf(SocketListener::isClosed));
      if (anyIpv6) {
        replaceNarrow(address.port(), listener);
      }
      boolean refusesIpv6 = name.equals("*") && hasIpv6();
      if (refusesIpv6) {
        listener.refuseIpv6();
      }
      attach(listener, refusesIpv6 ? anyIpv6Address() : bindTo, address);
      listeners.add(listener);
      return listener;
    } catch (IOException e) {
      throw SystemErrors.classify(e)
          .exception(
              "Could not create server TCP listening socket "
                  + Addresses.join(name, address.port()).replace("[::*]", "::*")
                  + ": "
                  + SystemErrors.reason(e),
              e);
    }
  }

  private SocketListener attach(SocketListener listener, InetAddress bindTo, ListenAddress address)
      throws IOException {
    if (address.encryption() != Encryption.NONE) {
      listener.secure(() -> tls, address.encryption() == Encryption.MUTUAL_TLS);
    }
    listener.attach(bind(bindTo, address));
    return listener;
  }

  /** The listener on {@code port} of a socket on {@code ::}, or null. */
  private SocketListener ofBothFamilies(int port) {
    for (SocketListener each : listeners) {
      if (each.port() == port
          && each.address() instanceof Inet6Address address
          && address.isAnyLocalAddress()) {
        return each;
      }
    }
    return null;
  }

  /** {@code wide}, which is about to be bound, answers at the addresses of those of IPv4. */
  private void replaceNarrow(int port, SocketListener wide) {
    for (SocketListener each : List.copyOf(listeners)) {
      if (each.port() == port && each.address() instanceof Inet4Address address) {
        wide.admitIpv4(address);
        each.close();
      }
    }
  }

  private static InetAddress bindAddress(String name, boolean anyIpv6) throws IOException {
    if (anyIpv6) {
      return anyIpv6Address();
    }
    if (name.equals("*") || name.isEmpty()) {
      return Addresses.ANY_IPV4;
    }
    InetAddress literal = Addresses.literal(name);
    if (literal != null) {
      return literal;
    }
    try {
      return InetAddress.getByName(name);
    } catch (IOException e) {
      throw new IOException(Dns.UNKNOWN_HOST, e);
    }
  }

  private static InetAddress anyIpv6Address() throws IOException {
    return InetAddress.getByAddress(new byte[16]);
  }

  private boolean hasIpv6() throws IOException {
    try (ServerSocketChannel probe =
        sockets.openServerSocketChannel(StandardProtocolFamily.INET6)) {
      return probe.isOpen();
    } catch (UnsupportedOperationException e) {
      return false;
    }
  }

  private ServerSocketChannel bind(InetAddress bindTo, ListenAddress address) throws IOException {
    ServerSocketChannel channel = open(bindTo);
    try {
      channel.bind(new InetSocketAddress(bindTo, address.port()), address.acceptBacklog());
      return channel;
    } catch (IOException e) {
      channel.close();
      throw SystemErrors.classifyBind(e, bindTo).exception("bind: " + SystemErrors.reason(e), e);
    }
  }

  private ServerSocketChannel open(InetAddress bindTo) throws IOException {
    try {
      return sockets.openServerSocketChannel(
          bindTo instanceof Inet4Address
              ? StandardProtocolFamily.INET
              : StandardProtocolFamily.INET6);
    } catch (UnsupportedOperationException e) {
      throw IoError.UNSUPPORTED.exception("socket:  Address family not supported by protocol", e);
    }
  }

  private SocketListener listener(Acceptor acceptor, String unixPath, Runnable onClosed) {
    return new SocketListener(
        loops[0], this::chooseLoop, timers, log, acceptor, unixPath, onClosed);
  }

  /**
   * Takes the place of whatever file is there, as Redis does. The socket is bound in a folder that
   * only we may enter, given its mode, and then moved, so that nobody ever sees it with another.
   */
  private Listener listenUnix(ListenAddress address, Acceptor acceptor) throws IOException {
    Path path = SystemHost.resolve(host, address.unixPath());
    ServerSocketChannel channel = null;
    try {
      Files.deleteIfExists(path);
      channel = sockets.openServerSocketChannel(StandardProtocolFamily.UNIX);
      if (address.unixMode() == 0) {
        channel.bind(UnixDomainSocketAddress.of(path), address.acceptBacklog());
      } else {
        bindWithMode(channel, path, address);
      }
    } catch (IOException e) {
      if (channel != null) {
        channel.close();
      }
      throw new IOException(
          "Failed opening Unix socket " + address.unixPath() + ": bind: " + SystemErrors.reason(e),
          e);
    }
    SocketListener listener = listener(acceptor, address.unixPath(), () -> deleteSocketFile(path));
    listener.attach(channel);
    return listener;
  }

  @Override
  public void setSocketGroup(String path, String group) throws IOException {
    Path socket = SystemHost.resolve(host, path);
    try {
      GroupPrincipal owner =
          socket.getFileSystem().getUserPrincipalLookupService().lookupPrincipalByGroupName(group);
      Files.setAttribute(socket, "posix:group", owner, LinkOption.NOFOLLOW_LINKS);
    } catch (UserPrincipalNotFoundException e) {
      throw new IOException("no such group", e);
    }
  }

  private static void bindWithMode(ServerSocketChannel channel, Path path, ListenAddress address)
      throws IOException {
    Path folder =
        Files.createTempDirectory(
            path.toAbsolutePath().getParent(),
            ".v",
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    Path temporary = folder.resolve("s");
    try {
      channel.bind(UnixDomainSocketAddress.of(temporary), address.acceptBacklog());
      Files.setPosixFilePermissions(temporary, permissions(address.unixMode()));
      Files.move(temporary, path);
    } finally {
      Files.deleteIfExists(temporary);
      Files.delete(folder);
    }
  }

  private static Set<PosixFilePermission> permissions(int mode) {
    PosixFilePermission[] byBit = PosixFilePermission.values(); // owner read first, others' x last
    Set<PosixFilePermission> permissions = new HashSet<>();
    for (int i = 0; i < byBit.length; i++) {
      if ((mode & 0400 >> i) != 0) {
        permissions.add(byBit[i]);
      }
    }
    return permissions;
  }

  private void deleteSocketFile(Path path) {
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      log.warning("Error removing the unix socket file: " + SystemErrors.reason(e));
    }
  }

  @Override
  public Connection connect(ConnectTarget target, ConnectionEvents events) {
    EventLoop loop = loops[0];
    StreamConnection connection =
        new StreamConnection(loop, Addresses.join(target.host(), target.port()), events);
    // Nothing may be reported from inside this call, hence the turn in between.
    loop.execute(() -> resolve(connection, target));
    return connection;
  }

  private void resolve(StreamConnection connection, ConnectTarget target) {
    if (!connection.isConnecting()) {
      return;
    }
    if (target.tls() || tls instanceof SuppliedTls) {
      if (tls == null) {
        connection.close("TLS is not configured");
        return;
      }
      connection.secureOnceConnected(() -> tls, target.host(), peerNames);
      connection.onTlsFailure(
          cause ->
              handshakes.failed(
                  "The connection to " + Addresses.join(target.host(), target.port()), cause));
    }
    if (target.timeoutMs() > 0) {
      Timers.Timer timer = timers.schedule(target.timeoutMs(), () -> timeOut(connection));
      connection.onClosed(timer::cancel);
    }
    dns.resolve(target.host(), (address, error) -> begin(connection, target, address, error));
  }

  private static void timeOut(StreamConnection connection) {
    if (connection.isShakingHands()) {
      connection.fail(new SSLException("timed out; the peer is stalled, or does not use TLS"));
    } else if (connection.isConnecting()) {
      connection.fail(IoError.TIMED_OUT.exception("Connection timed out"));
    }
  }

  private void begin(
      StreamConnection connection, ConnectTarget target, String address, String error) {
    if (!connection.isConnecting()) {
      return;
    }
    if (address == null) {
      connection.fail(IoError.UNKNOWN_HOST.exception(error));
      return;
    }
    InetAddress remote = Addresses.literal(address);
    try {
      SocketChannel channel =
          sockets.openSocketChannel(
              remote instanceof Inet4Address
                  ? StandardProtocolFamily.INET
                  : StandardProtocolFamily.INET6);
      connection.attach(
          channel, new InetSocketAddress(remote, target.port()), target.bindAddress());
    } catch (IOException e) {
      connection.fail(e);
    } catch (UnsupportedOperationException e) {
      connection.fail(IoError.UNSUPPORTED.exception("Address family not supported by protocol"));
    }
  }

  /** The IPv6 half of a listener that serves both families. */
  private record SharedListener(int port) implements Listener {
    @Override
    public void close() {
      // The socket belongs to the IPv4 half.
    }
  }
}
