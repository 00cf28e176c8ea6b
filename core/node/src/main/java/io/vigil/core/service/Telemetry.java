package io.vigil.core.service;

import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.Metrics;
import java.util.List;
import java.util.function.Supplier;

/** What the HTTP port reports of a process. Called in the core. */
public interface Telemetry extends ChartHistory.Source {
  static Telemetry of(Served served) {
    return served instanceof ServedSentinel sentinel
        ? new SentinelTelemetry(sentinel)
        : new ServerTelemetry((ServedNode) served);
  }

  /** The INFO fields that become metrics. */
  String info();

  /** Adds the metrics that do not come from INFO. */
  void addMetrics(Metrics out);

  /** Like {@link Served#health}, but a Sentinel also needs a quorum for each of its groups. */
  Health readiness();

  /** The group that the console shows when asked for this one; empty on a data node. */
  default String shownGroup(String group) {
    return "";
  }

  /** For a group that {@link #shownGroup} has named; null if there is nothing to examine. */
  LocalView localView(String group);

  /**
   * On a node of a group, the points of the charts, for use outside the core. Elsewhere null, and
   * the charts come from {@link #samples}.
   */
  default Supplier<List<JsonObject>> groupPoints(String shard) {
    return null;
  }

  /**
   * Writes what the web console shows. A Sentinel shows the named group, or else its first. With
   * shards, {@code group} may be the address of a node, to narrow the load and failovers to its
   * shard.
   */
  void writeStatus(JsonObject out, String group);
}
