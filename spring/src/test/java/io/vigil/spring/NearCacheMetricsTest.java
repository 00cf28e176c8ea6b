package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.data.redis.core.StringRedisTemplate;
import org.springframework.test.annotation.DirtiesContext;

@Tag("extended")
@Timeout(60)
@SpringBootTest
@DirtiesContext
@EmbeddedVigil(group = true, directives = "vigil-group-near-cache c:")
class NearCacheMetricsTest {
  @Autowired StringRedisTemplate redis;
  @Autowired MeterRegistry registry;

  private double meter(String name) {
    return registry.get("vigil.near.cache." + name).meter().measure().iterator().next().getValue();
  }

  @Test
  void theMetersFollowReadsAndWrites() {
    while (meter("delayed.writes") == 0) { // A stall may end the lease before the write.
      double hits = meter("hits");
      while (meter("hits") < hits + 5) {
        redis.opsForValue().get("c:k");
      }
      redis.opsForValue().increment("c:k");
    }
    assertThat(meter("misses")).isPositive();
    assertThat(meter("entries")).isZero();
    while (meter("entries") == 0) {
      redis.opsForValue().get("c:k");
    }
    assertThat(meter("bytes")).isPositive();
  }
}
