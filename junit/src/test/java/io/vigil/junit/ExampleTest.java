package io.vigil.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilServer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

/** The example of docs/clients/embedding.md#junit. */
class ExampleTest {
  @RegisterExtension static final VigilExtension<VigilServer> vigil = VigilExtension.server();

  @Test
  void countsFromOne() {
    try (Jedis jedis = new Jedis(vigil.get().host(), vigil.get().port())) {
      assertThat(jedis.incr("visits")).isEqualTo(1);
    }
  }
}
