package io.vigil.core.group.status;

import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.InfoFields;
import java.util.ArrayList;
import java.util.List;

/** What the charts show for one time. A sum is left out if a node has not supplied its term. */
final class ChartPoint {
  private final long timeMs;
  private final List<InfoFields> nodes = new ArrayList<>();
  private final List<InfoFields> primaries = new ArrayList<>();
  private int shards;

  ChartPoint(long timeMs) {
    this.timeMs = timeMs;
  }

  /** Adds the samples of one shard. In a failover, two of them may be a primary's. */
  void add(List<Observation> samples) {
    List<InfoFields> shard = samples.stream().map(Observation::fields).toList();
    nodes.addAll(shard);
    shards++;
    shard.stream().filter(each -> each.has("memory")).findFirst().ifPresent(primaries::add);
  }

  JsonObject toJson() {
    LatencyBuckets latency = new LatencyBuckets();
    nodes.forEach(each -> latency.add(each.text("latency")));
    long lagBytes = primaries.stream().mapToLong(each -> each.number("lag")).max().orElse(-1);
    // A shard between two primaries must not look as if it had lost its keys.
    List<InfoFields> stores = primaries.size() == shards ? primaries : List.of();
    return new JsonObject()
        .put("timeMs", timeMs)
        .put("primaries", primaries.size())
        .put("memoryBytes", sum(stores, "memory"))
        .put("maxMemoryBytes", sum(stores, "maxmemory"))
        .put("memoryLimitBytes", sum(stores, "limit"))
        .put("keyCount", sum(stores, "keys"))
        .put("lagBytes", lagBytes < 0 ? null : lagBytes)
        .put("clients", sum(nodes, "clients"))
        .put("hits", sum(nodes, "hits"))
        .put("misses", sum(nodes, "misses"))
        .put("evictedPerMinute", perMinute("evicted"))
        .put("nearHitsPerMinute", perMinute("near_hits"))
        .put("nearMissesPerMinute", perMinute("near_misses"))
        .put("nearDelayedPerMinute", perMinute("near_delayed"))
        .put("nearBytes", sum(nodes, "near_bytes"))
        .put("commandsPerMinute", perMinute("commands"))
        .put("p50", latency.percentile(50))
        .put("p99", latency.percentile(99))
        .put("p999", latency.percentile(99.9));
  }

  private static Long sum(List<InfoFields> samples, String name) {
    if (samples.isEmpty() || !samples.stream().allMatch(each -> each.has(name))) {
      return null;
    }
    return samples.stream().mapToLong(each -> each.number(name)).sum();
  }

  private Long perMinute(String name) {
    if (sum(nodes, name) == null) {
      return null;
    }
    return Math.round(
        nodes.stream()
            .mapToDouble(each -> 6e4 * each.number(name) / Math.max(1, each.number("ms")))
            .sum());
  }
}
