package io.vigil.spring;

import org.junit.jupiter.api.Tag;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.boot.test.context.TestConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.jedis.JedisConnectionFactory;

/** An application that builds its own pool of Jedis connections from Boot's properties. */
@Tag("extended")
@SpringBootTest(properties = {"spring.data.redis.host=127.0.0.2", "spring.data.redis.port=1"})
class OwnFactoryTest extends SliceCases {
  @TestConfiguration
  @ConditionalOnProperty("spring.data.redis.host")
  static class Clients {
    @Bean
    JedisConnectionFactory redisConnectionFactory(
        @Value("${spring.data.redis.host}") String host,
        @Value("${spring.data.redis.port}") int port) {
      return new JedisConnectionFactory(new RedisStandaloneConfiguration(host, port));
    }
  }
}
