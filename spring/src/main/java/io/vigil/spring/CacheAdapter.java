package io.vigil.spring;

import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.cache.CacheManager;
import org.springframework.cache.support.CompositeCacheManager;
import org.springframework.data.redis.cache.RedisCacheManager;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Makes a cache's puts and evictions wait for their reply. Spring Data Redis 4 sends them in the
 * background and drops their errors. Its {@code immediateWrites()} would also block event loops.
 */
final class CacheAdapter {
  private static final String SINCE_4 =
      "org.springframework.data.redis.cache.RedisCacheWriter#evictIfPresent()";
  private static final String GUARD =
      """
      org.springframework.data.redis.cache.RedisCacheManager cacheWriter
      org.springframework.data.redis.cache.DefaultRedisCacheWriter asynchronousWrites asyncCacheWriter
      """;

  private CacheAdapter() {}

  /** The Redis managers that a bean is, or that it holds in one of Spring's two wrappers. */
  static List<RedisCacheManager> managers(Object bean) {
    if (bean instanceof RedisCacheManager manager) {
      return List.of(manager);
    }
    if (bean instanceof CompositeCacheManager
        && Internals.get(bean, "cacheManagers") instanceof List<?> parts) {
      return parts.stream().flatMap(part -> managers(part).stream()).toList();
    }
    return bean instanceof CacheManager
        ? managers(Internals.get(bean, "targetCacheManager")) // TransactionAwareCacheManagerProxy
        : List.of();
  }

  /** A hand-written manager keeps its background writes, with a warning. */
  static void guard(RedisCacheManager manager, String name, boolean handWritten, Endpoint vigil) {
    if (!Internals.has(SINCE_4)) {
      return;
    }
    Internals.require("report failed cache evictions", GUARD);
    Object writer = Internals.get(manager, "cacheWriter");
    Destination destination = Destination.of(Internals.get(writer, "connectionFactory"));
    if (!Boolean.TRUE.equals(Internals.get(writer, "asynchronousWrites"))
        || AopUtils.isAopProxy(Internals.get(writer, "asyncCacheWriter")) // It is guarded already.
        || (destination != null && !destination.isAt(vigil))) {
      return;
    }
    if (handWritten) {
      Log.warn(
          "The cache manager '"
              + name
              + "' returns before a put or an eviction is applied, so an old value can remain."
              + " Build it from RedisCacheWriter.create(factory, it -> it.immediateWrites()).");
    }
    ProxyFactory view = new ProxyFactory(Internals.get(writer, "asyncCacheWriter"));
    view.addAdvice(
        (MethodInterceptor)
            call -> {
              Object result = call.proceed();
              if (result instanceof CompletableFuture<?> reply
                  && !call.getMethod().getName().equals("retrieve")) {
                follow(reply, call.getArguments()[0], !handWritten);
              }
              return result;
            });
    Internals.set(writer, "asyncCacheWriter", view.getProxy());
  }

  /** Throws a write's error if this thread may wait for it, and otherwise logs it. */
  static void follow(CompletableFuture<?> reply, Object cache, boolean waits) {
    if (waits
        && !Schedulers.isInNonBlockingThread()
        && !(Thread.currentThread() instanceof FastThreadLocalThread)) {
      Mono.fromFuture(reply, true).block();
      return;
    }
    reply.whenComplete(
        (unused, failure) -> {
          if (failure != null) {
            String text = "A write to the cache '" + cache + "' failed. It may hold an old value.";
            Log.LOGGER.log(System.Logger.Level.ERROR, text, failure);
          }
        });
  }
}
