package io.vigil.embed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.Jedis;

class ShardedGroupTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final List<String> KEYS = IntStream.range(0, 20).mapToObj(i -> "k" + i).toList();

  @Test
  void theNumberOfShardsIsChecked() {
    assertThatThrownBy(() -> VigilGroup.builder().shards(0)).hasMessageContaining("1 to 16");
    assertThatThrownBy(() -> VigilGroup.builder().shards(17)).hasMessageContaining("1 to 16");
  }

  @Test
  @Tag("slow")
  void aTestKillsThePrimaryOfAKeyAndClearsAllShards() {
    try (VigilGroup group = VigilGroup.builder().shards(2).password("secret").start()) {
      assertThat(group.servers()).hasSize(6);
      assertThat(group.replicas()).hasSize(4);
      assertThat(KEYS.stream().map(group::primaryOf).distinct())
          .containsExactlyInAnyOrderElementsOf(group.primaries());
      VigilServer entry = group.replicas().getFirst();
      try (Jedis client = new Jedis(entry.host(), entry.port(), (int) TIMEOUT.toMillis())) {
        client.auth("secret");
        KEYS.forEach(client::incr);
        client.functionLoad("#!lua name=lib\nredis.register_function('f', function() end)");

        VigilServer former = group.primaries().getLast();
        former.kill();
        VigilServer next = group.awaitFailover(former, TIMEOUT);
        assertThat(KEYS.stream().map(group::primaryOf)).contains(next).doesNotContain(former);
        assertThat(KEYS.stream().map(client::incr)).containsOnly(2L);

        group.heal(TIMEOUT);
        group.clear();
        assertThat(KEYS.stream().map(client::get)).containsOnlyNulls();
        assertThat(client.functionList()).isEmpty();
      }
    }
  }
}
