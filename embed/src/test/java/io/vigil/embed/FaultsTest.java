package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

class FaultsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  private static Jedis connect(VigilNode node) {
    return new Jedis(node.host(), node.port(), (int) TIMEOUT.toMillis());
  }

  @Test
  void aPartitionedPrimaryAcknowledgesNoWriteAndRejoinsAsAReplica() {
    try (VigilGroup group = VigilGroup.start()) {
      VigilServer first = group.primary();
      group.partition(first, group.sentinels().getFirst());
      try (Jedis isolated = connect(first)) {
        assertThatThrownBy(() -> isolated.set("side", "minority"))
            .hasMessageStartingWith("INDOUBT");
      }
      try (Jedis next = connect(group.awaitFailover(first, TIMEOUT))) {
        assertThat(next.setGet("side", "majority")).isNull();
      }
      group.heal(TIMEOUT);
      try (Jedis rejoined = connect(first)) {
        assertThat(rejoined.get("side")).isEqualTo("majority");
      }
    }
  }

  @Test
  void aClusterFailsOverAcrossAPartition() {
    try (VigilCluster cluster = VigilCluster.builder().nodeTimeoutMs(2500).start()) {
      VigilServer first = cluster.primaries().getFirst();
      cluster.partition(first);
      VigilServer next = cluster.awaitFailover(first, TIMEOUT);
      cluster.heal(TIMEOUT);
      assertThat(cluster.primaries()).contains(next).doesNotContain(first);
    }
  }

  @Test
  void aDelayHoldsBackOneReplicaAndLosesNothing() {
    try (VigilGroup group = VigilGroup.builder().downAfterMs(30_000).start();
        Jedis primary = connect(group.primary());
        Jedis slow = connect(group.replicas().getFirst())) {
      String large = "x".repeat(3 << 20);
      group.delay(group.primary(), group.replicas().getFirst(), Duration.ofHours(1));
      primary.rpush("list", "first");
      primary.rpush("list", large);
      assertThat(primary.waitReplicas(1, 0)).isEqualTo(1);
      assertThat(slow.exists("list")).isFalse();
      group.delay(group.replicas().getFirst(), group.primary(), Duration.ofMillis(20));
      assertThat(primary.waitReplicas(2, 0)).isEqualTo(2);
      assertThat(slow.lrange("list", 0, -1)).containsExactly("first", large);
    }
  }

  @Test
  void advancingTheClockExpiresKeysWithoutAFailover() {
    try (VigilGroup group = VigilGroup.builder().downAfterMs(30_000).start();
        Jedis primary = connect(group.primary());
        Jedis sentinel = connect(group.sentinels().getFirst())) {
      primary.mset("hour", "1", "day", "1");
      primary.expire("hour", 3600);
      primary.expire("day", 24 * 3600);
      group.advanceClock(Duration.ofHours(2));
      assertThat(primary.get("hour")).isNull();
      assertThat(primary.ttl("day")).isBetween(21 * 3600L, 22 * 3600L);
      assertThat(sentinel.sentinelMaster(group.name())).containsEntry("flags", "master");
    }
  }

  @Test
  void aSelfManagedGroupsTimeAdvancesAtOnce() {
    try (VigilGroup group = VigilGroup.builder().selfManaged().start();
        Jedis primary = connect(group.primary())) {
      primary.mset("hour", "1", "day", "1");
      primary.expire("hour", 3600);
      primary.expire("day", 24 * 3600);
      group.advanceClock(Duration.ofHours(2));
      assertThat(primary.get("hour")).isNull();
      assertThat(primary.ttl("day")).isBetween(21 * 3600L, 22 * 3600L + 1);
    }
  }

  @Test
  void theClockSurvivesARestartAndIsResetByClear() {
    try (VigilServer server = VigilServer.start()) {
      long tomorrow = System.currentTimeMillis() / 1000 + 24 * 3600;
      server.advanceClock(Duration.ofDays(2));
      server.restart();
      try (Jedis jedis = connect(server)) {
        assertThat(Long.parseLong(jedis.time().getFirst())).isGreaterThan(tomorrow);
        server.clear();
        assertThat(Long.parseLong(jedis.time().getFirst())).isLessThan(tomorrow);
      }
    }
  }

  @Test
  void badArgumentsAreRefused() {
    try (VigilGroup group = VigilGroup.start();
        VigilServer stranger = VigilServer.start()) {
      assertThatThrownBy(() -> group.partition(stranger)).hasMessageContaining("not in this group");
      assertThatThrownBy(group::partition).hasMessageContaining("at least one node");
      assertThatThrownBy(() -> group.advanceClock(Duration.ofSeconds(-1)))
          .isInstanceOf(IllegalArgumentException.class);
    }
  }
}
