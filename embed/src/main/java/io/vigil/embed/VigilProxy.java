package io.vigil.embed;

import io.vigil.core.base.Address;
import io.vigil.core.config.ConfigError;
import io.vigil.core.proxy.ProxyConfig;
import io.vigil.core.router.KnownShard;
import io.vigil.core.service.ServedProxy;
import io.vigil.embed.Waiting.Deadline;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * {@code vigil proxy} inside the application. It forwards the clients of a loopback port to a
 * group's primary, so that the failure of any node is only a pause and each command runs once.
 *
 * <pre>{@code
 * try (VigilProxy proxy = VigilProxy.start("db1", "db2", "db3")) {
 *   Jedis jedis = new Jedis(proxy.host(), proxy.port(), 30_000);
 * }
 * }</pre>
 *
 * <p>Clients log in as they would on a node. The proxy logs to the {@link System.Logger} named
 * {@code io.vigil.proxy}, and restarts on the same port if it fails. Thread-safe.
 *
 * <p>It needs no JVM flags, and drops log lines while the log is blocked. It resolves names itself,
 * to find a node's new address. The JVM's DNS cache applies only outside Linux, with a custom
 * resolver provider, or if no answer comes within 200 ms.
 */
public final class VigilProxy implements AutoCloseable {
  private final Blueprint blueprint;
  private final VigilNearCache nearCache;
  final ProxySupervisor supervisor;

  private VigilProxy(Blueprint blueprint) {
    this.blueprint = blueprint;
    this.supervisor = new ProxySupervisor(blueprint);
    this.nearCache = new VigilNearCache(supervisor);
    List<String> nodes = blueprint.proxy().nodes().stream().map(Address::joined).toList();
    System.getLogger(GuestLog.PROXY_LOGGER)
        .log(System.Logger.Level.INFO, "The proxy for " + nodes + " listens on " + address());
  }

  /** Starts a proxy with the defaults of {@link #builder(String...)}. */
  public static VigilProxy start(String... nodes) {
    return builder(nodes).start();
  }

  /**
   * Returns a builder for a proxy to the group that has these nodes. With shards, list the nodes of
   * any one shard.
   *
   * @param nodes each is {@code host}, {@code host:port}, or several of those separated by commas
   * @throws IllegalArgumentException if there is no node, or an address is malformed
   */
  public static Builder builder(String... nodes) {
    return builder(List.of(nodes));
  }

