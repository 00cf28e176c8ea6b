import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisSentinelClient;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.csc.DefaultCache;
import redis.clients.jedis.csc.DefaultCacheable;
import redis.clients.jedis.exceptions.JedisException;

/**
 * An application of stale_reads.py. Its arguments are {@code proxy PORT} or {@code sentinel PORT}.
 * It stores each input line, or reads for an empty one, and prints the reply or "failed".
 */
public final class CachingClient {
  private static final String KEY = "hot:price";

  /** Otherwise Jedis caches only on Redis 7.4 or later. */
  private static final class AnyServerCache extends DefaultCache {
    AnyServerCache() {
      super(100, DefaultCacheable.INSTANCE);
    }

    @Override
    public boolean compatibilityMode() {
      return true;
    }
  }

  public static void main(String[] arguments) throws IOException {
    HostAndPort address = new HostAndPort("127.0.0.1", Integer.parseInt(arguments[1]));
    var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    try (UnifiedJedis client =
        arguments[0].equals("proxy")
            ? RedisClient.create(address)
            : RedisSentinelClient.builder()
                .masterName("m")
                .sentinels(Set.of(address))
                .clientConfig(DefaultJedisClientConfig.builder().resp3().build())
                .cache(new AnyServerCache())
                .build()) {
      for (String line; (line = input.readLine()) != null; ) {
        try {
          System.out.println(line.isEmpty() ? client.get(KEY) : client.set(KEY, line));
        } catch (JedisException e) {
          System.out.println("failed");
        }
      }
    }
  }
}
