package io.vigil.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilProxy;
import io.vigil.embed.VigilServer;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Logger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.redisson.api.RBlockingQueue;
import org.redisson.api.RTopic;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.dao.DataAccessException;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.stream.ByteRecord;
import org.springframework.data.redis.connection.stream.Consumer;
import org.springframework.data.redis.connection.stream.ReadOffset;
import org.springframework.data.redis.connection.stream.StreamOffset;
import org.springframework.data.redis.connection.stream.StreamReadOptions;
import org.springframework.data.redis.core.ReactiveStringRedisTemplate;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.core.script.RedisScript;
import org.springframework.test.util.ReflectionTestUtils;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.StreamEntryID;
import redis.clients.jedis.args.ClientType;
import redis.clients.jedis.params.ClientKillParams;

@Tag("extended")
@Timeout(120)
class ReplayTest {
  @AutoClose
  private final VigilServer server = VigilServer.builder().set("vigil-redis-version", "8").start();

  @AutoClose private final Jedis direct = new Jedis(server.host(), server.port(), 60_000);
  @AutoClose private final ReplyDropper network = new ReplyDropper(server.port());
  private final Logger logger = Logger.getLogger("io.vigil");

  ReplayTest() throws IOException {}

  @AfterEach
  void stopRecording() {
    logger.setFilter(null);
  }

  private ApplicationContextRunner application(String client, Duration timeout) {
    RedisSettings settings = new RedisSettings(null, null, 0, timeout, null);
    return new ApplicationContextRunner()
        .withUserConfiguration(ClientConfiguration.class, Application.class)
        .withPropertyValues(StarterTest.choose(client))
        .withBean(
            Endpoint.class,
            () -> new Endpoint(server.host(), network.port(), settings, null, null, List::of));
  }

  private void assertFailsAndRunsOnce(
      StringRedisTemplate redis, long closeAfterMs, Runnable increment) {
    direct.set("n", "7000");
    network.drop(":7001", closeAfterMs);
    assertThatThrownBy(increment::run).isInstanceOf(RuntimeException.class);
    assertThat(redis.opsForValue().get("n")).isEqualTo("7001");
  }

  /** The second column is when the connection closes: at once, or after the client's timeout. */
  @ParameterizedTest
  @CsvSource({"lettuce, 0", "jedis, 0", "redisson, 0", "lettuce, 3500", "redisson, 3500"})
  void aWriteWhoseReplyIsLostFailsAndRunsOnce(String client, long closeAfterMs) {
    RedisScript<Long> script = RedisScript.of("return redis.call('incr', KEYS[1])", Long.class);
    RedisCallback<Object> batch =
        connection -> {
          connection.stringCommands().get(new byte[] {'m'});
          return connection.stringCommands().incr(new byte[] {'n'});
        };
    application(client, closeAfterMs == 0 ? null : Duration.ofSeconds(3))
        .run(
            context -> {
              var redis = context.getBean(StringRedisTemplate.class);
              assertFailsAndRunsOnce(redis, closeAfterMs, () -> redis.opsForValue().increment("n"));
              assertFailsAndRunsOnce(
                  redis, closeAfterMs, () -> redis.execute(script, List.of("n")));
              assertFailsAndRunsOnce(redis, closeAfterMs, () -> redis.executePipelined(batch));
              if (!client.equals("jedis")) {
                var reactive = context.getBean(ReactiveStringRedisTemplate.class).opsForValue();
                assertFailsAndRunsOnce(redis, closeAfterMs, () -> reactive.increment("n").block());
              }
            });
  }

