package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

class VigilClusterTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static Jedis client(VigilServer server) {
    return new Jedis(server.host(), server.port(), 60_000);
  }

  @Test
  void aPrimaryThatIsKilledIsReplacedAndHealed() {
    try (VigilCluster cluster = VigilCluster.builder().nodeTimeoutMs(2500).start()) {
      assertThat(cluster.servers()).hasSize(6).containsAll(cluster.primaries());
      assertThat(cluster.primaries()).hasSize(3).doesNotHaveDuplicates();
      VigilServer first = cluster.primaryOf("name");
      try (Jedis client = client(first)) {
        client.set("name", "vigil");
        assertThat(client.waitReplicas(1, 50_000)).isEqualTo(1);
      }
      first.kill();
      VigilServer next = cluster.awaitFailover(first, PATIENCE);
      assertThat(next).isNotSameAs(first).isSameAs(cluster.primaryOf("name"));
      try (Jedis client = client(next)) {
        assertThat(client.get("name")).isEqualTo("vigil");
      }
      cluster.heal(PATIENCE);
      try (Jedis client = client(first)) {
        client.readonly();
        assertThat(client.get("name")).isEqualTo("vigil");
        cluster.clear();
        assertThat(client.get("name")).isNull();
      }
    }
  }

  @Test
  void itMayHaveAPasswordAndNoReplicas() {
    try (VigilCluster cluster = VigilCluster.builder().replicas(0).password("secret").start();
        Jedis client = client(cluster.primaryOf("name"))) {
      client.auth("secret");
      assertThat(client.set("name", "vigil")).isEqualTo("OK");
      assertThat(client.clusterInfo()).contains("cluster_state:ok", "cluster_known_nodes:3");
    }
  }

  @Test
  void whatAClusterCannotBeIsRefused() {
    assertThatThrownBy(() -> VigilCluster.builder().primaries(2))
        .hasMessage("primaries 2: must be 3 or more");
    assertThatThrownBy(() -> VigilCluster.builder().set("port", "7000"))
        .hasMessage("port 7000: each node has a free port");
  }
}
