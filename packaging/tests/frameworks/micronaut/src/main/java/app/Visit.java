package app;

import io.lettuce.core.api.StatefulRedisConnection;
import io.micronaut.context.annotation.Context;

@Context
class Visit {
  Visit(StatefulRedisConnection<String, String> redis) {
    redis.sync().incr("visits");
    System.exit(0);
  }
}
