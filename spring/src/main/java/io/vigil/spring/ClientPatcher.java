package io.vigil.spring;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Applies the libraries' adapters to the factories and cache managers of the {@link Endpoint}.
 * Boot's customizers would miss hand-written beans, and would affect those of other servers.
 */
final class ClientPatcher implements EarlyPostProcessor, SmartLifecycle, DisposableBean {
  /** The patches of one connection factory. */
  interface Adapter {
    /** Runs after each start of the factory, which replaces its connections. */
    void optimize();

    default void close() {}
  }

  private final ConfigurableApplicationContext context;
  private final Map<String, Adapter> adapters = new ConcurrentHashMap<>();
  private volatile boolean running;

  ClientPatcher(ConfigurableApplicationContext context) {
    this.context = context;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    Destination destination = Destination.of(bean);
    for (RedisCacheManager manager : CacheAdapter.managers(bean)) {
      boolean handWritten = new Wiring(context.getBeanFactory()).isHandWritten(name);
      CacheAdapter.guard(manager, name, handWritten, endpoint());
    }
    if (destination != null && destination.isAt(endpoint())) {
      if (bean instanceof LettuceConnectionFactory factory) {
        int readers = VigilProperties.readConnections(context.getEnvironment());
        adapters.put(name, new LettuceAdapter(factory, endpoint(), readers));
      } else if (bean instanceof JedisConnectionFactory factory
          && factory.getUsePool()
          && endpoint().nearCache() != null) {
        adapters.put(name, new JedisAdapter(factory, endpoint().nearCache()));
      }
    }
    return bean;
  }

  private Endpoint endpoint() {
    return context.getBean(Endpoint.class);
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (adapters.containsKey(name)) {
      adapters.get(name).optimize();
    }
    return bean;
  }

  @Override
  public void start() {
    adapters.values().forEach(Adapter::optimize);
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

  /** The factories start in phase 0. */
  @Override
  public int getPhase() {
    return 1;
  }

  @Override
  public void destroy() {
    adapters.values().forEach(Adapter::close);
  }
}
