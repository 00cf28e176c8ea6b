package io.vigil.junit;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilServer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

class VigilExtensionTest {
  @RegisterExtension static final VigilExtension<VigilServer> shared = VigilExtension.server();

  @RegisterExtension final VigilExtension<VigilServer> own = VigilExtension.server();

  private static int sharedPort;
  private static int lastOwnPort;

  private static Jedis client(VigilServer server) {
    return new Jedis(server.host(), server.port(), 60_000);
  }

  @RepeatedTest(3)
  void eachTestFindsItEmpty() {
    try (Jedis client = client(shared.get());
        Jedis toOwn = client(own.get())) {
      assertThat(client.dbSize()).isZero();
      assertThat(toOwn.dbSize()).isZero();
      client.set("name", "vigil");
    }
    assertThat(sharedPort).isIn(0, shared.get().port());
    sharedPort = shared.get().port();
    assertThat(lastOwnPort).isNotEqualTo(own.get().port());
    lastOwnPort = own.get().port();
  }

  @RepeatedTest(2)
  void whatATestHasKilledRunsInTheNext() {
    assertThat(shared.get().isRunning()).isTrue();
    shared.get().kill();
  }

  @RepeatedTest(2)
  void whatATestHasSuspendedGoesOnInTheNext() {
    try (Jedis client = client(shared.get())) {
      assertThat(client.ping()).isEqualTo("PONG");
    }
    shared.get().suspend();
  }

  @Nested
  class Inside {
    @Test
    void aNestedClassUsesTheSame() {
      assertThat(shared.get().isRunning()).isTrue();
      assertThat(sharedPort).isIn(0, shared.get().port());
    }
  }
}
