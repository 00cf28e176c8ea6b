package io.vigil.core.service;

import io.vigil.core.base.JsonObject;
import io.vigil.core.cluster.ClusterStatus;
import io.vigil.core.node.Node;
import io.vigil.core.observe.CommandLog;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.observe.LatencyMonitor;
import io.vigil.core.observe.Metrics;
import io.vigil.core.observe.NodeStatus;
import io.vigil.core.observe.Observations;
import io.vigil.core.session.Session;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A data node's metrics, readiness and console status. */
final class ServerTelemetry implements Telemetry {
  private static final Pattern SENTINEL_LINK = Pattern.compile("sentinel-([0-9a-f]{8})-cmd");

  private final ServedNode served;
  private final Node node;

  ServerTelemetry(ServedNode served) {
    this.served = served;
    this.node = served.node();
  }

  @Override
  public String info() {
    return served.figures() + "\r\n" + node.observed().info.render(List.of("latencystats"));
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
              LatencyMonitor.Sample spike = series.samples().getLast();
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
    if (node.cluster() != null) {
      new ClusterStatus(node.cluster()).addMetrics(out);
    } else if (served.groupStatus != null) {
      served.groupStatus.addMetrics(out);
    }
  }

  @Override
  public void writeStatus(JsonObject out, String group) {
    InfoFields info =
        InfoFields.parse(
            node.observed()
                .info
                .render(List.of("memory", "persistence", "stats", "replication", "commandstats")));
    long nowMs = node.services().env().clock().monotonicMs();
    // The browser adds the host by which it reached this node.
    String self = ":" + node.observed().settings.linkPort();
    out.put("nowMs", nowMs)
        .putBytes("problem", served.health().problem())
        .put("sample", NodeStatus.sample(self, info, nowMs))
        .put("consensus", NodeStatus.consensus(info));
    if (node.cluster() != null) {
      new ClusterStatus(node.cluster()).write(out, info);
    } else if (served.groupStatus != null) {
      served.groupStatus.write(out, info);
    } else {
      out.put("nodes", neighbors(self, info));
    }
  }

  private List<JsonObject> neighbors(String self, InfoFields info) {
    List<JsonObject> nodes = new ArrayList<>();
    String primary =
        info.has("master_host")
            ? NodeStatus.address(info.text("master_host"), info.number("master_port"))
            : null;
    if (primary != null) {
      nodes.add(
          NodeStatus.node(
              primary, "primary", info.is("master_link_status", "up") ? "up" : "unknown"));
    }
    JsonObject own = NodeStatus.node(self, primary == null ? "primary" : "replica", "up");
    nodes.add(NodeStatus.describe(own, info).put("self", true).putBytes("parent", primary));
    for (InfoFields replica : info.replicas()) {
      JsonObject other =
          NodeStatus.node(
              NodeStatus.address(replica.text("ip"), replica.number("port")), "replica", "up");
      nodes.add(NodeStatus.describeReplica(other, info, replica).put("parent", self));
    }
    node.sessions().forEach(session -> addSentinel(session, nodes));
    return nodes;
  }

  /** A data node recognizes Sentinels only by the names of their connections. */
  private static void addSentinel(Session session, List<JsonObject> nodes) {
    String name =
        session.name() == null
            ? ""
            : new String(session.name().array(), StandardCharsets.ISO_8859_1);
    Matcher link = name.startsWith("sentinel-") ? SENTINEL_LINK.matcher(name) : null;
    if (link != null && link.matches()) {
      String address = session.connection().remoteAddress();
      nodes.add(
          NodeStatus.node(
                  address.substring(0, Math.max(0, address.lastIndexOf(':'))), "sentinel", "up")
              .put("name", "id " + link.group(1)));
    }
  }
}
