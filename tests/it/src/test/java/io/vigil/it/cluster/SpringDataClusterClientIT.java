package io.vigil.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.vigil.it.Await;
import io.vigil.it.TestCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.data.redis.connection.RedisClusterConfiguration;
import org.springframework.data.redis.connection.RedisClusterNode;
import org.springframework.data.redis.connection.lettuce.LettuceClientConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.RedisCallback;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.data.redis.listener.ChannelTopic;
import org.springframework.data.redis.listener.RedisMessageListenerContainer;

/** Spring Data Redis in a cluster of ours. */
@Tag("slow")
class SpringDataClusterClientIT {
  @TempDir Path directory;
  private TestCluster cluster;
  private LettuceConnectionFactory connections;
  private StringRedisTemplate template;

  @BeforeEach
  void start() throws Exception {
    cluster = TestCluster.ours(directory);
    RedisClusterConfiguration nodes = new RedisClusterConfiguration();
    cluster.primaryPorts().forEach(port -> nodes.clusterNode("127.0.0.1", port));
    ClusterTopologyRefreshOptions refresh =
        ClusterTopologyRefreshOptions.builder()
            .enablePeriodicRefresh(Duration.ofSeconds(1))
            .build();
    connections =
        new LettuceConnectionFactory(
            nodes,
            LettuceClientConfiguration.builder()
                .commandTimeout(Duration.ofSeconds(5))
                .clientOptions(
                    ClusterClientOptions.builder().topologyRefreshOptions(refresh).build())
                .build());
    connections.afterPropertiesSet();
    connections.start();
    template = new StringRedisTemplate(connections);
  }

  @AfterEach
  void stop() {
    if (connections != null) {
      connections.destroy();
    }
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void allThatAnApplicationDoes() throws Exception {
    Map<String, String> all = new LinkedHashMap<>();
    for (int i = 0; i < 500; i++) {
      all.put("key:" + i, "value:" + i);
    }
    template.opsForValue().multiSet(all);
    assertThat(template.opsForValue().multiGet(List.of("key:1", "none", "key:499")))
        .containsExactly("value:1", null, "value:499");
    assertThat(template.keys("key:*")).hasSize(500);
    assertThat(template.delete(Set.of("key:1", "key:2", "none"))).isEqualTo(2);
    List<Object> replies =
        template.executePipelined(
            (RedisCallback<Object>)
                pipeline -> {
                  for (int i = 0; i < 100; i++) {
                    pipeline.stringCommands().incr(bytes("count:" + i % 10));
                  }
                  return null;
                });
    assertThat(replies).hasSize(100).endsWith(10L);
    theLibraryKnowsTheNodes();
    messagesAreHeard();
    ClusterLoad.assertSlotsMove(cluster, template.opsForValue()::set, template.opsForValue()::get);
    writesGoOnWhenAPrimaryDies();
  }

  private static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.UTF_8);
  }

  private void theLibraryKnowsTheNodes() {
    RedisClusterNode first = null;
    for (RedisClusterNode node : connections.getClusterConnection().clusterGetNodes()) {
      assertThat(template.opsForCluster().ping(node)).isEqualTo("PONG");
      first = cluster.primaryPorts().getFirst().equals(node.getPort()) ? node : first;
    }
    assertThat(template.opsForCluster().getReplicas(first))
        .singleElement()
        .extracting(RedisClusterNode::getPort)
        .isEqualTo(cluster.node(3).port());
  }

  private void messagesAreHeard() throws Exception {
    BlockingQueue<String> messages = new LinkedBlockingQueue<>();
    RedisMessageListenerContainer container = new RedisMessageListenerContainer();
    container.setConnectionFactory(connections);
    container.addMessageListener(
        (message, _) -> messages.add(new String(message.getBody(), StandardCharsets.UTF_8)),
        ChannelTopic.of("news"));
    container.afterPropertiesSet();
    container.start();
    try {
      // Publisher and listener may be at different nodes, so no count tells whether one is there.
      Await.until(
          "a message is heard",
          TestCluster.PATIENCE,
          () -> {
            template.convertAndSend("news", "hello");
            return "hello".equals(messages.poll(100, TimeUnit.MILLISECONDS));
          });
    } finally {
      container.destroy();
    }
  }

  private void writesGoOnWhenAPrimaryDies() throws Exception {
    ClusterLoad.assertWritesGoOnAfterDeath(
        cluster, template.opsForValue()::set, template.opsForValue()::get);
  }
}
