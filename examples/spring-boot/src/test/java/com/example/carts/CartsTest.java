package com.example.carts;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.embed.VigilServer;
import io.vigil.junit.VigilExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@SpringBootTest
class CartsTest {
  @RegisterExtension static final VigilExtension<VigilGroup> vigil = VigilExtension.group();

  @Autowired Carts carts;

  @DynamicPropertySource
  static void sentinels(DynamicPropertyRegistry properties) {
    properties.add(
        "spring.data.redis.sentinel.nodes",
        () -> String.join(",", vigil.get().sentinelAddresses()));
  }

  @Test
  void aCartSurvivesAFailover() {
    carts.add("first", "tea");
    VigilServer primary = vigil.get().primary();

    primary.kill();
    carts.add("first", "milk"); // Returns once the client has found the new primary.

    assertThat(vigil.get().awaitFailover(primary, Duration.ofSeconds(30))).isNotSameAs(primary);
    assertThat(carts.items("first")).containsExactlyInAnyOrder("tea", "milk");
  }

  @Test
  void aCartExpiresAfterADay() {
    carts.add("second", "tea");

    vigil.get().advanceClock(Duration.ofHours(23));
    assertThat(carts.items("second")).containsExactly("tea");

    vigil.get().advanceClock(Duration.ofHours(2));
    assertThat(carts.items("second")).isEmpty();
  }
}
