package io.vigil.spring;

import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingClass;
import org.springframework.boot.data.redis.autoconfigure.DataRedisConnectionDetails;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;

/** The {@link Endpoint} in the types of Spring Boot 4. */
@Configuration(proxyBeanMethods = false)
@ConditionalOnClass(DataRedisConnectionDetails.class)
@ConditionalOnMissingClass(ClientConfiguration.BOOT_3 + "ConnectionDetails")
final class Boot4Configuration {
  @Bean
  @Primary
  DataRedisConnectionDetails vigilConnectionDetails(Endpoint endpoint) {
    return new DataRedisConnectionDetails() {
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
