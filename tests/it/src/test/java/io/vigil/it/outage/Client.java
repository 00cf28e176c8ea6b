package io.vigil.it.outage;

import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/** A library or job queue on one route to a store. Its reports name it as {@code LIBRARY/ROUTE}. */
record Client(String library, Route route) {
  static final List<String> SPRING = List.of("lettuce", "jedis", "redisson");

  /** Each writes to a list, and takes jobs, messages and stream entries from a {@link Feed}. */
  static final List<String> LIBRARIES =
      List.of(
          "lettuce",
          "jedis",
          "redisson",
          "redis-py",
          "ioredis",
          "node-redis",
          "go-redis",
          "redis-rb",
          "phpredis");

  /** Each has a producer, whose writes are jobs, and a worker process that is mostly busy. */
  static final List<String> QUEUES = List.of("celery", "rq", "sidekiq", "bullmq", "brpop");

  enum Route {
    /** The control: Redis, found through its Sentinels. */
    REDIS,
    /** A node that is never the primary. */
    NODE,
    PROXY,
    /** The Spring Boot starter, which has a proxy inside the application. */
    STARTER,
    /** The nodes as Sentinels, for the libraries that drop their connections at a switch. */
    SENTINEL;

    boolean carries(String library) {
      return switch (this) {
        case REDIS, NODE, PROXY -> true;
        case STARTER -> SPRING.contains(library);
        case SENTINEL -> List.of("ioredis", "node-redis", "go-redis").contains(library);
      };
    }

    @Override
    public String toString() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  static List<Client> of(List<String> libraries) {
    return libraries.stream()
        .flatMap(library -> Stream.of(Route.values()).map(route -> new Client(library, route)))
        .filter(client -> client.route.carries(client.library))
        .toList();
  }

  boolean isControl() {
    return route == Route.REDIS;
  }

  @Override
  public String toString() {
    return library + "/" + route;
  }
}
