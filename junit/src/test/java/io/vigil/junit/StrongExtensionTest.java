package io.vigil.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilNode;
import io.vigil.embed.VigilServer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

class StrongExtensionTest {
  @RegisterExtension
  static final VigilExtension<VigilGroup> vigil =
      VigilExtension.group(VigilGroup.builder().strongConsistency());

  @RepeatedTest(2)
  void eachTestFindsAllVotersAndNoData() {
    VigilServer primary = vigil.get().primary();
    try (Jedis client = new Jedis(primary.host(), primary.port(), 60_000)) {
      assertThat(client.info("replication")).contains("vigil_voters_online:3");
      assertThat(client.incr("visits")).isEqualTo(1);
    }
    vigil.get().servers().forEach(VigilNode::kill);
  }
}
