package io.vigil.it.backup;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.admin.client.Address;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.Connector;
import io.vigil.core.resp.Reply;
import io.vigil.it.Await;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;

/**
 * Clients that record when they sent each write and when it was acknowledged. A write appends its
 * number to the list of one hash tag. For odd tags it is a script that also sets one key and
 * deletes another, so a list tells what those keys must be.
 */
final class RecordedLoad implements AutoCloseable {
  static final int TAGS = 60;

  private static final int CLIENTS = 2;
  private static final String SCRIPT =
      "redis.call('RPUSH', KEYS[1], ARGV[1]) redis.call('SET', KEYS[2], ARGV[1])"
          + " return redis.call('DEL', KEYS[3])";

  private final List<Integer> ports;
  private final String password;
  private final AtomicLong numbers = new AtomicLong();
  private final Map<Long, Long> sentMs = new ConcurrentHashMap<>();
  private final Map<Long, Long> acknowledgedMs = new ConcurrentHashMap<>();
  private final List<CompletableFuture<Void>> clients;
  private final List<List<Long>> survivors = new ArrayList<>();
  private volatile boolean stopped;

  /** Writes to whichever of the nodes accepts. {@code password} may be null. */
  RecordedLoad(List<Integer> ports, String password) {
    this.ports = ports;
    this.password = password;
    clients =
        IntStream.range(0, CLIENTS)
            .mapToObj(i -> CompletableFuture.runAsync(() -> write(i), t -> new Thread(t).start()))
            .toList();
  }

  static String list(int tag) {
    return "{" + tag + "}list";
  }

  private static String key(int tag, long number) {
    return "{" + tag + "}key" + number % 3;
  }

  private void write(int client) {
    try (Route route = new Route()) {
      for (int tag = client; !stopped; tag = (tag + CLIENTS) % TAGS) {
        long number = numbers.incrementAndGet();
        String value = Long.toString(number);
        sentMs.put(number, System.currentTimeMillis());
        Reply reply =
            tag % 2 == 0
                ? route.call(tag, "RPUSH", list(tag), value)
                : route.call(
                    tag,
                    "EVAL",
                    SCRIPT,
                    "3",
                    list(tag),
                    key(tag, number),
                    key(tag, number + 1),
                    value);
        if (reply instanceof Reply.Int) {
          acknowledgedMs.put(number, System.currentTimeMillis());
        }
        Await.sleep(2); // The rate of the load.
      }
    }
  }

  /** Remembers which node serves each tag. Sends no write twice. */
  private final class Route implements AutoCloseable {
    private final Map<Integer, RedisConnection> connections = new HashMap<>();
    private final Map<Integer, Integer> owners = new HashMap<>();

    Reply call(int tag, String... words) {
      int port = owners.getOrDefault(tag, ports.getFirst());
      Reply reply = callAt(port, words);
      if (reply instanceof Reply.Failure failure) {
        String last = failure.text().substring(failure.text().lastIndexOf(':') + 1);
        switch (failure.code()) {
          case "ASK" -> {
            callAt(Integer.parseInt(last), "ASKING");
            return callAt(Integer.parseInt(last), words);
          }
          case "MOVED" -> owners.put(tag, Integer.parseInt(last));
          default -> owners.put(tag, ports.get((ports.indexOf(port) + 1) % ports.size()));
        }
      }
      return reply;
    }

    private Reply callAt(int port, String... words) {
      try {
        if (!connections.containsKey(port)) {
          connections.put(
              port, RedisConnection.open(new Address.Tcp("127.0.0.1", port), Await.PATIENCE_MS));
          if (password != null) {
            connections.get(port).call("AUTH", password);
          }
        }
        return connections.get(port).call(words);
      } catch (IOException e) {
        Connector.closeQuietly(connections.remove(port));
        return new Reply.Failure("IO " + e);
      }
    }

    @Override
    public void close() {
      connections.values().forEach(Connector::closeQuietly);
    }
  }

  /** Waits for so many more acknowledged writes. */
  void awaitWrites(int count) {
    int wanted = acknowledgedMs.size() + count;
    Await.until("more writes", Await.PATIENCE, () -> acknowledgedMs.size() >= wanted);
  }

  /** Stops, and reads which writes have survived the failovers. */
  void finish() {
    close();
    try (Route route = new Route()) {
      for (int i = 0; i < TAGS; i++) {
        int tag = i;
        // Only a primary runs a script that may write.
        String read = "#!lua\nreturn redis.call('LRANGE', KEYS[1], 0, -1)";
        Await.until(
            "the list of tag " + tag,
            Await.PATIENCE,
            () ->
                route.call(tag, "EVAL", read, "1", list(tag)) instanceof Reply.Array list
                    && survivors.add(numbers(list)));
      }
    }
  }

  private static List<Long> numbers(Reply list) {
    return list.elements().stream().map(each -> Long.parseLong(each.utf8())).toList();
  }

  /** Checks the data restored to {@code atMs}, and returns how many milliseconds of writes lack. */
  long compare(RedisConnection restored, long atMs) throws IOException {
    LongSummaryStatistics missing = new LongSummaryStatistics();
    Map<String, Long> expected = new TreeMap<>();
    long lists = 0;
    for (int tag = 0; tag < TAGS; tag++) {
      List<Long> found = numbers(restored.call("LRANGE", list(tag), "0", "-1"));
      List<Long> all = survivors.get(tag);
      assertThat(found)
          .as("tag %d", tag)
          .isEqualTo(all.subList(0, Math.min(all.size(), found.size())));
      lists += found.isEmpty() ? 0 : 1;
      for (long number : found) {
        assertThat(sentMs.get(number)).as("write %d", number).isLessThanOrEqualTo(atMs);
        if (tag % 2 == 1) {
          expected.put(key(tag, number), number);
          expected.remove(key(tag, number + 1));
        }
      }
      all.subList(found.size(), all.size()).stream()
          .mapToLong(number -> acknowledgedMs.getOrDefault(number, Long.MAX_VALUE))
          .filter(ms -> ms <= atMs)
          .forEach(missing);
    }
    for (Map.Entry<String, Long> each : expected.entrySet()) {
      assertThat(restored.call("GET", each.getKey()).utf8())
          .as(each.getKey())
          .isEqualTo("" + each.getValue());
    }
    assertThat(restored.call("DBSIZE")).isEqualTo(new Reply.Int(lists + expected.size()));
    return missing.getCount() == 0 ? 0 : missing.getMax() - missing.getMin();
  }

  /** Acknowledged writes that a failover discarded. */
  long discarded() {
    return acknowledgedMs.size()
        - survivors.stream().flatMap(List::stream).filter(acknowledgedMs::containsKey).count();
  }

  @Override
  public void close() {
    stopped = true;
    clients.forEach(CompletableFuture::join);
  }
}
