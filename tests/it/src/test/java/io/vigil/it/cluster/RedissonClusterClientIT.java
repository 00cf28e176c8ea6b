package io.vigil.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.it.Await;
import io.vigil.it.TestCluster;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.redisson.Redisson;
import org.redisson.api.BatchOptions;
import org.redisson.api.RBatch;
import org.redisson.api.RLock;
import org.redisson.api.RedissonClient;
import org.redisson.client.codec.StringCodec;
import org.redisson.config.Config;

/** Redisson in a cluster of ours. */
@Tag("slow")
class RedissonClusterClientIT {
  @TempDir Path directory;
  private TestCluster cluster;
  private RedissonClient client;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.ours(directory);
    Config config = new Config();
    config.setCodec(StringCodec.INSTANCE);
    config
        .useClusterServers()
        .setScanInterval(500)
        .setMasterConnectionMinimumIdleSize(2)
        .setSlaveConnectionMinimumIdleSize(2)
        .addNodeAddress("redis://127.0.0.1:" + cluster.primaryPorts().getLast());
    client = Redisson.create(config);
  }

  @AfterEach
  void stop() {
    if (client != null) {
      client.shutdown(0, 2, TimeUnit.SECONDS);
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  private void set(String key, String value) {
    client.<String>getBucket(key).set(value);
  }

  private String get(String key) {
    return client.<String>getBucket(key).get();
  }

  @Test
  void allThatAnApplicationDoes() throws Exception {
    RBatch writes = client.createBatch();
    for (int i = 0; i < 1000; i++) {
      writes.getBucket("key:" + i).setAsync("value:" + i);
    }
    writes.execute();
    assertThat(client.getKeys().count()).isEqualTo(1000);
    assertThat(get("key:999")).isEqualTo("value:999");

    RBatch transaction =
        client.createBatch(
            BatchOptions.defaults().executionMode(BatchOptions.ExecutionMode.IN_MEMORY_ATOMIC));
    transaction.getAtomicLong("{a}1").addAndGetAsync(1);
    transaction.getAtomicLong("{a}2").addAndGetAsync(5);
    assertThat(transaction.execute().getResponses()).isEqualTo(List.of(1L, 5L));

    RLock lock = client.getLock("lock");
    lock.lock();
    assertThat(lock.isHeldByCurrentThread()).isTrue();
    lock.unlock();

    messagesAreHeard();
    ClusterLoad.assertSlotsMove(cluster, this::set, this::get);
    writesGoOnWhenAPrimaryDies();
  }

  private void messagesAreHeard() throws Exception {
    BlockingQueue<String> heard = new LinkedBlockingQueue<>();
    client.getTopic("news").addListener(String.class, (_, message) -> heard.add(message));
    client.getTopic("news").publish("to all");
    assertThat(heard.poll(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("to all");
    client
        .getShardedTopic("shard news")
        .addListener(String.class, (_, message) -> heard.add(message));
    client.getShardedTopic("shard news").publish("to a shard");
    assertThat(heard.poll(Await.PATIENCE.toSeconds(), TimeUnit.SECONDS)).isEqualTo("to a shard");
  }

  private void writesGoOnWhenAPrimaryDies() throws Exception {
    ClusterLoad.assertWritesGoOnAfterDeath(cluster, this::set, this::get);
  }
}
