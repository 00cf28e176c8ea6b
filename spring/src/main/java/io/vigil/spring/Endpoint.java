package io.vigil.spring;

import io.vigil.embed.VigilNearCache;
import io.vigil.embed.VigilProxy;
import io.vigil.embed.VigilServer;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Where Spring's Redis clients connect, without TLS: the proxy, or the server of a test.
 *
 * @param clientTimeout {@code vigil.client-timeout}, or null if it is not set
 * @param nearCache null without a proxy
 * @param primaries returns their addresses, or throws if commands cannot run now
 */
record Endpoint(
    String host,
    int port,
    RedisSettings redis,
    Duration clientTimeout,
    VigilNearCache nearCache,
    Supplier<List<String>> primaries) {
  /** An ordinary failover should not fail a health check. */
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(2);

  private static final Duration DEFAULT_PROXY_TIMEOUT = Duration.ofSeconds(5);

  static Endpoint of(VigilProxy proxy, RedisSettings redis, Duration clientTimeout) {
    return new Endpoint(
        proxy.host(),
        proxy.port(),
        redis,
        clientTimeout,
        proxy.nearCache(),
        () -> proxy.awaitPrimaries(HEALTH_TIMEOUT));
  }

  static Endpoint of(VigilServer server, RedisSettings redis) {
    return new Endpoint(
        server.host(),
        server.port(),
        redis,
        null,
        null,
        () -> {
          if (!server.isRunning()) {
            throw new IllegalStateException("node " + server + " is not running");
          }
          return List.of(server.address());
        });
  }

  /** How long the proxy lets a new command wait for a primary. */
  Duration proxyTimeout() {
    return clientTimeout != null ? clientTimeout : DEFAULT_PROXY_TIMEOUT;
  }

  /** The clients' command timeout. */
  Duration timeout() {
    return redis.timeoutAbove(proxyTimeout());
  }

  /** Warns if a client gives up before the proxy does. */
  void warnIfShort(String subject, long timeoutMs) {
    if (timeoutMs > 0 && timeoutMs <= proxyTimeout().toMillis()) {
      Log.warn(
          subject
              + " should exceed vigil.client-timeout ("
              + proxyTimeout().toMillis()
              + " ms), or a command can time out during a failover and still run.");
    }
  }

  String address() {
    return host + ":" + port;
  }
}
