package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilNearCache;
import java.io.InputStream;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.test.util.ReflectionTestUtils;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.DefaultJedisSocketFactory;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.util.RedisInputStream;

/** When a {@link NearCachedJedisConnection} answers a read by itself. */
@Timeout(60)
class JedisConnectionTest {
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
  void onlyAConnectionInItsInitialStateHits() {
    Consumer<Jedis> unwatched = client -> client.sendCommand(Protocol.Command.UNWATCH);
    Consumer<Jedis> watching = client -> client.sendCommand(Protocol.Command.WATCH, "c:k");
    while (!hitsAfter(watching.andThen(unwatched).andThen(client -> client.select(0)))) {
      assertThat(Thread.interrupted()).as("timed out before the cache had a lease").isFalse();
    }
    assertThat(hitsAfter(watching)).isFalse();
    assertThat(hitsAfter(client -> client.select(1))).isFalse();
    assertThat(hitsAfter(client -> client.sendCommand(Protocol.Command.MULTI))).isFalse();
    assertThat(hitsAfter(client -> client.sendCommand(Protocol.Command.HELLO))).isFalse();
    assertThat(hitsAfter(client -> client.getConnection().sendCommand(Protocol.Command.PING)))
        .isFalse();
  }

  @Test
  void aConnectionThatRunsOutOfMemoryLeavesItsPool() {
    assertThat(hits(jedis)).isFalse();
    assertThat(jedis.isBroken()).isTrue();
  }
}
