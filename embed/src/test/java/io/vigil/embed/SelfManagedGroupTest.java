package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisException;

@Tag("slow")
class SelfManagedGroupTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final String PASSWORD = "secret";

  private static long increment(VigilServer server) {
    try (Jedis client = new Jedis(server.host(), server.port(), (int) TIMEOUT.toMillis())) {
      client.auth(PASSWORD);
      return client.incr("counter");
    }
  }

  @Test
  void everyFaultEndsInAFailoverWithoutLoss() {
    try (VigilGroup group = VigilGroup.builder().selfManaged().password(PASSWORD).start()) {
      VigilServer cutOff = group.primary();
      assertThat(increment(cutOff)).isEqualTo(1);
      group.partition(cutOff);
      assertThatThrownBy(() -> increment(cutOff)).isInstanceOf(JedisException.class);
      assertThat(increment(group.awaitFailover(cutOff, TIMEOUT))).isEqualTo(2);
      group.heal(TIMEOUT);

      VigilServer frozen = group.primary();
      frozen.suspend();
      assertThat(increment(group.awaitFailover(frozen, TIMEOUT))).isEqualTo(3);
      group.heal(TIMEOUT);

      group.delay(group.primary(), group.replicas().getFirst(), Duration.ofMillis(20));
      assertThat(increment(group.failover())).isEqualTo(4);

      group.servers().forEach(VigilNode::kill);
      group.heal(TIMEOUT);
      assertThat(increment(group.primary())).isEqualTo(5);
      group.primary().restart();
      group.heal(TIMEOUT);
      assertThat(increment(group.primary())).isEqualTo(6);
    }
  }

  @Test
  void withoutDataFilesOneFailureLosesNothingAndAllRestartEmpty() {
    try (VigilGroup group =
        VigilGroup.builder().durability(VigilGroup.Durability.MEMORY).password(PASSWORD).start()) {
      VigilServer first = group.primary();
      assertThat(increment(first)).isEqualTo(1);
      first.kill();
      assertThat(increment(group.awaitFailover(first, TIMEOUT))).isEqualTo(2);

      group.servers().forEach(VigilNode::kill);
      group.heal(TIMEOUT);
      assertThat(increment(group.primary())).isEqualTo(1);
    }
  }

  @Test
  void fiveServersSurviveTwoFailuresButNotThree() {
    try (VigilGroup group =
        VigilGroup.builder().selfManaged().replicas(4).password(PASSWORD).start()) {
      for (int failures = 1; failures <= 2; failures++) {
        VigilServer primary = group.primary();
        primary.kill();
        assertThat(increment(group.awaitFailover(primary, TIMEOUT))).isEqualTo(failures);
      }
      VigilServer last = group.primary();
      last.kill();
      assertThatThrownBy(() -> group.awaitFailover(last, Duration.ofSeconds(1)))
          .isInstanceOf(VigilException.class)
          .hasMessageContaining("timed out");
      assertThat(group.primary()).isSameAs(last);
    }
  }

  @Test
  void aContradictingDirectiveIsNamed() {
    assertThatThrownBy(
            () -> VigilGroup.builder().selfManaged().set("vigil-consistency", "async").start())
        .isInstanceOf(VigilException.class)
        .hasMessageContaining("vigil-consistency async");
  }

  @Test
  void theShortcutStartsNoSentinels() {
    try (VigilGroup group = VigilGroup.selfManaged()) {
      assertThat(group.servers()).hasSize(3);
      assertThat(group.sentinels()).isEmpty();
      assertThatThrownBy(group::witness).hasMessageContaining("without witness()");
    }
  }
}
