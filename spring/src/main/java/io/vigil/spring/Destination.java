package io.vigil.spring;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisNode;
import org.springframework.data.redis.connection.RedisSentinelConfiguration;
import org.springframework.data.redis.connection.RedisSocketConfiguration;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.RedisStaticMasterReplicaConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;

/**
 * Where a Redis client is configured to connect.
 *
 * @param addresses each as {@code host:port}, or the path of a Unix socket
 * @param timeoutMs the command timeout
 */
record Destination(Mode mode, List<String> addresses, boolean tls, long timeoutMs) {
  enum Mode {
    DIRECT,
    /** Asks the server for its replicas, and connects to them too. */
    DISCOVERY,
    SENTINEL,
    CLUSTER
  }

  /** Null unless {@code bean} is a real connection factory for Lettuce or Jedis. */
  static Destination of(Object bean) {
    if (bean instanceof LettuceConnectionFactory factory) {
      return of(
          bean, factory.getStandaloneConfiguration(), factory.isUseSsl(), factory.getTimeout());
    }
    if (bean instanceof JedisConnectionFactory factory) {
      return of(
          bean, factory.getStandaloneConfiguration(), factory.isUseSsl(), factory.getTimeout());
    }
    return null;
  }

  private static Destination of(
      Object factory, RedisStandaloneConfiguration standalone, boolean tls, long timeoutMs) {
    // No getter returns a static list of replicas.
    Object configuration = Internals.inspect(factory, "configuration");
    Mode mode = Mode.DIRECT;
    List<String> addresses;
    if (configuration instanceof RedisSentinelConfiguration sentinel) {
      mode = Mode.SENTINEL;
      addresses = addresses(sentinel.getSentinels());
    } else if (configuration instanceof RedisClusterConfiguration cluster) {
      mode = Mode.CLUSTER;
      addresses = addresses(cluster.getClusterNodes());
    } else if (configuration instanceof RedisStaticMasterReplicaConfiguration replicated) {
      addresses = replicated.getNodes().stream().map(Destination::address).toList();
    } else if (configuration instanceof RedisSocketConfiguration socket) {
      addresses = List.of(socket.getSocket());
    } else if (configuration instanceof RedisStandaloneConfiguration server) {
      addresses = List.of(address(server));
    } else if (standalone != null) {
      addresses = List.of(address(standalone));
    } else {
      return null;
    }
    if (mode == Mode.DIRECT
        && !(configuration instanceof RedisStaticMasterReplicaConfiguration)
        && factory instanceof LettuceConnectionFactory lettuce
        && lettuce.getClientConfiguration().getReadFrom().isPresent()) {
      mode = Mode.DISCOVERY;
    }
    return new Destination(mode, addresses, tls, timeoutMs);
  }

  private static List<String> addresses(Collection<RedisNode> nodes) {
    return nodes.stream().map(RedisNode::asString).toList();
  }

  private static String address(RedisStandaloneConfiguration server) {
    return server.getHostName() + ":" + server.getPort();
  }

  boolean isAt(Endpoint endpoint) {
    return !addresses.isEmpty()
        && List.of(endpoint.address(), "localhost:" + endpoint.port()).containsAll(addresses);
  }

  /** True if it has one of these addresses, also under another name. */
  boolean includesAny(List<String> nodes) {
    return addresses.stream().anyMatch(own -> nodes.stream().anyMatch(node -> isSame(own, node)));
  }

  private static boolean isSame(String one, String other) {
    int colon = one.lastIndexOf(':');
    if (one.equalsIgnoreCase(other) || colon < 0 || !other.endsWith(one.substring(colon))) {
      return one.equalsIgnoreCase(other);
    }
    return !Collections.disjoint(resolve(one), resolve(other));
  }

  private static List<InetAddress> resolve(String address) {
    try {
      return List.of(InetAddress.getAllByName(address.substring(0, address.lastIndexOf(':'))));
    } catch (UnknownHostException unknown) {
      return List.of(); // The application may start before its servers have names.
    }
  }

  /** Why a client that has got all or part of the endpoint's address cannot use it, or null. */
  String mismatch(Endpoint endpoint) {
    if (isAt(endpoint)) {
      if (mode == Mode.SENTINEL || mode == Mode.CLUSTER) {
        return "is configured for " + (mode == Mode.SENTINEL ? "sentinel" : "cluster") + " mode";
      }
      if (mode == Mode.DISCOVERY) {
        return "sets readFrom, so it would bypass the proxy";
      }
      return tls
          ? "uses TLS on loopback, although spring.data.redis.ssl.* secures the links to the nodes"
          : null;
    }
    return addresses.contains(endpoint.address())
        ? "mixes Vigil with other servers: " + this
        : null;
  }

  @Override
  public String toString() {
    String kind =
        switch (mode) {
          case DIRECT, DISCOVERY -> "";
          case SENTINEL -> "the sentinels ";
          case CLUSTER -> "the cluster ";
        };
    return kind + String.join(",", addresses);
  }
}
