package io.vigil.core.service;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.ChartSample;
import io.vigil.core.observe.Metrics;
import io.vigil.core.sentinel.command.RemoteAccess;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.status.GroupStatus;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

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
  public AccessControl access() {
    return served.node().access();
  }

  @Override
  public boolean opensConsole(ConsoleLogin login) {
    AccessControl access = access();
    RemoteAccess nodes = served.node().sentinel().remoteAccess();
    return login.isValid(access, "sentinel|config")
        || (!access.needsPassword()
            && (!nodes.hasPassword() || nodes.accepts("default", login.password())));
  }

  @Override
  public Health readiness() {
    return new Health("sentinel", served.node().sentinel().quorumProblem());
  }

  private Map<String, MonitoredPrimary> groups() {
    return served.node().sentinel().groupsByName();
  }

  @Override
  public void requestSamples() {
    groups().values().forEach(group -> GroupStatus.currentPrimary(group).sampler().refresh(true));
  }

  @Override
  public Map<String, ChartSample> samples() {
    Map<String, ChartSample> samples = new LinkedHashMap<>();
    groups()
        .forEach(
            (name, group) ->
                samples.put(name, GroupStatus.currentPrimary(group).sampler().sample()));
    return samples;
  }

  @Override
  public String shownGroup(String group) {
    Set<String> names = groups().keySet();
    return names.contains(group) ? group : names.stream().findFirst().orElse("");
  }

  @Override
  public LocalView localView(String group) {
    MonitoredPrimary primary = groups().get(group);
    return primary == null
        ? null
        : new LocalView(GroupStatus.peers(primary), group, "", "", false, List.of());
  }

  @Override
  public void writeStatus(JsonObject out, String group) {
    served.node().sentinel().writeStatus(out, group);
    out.put("audit", access().audit().toJson());
  }
}
