package io.vigil.it.outage;

import java.io.IOException;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Feeds a store numbered jobs, messages and stream entries, without gaps or repeats. A store that
 * loses writes also loses its counter, which shows as repeated deliveries.
 */
final class Feed implements AutoCloseable {
  private static final String SCRIPT =
      """
      local n = redis.call('incr', 'fed')
      for _, queue in ipairs(KEYS) do redis.call('rpush', queue, n) end
      redis.call('publish', 'messages', n)
      redis.call('xadd', 'entries', '*', 'n', n)
      """;

  final List<Client> clients;
  private final Store store;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  Feed(Store store, List<Client> clients) {
    this.store = store;
    this.clients = clients;
    timer.scheduleWithFixedDelay(this::feed, 0, 500, TimeUnit.MILLISECONDS);
  }

  private void feed() {
    try (Jedis jedis = new Jedis(this::connect)) {
      jedis.eval(SCRIPT, clients.stream().map(client -> client + "/jobs").toList(), List.of());
    } catch (JedisException e) {
      System.out.println("Cannot feed " + store.ports() + ": " + e.getMessage());
    }
  }

  private Socket connect() {
    try {
      return Store.connect(store.writablePort());
    } catch (IOException e) {
      throw new JedisConnectionException(e);
    }
  }

  /** The latest number. */
  long fed() {
    try (Jedis jedis = new Jedis(this::connect)) {
      return jedis.incrBy("fed", 0);
    }
  }

  List<String> storedWrites(Client client) {
    try (Jedis jedis = new Jedis(this::connect)) {
      return jedis.lrange(client + "/writes", 0, -1);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