  @ParameterizedTest
  @CsvSource({"lettuce, false", "lettuce, true", "redisson, false", "redisson, true"})
  void readsAndListenersOutlastACloseAndAPopIsNotRepeated(String client, boolean resets) {
    network.setResets(resets);
    application(client, null)
        .run(
            context -> {
              var redis = context.getBean(StringRedisTemplate.class);
              direct.set("drink", "coffee");
              network.drop("coffee", 0);
              assertThat(redis.opsForValue().get("drink")).isEqualTo("coffee");
              assertThat(network.hasDropped()).isTrue();

              direct.rpush("jobs", "first", "second");
              network.drop("first", 0);
              assertThatThrownBy(() -> redis.opsForList().leftPop("jobs", Duration.ofSeconds(50)))
                  .hasStackTraceContaining("INDOUBT");
              assertThat(direct.llen("jobs")).isOne();

              direct.xgroupCreate("s", "g", StreamEntryID.XGROUP_LAST_ENTRY, true);
              direct.xadd("s", StreamEntryID.NEW_ENTRY, Map.of("f", "lost"));
              direct.xadd("s", StreamEntryID.NEW_ENTRY, Map.of("f", "next"));
              network.drop("lost", 0);
              // As a listener container reads, without the template's tolerance of null.
              @SuppressWarnings("unchecked")
              RedisCallback<List<ByteRecord>> poll =
                  connection ->
                      connection
                          .streamCommands()
                          .xReadGroup(
                              Consumer.from("g", "c"),
                              StreamReadOptions.empty().count(1).block(Duration.ofSeconds(50)),
                              StreamOffset.create(new byte[] {'s'}, ReadOffset.lastConsumed()));
              List<ByteRecord> entries = redis.execute(poll);
              assertThat(entries).isEmpty();
              assertThat(direct.xpending("s", "g").getTotal()).isOne();
            });
  }

  /** Redisson gives up a poll that is 3 s late, and closes its connection only afterwards. */
  @Test
  void aWorkerOfRedissonOutlastsALatePollWithAWarning() {
    var warning = new CompletableFuture<String>();
    logger.setFilter(
        entry -> !entry.getMessage().contains("given up") || warning.complete(entry.getMessage()));
    application("redisson", null)
        .run(
            context -> {
              RBlockingQueue<String> jobs =
                  context.getBean(RedissonClient.class).getBlockingQueue("q", StringCodec.INSTANCE);
              direct.rpush("q", "first", "second");
              network.drop("first", 60_000);
              var next =
                  jobs.pollAsync(1, TimeUnit.SECONDS)
                      .thenCompose(none -> jobs.pollAsync(50, TimeUnit.SECONDS));
              assertThat(next.toCompletableFuture().get()).isEqualTo("second");
              assertThat(warning.get()).contains("waiting for the reply to BLPOP");
            });
  }

  /** A dying proxy may still accept a connection, and then reset it. */
  @ParameterizedTest
  @EnumSource(names = {"NORMAL", "PUBSUB"})
  void redissonReconnectsAfterACloseDuringItsHandshake(ClientType type) {
    application("redisson", Duration.ofMinutes(10))
        .run(
            context -> {
              var messages = new LinkedBlockingQueue<String>();
              RTopic topic = context.getBean(RedissonClient.class).getTopic("t");
              topic.addListener(String.class, (channel, message) -> messages.add(message));
              long connected = direct.clientList(type).lines().count();
              network.drop("PONG", 0);
              direct.clientKill(ClientKillParams.clientKillParams().type(type));
              while (direct.clientList(type).lines().count() < connected || !network.hasDropped()) {
                Thread.sleep(10);
              }
              assertThat(topic.publish("news")).isOne();
              assertThat(messages.take()).isEqualTo("news");
            });
  }

