package io.vigil.core.env;

import java.io.IOException;

/** Byte streams by events: listening, and connecting out. */
public interface Network {
  /**
   * Starts to accept connections.
   *
   * @throws IOException when the address cannot be bound; the message names it, and {@link
   *     IoError#of} gives the kind
   */
  Listener listen(ListenAddress address, Acceptor acceptor) throws IOException;

  /**
   * Starts a connection to a numeric address or host name. It never blocks: {@link
   * ConnectionEvents#opened} or {@link ConnectionEvents#closed} follows, never from inside this
   * call.
   */
  Connection connect(ConnectTarget target, ConnectionEvents events);

  /** The same for a connection that carries no bytes, and only shows that the peer is reachable. */
  default Connection probe(ConnectTarget target, ConnectionEvents events) {
    return connect(target, events);
  }

  /**
   * Says what TLS is made with from now on, and reads the files. On failure nothing changes.
   *
   * @throws IOException where a file cannot be used; the message names it
   */
  default void secure(TlsOptions options) throws IOException {
    throw new IOException("TLS is not available");
  }

  /** Null until {@link #secure} has succeeded. */
  default LoadedTls tls() {
    return null;
  }

  /**
   * Says what must be done before anybody hears of anything. {@code gate} runs in the core each
   * time before output of connections is handed on, and at the end of each turn of the loop: it is
   * called often.
   */
  void beforeOutput(Runnable gate);

  /**
   * How often the core has been found computing, as for {@link Connection#whileBusy}. Unlike a
   * clock, it stands still while the process is frozen.
   */
  default long busyPeriods() {
    return 0;
  }

  default IoCounters ioCounters() {
    return new IoCounters();
  }

  /** Changes the group that owns a Unix socket; {@code group} is a name or a number. */
  default void setSocketGroup(String path, String group) throws IOException {
    throw new IOException("Unix sockets are not available");
  }

  /** Where to connect to; {@code bindAddress} is null for any source address. */
  record ConnectTarget(String host, int port, String bindAddress, long timeoutMs, boolean tls) {}

  /** What a listener requires of its peers. */
  enum Encryption {
    NONE,
    /** TLS, with a certificate as {@link TlsOptions#clients} says. */
    TLS,
    /** TLS, always with a certificate. */
    MUTUAL_TLS
  }

  /** Where to listen: an address and port, or a unix socket when {@code unixPath} is not null. */
  record ListenAddress(
      String host,
      int port,
      int acceptBacklog,
      String unixPath,
      int unixMode,
      Encryption encryption) {
    /** Without TLS. */
    public ListenAddress(String host, int port, int acceptBacklog, String unixPath, int unixMode) {
      this(host, port, acceptBacklog, unixPath, unixMode, Encryption.NONE);
    }
  }

  /** Makes the handler of an accepted connection. */
  @FunctionalInterface
  interface Acceptor {
    /**
     * Returns the events handler of a new connection, or null to close it at once (after flushing
     * what was sent).
     */
    ConnectionEvents accepted(Connection connection);
  }

  /** A listening socket. */
  interface Listener {
    /** The bound port; 0 for a unix socket. */
    int port();

    /** Stops accepting; connections live on. */
    void close();
  }
}
