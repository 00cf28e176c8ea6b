package io.vigil.spring;

import io.netty.util.concurrent.FastThreadLocalThread;
import java.lang.reflect.Field;
import java.util.Collection;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.aopalliance.intercept.MethodInterceptor;
import org.springframework.aop.framework.ProxyFactory;
import org.springframework.aop.support.AopUtils;
import org.springframework.cache.CacheManager;
import org.springframework.cache.interceptor.CacheResolver;
import org.springframework.data.redis.cache.RedisCacheManager;
import org.springframework.util.ReflectionUtils;
import reactor.core.publisher.Mono;
import reactor.core.scheduler.Schedulers;

/**
 * Makes a cache's puts and evictions wait for their reply. Spring Data Redis 4 sends them in the
 * background and drops their errors. Its {@code immediateWrites()} would also block event loops.
 *
 * <p>It also reaches a {@code RedisCacheManager} inside another cache manager or a resolver.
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

  /** Guards the Redis managers that a bean is, or that it holds as a manager or cache resolver. */
  static void guardAll(Object bean, Supplier<Endpoint> vigil) {
    if (bean instanceof CacheManager || bean instanceof CacheResolver) {
      visit(bean, Collections.newSetFromMap(new IdentityHashMap<>()), vigil);
    }
  }

  private static void visit(Object holder, Set<Object> seen, Supplier<Endpoint> vigil) {
    if (!(holder instanceof CacheManager || holder instanceof CacheResolver) || !seen.add(holder)) {
      return;
    }
    if (holder instanceof RedisCacheManager manager) {
      guard(manager, vigil.get());
      return;
    }
    ReflectionUtils.doWithFields(
        holder.getClass(),
        field -> {
          Object value = field.get(holder);
          Object parts = value instanceof Map<?, ?> map ? map.values() : value;
          if (parts instanceof Collection<?> all) {
            all.forEach(part -> visit(part, seen, vigil));
          } else {
            visit(parts, seen, vigil);
          }
        },
        Field::trySetAccessible);
  }

  private static void guard(RedisCacheManager manager, Endpoint vigil) {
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
    ProxyFactory view = new ProxyFactory(Internals.get(writer, "asyncCacheWriter"));
    view.addAdvice(
        (MethodInterceptor)
            call -> {
              Object result = call.proceed();
              if (result instanceof CompletableFuture<?> reply
                  && !call.getMethod().getName().equals("retrieve")) {
                follow(reply, call.getArguments()[0]);
              }
              return result;
            });
    Internals.set(writer, "asyncCacheWriter", view.getProxy());
  }

  /** Throws a write's error if this thread may wait for it, and otherwise logs it. */
  static void follow(CompletableFuture<?> reply, Object cache) {
    if (!Schedulers.isInNonBlockingThread()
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
