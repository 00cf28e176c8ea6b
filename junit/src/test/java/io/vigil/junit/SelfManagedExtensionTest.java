package io.vigil.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilServer;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.JedisSentinelPool;

class SelfManagedExtensionTest {
  @RegisterExtension
  static final VigilExtension<VigilGroup> vigil = VigilExtension.selfManagedGroup();

  @SuppressWarnings("deprecation") // The Sentinel client that most programs still use.
  private static long increment(VigilGroup group) {
    try (JedisSentinelPool pool = new JedisSentinelPool(group.name(), group.sentinelAddresses());
        Jedis client = pool.getResource()) {
      return client.incr("visits");
    }
  }

  @RepeatedTest(2)
  void eachTestFindsAnEmptyGroupThatCanFailOver() {
    VigilGroup group = vigil.get();
    assertThat(group.sentinels()).isEmpty();
    assertThat(increment(group)).isEqualTo(1);
    VigilServer first = group.primary();
    first.kill();
    assertThat(group.awaitFailover(first, Duration.ofSeconds(60))).isNotSameAs(first);
    assertThat(increment(group)).isEqualTo(2);
  }
}
