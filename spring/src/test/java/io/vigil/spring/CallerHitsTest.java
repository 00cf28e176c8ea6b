package io.vigil.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.protocol.ProtocolVersion;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilProxy;
import java.net.Socket;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.context.support.GenericApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.RedisConnection;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisClientConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.test.util.ReflectionTestUtils;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.RedisProtocol;

/** Near cache hits on the caller's thread. */
@Tag("extended")
@Timeout(120)
class CallerHitsTest {
  private static VigilGroup group;
  private static Jedis direct;
  private static GenericApplicationContext context;
  private static VigilProxy proxy;

  @BeforeAll
  static void start() {
    group =
        VigilGroup.builder()
            .selfManaged()
            .password("admin")
            .set("vigil-group-near-cache", "c:")
            .set("user", "app", "on", ">secret", "~*", "&*", "+@all")
            .set("user", "guest", "on", ">secret", "~c:public", "+@all")
            .start();
    direct = new Jedis(URI.create(group.uriWithPassword() + "/3"), 60_000);
    context =
        (GenericApplicationContext)
            StarterTest.start(
                StarterTest.choose("lettuce"),
                "vigil.nodes=" + String.join(",", group.sentinelAddresses()),
                "spring.data.redis.username=app",
                "spring.data.redis.password=secret",
                "spring.data.redis.database=3");
    proxy = context.getBean(VigilProxy.class);
  }

  @AfterAll
  static void stop() {
    context.close();
    direct.close();
    group.close();
  }

  /** A hand-written factory; {@code client} ends with the version of the protocol. */
  private static StringRedisTemplate connect(String client, String user, String password) {
    var server = new RedisStandaloneConfiguration(proxy.host(), proxy.port());
    server.setUsername(user);
    server.setPassword(password);
    server.setDatabase(user == null ? 0 : 3);
    var resp2 = ClientOptions.builder().protocolVersion(ProtocolVersion.RESP2).build();
    RedisConnectionFactory factory =
        switch (client) {
          case "lettuce2" ->
              new LettuceConnectionFactory(
                  server, LettuceClientConfiguration.builder().clientOptions(resp2).build());
          case "lettuce3" -> new LettuceConnectionFactory(server);
          case "jedis2" -> new JedisConnectionFactory(server);
          default ->
              new JedisConnectionFactory(
                  server,
                  JedisClientConfiguration.builder()
                      .customize(it -> it.protocol(RedisProtocol.RESP3))
                      .usePooling()
                      .build());
        };
    String name = "factory" + context.getBeanDefinitionCount();
    context.registerBean(name, RedisConnectionFactory.class, () -> factory);
    return new StringRedisTemplate(context.getBean(name, RedisConnectionFactory.class));
  }

