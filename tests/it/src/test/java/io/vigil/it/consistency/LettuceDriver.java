package io.vigil.it.consistency;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lettuce.core.ClientOptions;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisCommandExecutionException;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.SlotHash;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.output.CommandOutput;
import io.lettuce.core.protocol.AsyncCommand;
import io.lettuce.core.protocol.Command;
import io.lettuce.core.protocol.CommandArgs;
import io.lettuce.core.protocol.ProtocolKeyword;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import java.util.logging.Logger;

/** Lettuce over RESP3, with its Sentinel lookup or its cluster topology. */
final class LettuceDriver implements Driver {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(1);

  /** Held here so that its level lasts. */
  private static final Logger LIBRARY_LOG = Logger.getLogger("io.lettuce");

  private final RedisClient client = RedisClient.create();
  private final Deployment deployment;
  private final List<RedisURI> managers;

  /** Null under Sentinel. */
  private final RedisClusterClient cluster;

  LettuceDriver(Deployment deployment) {
    this.deployment = deployment;
    LIBRARY_LOG.setLevel(Level.SEVERE); // It warns of every lookup at a node that is down.
    // After a reconnect, Lettuce would send the unanswered commands again.
    client.setOptions(ClientOptions.builder().autoReconnect(false).build());
    managers =
        deployment.seeds().stream()
            .map(
                each ->
                    RedisURI.Builder.redis(each.ip, each.port).withTimeout(CONNECT_TIMEOUT).build())
            .toList();
    cluster =
        deployment.options.cluster()
            ? RedisClusterClient.create(client.getResources(), managers)
            : null;
    if (cluster != null) {
      var seedsOnly = ClusterTopologyRefreshOptions.builder().dynamicRefreshSources(false).build();
      cluster.setOptions(ClusterClientOptions.builder().topologyRefreshOptions(seedsOnly).build());
    }
  }

  @Override
  public Link connect(int timeoutMs) throws IOException {
    StatefulRedisConnection<String, String> connection = null;
    try {
      connection = client.connect(primary().withTimeout(CONNECT_TIMEOUT).build());
      boolean needsPrimary = cluster == null && !deployment.forwards();
      if (needsPrimary && !connection.sync().role().getFirst().equals("master")) {
        throw new RedisException("not the primary");
      }
      return new LettuceLink(connection, timeoutMs);
    } catch (RedisException e) {
      if (connection != null) {
        connection.close();
      }
      throw new IOException(e);
    }
  }

  private RedisURI.Builder primary() throws IOException {
    if (deployment.forwards()) {
      Member node = deployment.anyEntry();
      return RedisURI.Builder.redis(node.ip, node.port);
    }
    if (cluster == null) {
      RedisURI.Builder builder = RedisURI.builder().withSentinelMasterId(Deployment.NAME);
      managers.forEach(builder::withSentinel);
      return builder;
    }
    cluster.refreshPartitions();
    var owner = cluster.getPartitions().getMasterBySlot(SlotHash.getSlot(Deployment.TAG));
    if (owner == null) {
      throw new IOException("the slot has no owner");
    }
    return RedisURI.builder(owner.getUri());
  }

  private record LettuceLink(StatefulRedisConnection<String, String> connection, int timeoutMs)
      implements Link {
    @Override
    public List<String> call(List<String[]> commands) throws IOException {
      try {
        List<CompletableFuture<String>> replies = commands.stream().map(this::dispatch).toList();
        return replies.stream().map(CompletableFuture::join).toList();
      } catch (RedisException | CompletionException e) {
        throw new IOException(e);
      }
    }

    private CompletableFuture<String> dispatch(String[] command) {
      var arguments =
          new CommandArgs<>(StringCodec.UTF8)
              .addValues(Arrays.asList(command).subList(1, command.length));
      var sent =
          new AsyncCommand<>(new Command<>(new Keyword(command[0]), new TextOutput(), arguments));
      connection.dispatch(sent);
      return sent.exceptionally(
              failure -> {
                if (failure instanceof RedisCommandExecutionException) {
                  return "-" + failure.getMessage();
                }
                throw new CompletionException(failure);
              })
          .orTimeout(timeoutMs, TimeUnit.MILLISECONDS);
    }

    @Override
    public void close() {
      connection.close();
    }

    @Override
    public String toString() {
      return "lettuce";
    }
  }

  /** A custom command, so that each reply within a transaction is reported as it came. */
  private record Keyword(String command) implements ProtocolKeyword {
    @Override
    public byte[] getBytes() {
      return command.getBytes(UTF_8);
    }
  }

  /** A scalar or a flat array. */
  private static final class TextOutput extends CommandOutput<String, String, String> {
    private final List<String> values = new ArrayList<>();
    private boolean array;

    TextOutput() {
      super(StringCodec.UTF8, null);
    }

    @Override
    public void set(ByteBuffer bytes) {
      values.add(bytes == null ? "nil" : codec.decodeValue(bytes));
    }

    @Override
    public void set(long number) {
      values.add(Long.toString(number));
    }

    @Override
    public void multi(int count) {
      array = count >= 0;
    }

    @Override
    public String get() {
      return array ? values.toString() : values.isEmpty() ? "nil" : values.getFirst();
    }
  }

  @Override
  public void close() {
    if (cluster != null) {
      cluster.shutdown();
    }
    client.shutdown();
  }
}
