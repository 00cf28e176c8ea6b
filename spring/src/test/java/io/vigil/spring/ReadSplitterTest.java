package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.api.async.RedisAsyncCommands;
import io.vigil.embed.VigilGroup;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;
import redis.clients.jedis.Jedis;

@Tag("extended")
@Timeout(120)
class ReadSplitterTest {
  private static VigilGroup group;
  private static Jedis direct;
  private static ConfigurableApplicationContext context;
  private static StringRedisTemplate redis;

  private RedisAsyncCommands<byte[], byte[]> shared;

  @BeforeAll
  static void start() {
    group = VigilGroup.builder().selfManaged().start();
    direct = new Jedis(group.servers().get(0).host(), group.servers().get(0).port(), 60_000);
    context =
        StarterTest.start(
            StarterTest.choose("lettuce"),
            "vigil.nodes=" + String.join(",", group.sentinelAddresses()),
            "spring.data.redis.client-name=shop");
    redis = context.getBean(StringRedisTemplate.class);
  }

  @AfterAll
  static void stop() {
    context.close();
    direct.close();
    group.close();
  }

  @BeforeEach
  @SuppressWarnings("unchecked")
  void restartAndCompete() {
    context.stop();
    while (connections() > 0) {
      Thread.yield();
    }
    context.start();
    var factory = context.getBean(LettuceConnectionFactory.class);
    shared = (RedisAsyncCommands<byte[], byte[]>) factory.getConnection().getNativeConnection();
    direct.set("k", "v");
    while (direct
            .clientList()
            .lines()
            .filter(line -> line.matches(".* name=shop .* cmd=get .*"))
            .count()
        < 2) {
      inThreads(8, i -> redis.opsForValue().get("k"));
    }
  }

  private static long connections() {
    return direct.clientList().lines().filter(line -> line.contains(" name=shop ")).count();
  }

  private static void inThreads(int count, IntConsumer work) {
    List<CompletableFuture<?>> threads = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int number = i;
      threads.add(
          CompletableFuture.runAsync(() -> work.accept(number), task -> new Thread(task).start()));
    }
    threads.forEach(CompletableFuture::join);
  }

  private static byte[] bytes(Object value) {
    return value.toString().getBytes(StandardCharsets.UTF_8);
  }

  @Test
  void aReadPassesAnotherThreadsWriteButNotItsOwn() throws Exception {
    var write = shared.blpop(0, bytes("jobs"));
    var ownRead = shared.get(bytes("k"));
    inThreads(1, i -> assertThat(redis.opsForValue().get("k")).isEqualTo("v"));
    assertThat(write.isDone()).isFalse();
    direct.set("k", "later");
    direct.rpush("jobs", "j");
    assertThat(ownRead.get()).isEqualTo(bytes("later"));
  }

  @Test
  void aThreadThatDoesNotWaitKeepsItsOrder() throws Exception {
    direct.set("n", "0");
    for (int i = 0; i < 200; i++) {
      var before = shared.get(bytes("n"));
      shared.incr(bytes("n"));
      var after = shared.get(bytes("n"));
      assertThat(before.get()).isEqualTo(bytes(i));
      assertThat(after.get()).isEqualTo(bytes(i + 1));
    }
  }

  @Test
  void aConnectionWithItsOwnStateKeepsItsReads() throws Exception {
    shared.select(1).get();
    inThreads(8, i -> assertThat(redis.opsForValue().get("k")).isNull());
  }

  @Test
  void manyThreadsShareFewConnections() {
    inThreads(
        300,
        i -> {
          redis.opsForValue().set("own" + i, "v" + i);
          assertThat(redis.opsForValue().get("own" + i)).isEqualTo("v" + i);
        });
    assertThat(connections()).isLessThanOrEqualTo(5);
  }
}
