package io.vigil.core.service;

import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.Metrics;

/** A Sentinel's metrics, readiness and console status. */
record SentinelTelemetry(ServedSentinel served) implements Telemetry {
  @Override
  public String info() {
    return served.figures();
  }

  @Override
  public void addMetrics(Metrics out) {
    served.node().sentinel().addMetrics(out);
  }

  @Override
  public Health readiness() {
    return new Health("sentinel", served.node().sentinel().quorumProblem());
  }

  @Override
  public void writeStatus(JsonObject out, String group) {
    served.node().sentinel().writeStatus(out, group);
  }
}
