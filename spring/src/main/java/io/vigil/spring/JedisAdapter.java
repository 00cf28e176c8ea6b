package io.vigil.spring;

import io.vigil.embed.VigilNearCache;
import java.util.function.Supplier;
import org.apache.commons.pool2.PooledObject;
import org.apache.commons.pool2.impl.DefaultPooledObject;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import redis.clients.jedis.Connection;
import redis.clients.jedis.ConnectionFactory;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisFactory;
import redis.clients.jedis.JedisSocketFactory;
import redis.clients.jedis.util.Pool;

/**
 * Fills a Jedis factory's pool with {@link NearCachedJedisConnection}s. A pool with a custom
 * factory stays as it is, and hits over loopback.
 */
final class JedisAdapter implements ClientPatcher.Adapter {
  private static final String CONNECTION =
      """
      org.springframework.data.redis.connection.jedis.JedisConnectionFactory pool
      redis.clients.jedis.Connection getRedisProtocol() readProtocolWithCheckingBroken() setBroken()
      """;
  private static final String JEDIS_POOL =
      """
      redis.clients.jedis.JedisFactory jedisSocketFactory clientConfig
      redis.clients.jedis.Jedis commandObjects
      redis.clients.jedis.CommandObjects protocol
      org.apache.commons.pool2.impl.GenericObjectPool factory
      """;

  /** Since Spring Data Redis 4.1 */
  private static final String CONNECTION_POOL =
      """
      redis.clients.jedis.ConnectionFactory connectionBuilder objectMaker clientConfig
      redis.clients.jedis.Connection$Builder socketFactory
      redis.clients.jedis.JedisClientConfig getAuthXManager()
      """;

  private final JedisConnectionFactory factory;
  private final VigilNearCache cache;
  private boolean allowed = true;

  JedisAdapter(JedisConnectionFactory factory, VigilNearCache cache) {
    this.factory = factory;
    this.cache = cache;
  }

  @Override
  public void optimize() {
    if (Internals.get(factory, "redisClient", "provider", "pool") instanceof Pool<?> pool) {
      if (allows(CONNECTION_POOL)) {
        adaptConnectionPool(pool);
      }
    } else if (allows(JEDIS_POOL) && Internals.get(factory, "pool") instanceof Pool<?> pool) {
      adaptJedisPool(pool);
    }
  }

  private boolean allows(String pool) {
    allowed = allowed && Internals.allow("Jedis's in-thread cache hits", CONNECTION + pool);
    return allowed;
  }

  private void adaptJedisPool(Pool<?> pool) {
    Object maker = pool.getFactory();
    if (maker.getClass() == JedisFactory.class
        && Internals.get(maker, "jedisSocketFactory") instanceof JedisSocketFactory sockets
        && Internals.get(maker, "clientConfig") instanceof JedisClientConfig config) {
      Object replacement =
          new JedisFactory(sockets, config) {
            @Override
            public PooledObject<Jedis> makeObject() {
              Jedis jedis = new Jedis(new NearCachedJedisConnection(cache, sockets, config));
              Object commands = Internals.get(jedis, "commandObjects");
              Internals.set(commands, "protocol", config.getRedisProtocol());
              return new DefaultPooledObject<>(jedis);
            }
          };
      Internals.set(pool, "factory", replacement);
      renew(pool);
    }
  }

  private void adaptConnectionPool(Pool<?> pool) {
    Object maker = pool.getFactory();
    Object builder = Internals.get(maker, "connectionBuilder");
    if (maker.getClass() == ConnectionFactory.class
        && Internals.get(maker, "objectMaker") instanceof Supplier
        && Internals.get(builder, "socketFactory") instanceof JedisSocketFactory sockets
        && builder.getClass().getEnclosingClass() == Connection.class
        && Internals.get(maker, "clientConfig") instanceof JedisClientConfig config
        && config.getAuthXManager() == null) {
      Supplier<Connection> connections =
          () -> new NearCachedJedisConnection(cache, sockets, config);
      Internals.set(maker, "objectMaker", connections);
      renew(pool);
    }
  }

  private static void renew(Pool<?> pool) {
    int idle = pool.getNumIdle();
    pool.clear();
    pool.addObjects(Math.min(idle, pool.getMinIdle()));
  }
}
