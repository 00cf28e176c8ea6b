package io.vigil.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilCluster;
import io.vigil.embed.VigilServer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

class ClusterExtensionTest {
  @RegisterExtension
  static final VigilExtension<VigilCluster> vigil =
      VigilExtension.cluster(VigilCluster.builder().nodeTimeoutMs(2500));

  @RepeatedTest(2)
  void eachTestFindsAWholeAndEmptyCluster() {
    VigilServer server = vigil.get().primaryOf("name");
    try (Jedis client = new Jedis(server.host(), server.port(), 60_000)) {
      assertThat(client.dbSize()).isZero();
      client.set("name", "vigil");
    }
    server.kill();
  }
}
