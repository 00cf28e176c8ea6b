package io.vigil.spring;

import io.netty.channel.group.ChannelGroup;
import io.vigil.spring.Destination.Mode;
import java.util.ArrayList;
import java.util.List;
import org.redisson.Redisson;
import org.redisson.RedissonReactive;
import org.redisson.RedissonRx;
import org.redisson.api.RedissonClient;
import org.redisson.client.RedisClient;
import org.redisson.config.BaseConfig;
import org.redisson.config.Config;
import org.redisson.config.MasterSlaveServersConfig;
import org.redisson.config.SingleServerConfig;
import org.redisson.connection.ConnectionManager;
import org.redisson.connection.MasterSlaveEntry;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.util.ClassUtils;

/**
 * Inspects and guards Redisson's clients. Use it only if Redisson is on the class path.
 *
 * <p>Clients reconnect every 100 ms, except that one from the application's own {@code
 * Redisson.create} keeps its delay.
 */
final class RedissonAdapter {
  /** By name, because it is in a jar of its own. */
  private static final String FACTORY =
      "org.redisson.spring.data.connection.RedissonConnectionFactory";

  /** Older versions of Redisson have fixed delays. */
  private static final boolean HAS_DELAYS =
      ClassUtils.isPresent("org.redisson.config.DelayStrategy", Config.class.getClassLoader());

  private static final String SERVICES =
      "org.redisson.connection.ConnectionManager#getServiceManager()";
  private static final String GUARD =
      """
      org.redisson.connection.ConnectionManager getServiceManager() getEntrySet()
      org.redisson.config.Config isLazyInitialization() setNettyHook()
      org.redisson.client.RedisClient channels
      org.redisson.client.RedisConnection getConnectionPromise() getCurrentCommand()
      org.redisson.client.handler.CommandsQueue write()
      org.redisson.client.handler.ErrorsLoggingHandler exceptionCaught()
      org.redisson.client.protocol.CommandsData isQueued()
      """;

  private RedissonAdapter() {}

  static List<String> names(ListableBeanFactory beans) {
    return List.of(beans.getBeanNamesForType(RedissonClient.class, true, false));
  }

  /** The client of a connection factory, or its Config if it has none yet. Otherwise the bean. */
  private static Object unwrap(Object bean) {
    if (!bean.getClass().getName().equals(FACTORY)) {
      return bean;
    }
    Object client = Internals.inspect(bean, "redisson");
    return client != null ? client : Internals.inspect(bean, "config");
  }

  private static ConnectionManager manager(Object bean) {
    Object client = unwrap(bean);
    return client instanceof Redisson
            || client instanceof RedissonReactive
            || client instanceof RedissonRx
        ? (ConnectionManager) Internals.inspect(client, "connectionManager")
        : null;
  }

  private static Config config(Object bean) {
    ConnectionManager manager = manager(bean);
    if (manager != null) {
      return Internals.has(SERVICES)
          ? manager.getServiceManager().getCfg()
          : (Config) Internals.inspect(manager, "cfg");
    }
    return unwrap(bean) instanceof Config config ? config : null;
  }

  /** Null unless {@code bean} is a client or connection factory of Redisson. */
  static Destination destination(Object bean) {
    Config config = config(bean);
    return config == null || bean instanceof Config ? null : describe(config);
  }

  private static Destination describe(Config config) {
    if (Internals.inspect(config, "singleServerConfig") instanceof SingleServerConfig server) {
      return describe(Mode.DIRECT, List.of(String.valueOf(server.getAddress())), server);
    }
    if (config.isSentinelConfig()) {
      var servers = config.useSentinelServers();
      return describe(Mode.SENTINEL, servers.getSentinelAddresses(), servers);
    }
    if (config.isClusterConfig()) {
      var servers = config.useClusterServers();
      return describe(Mode.CLUSTER, servers.getNodeAddresses(), servers);
    }
    if (Internals.inspect(config, "masterSlaveServersConfig")
        instanceof MasterSlaveServersConfig servers) {
      List<String> urls = new ArrayList<>(servers.getSlaveAddresses());
      urls.add(0, servers.getMasterAddress());
      return describe(Mode.DIRECT, urls, servers);
    }
    var servers = config.useReplicatedServers();
    return describe(Mode.DIRECT, servers.getNodeAddresses(), servers);
  }

  private static Destination describe(Mode mode, List<String> urls, BaseConfig<?> servers) {
    return new Destination(
        mode,
        urls.stream().map(url -> url.replaceAll("^.*?://(.*@)?|/\\d*$", "")).toList(),
        urls.stream().anyMatch(url -> url.matches("(rediss|valkeys):.*")),
        servers.getTimeout());
  }

  /**
   * Gives a Config, client or factory for the endpoint a {@link RedissonReplayGuard}, and a short
   * reconnect delay unless it has connected already. Ignores other objects.
   */
  static void guard(Object bean, Endpoint endpoint) {
    Config config = config(bean);
    if (config == null
        || Internals.inspect(config, "singleServerConfig") == null
        || !describe(config).isAt(endpoint)
        || config.getNettyHook() instanceof RedissonReplayGuard) {
      return;
    }
    Internals.require("keep Redisson from sending a write twice", GUARD);
    var guard = new RedissonReplayGuard(config.getNettyHook(), endpoint.clientTimeout() != null);
    config.setNettyHook(guard);
    ConnectionManager manager = manager(bean);
    if (manager == null) {
      if (HAS_DELAYS) {
        config.useSingleServer().setReconnectionDelay(attempt -> Replay.RECONNECT_DELAY);
      }
    } else if (!config.isLazyInitialization()) {
      for (MasterSlaveEntry entry : manager.getEntrySet()) {
        RedisClient client = entry.getClient();
        client.getConfig().setNettyHook(guard);
        ((ChannelGroup) Internals.get(client, "channels")).forEach(guard::adopt);
      }
    }
  }

  /** Ends a refused client, whose threads would keep the JVM alive. */
  static void close(Object bean) {
    ConnectionManager manager = manager(bean);
    if (manager != null) {
      manager.shutdown();
    }
  }
}
