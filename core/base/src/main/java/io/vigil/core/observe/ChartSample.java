package io.vigil.core.observe;

import io.vigil.core.base.JsonObject;
import java.util.Objects;

/**
 * One point of the console's charts. The browser derives rates from consecutive points.
 *
 * @param source the node's address
 * @param lagBytes -1 without a replica
 */
public record ChartSample(
    String source,
    long atMs,
    boolean replica,
    long commands,
    long calls,
    long micros,
    long memoryBytes,
    long maxMemoryBytes,
    long memoryLimitBytes,
    long lagBytes,
    long keys,
    long clients,
    Cache cache,
    Near near) {

  /** The lookups and evicted keys since the node's start. */
  public record Cache(long hits, long misses, long evicted) {}

  /** The counters and the size of the near caches of its proxies. */
  public record Near(long hits, long misses, long delayedWrites, long bytes) {}

  /** {@code info} includes the commandstats section. */
  public static ChartSample of(String source, InfoFields info, long atMs) {
    long calls = 0;
    long micros = 0;
    for (String name : info.all().keySet()) {
      if (name.startsWith("cmdstat_") && !isSentByConsole(name.substring("cmdstat_".length()))) {
        InfoFields command = info.parts(name);
        calls += command.number("calls");
        micros += command.number("usec");
      }
    }
    boolean replica = info.is("role", "slave");
    return new ChartSample(
        source,
        atMs,
        replica,
        info.number("total_commands_processed"),
        calls,
        micros,
        info.number("used_memory"),
        info.number("maxmemory"),
        NodeStatus.memoryLimitBytes(info),
        replica
            ? Math.max(0, info.number("slave_read_repl_offset") - info.number("slave_repl_offset"))
            : slowestReplica(info),
        NodeStatus.keys(info),
        info.number("connected_clients"),
        new Cache(
            info.number("keyspace_hits"),
            info.number("keyspace_misses"),
            info.number("evicted_keys")),
        new Near(
            info.number("vigil_near_cache_hits"),
            info.number("vigil_near_cache_misses"),
            info.number("vigil_near_cache_delayed_writes"),
            info.number("vigil_near_cache_bytes")));
  }

  /** On a quiet server, these would dominate the mean. */
  public static boolean isSentByConsole(String command) {
    return switch (command) {
      case "info", "config|get", "function|list" -> true;
      default -> command.startsWith("acl|");
    };
  }

  private static long slowestReplica(InfoFields info) {
    return info.replicas().stream()
        .filter(each -> each.is("state", "online"))
        .map(each -> NodeStatus.lagBytes(info, each))
        .filter(Objects::nonNull)
        .max(Long::compare)
        .orElse(-1L);
  }

  public JsonObject toJson() {
    return new JsonObject()
        .putBytes("source", source)
        .put("atMs", atMs)
        .put("replica", replica)
        .put("commands", commands)
        .put("calls", calls)
        .put("micros", micros)
        .put("memoryBytes", memoryBytes)
        .put("maxMemoryBytes", maxMemoryBytes)
        .put("memoryLimitBytes", memoryLimitBytes)
        .put("lagBytes", lagBytes < 0 ? null : lagBytes)
        .put("keyCount", keys)
        .put("clients", clients)
        .put("hits", cache.hits)
        .put("misses", cache.misses)
        .put("evicted", cache.evicted);
  }
}
