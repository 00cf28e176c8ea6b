package io.vigil.it.group;

import static io.vigil.it.GroupProcesses.NAME;
import static io.vigil.it.GroupProcesses.PASSWORD;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.masterreplica.MasterReplica;
import io.vigil.it.Await;
import io.vigil.it.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.redisson.Redisson;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.SentinelServersConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisSentinelClient;

/**
 * Keeps incrementing the key {@code library} through a client that is configured for Sentinel, and
 * carries on after errors.
 */
record GroupApplication(String library, Supplier<String> errors, Runnable stop)
    implements AutoCloseable {

  static GroupApplication jedis(List<Integer> ports) {
    JedisClientConfig config = DefaultJedisClientConfig.builder().password(PASSWORD).build();
    RedisSentinelClient client =
        RedisSentinelClient.builder()
            .masterName(NAME)
            .sentinels(
                ports.stream()
                    .map(port -> new HostAndPort("127.0.0.1", port))
                    .collect(Collectors.toSet()))
            .clientConfig(config)
            .build();
    return inThread("jedis", () -> client.incr("jedis"), client::close);
  }

  static GroupApplication lettuce(List<Integer> ports) {
    RedisClient client = RedisClient.create(lettuceUri(ports, null));
    var commands = client.connect().sync();
    return inThread("lettuce", () -> commands.incr("lettuce"), client::shutdown);
  }

  /** Unlike a plain connection, this one subscribes to all channels, for which it must log in. */
  static GroupApplication lettuceMasterReplica(List<Integer> ports) {
    RedisClient client = RedisClient.create();
    var commands =
        MasterReplica.connect(client, StringCodec.UTF8, lettuceUri(ports, PASSWORD)).sync();
    return inThread("master-replica", () -> commands.incr("master-replica"), client::shutdown);
  }

  static RedisURI lettuceUri(List<Integer> ports, String sentinelPassword) {
    RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(NAME).withPassword(PASSWORD);
    ports.forEach(port -> uri.withSentinel("127.0.0.1", port, sentinelPassword));
    return uri.build();
  }

  static GroupApplication redisson(List<Integer> ports) {
    RedissonClient client = redissonClient(ports);
    return inThread(
        "redisson", () -> client.getAtomicLong("redisson").incrementAndGet(), client::shutdown);
  }

  static RedissonClient redissonClient(List<Integer> ports) {
    Config config = new Config().setPassword(PASSWORD);
    SentinelServersConfig servers =
        config
            .useSentinelServers()
            .setMasterName(NAME)
            .setMasterConnectionMinimumIdleSize(1)
            .setSlaveConnectionMinimumIdleSize(1);
    ports.forEach(port -> servers.addSentinelAddress("redis://127.0.0.1:" + port));
    return Redisson.create(config);
  }

  static GroupApplication inThread(String library, Runnable write, Runnable closeClient) {
    Set<String> errors = ConcurrentHashMap.newKeySet();
    AtomicBoolean running = new AtomicBoolean(true);
    Thread.ofPlatform()
        .daemon()
        .start(
            () -> {
              while (running.get()) {
                try {
                  write.run();
                } catch (RuntimeException e) {
                  errors.add(e.toString());
                }
                Await.pause();
              }
            });
    return new GroupApplication(
        library,
        errors::toString,
        () -> {
          running.set(false);
          closeClient.run();
        });
  }

  /** Runs a script of {@code tests/it/src/test/clients}. */
  static GroupApplication script(
      Path folder, String interpreter, String script, String library, List<Integer> ports)
      throws IOException {
    Path file = Programs.root().resolve("tests/it/src/test/clients").resolve(script);
    Path output = folder.resolve(library + ".txt");
    ProcessBuilder builder =
        new ProcessBuilder(interpreter, file.toString(), library, NAME, PASSWORD);
    ports.forEach(port -> builder.command().add(port.toString()));
    Process process = builder.redirectErrorStream(true).redirectOutput(output.toFile()).start();
    return new GroupApplication(
        library, () -> distinctLines(output), () -> process.destroyForcibly().onExit().join());
  }

  private static String distinctLines(Path file) {
    try {
      return Files.readAllLines(file).stream().distinct().toList().toString();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Override
  public void close() {
    stop.run();
  }
}
