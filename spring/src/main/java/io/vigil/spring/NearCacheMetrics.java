package io.vigil.spring;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.vigil.embed.VigilNearCache;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;

/** The statistics of this application's near cache, for Micrometer. */
@ConditionalOnClass(MeterBinder.class)
final class NearCacheMetrics implements MeterBinder {
  private static final String PREFIX = "vigil.near.cache.";

  private final VigilNearCache cache;

  NearCacheMetrics(Endpoint endpoint) {
    cache = endpoint.nearCache();
  }

  @Override
  public void bindTo(MeterRegistry registry) {
    if (cache == null) {
      return;
    }
    FunctionCounter.builder(PREFIX + "hits", cache, it -> it.statistics().hits())
        .description("Reads that the near cache answered")
        .register(registry);
    FunctionCounter.builder(PREFIX + "misses", cache, it -> it.statistics().misses())
        .description("Reads of cached prefixes that went to the group")
        .register(registry);
    FunctionCounter.builder(PREFIX + "delayed.writes", cache, it -> it.statistics().delayedWrites())
        .description("Invalidations of this near cache for which a write waited")
        .register(registry);
    Gauge.builder(PREFIX + "entries", cache, it -> it.statistics().entries())
        .description("Replies in the near cache")
        .register(registry);
    Gauge.builder(PREFIX + "bytes", cache, it -> it.statistics().bytes())
        .description("Heap that the near cache uses")
        .register(registry);
  }
}
