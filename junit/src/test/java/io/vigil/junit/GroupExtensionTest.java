package io.vigil.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilServer;
import java.time.Duration;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

class GroupExtensionTest {
  @RegisterExtension
  static final VigilExtension<VigilGroup> vigil =
      VigilExtension.group(VigilGroup.builder().replicas(1).downAfterMs(2500));

  @RepeatedTest(2)
  void eachTestFindsAWholeAndEmptyGroup() {
    VigilServer first = vigil.get().primary();
    try (Jedis client = new Jedis(first.host(), first.port(), 60_000)) {
      assertThat(client.dbSize()).isZero();
      client.set("name", "vigil");
    }
    first.kill();
    assertThat(vigil.get().awaitFailover(first, Duration.ofMinutes(2)).isRunning()).isTrue();
  }
}
