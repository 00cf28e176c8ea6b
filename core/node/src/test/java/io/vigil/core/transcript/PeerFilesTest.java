package io.vigil.core.transcript;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Redis 8.8 and Valkey 9.1 load Vigil's files and have the same data, and the reverse. */
@Tag("peer")
@Tag("slow")
class PeerFilesTest {
  private static final int EPISODES = 12;

  static List<Family> families() throws IOException {
    return TranscriptTest.families().stream()
        .filter(family -> family.version == 8)
        .filter(family -> !family.toString().matches("(server|keys|blocking|sort)-.*"))
        .toList();
  }

  @ParameterizedTest
  @MethodSource("families")
  void redisLoadsWhatRandomCommandsLeave(Family family) throws Exception {
    VigilServer vigil = new VigilServer(8);
    Observer observer = new Observer(vigil, family);
    try (RedisServer redis = new RedisServer()) {
      redis.start(8);
      for (List<String> calls : family.generate().stream().limit(EPISODES).toList()) {
        observer.beginEpisode(2);
        calls.forEach(observer::observe);
        observer.endEpisode();
        redis.advanceMs(vigil.nowMs() - redis.nowMs());
        vigil.call(0, "RESET");
        Map<String, String> expected = data(vigil);
        for (String target : new String[] {null, "redis-8.8"}) {
          redis.load(vigil.savedFor(target));
          assertThat(data(redis)).as("for %s after %s", target, calls).isEqualTo(expected);
        }
      }
    }
  }

  @ParameterizedTest
  @CsvSource({"7, redis-7.0", "8, redis-8.8", "9, valkey-9"})
  void eachEncodingIsExchangedAtItsSizeBoundaries(int version, String target) throws Exception {
    VigilServer vigil = new VigilServer(8);
    try (RedisServer peer = new RedisServer()) {
      peer.start(version);
      // The peer then keeps even large elements in listpacks.
      for (String type : List.of("hash", "zset", "set")) {
        peer.call(0, "CONFIG", "SET", type + "-max-listpack-value", "3000000");
      }
      peer.call(0, "CONFIG", "SET", "list-max-listpack-size", "-5", "appendonly", "no");
      addBoundaryValues(peer);
      Map<String, String> expected = data(peer);
      vigil.load(peer.saved());
      assertSame(data(vigil), expected);
      peer.load(vigil.savedFor(target));
      assertSame(data(peer), expected);
      if (version == 7) {
        peer.load(vigil.savedFor(null));
        assertSame(data(peer), expected);
      }
    }
  }

  private static void assertSame(Map<String, String> found, Map<String, String> expected) {
    assertThat(found.keySet()).isEqualTo(expected.keySet());
    assertThat(found.keySet().stream().filter(key -> !found.get(key).equals(expected.get(key))))
        .isEmpty();
  }

  private static void addBoundaryValues(Server server) {
    Map<String, String> values = new TreeMap<>();
    // The limits of RDB lengths, LZF's runs and window, and a listpack's heads and back-lengths.
    for (int limit : new int[] {1, 20, 32, 63, 125, 264, 4095, 8192, 16378, 16383, 65535}) {
      for (int size = limit - 1; size <= limit + 1; size++) {
        values.put("same" + size, "x".repeat(size));
        StringBuilder noise = new StringBuilder();
        new Random(size).ints(size, 0, 256).forEach(octet -> noise.append((char) octet));
        values.put("noise" + size, noise.toString());
      }
    }
    values.put("same2097146", "x".repeat(2097146));
    IntStream.of(7, 12, 15, 23, 31, 63)
        .mapToLong(bits -> 1L << bits)
        .flatMap(limit -> LongStream.of(limit - 1, limit, -limit, -limit - 1))
        .forEach(number -> values.put("integer" + number, Long.toString(number)));
    values.forEach(
        (name, value) -> {
          server.call(0, "SET", "string:" + name, value);
          server.call(0, "RPUSH", "list:" + name, "1", value, "2");
          server.call(0, "SADD", "set:" + name, "1", value, "2");
          server.call(0, "HSET", "hash:" + name, "a", value, value, "b", "c", "d");
          server.call(0, "ZADD", "zset:" + name, "1", "a", "2", value, "3", "c");
          server.call(0, "XADD", "stream:" + name, "1-1", value, value, "a", "b");
          server.call(0, "XADD", "stream:" + name, "2-1", "a", value);
        });
  }

  /** The keys of the first database. */
  private static Map<String, String> data(Server server) {
    Map<String, String> data = new TreeMap<>();
    for (Reply key : call(server, "KEYS", "*").elements()) {
      data.put(
          key.asText(), server.call(0, "PEXPIRETIME", key.asText()) + value(server, key.asText()));
    }
    return data;
  }

  private static String value(Server server, String key) {
    return switch (call(server, "TYPE", key).asText()) {
      case "string" -> server.call(0, "GET", key);
      case "list" -> server.call(0, "LRANGE", key, "0", "-1");
      case "set" ->
          call(server, "SMEMBERS", key).elements().stream()
              .map(Reply::asText)
              .sorted()
              .toList()
              .toString();
      case "hash" -> hash(server, key);
      case "stream" -> stream(server, key);
      case "array" ->
          server.call(0, "ARSCAN", key, "0", "18446744073709551614")
              + server.call(0, "ARNEXT", key);
      default -> scores(server, key);
    };
  }

  /** As numbers, since the servers print them differently. */
  private static String scores(Server server, String key) {
    List<Reply> pairs = call(server, "ZRANGE", key, "0", "-1", "WITHSCORES").elements();
    List<Object> parts = new ArrayList<>();
    for (int i = 0; i < pairs.size(); i += 2) {
      parts.add(pairs.get(i).asText());
      parts.add(Double.parseDouble(pairs.get(i + 1).asText().replace("inf", "Infinity")) + 0.0);
    }
    return parts.toString();
  }

  private static String hash(Server server, String key) {
    Map<String, String> fields = new TreeMap<>();
    for (Reply field : call(server, "HKEYS", key).elements()) {
      // Redis 7.0 has no such command, and so no TTL.
      List<Reply> ttl = call(server, "HPEXPIRETIME", key, "FIELDS", "1", field.asText()).elements();
      fields.put(
          field.asText(),
          server.call(0, "HGET", key, field.asText())
              + (ttl.isEmpty() ? "-1" : ttl.getFirst().asText()));
    }
    return fields.toString();
  }

  /** Without what these files cannot hold, or only some servers show. */
  private static String stream(Server server, String key) {
    String info = server.call(0, "XINFO", "STREAM", key, "FULL", "COUNT", "0");
    String omitted = "idmp-\\w+|[pi]ids-\\w+|active-time|nacked-count|radix-tree-\\w+";
    return server.call(0, "XREVRANGE", key, "+", "-")
        + info.replaceAll("\\$\\d+\r\n(" + omitted + ")\r\n:\\S+\r\n|\\*\\d+\r\n", "");
  }

  private static Reply call(Server server, String... command) {
    return Observer.parse(server.call(0, command)).getFirst();
  }
}
