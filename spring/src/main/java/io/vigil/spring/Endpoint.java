package io.vigil.spring;

import io.vigil.embed.VigilProxy;
import io.vigil.embed.VigilServer;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Where Spring's Redis clients connect, without TLS: the proxy, or the server of a test.
 *
 * @param primaries returns their addresses, or throws if commands cannot run now
 */
record Endpoint(
    String host,
    int port,
    RedisSettings redis,
    Duration timeout,
    Supplier<List<String>> primaries) {
  /** An ordinary failover should not fail a health check. */
  private static final Duration HEALTH_TIMEOUT = Duration.ofSeconds(2);

  static Endpoint of(VigilProxy proxy, RedisSettings redis, Duration proxyTimeout) {
    return new Endpoint(
        proxy.host(),
        proxy.port(),
        redis,
        redis.timeoutAbove(proxyTimeout),
        () -> proxy.awaitPrimaries(HEALTH_TIMEOUT));
  }

  static Endpoint of(VigilServer server, RedisSettings redis) {
    return new Endpoint(
        server.host(),
        server.port(),
        redis,
        redis.timeoutAbove(Duration.ZERO),
        () -> {
          if (!server.isRunning()) {
            throw new IllegalStateException("node " + server + " is not running");
          }
          return List.of(server.address());
        });
  }
}