  /** Repeats the read until it returns while the proxy's thread is suspended. */
  private static void assertHits(Supplier<?> read, Object expected) {
    Object life =
        ReflectionTestUtils.getField(ReflectionTestUtils.getField(proxy, "supervisor"), "life");
    boolean hit = false;
    for (int attempt = 0; attempt < 200 && !hit; attempt++) {
      assertThat(read.get()).isEqualTo(expected);
      ReflectionTestUtils.invokeMethod(life, "suspend");
      var result = CompletableFuture.supplyAsync(read);
      hit =
          result
              .handle((value, failure) -> true)
              .completeOnTimeout(false, 30, TimeUnit.MILLISECONDS)
              .join();
      ReflectionTestUtils.invokeMethod(life, "resume");
      assertThat(result.join()).isEqualTo(expected);
    }
    assertThat(hit).as("a hit for %s", expected).isTrue();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lettuce2", "lettuce3", "jedis2", "jedis3"})
  void eachReadHitsAndFollowsWrites(String client) {
    StringRedisTemplate redis = connect(client, "app", "secret");
    String key = "c:" + client.repeat(20);
    String hash = key + "h";
    direct.set(key, "a\r\nb");
    direct.hset(hash, Map.of("f", "1", "g", ""));
    assertHits(() -> redis.opsForValue().get("c:none"), null);
    assertHits(
        () -> redis.opsForValue().multiGet(List.of("c:none", key)), Arrays.asList(null, "a\r\nb"));
    assertHits(() -> redis.opsForHash().get(hash, "f"), "1");
    assertHits(() -> redis.opsForHash().multiGet(hash, List.of("g", "x")), Arrays.asList("", null));
    assertHits(() -> redis.opsForHash().entries(hash), Map.of("f", "1", "g", ""));
    assertHits(() -> redis.opsForHash().entries("c:none"), Map.of());
    assertHits(() -> redis.opsForValue().get(key), "a\r\nb");
    redis.execute((RedisCallback<byte[]>) it -> it.stringCommands().get(bytes(key)))[0] = 'x';
    assertHits(() -> redis.opsForValue().get(key), "a\r\nb");
    direct.set(key, "new");
    assertHits(() -> redis.opsForValue().get(key), "new");

    var cache = RedisCacheManager.create(redis.getConnectionFactory()).getCache("c");
    cache.putIfAbsent(client, 7);
    assertHits(() -> cache.get(client, Integer.class), 7);
  }

  @ParameterizedTest
  @ValueSource(strings = {"lettuce3", "jedis2"})
  void pipelinesAndTransactionsSeeTheirOwnWrites(String client) {
    StringRedisTemplate redis = connect(client, "app", "secret");
    String key = "c:own" + client;
    assertHits(() -> redis.opsForValue().get(key), null);
    try (RedisConnection connection = redis.getConnectionFactory().getConnection()) {
      connection.openPipeline();
      connection.stringCommands().incr(bytes(key));
      connection.stringCommands().get(bytes(key));
      assertThat(connection.closePipeline()).containsExactly(1L, bytes("1"));
    }
    assertHits(() -> redis.opsForValue().get(key), "1");
    try (RedisConnection connection = redis.getConnectionFactory().getConnection()) {
      connection.watch(bytes(key));
      connection.multi();
      connection.stringCommands().incr(bytes(key));
      connection.stringCommands().get(bytes(key));
      assertThat(connection.exec()).containsExactly(2L, bytes("2"));
    }
    assertHits(() -> redis.opsForValue().get(key), "2");
    try (RedisConnection connection = redis.getConnectionFactory().getConnection()) {
      connection.execute("SELECT", bytes("4"));
      assertThat(connection.stringCommands().get(bytes(key))).isNull();
    }
  }

  @Test
  @SuppressWarnings("unchecked")
  void aReadFollowsItsThreadsUnansweredCommand() throws Exception {
    StringRedisTemplate redis = context.getBean(StringRedisTemplate.class);
    var shared =
        (RedisAsyncCommands<byte[], byte[]>)
            redis.getConnectionFactory().getConnection().getNativeConnection();
    assertHits(() -> redis.opsForValue().get("c:later"), null);
    shared.blpop(0, bytes("jobs"));
    var read = shared.get(bytes("c:later"));
    direct.set("c:later", "v");
    direct.rpush("jobs", "j");
    assertThat(read.get()).isEqualTo(bytes("v"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"lettuce3", "jedis2"})
  void aHitNeedsALoginAndTheRightToTheKey(String client) {
    StringRedisTemplate admin = connect(client, null, "admin");
    StringRedisTemplate app = connect(client, "app", "secret");
    StringRedisTemplate anonymous = connect(client, null, null);
    StringRedisTemplate guest = connect(client, "guest", "secret");
    for (int i = 0; i < 2; i++) {
      assertHits(() -> admin.opsForValue().get("c:secret"), null);
      assertThatThrownBy(() -> anonymous.opsForValue().get("c:secret"))
          .hasStackTraceContaining("NOAUTH");
      assertHits(() -> app.opsForValue().get("c:secret"), null);
      assertHits(() -> guest.opsForValue().get("c:public"), null);
      assertThatThrownBy(() -> guest.opsForValue().get("c:secret"))
          .hasStackTraceContaining("NOPERM");
    }
  }

  @Test
  void aDeletedUsersConnectionGetsNoHitsFromItsSuccessor() {
    direct.aclSetUser("temp", "on", ">old", "~*", "+@all");
    StringRedisTemplate former = connect("jedis2", "temp", "old");
    assertHits(() -> former.opsForValue().get("c:temp"), null);
    direct.aclDelUser("temp");
    direct.aclSetUser("temp", "on", ">new", "~*", "+@all");
    StringRedisTemplate successor = connect("jedis2", "temp", "new");
    assertHits(() -> successor.opsForValue().get("c:temp"), null);
    assertThatThrownBy(() -> former.opsForValue().get("c:temp"))
        .isInstanceOf(DataAccessException.class);
  }

  /** Lettuce's WATCH has its own connection, so the read after it may hit on the shared one. */
  @ParameterizedTest
  @ValueSource(strings = {"lettuce3", "jedis2"})
  void aReadAfterWatchSeesAWriteThatRanBeforeIt(String client) {
    StringRedisTemplate redis = connect(client, "app", "secret");
    String key = "c:watched" + client;
    direct.set(key, "0");
    try (RedisConnection connection = redis.getConnectionFactory().getConnection()) {
      long expected = 0;
      for (int round = 0; round < 50; round++) {
        for (int i = 0; i < 20; i++) {
          connection.stringCommands().get(bytes(key));
        }
        var rival = CompletableFuture.runAsync(() -> direct.incr(key));
        connection.watch(bytes(key));
        long seen = Long.parseLong(new String(connection.stringCommands().get(bytes(key)), UTF_8));
        connection.multi();
        connection.stringCommands().getSet(bytes(key), bytes(Long.toString(seen + 1)));
        List<Object> results = connection.exec();
        expected += results == null || results.isEmpty() ? 1 : 2;
        rival.join();
      }
      assertThat(direct.get(key)).isEqualTo(Long.toString(expected));
    }
  }

  @Test
  void aJedisConnectionThatOnlyHitsIsNotClosedAsIdle() throws Exception {
    StringRedisTemplate redis = connect("jedis2", "app", "secret");
    assertHits(() -> redis.opsForValue().get("c:busy"), null);
    direct.configSet("timeout", "3");
    try (var idle = new Socket(proxy.host(), proxy.port())) {
      assertHits(() -> redis.opsForValue().get("c:busy"), null);
      idle.getOutputStream().write(bytes("AUTH admin\r\n"));
      var closed = new FutureTask<>(idle.getInputStream()::readAllBytes);
      new Thread(closed).start();
      while (!closed.isDone()) {
        redis.opsForValue().get("c:busy");
        direct.ping();
      }
      assertThat(closed.get()).isEqualTo(bytes("+OK\r\n"));
      assertThat(redis.opsForValue().increment("c:busy")).isEqualTo(1);
    } finally {
      direct.configSet("timeout", "0");
    }
  }

  @Test
  void aRestartedContextHits() {
    StringRedisTemplate jedis = connect("jedis2", "app", "secret");
    context.stop();
    context.start();
    assertHits(() -> jedis.opsForValue().get("c:none"), null);
    assertHits(() -> context.getBean(StringRedisTemplate.class).opsForValue().get("c:none"), null);
  }
}
