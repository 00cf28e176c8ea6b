package io.vigil.it.clients;

import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisURI;
import io.vigil.it.Await;
import io.vigil.it.TestGroup;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.exceptions.JedisDataException;

/**
 * LPUSH and BRPOP through a Java client. Like an application, it goes on after a lost connection
 * and dies of an error reply. A pop whose reply is dropped loses the job.
 */
final class ListJobQueue implements JobQueue {
  private final String name;
  private final Predicate<RuntimeException> isErrorReply;
  private final Runnable closeClient;
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Set<String> done = ConcurrentHashMap.newKeySet();
  private final Thread producer;
  private volatile boolean producing = true;
  private volatile boolean working = true;
  private volatile RuntimeException failure;
  private int nextJob;

  private ListJobQueue(
      String name,
      Consumer<String> push,
      Supplier<String> pop,
      Predicate<RuntimeException> isErrorReply,
      Runnable closeClient) {
    this.name = name;
    this.isErrorReply = isErrorReply;
    this.closeClient = closeClient;
    producer =
        Thread.ofPlatform().daemon().start(() -> repeat(() -> producing, () -> produce(push)));
    Thread.ofPlatform().daemon().start(() -> repeat(() -> working, () -> done.add(pop.get())));
  }

  static JobQueue jedis(TestGroup group) {
    Set<HostAndPort> sentinels =
        group.sentinelPorts().stream()
            .map(port -> new HostAndPort("127.0.0.1", port))
            .collect(Collectors.toSet());
    RedisSentinelClient client =
        RedisSentinelClient.builder().masterName(TestGroup.NAME).sentinels(sentinels).build();
    return new ListJobQueue(
        "Jedis",
        job -> client.lpush("jedis", job),
        () -> client.brpop(0, "jedis").get(1),
        JedisDataException.class::isInstance,
        client::close);
  }

  static JobQueue lettuce(TestGroup group) {
    RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(TestGroup.NAME);
    group.sentinelPorts().forEach(port -> uri.withSentinel("127.0.0.1", port));
    RedisClient client = RedisClient.create(uri.build());
    var pushes = client.connect().sync();
    var blocking = client.connect();
    // After its timeout, Lettuce leaves BRPOP blocked on the server and discards the next job.
    blocking.setTimeout(Duration.ofHours(1));
    var pops = blocking.sync();
    return new ListJobQueue(
        "Lettuce",
        job -> pushes.lpush("lettuce", job),
        () -> pops.brpop(0, "lettuce").getValue(),
        RedisCommandExecutionException.class::isInstance,
        client::shutdown);
  }

  private void produce(Consumer<String> push) {
    String job = Integer.toString(nextJob++);
    push.accept(job);
    acknowledged.add(job);
    Await.pause();
  }

  private void repeat(BooleanSupplier running, Runnable step) {
    while (running.getAsBoolean()) {
      try {
        step.run();
      } catch (RuntimeException e) {
        if (isErrorReply.test(e)) {
          failure = e;
          return;
        }
        Await.pause();
      }
    }
  }

  @Override
  public Set<String> acknowledged() {
    return Set.copyOf(acknowledged);
  }

  @Override
  public Set<String> done() {
    return Set.copyOf(done);
  }

  @Override
  public void assertAlive() {
    if (failure != null) {
      throw new AssertionError(name + " got an error reply", failure);
    }
  }

  @Override
  public void stopProducing() {
    producing = false;
    Await.until(name + " stops producing", TestGroup.PATIENCE, () -> !producer.isAlive());
  }

  @Override
  public void close() {
    producing = false;
    working = false;
    closeClient.run();
  }

  @Override
  public String toString() {
    return name;
  }
}
