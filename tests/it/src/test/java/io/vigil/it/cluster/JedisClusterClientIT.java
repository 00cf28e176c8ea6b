package io.vigil.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.TestCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.ClusterPipeline;
import redis.clients.jedis.Connection;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisPubSub;
import redis.clients.jedis.JedisShardedPubSub;
import redis.clients.jedis.RedisClusterClient;
import redis.clients.jedis.Response;
import redis.clients.jedis.Transaction;

/** Jedis in a cluster of ours. */
@Tag("extended")
class JedisClusterClientIT {
  @TempDir Path directory;
  private TestCluster cluster;
  private RedisClusterClient client;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.ours(directory);
    client =
        RedisClusterClient.builder()
            .nodes(
                cluster.primaryPorts().stream()
                    .map(port -> new HostAndPort("127.0.0.1", port))
                    .collect(Collectors.toSet()))
            .maxAttempts(10)
            .maxTotalRetriesDuration(Duration.ofSeconds(20))
            .build();
  }

  @AfterEach
  void stop() {
    if (client != null) {
      client.close();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  @Tag("slow")
  void allThatAnApplicationDoes() throws Exception {
    List<Response<String>> replies = new ArrayList<>();
    try (ClusterPipeline pipeline = client.pipelined()) {
      for (int i = 0; i < 1000; i++) {
        pipeline.set("key:" + i, "value:" + i);
        replies.add(pipeline.get("key:" + i));
      }
    }
    assertThat(replies.get(999).get()).isEqualTo("value:999");
    for (int i = 0; i < 1000; i += 50) {
      assertThat(client.get("key:" + i)).isEqualTo("value:" + i);
    }
    assertThat(client.mget("{a}1", "{a}2")).containsExactly(null, null);
    // The client leaves it to its user to find the node of a transaction.
    try (Connection connection = client.getConnectionFromSlot(TestCluster.slot("{a}"));
        Transaction transaction = new Transaction(connection)) {
      transaction.incr("{a}1");
      transaction.incrBy("{a}2", 5);
      assertThat(transaction.exec()).isEqualTo(List.of(1L, 5L));
    }
    assertThat(client.eval("return redis.call('get', KEYS[1])", 1, "{a}2")).isEqualTo("5");
    messagesAreHeard();
    ClusterLoad.assertSlotsMove(
        cluster, (key, value) -> assertThat(client.set(key, value)).isEqualTo("OK"), client::get);
  }

  private void messagesAreHeard() throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    JedisPubSub listener =
        new JedisPubSub() {
          @Override
          public void onMessage(String channel, String message) {
            heard.add(message);
            unsubscribe();
          }
        };
    JedisShardedPubSub shardListener =
        new JedisShardedPubSub() {
          @Override
          public void onSMessage(String channel, String message) {
            heard.add(message);
            sunsubscribe();
          }
        };
    Thread.ofVirtual().start(() -> client.subscribe(listener, "news"));
    Await.until("there is a listener", TestCluster.PATIENCE, listener::isSubscribed);
    client.publish("news", "to all");
    assertThat(heard.poll(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("to all");
    Thread.ofVirtual().start(() -> client.ssubscribe(shardListener, "shard news"));
    Await.until(
        "a message reaches a listener of the shard",
        TestCluster.PATIENCE,
        () -> client.spublish("shard news", "to a shard") == 1);
    assertThat(heard.poll(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("to a shard");
  }

  @Test
  void writesGoOnWhenAPrimaryDies() throws Exception {
    ClusterLoad.assertWritesGoOnAfterDeath(
        cluster, (key, value) -> assertThat(client.set(key, value)).isEqualTo("OK"), client::get);
  }
}