  /** See {@link #builder(String...)}. */
  public static Builder builder(Collection<String> nodes) {
    String list = String.join(",", nodes);
    if (list.matches("[\\s,]*")) {
      throw new IllegalArgumentException("a proxy needs the addresses of the group's nodes");
    }
    try {
      return new Builder(ProxyConfig.nodes(list));
    } catch (ConfigError e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** The loopback address to connect to. */
  public String host() {
    return blueprint.host();
  }

  /** The port to connect to. It never changes. */
  public int port() {
    return blueprint.port();
  }

  /** {@code host:port}. */
  public String address() {
    return blueprint.address();
  }

  /** {@code redis://host:port}. */
  public String uri() {
    return "redis://" + address();
  }

  /** The near cache, for its statistics and for lookups on the caller's thread. */
  public VigilNearCache nearCache() {
    return nearCache;
  }

  /**
   * Waits until the proxy reaches the primary of the group, or of every shard, and returns their
   * addresses. This is for health checks; clients need not wait for it.
   *
   * @throws VigilException on timeout, with the reason for each node that cannot be reached
   */
  public List<String> awaitPrimaries(Duration atMost) {
    Deadline deadline = new Deadline(atMost);
    while (!supervisor.isStopped()) {
      try {
        return Waiting.answer(supervisor.life().ask(served -> primaries((ServedProxy) served)));
      } catch (VigilException e) {
        if (!Waiting.mayRetry(deadline)) {
          throw e;
        }
      }
    }
    throw new VigilException("proxy " + address() + " is closed");
  }

  private static List<String> primaries(ServedProxy served) {
    List<String> primaries = new ArrayList<>();
    for (KnownShard shard : served.proxy().shards()) {
      if (shard.primary() == null || !shard.isReachable(shard.primary())) {
        throw new VigilException(shard.problem("proxy"));
      }
      primaries.add(shard.primary().joined());
    }
    return primaries;
  }

  /**
   * Closes each client between two commands, waiting at most {@code shutdown-timeout}, and releases
   * all threads, sockets and memory. Idempotent.
   */
  @Override
  public void close() {
    supervisor.stop(Life::drain);
  }

  @Override
  public String toString() {
    return address();
  }

  /** Configures and starts proxies. Reusable, but not thread-safe. */
  public static final class Builder {
    private static final long MIN_MEMORY_BYTES = 16L << 20;
    private static final String USE_LOGGER = "configure the logger " + GuestLog.PROXY_LOGGER;
    private static final Map<String, String> OWN_METHODS =
        Map.of(
            "port", "use port(...)",
            "bind", "an embedded proxy listens on loopback",
            "loglevel", USE_LOGGER,
            "logfile", USE_LOGGER,
            "log-format", USE_LOGGER);

    private final List<Address> nodes;
    private final Directives directives = new Directives();
    private int port;
    private long maxMemoryBytes = Math.max(MIN_MEMORY_BYTES, Runtime.getRuntime().maxMemory() / 8);
    private Function<String, SSLEngine> tls;
    private boolean ownProcessOnly;

    private Builder(List<Address> nodes) {
      this.nodes = nodes;
    }

    /** Sets the port; by default a free one is chosen. */
    public Builder port(int value) {
      port = Ports.checked(value);
      return this;
    }

    /**
     * Sets how long a command that has not run waits for a primary: by default 5 s, and longer
     * while the network is silent. With {@code vigil-group-outage-errors yes}, it limits all
     * commands.
     */
    public Builder clientTimeout(Duration timeout) {
      if (timeout.compareTo(Duration.ofMillis(100)) < 0
          || timeout.compareTo(Duration.ofHours(1)) > 0) {
        throw new IllegalArgumentException("the client timeout must be from 100 ms to one hour");
      }
      return set("vigil-group-client-timeout", Long.toString(timeout.toMillis()));
    }

    /**
     * Limits the buffers: at least 16 MiB, and by default an eighth of the heap. They exceed 20 MiB
     * only for large requests and replies.
     */
    public Builder maxMemoryBytes(long bytes) {
      if (bytes < MIN_MEMORY_BYTES || bytes > Runtime.getRuntime().maxMemory()) {
        throw new IllegalArgumentException(
            "the memory limit must be from 16 MiB to the size of the heap");
      }
      maxMemoryBytes = bytes;
      return this;
    }

    /** Connects to the nodes with TLS, and checks that their certificates name their addresses. */
    public Builder tls(SSLContext context) {
      Objects.requireNonNull(context);
      return tls(
          host -> {
            SSLEngine engine = context.createSSLEngine(host, -1);
            engine.setUseClientMode(true);
            SSLParameters parameters = engine.getSSLParameters();
            parameters.setEndpointIdentificationAlgorithm("HTTPS");
            engine.setSSLParameters(parameters);
            return engine;
          });
    }

    /**
     * Connects to the nodes with TLS. {@code engines} gets a node's host and returns a new engine,
     * which does all verification. It runs on the proxy's thread, and must not block.
     */
    public Builder tls(Function<String, SSLEngine> engines) {
      tls = Objects.requireNonNull(engines);
      return this;
    }

    /**
     * Refuses connections from other processes, which could otherwise use the proxy's client
     * certificate. The check delays each new connection by a few milliseconds.
     *
     * @throws UnsupportedOperationException without Linux's {@code /proc}
     */
    public Builder ownProcessOnly() {
      if (!OwnSockets.areVisible()) {
        throw new UnsupportedOperationException(
            "the proxy needs /proc/self/net to identify a client's process");
      }
      ownProcessOnly = true;
      return this;
    }

    /**
     * Sets a directive that {@code vigil proxy} accepts. For example, {@code tls-ca-cert-file}
     * turns on TLS to the nodes.
     *
     * @throws IllegalArgumentException if the directive does not apply to an embedded proxy
     */
    public Builder set(String directive, String... values) {
      if (!directive.toLowerCase(Locale.ROOT).matches(ProxyConfig.DIRECTIVES)) {
        throw new IllegalArgumentException("'" + directive + "' is not a directive of the proxy");
      }
      directives.add(directive, values, OWN_METHODS);
      return this;
    }

    /**
     * Starts the proxy and returns once it listens, whether or not any node is running.
     *
     * @throws VigilException if startup fails; all resources are released
     */
    public VigilProxy start() {
      if (ownProcessOnly && directives.has("unixsocket|tls-port")) {
        throw new VigilException("ownProcessOnly() cannot be used with unixsocket or tls-port");
      }
      if (tls != null && directives.has("tls-.*")) {
        throw new VigilException("use either tls(...) or the tls-* directives");
      }
      if (directives.has("tls-.*") && !directives.has("tls-ca-cert-.*|tls-port|tls-replication")) {
        throw new VigilException("TLS to the nodes needs tls-ca-cert-file or tls-ca-cert-dir");
      }
      return port == 0 ? Ports.startAtFree(1, free -> startAt(free.get(0))) : startAt(port);
    }

    private VigilProxy startAt(int chosenPort) {
      List<String> lines = new ArrayList<>();
      lines.add(Blueprint.line("bind", Blueprint.LOOPBACK));
      lines.add(Blueprint.line("port", chosenPort));
      if (directives.has("tls-ca-cert-.*")) {
        lines.add("tls-replication yes");
      }
      lines.addAll(directives.lines());
      Blueprint.ProxyPlan plan =
          new Blueprint.ProxyPlan(nodes, maxMemoryBytes, tls, ownProcessOnly);
      return new VigilProxy(
          new Blueprint(false, Blueprint.LOOPBACK, chosenPort, lines, null, null, plan));
    }
  }
}
