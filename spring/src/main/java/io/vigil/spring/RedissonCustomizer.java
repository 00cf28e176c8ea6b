package io.vigil.spring;

import org.redisson.config.Config;
import org.redisson.spring.starter.RedissonAutoConfigurationCustomizer;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;

/** Guards the client of Redisson's starter before it connects. */
@ConditionalOnClass(RedissonAutoConfigurationCustomizer.class)
final class RedissonCustomizer implements RedissonAutoConfigurationCustomizer {
  private final Endpoint endpoint;

  RedissonCustomizer(Endpoint endpoint) {
    this.endpoint = endpoint;
  }

  @Override
  public void customize(Config config) {
    RedissonAdapter.guard(config, endpoint);
  }
}
