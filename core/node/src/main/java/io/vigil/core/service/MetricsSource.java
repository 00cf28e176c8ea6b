package io.vigil.core.service;

import io.vigil.core.observe.Metrics;

/** What a process reports at {@code /metrics} and {@code /ready}. Called in the core. */
public interface MetricsSource {
  /** The INFO fields that become redis_exporter's metrics; empty for a process without INFO. */
  String info();

  /** Adds the metrics that do not come from INFO. */
  void addMetrics(Metrics out);

  /** Like {@link Served#health}, but a Sentinel also needs a quorum for each of its groups. */
  Health readiness();
}
