package io.vigil.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.LettuceFutures;
import io.lettuce.core.ReadFrom;
import io.lettuce.core.RedisFuture;
import io.lettuce.core.RedisURI;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import io.lettuce.core.cluster.api.StatefulRedisClusterConnection;
import io.lettuce.core.cluster.api.sync.RedisAdvancedClusterCommands;
import io.lettuce.core.cluster.pubsub.StatefulRedisClusterPubSubConnection;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.vigil.it.Await;
import io.vigil.it.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Lettuce in a cluster of ours. */
@Tag("slow")
class LettuceClusterClientIT {
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  @TempDir Path directory;
  private TestCluster cluster;
  private RedisClusterClient client;
  private StatefulRedisClusterConnection<String, String> connection;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.ours(directory);
    client =
        RedisClusterClient.create(
            RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(cluster.primaryPorts().getLast())
                .withTimeout(TIMEOUT)
                .build());
    client.setOptions(
        ClusterClientOptions.builder()
            .topologyRefreshOptions(
                ClusterTopologyRefreshOptions.builder()
                    .adaptiveRefreshTriggersTimeout(Duration.ofMillis(500))
                    .enablePeriodicRefresh(Duration.ofSeconds(1))
                    .build())
            .build());
    connection = client.connect();
  }

  @AfterEach
  void stop() {
    if (client != null) {
      client.shutdown(Duration.ZERO, Duration.ofSeconds(2));
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void allThatAnApplicationDoes() throws Exception {
    RedisAdvancedClusterCommands<String, String> commands = connection.sync();
    Map<String, String> values = new LinkedHashMap<>();
    for (int i = 0; i < 1000; i++) {
      values.put("key:" + i, "value:" + i);
    }
    assertThat(commands.mset(values)).isEqualTo("OK");
    List<RedisFuture<String>> replies = new ArrayList<>();
    values.keySet().forEach(key -> replies.add(connection.async().get(key)));
    assertThat(LettuceFutures.awaitAll(TestCluster.PATIENCE, replies.toArray(RedisFuture[]::new)))
        .isTrue();
    assertThat(replies.get(999).get()).isEqualTo("value:999");
    assertThat(commands.dbsize()).isEqualTo(1000);
    assertThat(commands.keys("key:*")).hasSize(1000);

    String nodeId = connection.getPartitions().getPartitionBySlot(slot("{a}")).getNodeId();
    RedisCommands<String, String> node = connection.getConnection(nodeId).sync();
    node.multi();
    node.incr("{a}1");
    node.incrby("{a}2", 5);
    assertThat(node.exec()).containsExactly(1L, 5L);

    messagesAreHeard();
    ClusterLoad.assertSlotsMove(
        cluster,
        (key, value) -> assertThat(commands.set(key, value)).isEqualTo("OK"),
        commands::get);
    writesGoOnWhenAPrimaryDies();
  }

  private static int slot(String key) {
    return TestCluster.slot(key);
  }

  private void messagesAreHeard() throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    try (StatefulRedisClusterPubSubConnection<String, String> listener = client.connectPubSub()) {
      listener.addListener(
          new RedisPubSubAdapter<String, String>() {
            @Override
            public void message(String channel, String message) {
              heard.add(message);
            }

            @Override
            public void smessage(String channel, String message) {
              heard.add(message);
            }
          });
      listener.sync().subscribe("news");
      connection.sync().publish("news", "to all");
      assertThat(heard.poll(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("to all");
      listener.sync().ssubscribe("shard news");
      connection.sync().spublish("shard news", "to a shard");
      assertThat(heard.poll(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("to a shard");
    }
  }

  private void writesGoOnWhenAPrimaryDies() throws Exception {
    RedisAdvancedClusterCommands<String, String> commands = connection.sync();
    ClusterLoad.assertWritesGoOnAfterDeath(
        cluster,
        (key, value) -> assertThat(commands.set(key, value)).isEqualTo("OK"),
        commands::get);
    connection.setReadFrom(ReadFrom.REPLICA_PREFERRED);
    assertThat(commands.get("load:1")).isNotNull();
  }
}
