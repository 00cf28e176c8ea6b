package io.vigil.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.netty.util.concurrent.FastThreadLocalThread;
import io.vigil.embed.VigilServer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.cache.autoconfigure.CacheAutoConfiguration;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.cache.Cache;
import org.springframework.cache.CacheManager;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.CachingConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cache.support.CompositeCacheManager;
import org.springframework.cache.transaction.TransactionAwareCacheManagerProxy;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.data.redis.connection.RedisConnectionFactory;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import reactor.core.scheduler.Schedulers;

/** Spring Data Redis 4's cache, on a server that refuses every write. */
@Timeout(60)
class CacheWritesTest {
  @AutoClose
  private static final VigilServer SERVER =
      VigilServer.builder()
          .set("user", "default", "on", "nopass", "~*", "+@all", "-@write", "-keys")
          .start();

  @AutoClose private final Warnings warnings = new Warnings();

  @EnableCaching
  static class Caching {
    @Bean
    LettuceConnectionFactory factory() {
      return new LettuceConnectionFactory(SERVER.host(), SERVER.port());
    }
  }

  static class HandWritten extends Caching {
    @Bean
    RedisCacheManager own(RedisConnectionFactory factory) {
      return RedisCacheManager.create(factory);
    }
  }

  static class Wrapped extends Caching {
    @Bean
    CacheManager own(RedisConnectionFactory factory) {
      return new TransactionAwareCacheManagerProxy(
          new CompositeCacheManager(RedisCacheManager.create(factory)));
    }
  }

  static class WrappedBean extends HandWritten {
    @Bean
    @Primary
    CacheManager wrapper(RedisCacheManager own) {
      return new CompositeCacheManager(own);
    }
  }

  static class Configured extends Caching implements CachingConfigurer {
    @Autowired ObjectProvider<RedisConnectionFactory> factory;

    @Override
    public CacheManager cacheManager() {
      return RedisCacheManager.create(factory.getObject());
    }
  }

  static class Prices {
    @CacheEvict(cacheNames = "prices", key = "'tea'")
    public void change() {}
  }

  private static void run(Class<?> configuration, Consumer<Cache> test) {
    application(configuration)
        .run(context -> test.accept(context.getBean(CacheManager.class).getCache("prices")));
  }

  private static ApplicationContextRunner application(Class<?> configuration) {
    var settings = new RedisSettings(null, null, 0, null, null);
    return new ApplicationContextRunner()
        .withUserConfiguration(ClientPatcher.class, configuration)
        .withPropertyValues("spring.cache.type=redis")
        .withConfiguration(AutoConfigurations.of(CacheAutoConfiguration.class))
        .withBean(Endpoint.class, () -> Endpoint.of(SERVER, settings));
  }

  private void awaitLoggedFailure() {
    while (!warnings.text().contains("A write to the cache 'prices' failed")) {
      assertThat(Thread.interrupted()).as("timed out").isFalse();
      Thread.yield();
    }
  }

  @ParameterizedTest
  @ValueSource(classes = {Caching.class, HandWritten.class, Wrapped.class, WrappedBean.class})
  void aFailedWriteThrows(Class<?> configuration) {
    run(
        configuration,
        cache -> {
          assertThatThrownBy(() -> cache.put("tea", 1)).hasStackTraceContaining("NOPERM");
          assertThatThrownBy(() -> cache.evict("tea")).hasStackTraceContaining("NOPERM");
          assertThatThrownBy(cache::clear).hasStackTraceContaining("NOPERM");
        });
    assertThat(warnings.text()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void anEventLoopDoesNotWaitAndTheFailureIsLogged(boolean ofNetty) {
    Executor loop =
        ofNetty ? task -> new FastThreadLocalThread(task).start() : Schedulers.single()::schedule;
    run(
        Caching.class,
        cache -> {
          assertThat(cache.retrieve("tea").join()).isNull();
          CompletableFuture.runAsync(() -> cache.evict("tea"), loop).join();
          awaitLoggedFailure();
        });
  }

  @Test
  void aFailedEvictionThrowsIfTheManagerIsNoBean() {
    application(Configured.class)
        .withBean(Prices.class)
        .run(
            context ->
                assertThatThrownBy(context.getBean(Prices.class)::change)
                    .hasStackTraceContaining("NOPERM"));
  }
}
