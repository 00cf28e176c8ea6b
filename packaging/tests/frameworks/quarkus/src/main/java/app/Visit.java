package app;

import io.quarkus.redis.datasource.RedisDataSource;
import io.quarkus.runtime.Quarkus;
import io.quarkus.runtime.StartupEvent;
import jakarta.enterprise.event.Observes;

class Visit {
  void count(@Observes StartupEvent started, RedisDataSource redis) {
    redis.value(Long.class).incr("visits");
    Quarkus.asyncExit();
  }
}