  @Test
  void aRefusedHandshakeOfRedissonKeepsItsReason() {
    direct.configSet("requirepass", "secret");
    application("redisson", null)
        .run(context -> assertThat(context).getFailure().hasStackTraceContaining("NOAUTH"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aHandWrittenFactoryIsGuardedUnlessItIsForAnotherServer(boolean hasOptions) {
    var address = new RedisStandaloneConfiguration(server.host(), network.port());
    var options =
        LettuceClientConfiguration.builder().clientOptions(ClientOptions.create()).build();
    var own =
        hasOptions
            ? new LettuceConnectionFactory(address, options)
            : new LettuceConnectionFactory(address);
    var other = new LettuceConnectionFactory(server.host(), server.port());
    application("lettuce", null)
        .withBean("own", LettuceConnectionFactory.class, () -> own, bean -> bean.setPrimary(true))
        .withBean("other", LettuceConnectionFactory.class, () -> other)
        .run(
            context -> {
              var redis = context.getBean(StringRedisTemplate.class);
              assertFailsAndRunsOnce(redis, 0, () -> redis.opsForValue().increment("n"));
              assertThat(other.getClientConfiguration().getClientResources()).isEmpty();
            });
  }

  @Test
  void aTransactionOfLettuceRunsOnceOrNotAtAll() {
    application("lettuce", null)
        .run(
            context -> {
              var factory = context.getBean(LettuceConnectionFactory.class);
              var commands = ((RedisClient) factory.getNativeClient()).connect().async();
              network.drop("QUEUED", 0);
              commands.multi().get();
              assertThatThrownBy(commands.incr("n")::get).hasMessageContaining("INDOUBT");
              commands.incr("n");
              assertThatThrownBy(commands.exec()::get).hasMessageContaining("without MULTI");
              assertThat(direct.get("n")).isNull();

              assertFailsAndRunsOnce(
                  context.getBean(StringRedisTemplate.class),
                  0,
                  () -> {
                    commands.multi();
                    commands.incr("n");
                    commands.exec().toCompletableFuture().join();
                  });
            });
  }

  /** The connection closes at that reply, or else between two commands. */
  @ParameterizedTest
  @CsvSource({"QUEUED, 7002", ":7004, 7004", ", 7002"})
  void aTransactionOfRedissonRunsOnceOrNotAtAll(String lostReply, String stored) {
    var others = ClientKillParams.clientKillParams().type(ClientType.NORMAL);
    Runnable between = lostReply == null ? () -> direct.clientKill(others) : () -> {};
    application("redisson", null)
        .run(
            context -> {
              var redis = context.getBean(StringRedisTemplate.class);
              direct.set("n", "7000");
              incrementTwice(redis, () -> {});
              network.drop(lostReply, 0);
              assertFailsPromptly(() -> incrementTwice(redis, between));
              assertThat(direct.get("n")).isEqualTo(stored);
            });
  }

  /** The connections close after WATCH, and a read waits until the client has reconnected. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aTransactionOfLettuceFailsOnceItsWatchIsLost(boolean pipelined) {
    application("lettuce", null)
        .run(
            context -> {
              var redis = context.getBean(StringRedisTemplate.class);
              direct.set("n", "7000");
              assertThatThrownBy(() -> checkAndSet(redis, pipelined, this::closeAndChange))
                  .hasStackTraceContaining(Replay.DISCARDED);
              assertThat(direct.get("n")).isEqualTo("other");

              checkAndSet(redis, pipelined, () -> {});
              assertThat(direct.get("n")).isEqualTo("other+");
            });
  }

  /** The connection closes at the reply to WATCH, after its EXEC, and after an UNWATCH. */
  @Test
  void aCloseOutsideOfAWatchFailsNoTransactionOfLettuce() {
    application("lettuce", null)
        .run(
            context -> {
              var factory = context.getBean(LettuceConnectionFactory.class);
              var commands = ((RedisClient) factory.getNativeClient()).connect().sync();
              Runnable increment =
                  () -> {
                    commands.multi();
                    commands.incr("n");
                    assertThat(commands.exec()).hasSize(1);
                  };
              network.drop("OK", 0);
              commands.watch("n");
              increment.run();

              network.drop("closed", 0);
              commands.echo("closed");
              increment.run();

              commands.watch("n");
              commands.unwatch();
              network.drop("closed", 0);
              commands.echo("closed");
              increment.run();
              assertThat(direct.get("n")).isEqualTo("3");
            });
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRefusedTransactionOfLettuceLeavesNoWatchBehind(boolean discards) {
    application("lettuce", null)
        .run(
            context -> {
              var factory = context.getBean(LettuceConnectionFactory.class);
              var commands = ((RedisClient) factory.getNativeClient()).connect().sync();
              commands.watch("first");
              network.drop("closed", 0);
              commands.echo("closed");
              commands.watch("second");
              commands.multi();
              commands.incr("n");
              if (discards) {
                assertThat(commands.discard()).isEqualTo("OK");
              } else {
                assertThatThrownBy(commands::exec).hasMessageContaining(Replay.DISCARDED);
              }
              commands.ping();
              direct.set("second", "changed");
              commands.multi();
              commands.incr("n");
              assertThat(commands.exec()).containsExactly(1L);
            });
  }

  private void closeAndChange() {
    direct.clientKill(ClientKillParams.clientKillParams().type(ClientType.NORMAL));
    direct.set("n", "other");
  }

  private static void checkAndSet(StringRedisTemplate redis, boolean pipelined, Runnable between) {
    byte[] key = {'n'};
    RedisCallback<Object> transaction =
        connection -> {
          connection.watch(key);
          String value = new String(connection.stringCommands().get(key), UTF_8);
          between.run();
          connection.stringCommands().get(key);
          if (pipelined) {
            connection.openPipeline();
          }
          connection.multi();
          connection.stringCommands().set(key, (value + "+").getBytes(UTF_8));
          connection.exec();
          return pipelined ? connection.closePipeline() : null;
        };
    redis.execute(transaction);
  }

  private static void incrementTwice(StringRedisTemplate redis, Runnable between) {
    RedisCallback<Object> transaction =
        connection -> {
          connection.multi();
          connection.stringCommands().incr(new byte[] {'n'});
          between.run();
          connection.stringCommands().incr(new byte[] {'n'});
          return connection.exec();
        };
    redis.execute(transaction);
  }

  /** Within half of the clients' own timeout. */
  private static void assertFailsPromptly(Runnable call) {
    assertThatThrownBy(() -> CompletableFuture.runAsync(call).get(30, TimeUnit.SECONDS))
        .isInstanceOf(ExecutionException.class);
  }

  private static void crashProxy(ApplicationContext context) {
    Object supervisor =
        ReflectionTestUtils.getField(context.getBean(VigilProxy.class), "supervisor");
    ReflectionTestUtils.invokeMethod(ReflectionTestUtils.getField(supervisor, "life"), "kill");
  }

  @ParameterizedTest
  @ValueSource(strings = {"lettuce", "jedis", "redisson"})
  void aSetTimeoutHoldsEvenAfterTheProxyRestarts(String client) throws Exception {
    try (VigilGroup group = VigilGroup.builder().selfManaged().start();
        var context =
            StarterTest.start(
                StarterTest.choose(client),
                "vigil.nodes=" + String.join(",", group.sentinelAddresses()),
                "vigil.client-timeout=2s")) {
      var redis = context.getBean(StringRedisTemplate.class);
      var values = redis.opsForValue();
      values.increment("n");
      group.servers().forEach(VigilServer::kill);
      assertFailsPromptly(() -> incrementTwice(redis, () -> {}));
      for (int i = 0; i < 4; i++) {
        if (i == 2) {
          crashProxy(context);
        }
        var call = CompletableFuture.runAsync(() -> values.increment("n"));
        // Half of the clients' own timeout.
        assertThatThrownBy(() -> call.get(30, TimeUnit.SECONDS))
            .hasCauseInstanceOf(DataAccessException.class);
      }
      group.heal(Duration.ofMinutes(1));
      context.getBean(VigilProxy.class).awaitPrimaries(Duration.ofMinutes(1));
      assertThat(values.increment("n")).isEqualTo(2);
    }
  }
}
