package io.vigil.spring;

import org.springframework.boot.actuate.autoconfigure.health.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.actuate.health.Health;
import org.springframework.boot.actuate.health.HealthIndicator;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.data.redis.RedisConnectionDetails;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** The {@link Endpoint} in the types of Spring Boot 3.5. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(RedisConnectionDetails.class)
final class Boot3Configuration {
  @Bean
  @Primary
  RedisConnectionDetails vigilConnectionDetails(Endpoint endpoint) {
    return new RedisConnectionDetails() {
      @Override
      public String getUsername() {
        return endpoint.redis().username();
      }

      @Override
      public String getPassword() {
        return endpoint.redis().password();
      }

      @Override
      public Standalone getStandalone() {
        return Standalone.of(endpoint.host(), endpoint.port(), endpoint.redis().database());
      }
    };
  }

  @Configuration(proxyBeanMethods = false)
  @ConditionalOnClass({HealthIndicator.class, ConditionalOnEnabledHealthIndicator.class})
  static final class HealthConfiguration {
    @Bean
    @ConditionalOnEnabledHealthIndicator("vigil")
    @ConditionalOnMissingBean(name = "vigilHealthIndicator")
    HealthIndicator vigilHealthIndicator(Endpoint endpoint) {
      return () -> {
        try {
          return Health.up().withDetail("primaries", endpoint.primaries().get()).build();
        } catch (RuntimeException e) {
          return Health.down(e).build();
        }
      };
    }
  }
}
