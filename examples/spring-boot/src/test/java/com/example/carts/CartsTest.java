package com.example.carts;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilGroup;
import io.vigil.spring.EmbeddedVigil;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

@SpringBootTest
@EmbeddedVigil(group = true)
class CartsTest {
  @Autowired VigilGroup vigil;
  @Autowired Carts carts;

  @Test
  void aCartSurvivesAFailover() {
    carts.add("first", "tea");
    vigil.primary().kill();
    carts.add("first", "milk");
    assertThat(carts.items("first")).containsExactlyInAnyOrder("tea", "milk");
  }

  @Test
  void aCartExpiresAfterADay() {
    carts.add("second", "tea");

    vigil.advanceClock(Duration.ofHours(23));
    assertThat(carts.items("second")).containsExactly("tea");

    vigil.advanceClock(Duration.ofHours(2));
    assertThat(carts.items("second")).isEmpty();
  }
}
