package io.vigil.spring;

import io.vigil.embed.VigilNearCache;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.apache.commons.pool2.PooledObject;
import org.apache.commons.pool2.impl.DefaultPooledObject;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.SmartLifecycle;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import redis.clients.jedis.Connection;
import redis.clients.jedis.ConnectionFactory;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisFactory;
import redis.clients.jedis.JedisSocketFactory;
import redis.clients.jedis.util.Pool;

/**
 * Fills the pool of each Jedis factory of the {@link Endpoint} with {@link
 * NearCachedJedisConnection}s. A pool of another design stays as it is, and hits over loopback.
 */
@ConditionalOnClass({Jedis.class, PooledObject.class})
final class JedisPostProcessor implements BeanPostProcessor, SmartLifecycle {
  private final ObjectProvider<Endpoint> endpoint;
  private final Map<String, JedisConnectionFactory> factories = new ConcurrentHashMap<>();
  private volatile boolean running;

  JedisPostProcessor(ObjectProvider<Endpoint> endpoint) {
    this.endpoint = endpoint;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    Destination destination = Destination.of(bean);
    if (bean instanceof JedisConnectionFactory factory
        && endpoint.getObject().nearCache() != null
        && destination != null
        && destination.isAt(endpoint.getObject())) {
      factories.put(name, factory);
    }
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (factories.containsKey(name)) {
      adapt(factories.get(name));
    }
    return bean;
  }

  /** A factory makes a new pool whenever it starts, in an earlier phase. */
  @Override
  public void start() {
    factories.values().forEach(this::adapt);
    running = true;
  }

  @Override
  public void stop() {
    running = false;
  }

  @Override
  public boolean isRunning() {
    return running;
  }

  @Override
  public int getPhase() {
    return 1;
  }

  private void adapt(JedisConnectionFactory factory) {
    VigilNearCache cache = endpoint.getObject().nearCache();
    if (field(factory, "pool") instanceof Pool<?> pool) {
      adaptJedisPool(pool, cache);
    } else if (field(factory, "redisClient", "provider", "pool") instanceof Pool<?> pool) {
      adaptConnectionPool(pool, cache); // Since Spring Data Redis 4.1
    }
  }

  private static void adaptJedisPool(Pool<?> pool, VigilNearCache cache) {
    Object maker = pool.getFactory();
    if (maker.getClass() == JedisFactory.class
        && field(maker, "jedisSocketFactory") instanceof JedisSocketFactory sockets
        && field(maker, "clientConfig") instanceof JedisClientConfig config) {
      Object replacement =
          new JedisFactory(sockets, config) {
            @Override
            public PooledObject<Jedis> makeObject() {
              Jedis jedis = new Jedis(new NearCachedJedisConnection(cache, sockets, config));
              new DirectFieldAccessor(field(jedis, "commandObjects"))
                  .setPropertyValue("protocol", config.getRedisProtocol());
              return new DefaultPooledObject<>(jedis);
            }
          };
      new DirectFieldAccessor(pool).setPropertyValue("factory", replacement);
      renew(pool);
    }
  }

  private static void adaptConnectionPool(Pool<?> pool, VigilNearCache cache) {
    Object maker = pool.getFactory();
    Object builder = field(maker, "connectionBuilder");
    if (maker.getClass() == ConnectionFactory.class
        && field(maker, "objectMaker") instanceof Supplier
        && field(builder, "socketFactory") instanceof JedisSocketFactory sockets
        && builder.getClass().getEnclosingClass() == Connection.class
        && field(maker, "clientConfig") instanceof JedisClientConfig config
        && config.getAuthXManager() == null) {
      Supplier<Connection> connections =
          () -> new NearCachedJedisConnection(cache, sockets, config);
      new DirectFieldAccessor(maker).setPropertyValue("objectMaker", connections);
      renew(pool);
    }
  }

  private static void renew(Pool<?> pool) {
    int idle = pool.getNumIdle();
    pool.clear();
    pool.addObjects(Math.min(idle, pool.getMinIdle()));
  }

  /** Null if a field on the path is null, or missing in this version of the library. */
  private static Object field(Object owner, String... path) {
    Object value = owner;
    for (int i = 0; i < path.length && value != null; i++) {
      var fields = new DirectFieldAccessor(value);
      value = fields.isReadableProperty(path[i]) ? fields.getPropertyValue(path[i]) : null;
    }
    return value;
  }
}
