package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.Jedis;

class WitnessGroupTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  private static Jedis client(String uri) {
    return new Jedis(URI.create(uri), (int) TIMEOUT.toMillis());
  }

  @Test
  void shardsAndSitesAreRefused() {
    assertThatThrownBy(() -> VigilGroup.builder().witness().shards(2).start())
        .hasMessage("witness() cannot be combined with shards(...)");
    assertThatThrownBy(() -> VigilGroup.builder().standby(1).witness().start())
        .hasMessage("witness() cannot be combined with standby(...)");
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aHealedGroupSurvivesTheNextFault(VigilGroup.Durability level) {
    try (VigilGroup group = VigilGroup.builder().witness().durability(level).password("p").start();
        Jedis client = client(group.uriWithPassword())) {
      assertThat(group.servers())
          .containsExactlyInAnyOrder(group.primary(), group.replicas().getFirst(), group.witness());
      long count = 0;
      for (int round = 0; round < 2; round++) {
        group.replicas().getFirst().kill();
        assertThat(client.incr("counter")).isEqualTo(++count);
        group.heal(TIMEOUT);

        VigilServer killed = group.primary();
        VigilServer replica = group.replicas().getFirst();
        killed.kill();
        assertThat(group.awaitFailover(killed, TIMEOUT)).isSameAs(replica);
        assertThat(client.incr("counter")).isEqualTo(++count);
        group.heal(TIMEOUT);

        group.witness().kill();
        assertThat(client.incr("counter")).isEqualTo(++count);
        group.heal(TIMEOUT);

        VigilServer cutOff = group.primary();
        group.partition(cutOff);
        assertThat(group.awaitFailover(cutOff, TIMEOUT)).isNotSameAs(group.witness());
        group.heal(TIMEOUT);

        VigilServer successor = group.replicas().getFirst();
        assertThat(group.failover()).isSameAs(successor);
        assertThat(client.incr("counter")).isEqualTo(++count);
        group.heal(TIMEOUT);
      }
    }
  }

  @Tag("slow")
  @Test
  void theWitnessStandsForTheGroupButCannotTakeOver() {
    try (VigilGroup group = VigilGroup.builder().witness().start();
        Jedis client = client(group.witness().uri())) {
      for (Runnable clear : new Runnable[] {group::clear, group::reset, group.witness()::clear}) {
        assertThat(client.incr("counter")).isEqualTo(1);
        clear.run();
      }
      assertThat(client.dbSize()).isZero();
      group.replicas().getFirst().kill();
      assertThatThrownBy(group::failover).hasMessageContaining("reachable primary and replica");
    }
  }

  @Tag("slow")
  @Test
  void fourDataNodesSurviveTheLossOfTwo() {
    try (VigilGroup group = VigilGroup.builder().replicas(3).witness().start();
        Jedis client = client(group.uriWithPassword())) {
      assertThat(group.replicas()).hasSize(3).doesNotContain(group.witness());
      assertThat(client.incr("counter")).isEqualTo(1);
      group.replicas().getFirst().kill();
      group.primary().kill();
      assertThat(client.incr("counter")).isEqualTo(2);
    }
  }
}
