package io.vigil.spring;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.StatefulRedisConnectionImpl;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import io.vigil.embed.VigilNearCache;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.ReentrantLock;
import org.springframework.aop.AfterReturningAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.DirectFieldAccessor;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.context.SmartLifecycle;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettucePoolingClientConfiguration;
import org.springframework.util.ReflectionUtils;

/**
 * Gives each Lettuce factory of the {@link Endpoint} a {@link LettuceReplayGuard}, a {@link
 * ReadSplitter} and a short reconnect delay. Boot's customizers would miss hand-written factories,
 * could be overridden, and would affect the factories of other servers.
 */
@ConditionalOnClass(ClientResources.class)
final class LettucePostProcessor implements EarlyPostProcessor, SmartLifecycle, DisposableBean {
  private final ObjectProvider<Endpoint> endpoint;

  /** For the factories that have none, by bean name. */
  private final Map<String, ClientResources> ownResources = new ConcurrentHashMap<>();

  private final Map<String, LettuceConnectionFactory> factories = new ConcurrentHashMap<>();
  private volatile boolean running;

  LettucePostProcessor(ObjectProvider<Endpoint> endpoint) {
    this.endpoint = endpoint;
  }

  @Override
  public Object postProcessBeforeInitialization(Object bean, String name) {
    Destination destination = Destination.of(bean);
    if (bean instanceof LettuceConnectionFactory factory
        && destination != null
        && destination.isAt(endpoint.getObject())) {
      ClientResources resources =
          factory
              .getClientConfiguration()
              .getClientResources()
              .orElseGet(() -> ownResources.computeIfAbsent(name, any -> ClientResources.create()));
      replaceResources(factory, guarded(resources));
      factories.put(name, factory);
      if (factory.isRunning()) { // Its @Bean method has started it.
        factory.stop();
        factory.start();
      }
    }
    return bean;
  }

  @Override
  public Object postProcessAfterInitialization(Object bean, String name) {
    if (factories.containsKey(name)) {
      splitReads(factories.get(name));
    }
    return bean;
  }

  /** A factory makes a new connection provider whenever it starts, in an earlier phase. */
  @Override
  public void start() {
    factories.values().forEach(this::splitReads);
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

  private void splitReads(LettuceConnectionFactory factory) {
    var fields = new DirectFieldAccessor(factory);
    Object provider = fields.getPropertyValue("connectionProvider");
    if (!factory.isRunning()
        || AopUtils.isAopProxy(provider)
        || !(factory.getNativeClient() instanceof RedisClient client)) {
      return;
    }
    // A provider of credentials does not tell which user a connection has logged in as.
    VigilNearCache cache =
        factory.getClientConfiguration().getRedisCredentialsProviderFactory().isEmpty()
            ? endpoint.getObject().nearCache()
            : null;
    ProxyFactory view = new ProxyFactory(provider);
    view.addAdvice(
        (AfterReturningAdvice)
            (result, method, arguments, target) ->
                splitReads(result, client, isOpeningShared(factory) ? cache : null));
    fields.setPropertyValue("connectionProvider", view.getProxy());
    Object shared = fields.getPropertyValue("connection"); // Not null after an eager start.
    if (shared != null) {
      splitReads(new DirectFieldAccessor(shared).getPropertyValue("connection"), client, cache);
    }
  }

  /** Only the shared connection is opened under the factory's lock. It carries no pipelines. */
  private static boolean isOpeningShared(LettuceConnectionFactory factory) {
    return new DirectFieldAccessor(factory).getPropertyValue("lock") instanceof ReentrantLock lock
        && lock.isHeldByCurrentThread();
  }

  private void splitReads(Object provided, RedisClient client, VigilNearCache cache) {
    if (provided instanceof StatefulRedisConnectionImpl<?, ?> connection
        && connection.getClass() == StatefulRedisConnectionImpl.class
        && !(connection.getChannelWriter() instanceof ReadSplitter)) {
      var readers = new ReadConnections(() -> (RedisChannelHandler<?, ?>) client.connect());
      var hits = cache == null ? null : new LettuceNearCache(cache, connection);
      new DirectFieldAccessor(connection)
          .setPropertyValue(
              "channelWriter", new ReadSplitter(connection.getChannelWriter(), readers, hits));
    }
  }

  static boolean guards(LettuceConnectionFactory factory) {
    ClientResources resources = factory.getClientResources();
    return resources != null && resources.nettyCustomizer() instanceof LettuceReplayGuard;
  }

  /** A view, because {@code mutate()} would make a second owner of the threads. */
  private ClientResources guarded(ClientResources resources) {
    boolean hasClientTimeout = endpoint.getObject().clientTimeout() != null;
    return overriding(
        ClientResources.class,
        resources,
        Map.of(
            "nettyCustomizer",
            new LettuceReplayGuard(resources.nettyCustomizer(), hasClientTimeout),
            "reconnectDelay",
            Delay.constant(Replay.RECONNECT_DELAY)));
  }

  @SuppressWarnings("deprecation")
  private static void replaceResources(
      LettuceConnectionFactory factory, ClientResources resources) {
    LettuceClientConfiguration configuration = factory.getClientConfiguration();
    if (configuration.getClass().getEnclosingClass() == LettuceConnectionFactory.class) {
      factory.setClientResources(resources); // Only the factory's own configuration is mutable.
      return;
    }
    Class<?> type =
        configuration instanceof LettucePoolingClientConfiguration
            ? LettucePoolingClientConfiguration.class
            : LettuceClientConfiguration.class;
    new DirectFieldAccessor(factory)
        .setPropertyValue(
            "clientConfiguration",
            overriding(
                type,
                configuration,
                Map.of(
                    "getClientResources",
                    Optional.of(resources),
                    "getCommandTimeout",
                    configuration.getCommandTimeout())));
  }

  /**
   * A view of {@code target} in which the named methods return fixed results. Every command calls
   * it, so it does without Spring's slower proxies.
   */
  private static <T> T overriding(Class<T> type, Object target, Map<String, Object> results) {
    InvocationHandler override =
        (view, method, arguments) -> {
          if (ReflectionUtils.isEqualsMethod(method)) {
            return view == arguments[0];
          }
          Object result = results.get(method.getName());
          return result != null
              ? result
              : AopUtils.invokeJoinpointUsingReflection(target, method, arguments);
        };
    return type.cast(
        Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, override));
  }

  @Override
  public void destroy() {
    ownResources.values().forEach(resources -> resources.shutdown().syncUninterruptibly());
  }
}
