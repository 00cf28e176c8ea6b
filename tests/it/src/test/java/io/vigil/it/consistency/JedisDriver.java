package io.vigil.it.consistency;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import redis.clients.jedis.Connection;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.Protocol;
import redis.clients.jedis.exceptions.JedisDataException;
import redis.clients.jedis.exceptions.JedisException;
import redis.clients.jedis.providers.ClusterConnectionProvider;
import redis.clients.jedis.providers.ConnectionProvider;
import redis.clients.jedis.providers.SentineledConnectionProvider;
import redis.clients.jedis.util.JedisClusterCRC16;

/** Jedis over RESP2, with the connection providers of its Sentinel and Cluster clients. */
final class JedisDriver implements Driver {
  private final Deployment deployment;
  private final JedisClientConfig config =
      DefaultJedisClientConfig.builder().resp2().timeoutMillis(1_000).build();
  private final ConnectionProvider provider;

  JedisDriver(Deployment deployment) {
    this.deployment = deployment;
    Set<HostAndPort> seeds =
        deployment.seeds().stream()
            .map(each -> new HostAndPort(each.ip, each.port))
            .collect(Collectors.toSet());
    provider =
        deployment.options.cluster()
            ? new ClusterConnectionProvider(seeds, config)
            : new SentineledConnectionProvider(Deployment.NAME, config, seeds, config);
  }

  @Override
  public Link connect(int timeoutMs) throws IOException {
    JedisLink link = null;
    try {
      if (deployment.forwards()) {
        Member node = deployment.anyEntry();
        return new JedisLink(
            new Connection(new HostAndPort(node.ip, node.port), config), timeoutMs);
      }
      if (provider instanceof ClusterConnectionProvider cluster) {
        cluster.renewSlotCache();
        return new JedisLink(
            cluster.getConnectionFromSlot(JedisClusterCRC16.getSlot(Deployment.TAG)), timeoutMs);
      }
      link = new JedisLink(provider.getConnection(), timeoutMs);
      if (!text(link.connection().executeCommand(Protocol.Command.ROLE)).startsWith("[master")) {
        throw new JedisException(link + " is not the primary");
      }
      return link;
    } catch (JedisException e) {
      if (link != null) {
        link.close();
      }
      throw new IOException(e);
    }
  }

  private record JedisLink(Connection connection, int timeoutMs) implements Link {
    @Override
    public List<String> call(List<String[]> commands) throws IOException {
      try {
        connection.setSoTimeout(timeoutMs);
        for (String[] command : commands) {
          connection.sendCommand(
              Protocol.Command.valueOf(command[0]), Arrays.copyOfRange(command, 1, command.length));
        }
        return connection.getMany(commands.size()).stream().map(JedisDriver::text).toList();
      } catch (JedisException e) {
        throw new IOException(e);
      }
    }

    @Override
    public void close() {
      connection.setBroken(); // The pool must not hand it out again.
      connection.close();
    }

    @Override
    public String toString() {
      return "jedis@" + connection.getHostAndPort().getHost();
    }
  }

  private static String text(Object reply) {
    return switch (reply) {
      case null -> "nil";
      case byte[] bytes -> new String(bytes, UTF_8);
      case List<?> elements -> elements.stream().map(JedisDriver::text).toList().toString();
      case JedisDataException error -> "-" + error.getMessage();
      default -> reply.toString();
    };
  }

  @Override
  public void close() {
    try {
      provider.close();
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }
}
