package io.vigil.it.shards;

import io.lettuce.core.RedisURI;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.vigil.it.Await;
import io.vigil.it.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.ToLongFunction;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;

/** A library in cluster mode that keeps incrementing the keys {@code library:N} in turn. */
final class ClusterCounter implements AutoCloseable {
  static final int KEYS = 50;

  final String library;

  /** For each command its N, a space, and the reply or error. */
  final List<String> results = new CopyOnWriteArrayList<>();

  private volatile boolean running = true;
  private Thread thread;
  private Process process;

  private ClusterCounter(String library) {
    this.library = library;
  }

  static ClusterCounter jedis(int port) {
    var client =
        redis.clients.jedis.RedisClusterClient.builder()
            .nodes(Set.of(new HostAndPort("127.0.0.1", port)))
            .clientConfig(DefaultJedisClientConfig.builder().build())
            .build();
    return inThread("jedis", client::incr, client::close);
  }

  /** Without a refresh of the topology, Lettuce never leaves a node that has died. */
  static ClusterCounter lettuce(int port) {
    RedisClusterClient client = RedisClusterClient.create(RedisURI.create("127.0.0.1", port));
    client.setOptions(
        ClusterClientOptions.builder()
            .topologyRefreshOptions(
                ClusterTopologyRefreshOptions.builder()
                    .enablePeriodicRefresh(Duration.ofSeconds(1))
                    .build())
            .build());
    return inThread("lettuce", client.connect().sync()::incr, client::shutdown);
  }

  private static ClusterCounter inThread(
      String library, ToLongFunction<String> increment, Runnable closeClient) {
    ClusterCounter counter = new ClusterCounter(library);
    counter.start(
        () -> {
          for (int n = 0; counter.running; n = (n + 1) % KEYS) {
            try {
              counter.results.add(n + " " + increment.applyAsLong(library + ":" + n));
            } catch (RuntimeException e) {
              counter.results.add(n + " " + e);
            }
            Await.pause();
          }
          closeClient.run();
        });
    return counter;
  }

  /** Runs a script of {@code tests/it/src/test/clients}. */
  static ClusterCounter script(String library, String interpreter, String script, int port)
      throws IOException {
    Path file = Programs.root().resolve("tests/it/src/test/clients").resolve(script);
    ClusterCounter counter = new ClusterCounter(library);
    counter.process =
        new ProcessBuilder(interpreter, file.toString(), "" + KEYS, "" + port)
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    counter.start(() -> counter.process.inputReader().lines().forEach(counter.results::add));
    return counter;
  }

  private void start(Runnable work) {
    thread = Thread.ofPlatform().daemon().start(work);
  }

  /** Stops after the command that is under way. */
  @Override
  public void close() {
    running = false;
    try {
      if (process != null) {
        process.getOutputStream().close();
      }
      Await.until(library + " stops", Await.PATIENCE, () -> !thread.isAlive());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    } finally {
      if (process != null) {
        process.destroyForcibly();
      }
    }
  }
}
