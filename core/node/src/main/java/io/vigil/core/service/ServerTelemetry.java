package io.vigil.core.service;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.Address;
import io.vigil.core.base.JsonObject;
import io.vigil.core.base.Sequences;
import io.vigil.core.config.Settings;
import io.vigil.core.info.StandaloneStatus;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.NodeProof;
import io.vigil.core.link.Peers;
import io.vigil.core.link.Prover;
import io.vigil.core.node.Node;
import io.vigil.core.observe.ChartSample;
import io.vigil.core.observe.CommandLog;
import io.vigil.core.observe.DeploymentStatus;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.observe.LatencyMonitor;
import io.vigil.core.observe.Metrics;
import io.vigil.core.observe.NodeStatus;
import io.vigil.core.observe.Observations;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** A data node's metrics, readiness and console status. */
final class ServerTelemetry implements Telemetry {

  private final ServedNode served;
  private final Node node;
  private final DeploymentStatus status;

  ServerTelemetry(ServedNode served) {
    this.served = served;
    this.node = served.node();
    this.status = served.status;
  }

  @Override
  public String info() {
    return served.figures()
        + "\r\n"
        + node.observed().info.render(List.of("latencystats", "userstats"));
  }

  @Override
  public AccessControl access() {
    return node.access();
  }

  @Override
  public boolean opensConsole(ConsoleLogin login) {
    AccessControl access = access();
    return !access.needsPassword() || login.isValid(access, "config|get");
  }

  @Override
  public Health readiness() {
    return served.health();
  }

  @Override
  public void addMetrics(Metrics out) {
    Observations observed = node.observed();
    CommandLog.Entry last =
        observed.slowLog.length() == 0 ? null : observed.slowLog.entries().iterator().next();
    out.gauge("redis_slowlog_length", "Entries in the slow log.", observed.slowLog.length());
    out.gauge(
        "redis_slowlog_last_id", "Id of the newest slow log entry.", last == null ? 0 : last.id());
    out.gauge(
        "redis_last_slow_execution_duration_seconds",
        "Duration of the newest slow log entry.",
        last == null ? 0 : last.measure() / 1e6);
    out.gauge(
        "redis_config_io_threads", "The io-threads directive.", observed.settings.ioThreads.get());
    observed
        .latency
        .events()
        .forEach(
            (event, series) -> {
              LatencyMonitor.Sample spike = Sequences.last(series.samples());
              out.gauge(
                  "redis_latency_spike_last",
                  "Unix time of the latest latency spike.",
                  spike.seconds(),
                  "event_name",
                  event);
              out.gauge(
                  "redis_latency_spike_duration_seconds",
                  "Duration of the latest latency spike.",
                  spike.latencyMs() / 1e3,
                  "event_name",
                  event);
            });
    status.addMetrics(out);
  }

  private InfoFields consoleInfo() {
    return InfoFields.parse(
        node.observed()
            .info
            .render(
                List.of(
                    "clients",
                    "memory",
                    "persistence",
                    "stats",
                    "replication",
                    "commandstats",
                    "keyspace")));
  }

  /** The browser adds the host by which it reached this node. */
  private String self() {
    return ":" + node.observed().settings.linkPort();
  }

  private long nowMs() {
    return node.services().env().clock().monotonicMs();
  }

  @Override
  public void requestSamples() {
    status.requestPoints();
  }

  @Override
  public Supplier<List<JsonObject>> groupPoints(String shard) {
    return status.points(shard);
  }

  @Override
  public Map<String, ChartSample> samples() {
    if (status.recordsPoints()) {
      return Collections.emptyMap();
    }
    return Collections.singletonMap("", ChartSample.of(self(), consoleInfo(), nowMs()));
  }

  @Override
  public LocalView localView(String group) {
    Settings settings = node.observed().settings;
    String text = node.observed().info.render(List.of("default"));
    InfoFields info = InfoFields.parse(text);
    Credentials login = node.replication().links.credentials().withNodeKey(null);
    List<Address> members = new ArrayList<>(status.addresses());
    if (members.isEmpty()) {
      members.add(new Address("", settings.linkPort()));
    }
    if (info.has("master_host")) {
      members.add(new Address(info.text("master_host"), (int) info.number("master_port")));
    }
    Map<Address, Credentials> logins = new LinkedHashMap<>();
    for (Address member : members) {
      logins.put(member, login);
    }
    Prover prover = node.replication().links.prover;
    NodeProof.Secrets secrets = prover == null ? null : prover.secrets();
    List<JsonObject> sentinels = new ArrayList<>();
    node.sessions().forEach(session -> StandaloneStatus.addSentinel(session, sentinels));
    return new LocalView(
        new Peers(members.get(0), logins, secrets),
        "",
        text,
        status.nodesText(),
        !sentinels.isEmpty(),
        status.silent());
  }

  @Override
  public void writeStatus(JsonObject out, String group) {
    InfoFields info = consoleInfo();
    long nowMs = nowMs();
    String self = self();
    out.put("nowMs", nowMs)
        .putBytes("problem", served.health().problem())
        .put("sample", ChartSample.of(self, info, nowMs).toJson())
        .put("consensus", NodeStatus.consensus(info))
        .put("audit", access().audit().toJson());
    status.write(out, info);
    status.writeActivity(out, group);
  }
}
