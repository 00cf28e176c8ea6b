package io.vigil.spring;

import io.lettuce.core.RedisChannelHandler;
import io.lettuce.core.RedisClient;
import io.lettuce.core.StatefulRedisConnectionImpl;
import io.lettuce.core.resource.ClientResources;
import io.lettuce.core.resource.Delay;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.springframework.aop.AfterReturningAdvice;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettucePoolingClientConfiguration;
import org.springframework.util.ReflectionUtils;

/**
 * Gives a Lettuce factory a {@link LettuceReplayGuard}, a short reconnect delay and a {@link
 * ReadSplitter}.
 */
final class LettuceAdapter implements ClientPatcher.Adapter {
  private static final String GUARD =
      """
      org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory clientConfiguration
      io.lettuce.core.protocol.CommandHandler getEndpoint() getStack()
      io.lettuce.core.protocol.DefaultEndpoint drainCommands() isClosed()
      io.lettuce.core.protocol.RedisHandshakeHandler channelInitialized()
      io.lettuce.core.protocol.TransactionalCommand complete()
      """;
  private static final String READS =
      """
      org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory connectionProvider connection lock
      org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory$SharedConnection connection
      io.lettuce.core.RedisChannelHandler channelWriter
      io.lettuce.core.CommandListenerWriter getDelegate()
      io.lettuce.core.ConnectionState db getCredentialsProvider() getNegotiatedProtocolVersion()
      io.lettuce.core.protocol.CommandArgsAccessor encodeFirstKey()
      """;

  private final LettuceConnectionFactory factory;
  private final Endpoint endpoint;
  private final int readConnections;
  private final boolean splitsReads;

  /** Null if the factory has resources already. */
  private final ClientResources ownResources;

  LettuceAdapter(LettuceConnectionFactory factory, Endpoint endpoint, int readConnections) {
    Internals.require("keep Lettuce from sending a write twice", GUARD);
    this.factory = factory;
    this.endpoint = endpoint;
    this.readConnections = readConnections;
    splitsReads = Internals.allow("Lettuce's read connections and in-thread cache hits", READS);
    Optional<ClientResources> given = factory.getClientConfiguration().getClientResources();
    ownResources = given.isPresent() ? null : ClientResources.create();
    replaceResources(guarded(given.orElse(ownResources)));
    if (factory.isRunning()) { // Its @Bean method has started it.
      factory.stop();
      factory.start();
    }
  }

  @Override
  public void optimize() {
    Object provider = Internals.get(factory, "connectionProvider");
    if (!splitsReads
        || !factory.isRunning()
        || AopUtils.isAopProxy(provider)
        || !(factory.getNativeClient() instanceof RedisClient client)) {
      return;
    }
    ProxyFactory view = new ProxyFactory(provider);
    view.addAdvice(
        (AfterReturningAdvice)
            (result, method, arguments, target) -> splitReads(result, client, isOpeningShared()));
    Internals.set(factory, "connectionProvider", view.getProxy());
    // An eager start has opened the shared connection already.
    splitReads(Internals.get(factory, "connection", "connection"), client, true);
  }

  /** Only the shared connection is opened under the factory's lock. It carries no pipelines. */
  private boolean isOpeningShared() {
    return Internals.get(factory, "lock") instanceof ReentrantLock lock
        && lock.isHeldByCurrentThread();
  }

  private void splitReads(Object provided, RedisClient client, boolean isShared) {
    if (provided instanceof StatefulRedisConnectionImpl<?, ?> connection
        && connection.getClass() == StatefulRedisConnectionImpl.class
        && !(connection.getChannelWriter() instanceof ReadSplitter)) {
      var readers =
          new ReadConnections(() -> (RedisChannelHandler<?, ?>) client.connect(), readConnections);
      // A provider of credentials does not tell which user a connection has logged in as.
      boolean hits =
          isShared
              && endpoint.nearCache() != null
              && factory.getClientConfiguration().getRedisCredentialsProviderFactory().isEmpty();
      var cache = hits ? new LettuceNearCache(endpoint.nearCache(), connection) : null;
      var splitter = new ReadSplitter(connection.getChannelWriter(), readers, cache);
      Internals.set(connection, "channelWriter", splitter);
    }
  }

  static boolean guards(LettuceConnectionFactory factory) {
    ClientResources resources = factory.getClientResources();
    return resources != null && resources.nettyCustomizer() instanceof LettuceReplayGuard;
  }

  /** A view, because {@code mutate()} would make a second owner of the threads. */
  private ClientResources guarded(ClientResources resources) {
    boolean hasClientTimeout = endpoint.clientTimeout() != null;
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
  private void replaceResources(ClientResources resources) {
    LettuceClientConfiguration configuration = factory.getClientConfiguration();
    if (configuration.getClass().getEnclosingClass() == LettuceConnectionFactory.class) {
      factory.setClientResources(resources); // Only the factory's own configuration is mutable.
      return;
    }
    Class<?> type =
        configuration instanceof LettucePoolingClientConfiguration
            ? LettucePoolingClientConfiguration.class
            : LettuceClientConfiguration.class;
    Map<String, Object> results =
        Map.of(
            "getClientResources",
            Optional.of(resources),
            "getCommandTimeout",
            configuration.getCommandTimeout());
    Internals.set(factory, "clientConfiguration", overriding(type, configuration, results));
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
  public void close() {
    if (ownResources != null) {
      ownResources.shutdown().syncUninterruptibly();
    }
  }
}
