package io.vigil.it.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.DataNode;
import io.vigil.it.TestGroup;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.dao.DataAccessException;
import org.springframework.data.domain.Range;
import org.springframework.data.geo.Distance;
import org.springframework.data.geo.Point;
import org.springframework.data.redis.connection.BitFieldSubCommands;
import org.springframework.data.redis.connection.RedisGeoCommands.DistanceUnit;
import org.springframework.data.redis.connection.SortParameters.Order;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.stream.Consumer;
import org.springframework.data.redis.connection.stream.MapRecord;
import org.springframework.data.redis.connection.stream.ReadOffset;
import org.springframework.data.redis.connection.stream.RecordId;
import org.springframework.data.redis.connection.stream.StreamOffset;
import org.springframework.data.redis.core.Cursor;
import org.springframework.data.redis.core.RedisOperations;
import org.springframework.data.redis.core.ScanOptions;
import org.springframework.data.redis.core.SessionCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.query.SortQueryBuilder;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;

/** Spring Data Redis on every data type, as an application has it: a template over Lettuce. */
@Tag("extended")
class SpringDataClientIT {
  private static DataNode node;
  private static LettuceConnectionFactory connections;
  private static StringRedisTemplate template;

  @BeforeAll
  static void start(@TempDir Path directory) throws Exception {
    node = DataNode.ours(directory, "--save", "");
    connections = new LettuceConnectionFactory("127.0.0.1", node.port());
    connections.afterPropertiesSet();
    connections.start();
    template = new StringRedisTemplate(connections);
  }

  @BeforeEach
  void flush() throws Exception {
    assertThat(node.call("FLUSHALL")).isEqualTo("OK");
  }

  @AfterAll
  static void stop() {
    connections.destroy();
    node.close();
  }

  @Test
  void strings() {
    var values = template.opsForValue();
    values.set("name", "yingges", Duration.ofMinutes(5));
    assertThat(values.setIfAbsent("name", "other")).isFalse();
    assertThat(template.getExpire("name")).isBetween(290L, 300L);
    assertThat(values.getAndDelete("name")).isEqualTo("yingges");
    assertThat(values.increment("hits", 41)).isEqualTo(41);
    assertThat(values.increment("price", 0.1)).isEqualTo(0.1);
    values.multiSet(Map.of("a", "1", "b", "2"));
    assertThat(values.multiGet(List.of("a", "none", "b"))).containsExactly("1", null, "2");
    values.setBit("bits", 7, true);
    assertThat(values.bitField("bits", BitFieldSubCommands.create().get(unsigned(8)).valueAt(0)))
        .containsExactly(1L);
  }

  private static BitFieldSubCommands.BitFieldType unsigned(int bits) {
    return BitFieldSubCommands.BitFieldType.unsigned(bits);
  }

  @Test
  void hashesAndTheirDeadlines() {
    var hashes = template.<String, String>opsForHash();
    hashes.putAll("user", Map.of("name", "ada", "visits", "1"));
    assertThat(hashes.increment("user", "visits", 2)).isEqualTo(3);
    assertThat(hashes.entries("user"))
        .containsOnly(Map.entry("name", "ada"), Map.entry("visits", "3"));
    assertThat(hashes.expire("user", Duration.ofMinutes(1), List.of("name")).allOk()).isTrue();
    assertThat(hashes.getTimeToLive("user", List.of("name")).expiring()).hasSize(1);
    assertThat(hashes.delete("user", "visits")).isEqualTo(1);
  }

  @Test
  void lists() {
    var lists = template.opsForList();
    assertThat(lists.rightPushAll("list", "b", "c", "b")).isEqualTo(3);
    assertThat(lists.leftPush("list", "a")).isEqualTo(4);
    assertThat(lists.range("list", 0, -1)).containsExactly("a", "b", "c", "b");
    assertThat(lists.lastIndexOf("list", "b")).isEqualTo(3);
    assertThat(lists.remove("list", 1, "b")).isEqualTo(1);
    assertThat(lists.rightPopAndLeftPush("list", "other")).isEqualTo("b");
    assertThat(lists.leftPop("other", Duration.ofSeconds(5))).isEqualTo("b");
    assertThat(
            template.sort(
                SortQueryBuilder.sort("list").alphabetical(true).order(Order.DESC).build()))
        .containsExactly("c", "a");
  }

