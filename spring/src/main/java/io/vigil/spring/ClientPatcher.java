package io.vigil.spring;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.cache.interceptor.CacheAspectSupport;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Applies the libraries' adapters to the factories and cache managers of the {@link Endpoint}.
 * Boot's customizers would miss hand-written beans, and would affect those of other servers.
 */
final class ClientPatcher
    implements EarlyPostProcessor, SmartInitializingSingleton, SmartLifecycle, DisposableBean {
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
    CacheAdapter.guardAll(bean, this::endpoint);
    if (destination != null && destination.isAt(endpoint())) {
      if (bean instanceof LettuceConnectionFactory factory) {
        patch(factory, name);
      } else if (bean instanceof JedisConnectionFactory factory
          && factory.getUsePool()
          && endpoint().nearCache() != null) {
        adapters.put(name, new JedisAdapter(factory, endpoint().nearCache()));
      }
    }
    return bean;
  }

  /** Also for a factory that has not passed this post-processor, such as a template's own. */
  Adapter patch(LettuceConnectionFactory factory, String name) {
    int readers = VigilProperties.readConnections(context.getEnvironment());
    Adapter adapter = new LettuceAdapter(factory, endpoint(), readers);
    adapters.put(name, adapter);
    return adapter;
  }

  private Endpoint endpoint() {
    return context.getBean(Endpoint.class);
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    CacheAdapter.guardAll(bean, this::endpoint); // The product of a FactoryBean passes only here.
    if (adapters.containsKey(name)) {
      adapters.get(name).optimize();
    }
    return bean;
  }

  /** Finds the managers that were created early, or by a CachingConfigurer and not as a bean. */
  @Override
  public void afterSingletonsInstantiated() {
    var beans = context.getBeanFactory();
    for (String name : beans.getSingletonNames()) {
      Object bean = beans.getSingleton(name);
      if (bean instanceof CacheAspectSupport aspect) {
        bean = aspect.getCacheResolver();
      }
      CacheAdapter.guardAll(bean, this::endpoint);
    }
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
