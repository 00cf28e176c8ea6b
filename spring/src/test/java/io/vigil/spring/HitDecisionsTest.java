package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lettuce.core.api.async.RedisAsyncCommands;
import io.lettuce.core.resource.ClientResources;
import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilNearCache;
import java.io.InputStream;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.test.util.ReflectionTestUtils;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.DefaultJedisSocketFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.util.RedisInputStream;

/** When Jedis and Lettuce answer a read from the near cache, on the caller's thread. */
@Timeout(60)
class HitDecisionsTest {
  private static final byte[] KEY = {'c', ':', 'l'};

  @AutoClose("shutdown")
  private static final ClientResources RESOURCES = ClientResources.create();

  @AutoClose
  private static final VigilGroup GROUP =
      VigilGroup.builder().selfManaged().set("vigil-group-near-cache", "c:").start();

  @AutoClose private final Jedis jedis = connect();

  private static Jedis connect() {
    VigilNearCache cache = GROUP.proxy().nearCache();
    var config = DefaultJedisClientConfig.builder().timeoutMillis(60_000).build();
    var sockets = new DefaultJedisSocketFactory(HostAndPort.from(GROUP.proxy().address()), config);
    return new Jedis(new NearCachedJedisConnection(cache, sockets, config));
  }

  /** Whether a read does without the socket. If not, the connection runs out of memory. */
  private static boolean hits(Jedis client) {
    var failing =
        new RedisInputStream(InputStream.nullInputStream()) {
          @Override
          public byte readByte() {
            throw new OutOfMemoryError();
          }
        };
    ReflectionTestUtils.setField(client.getConnection(), "inputStream", failing);
    try {
      client.get("c:k");
      return true;
    } catch (OutOfMemoryError expected) {
      return false;
    }
  }

  private static boolean hitsAfter(Consumer<Jedis> change) {
    try (Jedis client = connect()) {
      for (int i = 0; i < 10; i++) {
        client.get("c:k");
      }
      change.accept(client);
      return hits(client);
    }
  }

  @Test
  void onlyAJedisConnectionInItsInitialStateHits() {
    Consumer<Jedis> unwatched = client -> client.sendCommand(Protocol.Command.UNWATCH);
    Consumer<Jedis> watching = client -> client.sendCommand(Protocol.Command.WATCH, "c:k");
    while (!hitsAfter(watching.andThen(unwatched).andThen(client -> client.select(0)))) {
      assertThat(Thread.interrupted()).as("timed out before the cache had a lease").isFalse();
    }
    assertThat(hitsAfter(watching)).isFalse();
    assertThat(hitsAfter(watching.andThen(HitDecisionsTest::execWithoutMulti))).isFalse();
    assertThat(hitsAfter(client -> client.select(1))).isFalse();
    assertThat(hitsAfter(client -> client.sendCommand(Protocol.Command.MULTI))).isFalse();
    assertThat(hitsAfter(client -> client.sendCommand(Protocol.Command.HELLO))).isFalse();
    assertThat(hitsAfter(client -> client.getConnection().sendCommand(Protocol.Command.PING)))
        .isFalse();
  }

  @Test
  void aJedisConnectionThatRunsOutOfMemoryLeavesItsPool() {
    assertThat(hits(jedis)).isFalse();
    assertThat(jedis.isBroken()).isTrue();
  }

  @Test
  void theServerKnowsEachReadAndCallsNoneAWrite() {
    assertThat(jedis.commandInfo(Replay.READS.toArray(String[]::new)).values())
        .hasSameSizeAs(Replay.READS)
        .allSatisfy(command -> assertThat(command.getFlags()).doesNotContain("write"));
  }

  private static void execWithoutMulti(Jedis client) {
    assertThatThrownBy(() -> client.sendCommand(Protocol.Command.EXEC))
        .hasMessageContaining("MULTI");
  }

  private static LettuceConnectionFactory lettuce(int database) {
    var server = new RedisStandaloneConfiguration(GROUP.proxy().host(), GROUP.proxy().port());
    server.setDatabase(database);
    var options = LettuceClientConfiguration.builder().clientResources(RESOURCES).build();
    var factory = new LettuceConnectionFactory(server, options);
    var settings = new RedisSettings(null, null, database, null, null);
    var adapter = new LettuceAdapter(factory, Endpoint.of(GROUP.proxy(), settings, null), 0);
    factory.start();
    adapter.optimize();
    return factory;
  }

  /** Reads the database's number until the cache has it. */
  @SuppressWarnings("unchecked")
  private static RedisAsyncCommands<byte[], byte[]> warm(LettuceConnectionFactory factory)
      throws Exception {
    var commands =
        (RedisAsyncCommands<byte[], byte[]>) factory.getConnection().getNativeConnection();
    byte[] value = {(byte) factory.getDatabase()};
    long hits = GROUP.proxy().nearCache().statistics().hits();
    while (GROUP.proxy().nearCache().statistics().hits() < hits + 5) {
      assertThat(commands.get(KEY).get()).isEqualTo(value);
    }
    return commands;
  }

  @Test
  void aHitOfLettuceIsFromItsDatabaseAndFollowsItsThreadsCommands() throws Exception {
    for (byte database : new byte[] {3, 0}) {
      jedis.select(database);
      jedis.set(KEY, new byte[] {database});
    }
    List<LettuceConnectionFactory> factories = List.of(lettuce(0), lettuce(3));
    try {
      var commands = warm(factories.get(0));
      warm(factories.get(1));
      commands.blpop(0, new byte[] {'q'});
      var read = commands.get(KEY);
      jedis.set(KEY, new byte[] {9});
      jedis.rpush("q", "job");
      assertThat(read.get()).containsExactly(9);
    } finally {
      factories.forEach(LettuceConnectionFactory::destroy);
    }
  }
}