  @Test
  void setsAndSortedSets() {
    var sets = template.opsForSet();
    sets.add("odd", "1", "3", "5");
    sets.add("small", "1", "2", "3");
    assertThat(sets.intersect("odd", "small")).containsExactlyInAnyOrder("1", "3");
    assertThat(sets.isMember("odd", "2", "3")).containsEntry("2", false).containsEntry("3", true);
    var scores = template.opsForZSet();
    scores.add("board", "ada", 3.1);
    scores.add("board", "bob", 2);
    assertThat(scores.incrementScore("board", "bob", 0.5)).isEqualTo(2.5);
    assertThat(scores.score("board", "ada")).isEqualTo(3.1);
    assertThat(scores.reverseRange("board", 0, -1)).containsExactly("ada", "bob");
    assertThat(scores.rank("board", "ada")).isEqualTo(1);
    assertThat(scores.rangeByLex("board", Range.unbounded())).hasSize(2);
    assertThat(scores.popMin("board").getValue()).isEqualTo("bob");
  }

  @Test
  void placesAndEstimates() {
    var places = template.opsForGeo();
    places.add("sicily", new Point(13.361389, 38.115556), "Palermo");
    places.add("sicily", new Point(15.087269, 37.502669), "Catania");
    Distance apart = places.distance("sicily", "Palermo", "Catania", DistanceUnit.KILOMETERS);
    assertThat(apart.getValue()).isEqualTo(166.2742);
    var estimates = template.opsForHyperLogLog();
    estimates.add("visitors", "ada", "bob", "ada");
    assertThat(estimates.size("visitors")).isEqualTo(2);
  }

  @Test
  @SuppressWarnings("unchecked") // the array of StreamOffset behind read
  void streamsAndTheirGroups() {
    var streams = template.<String, String>opsForStream();
    RecordId first = streams.add("events", Map.of("kind", "login"));
    streams.createGroup("events", ReadOffset.from("0"), "workers");
    List<MapRecord<String, String, String>> read =
        streams.read(
            Consumer.from("workers", "one"),
            StreamOffset.create("events", ReadOffset.lastConsumed()));
    assertThat(read).hasSize(1);
    assertThat(read.getFirst().getId()).isEqualTo(first);
    assertThat(read.getFirst().getValue()).containsEntry("kind", "login");
    assertThat(streams.pending("events", "workers").getTotalPendingMessages()).isEqualTo(1);
    assertThat(streams.acknowledge("events", "workers", first)).isEqualTo(1);
    assertThat(streams.info("events").streamLength()).isEqualTo(1);
    assertThat(streams.consumers("events", "workers").get(0).consumerName()).isEqualTo("one");
  }

  @Test
  void scriptsTransactionsAndPipelines() {
    RedisScript<Long> script =
        RedisScript.of("return redis.call('INCRBY', KEYS[1], ARGV[1])", Long.class);
    assertThat(template.execute(script, List.of("count"), "5")).isEqualTo(5);
    assertThat(template.execute(new Twice())).containsExactly(6L, 7L);
    List<Object> replies =
        template.executePipelined(
            (org.springframework.data.redis.core.RedisCallback<Object>)
                connection -> {
                  for (int i = 0; i < 100; i++) {
                    connection.stringCommands().incr("count".getBytes(StandardCharsets.UTF_8));
                  }
                  return null;
                });
    assertThat(replies).hasSize(100).endsWith(107L);
  }

  /** Two increments in one transaction. */
  private static final class Twice implements SessionCallback<List<Object>> {
    @Override
    @SuppressWarnings("unchecked") // the types are those of the template
    public <K, V> List<Object> execute(RedisOperations<K, V> operations)
        throws DataAccessException {
      operations.watch((K) "count");
      operations.multi();
      operations.opsForValue().increment((K) "count");
      operations.opsForValue().increment((K) "count");
      return operations.exec();
    }
  }

  @Test
  void keysAreScannedAndMessagesDelivered() throws Exception {
    for (int i = 0; i < 500; i++) {
      template.opsForValue().set("key:" + i, "x");
    }
    try (Cursor<String> cursor =
        template.scan(ScanOptions.scanOptions().match("key:*").count(50).build())) {
      assertThat(cursor.stream().distinct()).hasSize(500);
    }
    assertThat(template.delete(Set.of("key:1", "key:2", "none"))).isEqualTo(2);
    BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    RedisMessageListenerContainer container = new RedisMessageListenerContainer();
    container.setConnectionFactory(connections);
    container.addMessageListener(
        (message, _) -> messages.add(new String(message.getBody(), StandardCharsets.UTF_8)),
        ChannelTopic.of("news"));
    container.afterPropertiesSet();
    container.start();
    try {
      Await.until(
          "the listener is there",
          TestGroup.PATIENCE,
          () -> template.convertAndSend("news", "hello") == 1);
      assertThat(messages.poll(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("hello");
    } finally {
      container.destroy();
    }
  }
}
