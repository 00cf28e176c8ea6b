package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.embed.VigilServer;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.RepetitionInfo;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Tests for {@code @DataRedisTest}, whose package depends on the version of Boot. */
@EmbeddedVigil
abstract class SliceCases {
  @Autowired VigilServer server;
  @Autowired StringRedisTemplate redis;

  @RepeatedTest(2)
  void theDataOutlastATestAndAKill(RepetitionInfo run) {
    assertThat(redis.opsForValue().increment("n")).isEqualTo(run.getCurrentRepetition());
    server.kill();
  }
}
