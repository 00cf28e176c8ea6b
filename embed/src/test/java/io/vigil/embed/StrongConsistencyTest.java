package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

@Tag("extended")
class StrongConsistencyTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String PASSWORD = "secret";

  private static long increment(VigilServer server) {
    try (Jedis client = new Jedis(server.host(), server.port(), (int) TIMEOUT.toMillis())) {
      client.auth(PASSWORD);
      assertThat(client.info("replication")).contains("vigil_voters:3");
      return client.incr("counter");
    }
  }

  @Test
  void aGroupAcknowledgesOnlyWhatSurvives() {
    try (VigilGroup group = VigilGroup.builder().strongConsistency().password(PASSWORD).start()) {
      VigilServer first = group.primary();
      assertThat(increment(first)).isEqualTo(1);
      group.partition(first);
      assertThatThrownBy(() -> increment(first)).isInstanceOf(JedisException.class);
      assertThat(increment(group.awaitFailover(first, TIMEOUT))).isEqualTo(2);
      group.heal(TIMEOUT);
      assertThat(increment(group.failover())).isEqualTo(3);
      group.servers().forEach(VigilNode::kill);
      group.heal(TIMEOUT);
      assertThat(increment(group.primary())).isEqualTo(4);
    }
  }

  @Test
  void aClusterHasShardsOfThreeAndFailsOver() {
    try (VigilCluster cluster =
        VigilCluster.builder().strongConsistency().password(PASSWORD).start()) {
      VigilServer first = cluster.primaryOf("counter");
      assertThat(increment(first)).isEqualTo(1);
      first.kill();
      VigilServer next = cluster.awaitFailover(first, TIMEOUT);
      assertThat(increment(next)).isEqualTo(2);
      next.kill();
      cluster.heal(TIMEOUT);
      assertThat(increment(cluster.primaryOf("counter"))).isEqualTo(3);
      cluster.clear();
      assertThat(increment(cluster.primaryOf("counter"))).isEqualTo(1);
    }
  }
}
