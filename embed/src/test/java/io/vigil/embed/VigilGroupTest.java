package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

class VigilGroupTest {
  private static final Duration PATIENCE = Duration.ofMinutes(2);

  private static Jedis client(VigilServer server) {
    return new Jedis(server.host(), server.port(), 60_000);
  }

  @Test
  void aPrimaryThatIsKilledIsReplacedAndHealed() {
    try (VigilGroup group = VigilGroup.builder().downAfterMs(2500).start()) {
      VigilServer first = group.primary();
      assertThat(group.replicas()).hasSize(2).doesNotContain(first);
      try (Jedis client = client(first)) {
        client.set("name", "vigil");
        assertThat(client.waitReplicas(2, 50_000)).isEqualTo(2);
      }
      first.kill();
      VigilServer next = group.awaitFailover(first, PATIENCE);
      assertThat(next).isNotSameAs(first).isSameAs(group.primary());
      try (Jedis client = client(next)) {
        assertThat(client.get("name")).isEqualTo("vigil");
        client.set("name", "other");
      }
      group.heal(PATIENCE);
      assertThat(group.primary()).isSameAs(next);
      try (Jedis client = client(first)) {
        assertThat(client.get("name")).isEqualTo("other");
        group.clear();
        assertThat(client.get("name")).isNull();
      }
    }
  }

  @Test
  void aPrimaryThatWorksHandsOver() {
    try (VigilGroup group =
        VigilGroup.builder().name("other").replicas(1).sentinels(1).password("secret").start()) {
      VigilServer first = group.primary();
      VigilServer next = group.failover();
      assertThat(next).isNotSameAs(first);
      assertThat(group.failover()).isSameAs(first);
    }
  }

  @Test
  void whatAGroupCannotBeIsRefused() {
    assertThatThrownBy(() -> VigilGroup.builder().replicas(0))
        .hasMessage("replicas 0: must be 1 or more");
    assertThatThrownBy(() -> VigilGroup.builder().set("requirepass", "secret"))
        .hasMessage("requirepass secret: use password(...)");
  }

  @Test
  void waitingInVainEnds() {
    try (VigilGroup group = VigilGroup.builder().replicas(1).sentinels(1).start()) {
      VigilServer primary = group.primary();
      assertThatThrownBy(() -> group.awaitFailover(primary, Duration.ofMillis(10)))
          .isInstanceOf(VigilException.class)
          .hasMessage("timed out waiting for a failover of mymaster from " + primary.address());
    }
  }
}
