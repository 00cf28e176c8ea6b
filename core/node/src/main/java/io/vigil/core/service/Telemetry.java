package io.vigil.core.service;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.JsonObject;
import java.util.List;
import java.util.function.Supplier;

/** The metrics and the web console of a node or Sentinel. Called in the core. */
public interface Telemetry extends MetricsSource, ChartHistory.Source {
  static Telemetry of(Served served) {
    return served instanceof ServedSentinel sentinel
        ? new SentinelTelemetry(sentinel)
        : new ServerTelemetry((ServedNode) served);
  }

  AccessControl access();

  /** True if the data have no password, or if this login shows one. */
  boolean opensConsole(ConsoleLogin login);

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
