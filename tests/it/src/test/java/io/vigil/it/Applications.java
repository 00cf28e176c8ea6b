package io.vigil.it;

import static io.vigil.it.GroupProcesses.PASSWORD;
import static java.util.stream.Collectors.toSet;

import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import org.redisson.Redisson;
import org.redisson.api.RAtomicLong;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.redisson.config.SentinelServersConfig;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.UnifiedJedis;

/**
 * One application per client library, with default settings. Each increments its own key or sends
 * something numbered, pauses for 50 ms, and carries on after errors.
 *
 * <p>Those in other languages are scripts with the arguments {@code LIBRARY[,LIBRARY] PREFIX
 * PASSWORD SENTINEL_GROUP PORT...}. They print lines of {@code LIBRARY acknowledged|done|error
 * VALUE}.
 */
public final class Applications implements AutoCloseable {
  public static final List<String> COUNTERS =
      List.of("jedis", "lettuce", "redisson", "ioredis", "node-redis", "redis-py", "glide-5s");

  private static final List<String> NODE_JS =
      List.of("ioredis", "node-redis", "glide", "glide-5s", "bullmq");

  /** These report the delivery of each numbered job, message, result or event. */
  private static final List<String> DELIVERING =
      List.of("bullmq", "celery", "socket.io", "celery-results", "spring-session");

  public final String label;
  public final Map<String, Tally> tallies = new LinkedHashMap<>();
  private final Path folder;
  private final String sentinelGroup;
  private final List<Integer> ports;
  private final List<Runnable> closers = new ArrayList<>();
  private RedissonClient redisson;
  private volatile boolean running = true;

  /** {@code sentinelGroup} is empty unless {@code ports} are those of Sentinels. */
  public Applications(Path folder, String label, String sentinelGroup, List<Integer> ports) {
    this.folder = folder;
    this.label = label;
    this.sentinelGroup = sentinelGroup;
    this.ports = ports;
  }

  public void start(List<String> libraries) throws IOException {
    libraries.forEach(library -> tallies.put(library, new Tally(DELIVERING.contains(library))));
    String nodeJs = String.join(",", libraries.stream().filter(NODE_JS::contains).toList());
    script("node", "applications.js", nodeJs);
    Path python = Programs.root().resolve(".build/packages/redis-py/bin/python");
    for (String library : libraries) {
      switch (library) {
        case "jedis" -> count(library, jedis());
        case "lettuce" -> count(library, lettuce());
        case "redisson" -> count(library, redisson().getAtomicLong(key(library))::incrementAndGet);
        case "redisson-rlock" -> countUnderLock(library);
        case "redis-py" -> script(python.toString(), "applications.py", library);
        case "socket.io" -> script("node", "applications.js", library);
        case "spring-session" -> expireSessions(library);
        case "celery", "celery-results" -> script("/usr/bin/python3", "applications.py", library);
        default -> {}
      }
    }
  }

  /** Returns once every application has had another reply. */
  public void awaitWork() {
    long now = System.nanoTime();
    Await.until(
        () -> "replies for " + tallies,
        Await.PATIENCE,
        () -> tallies.values().stream().allMatch(tally -> tally.worksSince(now)));
  }

  private String key(String library) {
    return label + "-" + library;
  }

  private LongSupplier jedis() {
    JedisClientConfig config = DefaultJedisClientConfig.builder().password(PASSWORD).build();
    List<HostAndPort> nodes = ports.stream().map(p -> new HostAndPort("127.0.0.1", p)).toList();
    UnifiedJedis client =
        sentinelGroup.isEmpty()
            ? RedisClient.builder().hostAndPort(nodes.getFirst()).clientConfig(config).build()
            : RedisSentinelClient.builder()
                .masterName(sentinelGroup)
                .sentinels(nodes.stream().collect(toSet()))
                .clientConfig(config)
                .build();
    closers.add(client::close);
    return () -> client.incr(key("jedis"));
  }

  private RedisURI lettuceUri() {
    RedisURI.Builder uri = RedisURI.builder().withPassword(PASSWORD);
    if (sentinelGroup.isEmpty()) {
      uri.withHost("127.0.0.1").withPort(ports.getFirst());
    } else {
      uri.withSentinelMasterId(sentinelGroup);
      ports.forEach(port -> uri.withSentinel("127.0.0.1", port, null));
    }
    return uri.build();
  }

  private void expireSessions(String library) {
    SpringSessions sessions =
        new SpringSessions(lettuceUri(), key(library), tallies.get(library)::done);
    closers.add(sessions::close);
    count(library, sessions::create);
  }

  private LongSupplier lettuce() {
    var client = io.lettuce.core.RedisClient.create(lettuceUri());
    closers.add(client::shutdown);
    var commands = client.connect().sync();
    return () -> commands.incr(key("lettuce"));
  }

  private RedissonClient redisson() {
    if (redisson == null) {
      Config config = new Config().setPassword(PASSWORD);
      if (sentinelGroup.isEmpty()) {
        config.useSingleServer().setAddress("redis://127.0.0.1:" + ports.getFirst());
      } else {
        SentinelServersConfig servers = config.useSentinelServers().setMasterName(sentinelGroup);
        ports.forEach(port -> servers.addSentinelAddress("redis://127.0.0.1:" + port));
      }
      redisson = Redisson.create(config);
      closers.add(redisson::shutdown);
    }
    return redisson;
  }

  /** Two threads read and write one counter, so a broken lock shows as a lost increment. */
  private void countUnderLock(String library) {
    RLock lock = redisson().getLock(key(library) + "-lock");
    RAtomicLong counter = redisson().getAtomicLong(key(library));
    Runnable increment =
        () -> {
          lock.lock();
          try {
            long next = counter.addAndGet(0) + 1; // Unlike get(), this never reads a replica.
            counter.set(next);
            tallies.get(library).acknowledged(next);
          } finally {
            lock.unlock();
          }
        };
    repeat(library, increment);
    repeat(library, increment);
  }

  private void count(String library, LongSupplier increment) {
    repeat(library, () -> tallies.get(library).acknowledged(increment.getAsLong()));
  }

  private void repeat(String library, Runnable call) {
    Runnable loop =
        () -> {
          while (running) {
            try {
              call.run();
            } catch (RuntimeException e) {
              tallies.get(library).error(e.toString());
            }
            Await.sleep(50);
          }
        };
    Thread.ofPlatform().daemon().start(loop);
  }

  private void script(String interpreter, String script, String libraries) throws IOException {
    Path file = Programs.root().resolve("tests/it/src/test/clients").resolve(script);
    ProcessBuilder builder =
        new ProcessBuilder(interpreter, file.toString(), libraries, label, PASSWORD, sentinelGroup);
    ports.forEach(port -> builder.command().add(port.toString()));
    Process process = builder.redirectError(folder.resolve(key(libraries)).toFile()).start();
    // Unlike the process, its handle leaves the output open for the reader.
    closers.add(process.toHandle()::destroyForcibly);
    Thread.ofPlatform()
        .daemon()
        .start(() -> process.inputReader(StandardCharsets.UTF_8).lines().forEach(this::take));
  }

  private void take(String line) {
    String[] words = line.split(" ", 3);
    Tally tally = tallies.get(words[0]);
    switch (tally == null ? "" : words[1]) {
      case "acknowledged" -> tally.acknowledged(Long.parseLong(words[2]));
      case "done" -> tally.done(Long.parseLong(words[2]));
      case "error" -> tally.error(words[2]);
      default -> {} // GLIDE logs to standard output.
    }
  }

  @Override
  public void close() {
    running = false;
    closers.forEach(Runnable::run);
  }
}
