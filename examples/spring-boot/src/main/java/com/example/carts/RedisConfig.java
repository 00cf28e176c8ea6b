package com.example.carts;

import java.time.Duration;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.data.redis.cache.RedisCacheConfiguration;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.RedisStandaloneConfiguration;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.session.data.redis.config.annotation.web.http.EnableRedisHttpSession;

/** An ordinary configuration for Redis. The starter resolves the host and port to its proxy. */
@Configuration
@EnableCaching
@EnableRedisHttpSession
class RedisConfig {
  /** Jedis and Redisson use their auto-configured factories. */
  @Bean
  @ConditionalOnProperty(name = "shop.client", havingValue = "lettuce")
  LettuceConnectionFactory redisConnectionFactory(
      @Value("${spring.data.redis.host:localhost}") String host,
      @Value("${spring.data.redis.port:6379}") int port,
      @Value("${spring.data.redis.username:#{null}}") String username,
      @Value("${spring.data.redis.password:}") String password,
      @Value("${spring.data.redis.database:0}") int database) {
    RedisStandaloneConfiguration server = new RedisStandaloneConfiguration(host, port);
    server.setUsername(username);
    server.setPassword(password);
    server.setDatabase(database);
    return new LettuceConnectionFactory(server);
  }

  @Bean
  RedisCacheManager cacheManager(RedisConnectionFactory factory) {
    var defaults = RedisCacheConfiguration.defaultCacheConfig().entryTtl(Duration.ofMinutes(10));
    return RedisCacheManager.builder(factory).cacheDefaults(defaults).build();
  }
}
