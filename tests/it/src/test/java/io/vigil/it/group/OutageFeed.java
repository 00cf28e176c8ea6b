package io.vigil.it.group;

import io.vigil.it.Await;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisException;

/** Feeds a server numbered jobs, messages and stream entries, without gaps or repeats. */
final class OutageFeed implements AutoCloseable {
  /** Connections from this address lose no packets. */
  static final String SPARED = "127.0.0.2";

  private static final String SCRIPT =
      """
      local n = redis.call('incr', 'fed')
      for _, queue in ipairs(KEYS) do redis.call('rpush', queue, n) end
      redis.call('publish', 'messages', n)
      redis.call('xadd', 'entries', '*', 'n', n)
      """;

  final List<String> clients;
  private final int port;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

  OutageFeed(int port, List<String> clients) {
    this.port = port;
    this.clients = clients;
    timer.scheduleWithFixedDelay(this::feed, 0, 500, TimeUnit.MILLISECONDS);
  }

  private void feed() {
    try (Jedis jedis = new Jedis(this::connect)) {
      jedis.eval(SCRIPT, clients.stream().map(client -> client + "/jobs").toList(), List.of());
    } catch (JedisException e) {
      System.out.println("Cannot feed port " + port + ": " + e.getMessage());
    }
  }

  private Socket connect() {
    try {
      Socket socket = new Socket("127.0.0.1", port, InetAddress.getByName(SPARED), 0);
      socket.setSoTimeout(Await.PATIENCE_MS);
      return socket;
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

  List<String> storedWrites(String client) {
    try (Jedis jedis = new Jedis(this::connect)) {
      return jedis.lrange(client + "/writes", 0, -1);
    }
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
