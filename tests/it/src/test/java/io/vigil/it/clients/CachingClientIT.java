package io.vigil.it.clients;

import static io.vigil.it.Await.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.RedisURI;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.CacheFrontend;
import io.lettuce.core.support.caching.ClientSideCaching;
import io.vigil.it.Await;
import io.vigil.it.DataNode;
import io.vigil.it.Resp;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.csc.DefaultCache;
import redis.clients.jedis.csc.DefaultCacheable;

/** Clients that keep copies of values and are told when these are out of date. */
@Tag("extended")
class CachingClientIT {

  @TempDir Path directory;
  private DataNode node;

  @BeforeEach
  void start() throws Exception {
    node = DataNode.ours(directory, "--save", "");
  }

  @AfterEach
  void stop() {
    node.close();
  }

  /** Jedis asks for Redis 7.4 unless its cache says that an older one will do. */
  private static final class AnyVersionCache extends DefaultCache {
    AnyVersionCache() {
      super(100, DefaultCacheable.INSTANCE);
    }

    @Override
    public boolean compatibilityMode() {
      return true;
    }
  }

  @Test
  void jedisDropsWhatHasChanged() throws Exception {
    Resp.ask(node.port(), "SET", "name", "old");
    try (RedisClient client =
        RedisClient.builder()
            .hostAndPort(new HostAndPort("127.0.0.1", node.port()))
            .clientConfig(
                DefaultJedisClientConfig.builder()
                    .timeoutMillis(Await.PATIENCE_MS)
                    .protocol(RedisProtocol.RESP3)
                    .build())
            .cache(new AnyVersionCache())
            .build()) {
      assertThat(client.get("name")).isEqualTo("old");
      assertThat(client.get("name")).isEqualTo("old");
      assertThat(client.getCache().getStats().getHitCount()).isEqualTo(1);
      assertThat(Resp.info(node.port(), "tracking_total_keys")).isEqualTo("1");
      Resp.ask(node.port(), "SET", "name", "new");
      Await.until("the new value", PATIENCE, () -> "new".equals(client.get("name")));
      Resp.ask(node.port(), "FLUSHALL");
      Await.until("no value", PATIENCE, () -> client.get("name") == null);
    }
  }

  @Test
  void lettuceDropsWhatHasChanged() throws Exception {
    Map<String, String> copies = new ConcurrentHashMap<>();
    Resp.ask(node.port(), "SET", "name", "old");
    try (io.lettuce.core.RedisClient client =
            io.lettuce.core.RedisClient.create(RedisURI.create("127.0.0.1", node.port()));
        StatefulRedisConnection<String, String> connection = client.connect();
        CacheFrontend<String, String> cache =
            ClientSideCaching.enable(
                CacheAccessor.forMap(copies), connection, TrackingArgs.Builder.enabled())) {
      assertThat(cache.get("name")).isEqualTo("old");
      assertThat(copies).containsEntry("name", "old");
      Resp.ask(node.port(), "SET", "name", "new");
      Await.until("the copy is dropped", PATIENCE, () -> !copies.containsKey("name"));
      assertThat(cache.get("name")).isEqualTo("new");
      Resp.ask(node.port(), "PEXPIRE", "name", "1");
      Await.until("the copy is dropped", PATIENCE, () -> !copies.containsKey("name"));
    }
  }
}
