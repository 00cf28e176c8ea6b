package io.vigil.core.service;

import io.vigil.core.base.Version;
import io.vigil.core.env.Env;
import io.vigil.core.env.LoadedTls;
import io.vigil.core.observe.Metrics;
import io.vigil.core.proxy.Proxy;
import io.vigil.core.relay.NearCache;
import io.vigil.core.session.InDoubt;
import io.vigil.core.session.Sessions;
import java.util.List;

/**
 * A proxy's metrics. Their names differ from a node's, so that sums over the nodes count nothing
 * twice, and a removed application pod does not raise the alerts for a lost node.
 */
public final class ProxyMetrics implements MetricsSource {
  private static final String PREFIX = "vigil_proxy_";

  private final Env env;
  private final ServedProxy served;
  private final Proxy proxy;
  private final long startedMs;

  public ProxyMetrics(Env env, ServedProxy served) {
    this.env = env;
    this.served = served;
    this.proxy = served.proxy();
    this.startedMs = env.clock().wallMs();
  }

  @Override
  public String info() {
    return "";
  }

  @Override
  public Health readiness() {
    return served.health();
  }

  @Override
  public void addMetrics(Metrics out) {
    addProcess(out);
    addClients(out, proxy.sessions());
    addNearCache(out, proxy.relay().cache());
  }

  private void addProcess(Metrics out) {
    long[] cpuMicros = env.host().processorMicros();
    out.gauge(PREFIX + "info", "Version of the proxy.", 1, "version", Version.VIGIL);
    out.gauge(
        PREFIX + "has_primary",
        "1 while /health answers 200.",
        served.health().problem() == null ? 1 : 0);
    out.gauge(
        PREFIX + "start_time_seconds", "Unix time at which the proxy started.", startedMs / 1000);
    out.counter(
        PREFIX + "cpu_seconds_total", "CPU time used.", (cpuMicros[0] + cpuMicros[1]) / 1e6);
    out.gauge(PREFIX + "resident_bytes", "Resident memory.", env.host().residentBytes());
    LoadedTls tls = env.network().tls();
    if (tls != null && tls.certificates().ownExpiryMs() != Long.MAX_VALUE) {
      out.gauge(
          "vigil_tls_cert_expires_in_seconds",
          "Time until the first of this process's certificates expires.",
          Math.max(0, tls.certificates().ownExpiryMs() - env.clock().wallMs()) / 1000);
    }
  }

  private void addClients(Metrics out, Sessions sessions) {
    out.gauge(PREFIX + "connected_clients", "Open client connections.", sessions.count());
    out.counter(
        PREFIX + "connections_total",
        "Accepted client connections.",
        sessions.counters().connectionsReceived);
    out.counter(
        PREFIX + "rejected_connections_total",
        "Connections refused at maxclients.",
        sessions.counters().connectionsRejected);
    out.counter(
        PREFIX + "forwarded_commands_total",
        "Commands forwarded to a primary.",
        proxy.relay().forwardedCommands());
    for (String code : List.of("MASTERDOWN", InDoubt.CODE)) {
      out.counter(
          PREFIX + "refused_commands_total",
          "Commands that the proxy failed because no primary answered them, by error code.",
          proxy.errors().countOf(code),
          "err",
          code);
    }
    out.counter(
        PREFIX + "unanswered_closes_total",
        "Clients closed without a reply to a write that may have been applied.",
        sessions.counters().unansweredCloses);
    out.gauge(
        PREFIX + "buffer_bytes",
        "Memory that requests and replies take.",
        sessions.budget().bufferBytes());
  }

  private static void addNearCache(Metrics out, NearCache cache) {
    String prefix = PREFIX + "near_cache_";
    NearCache.Statistics now = cache.statistics();
    out.counter(prefix + "hits_total", "Reads answered from the near cache.", now.hits());
    out.counter(prefix + "misses_total", "Cacheable reads that were forwarded.", now.misses());
    out.gauge(prefix + "entries", "Replies in the near cache.", now.entries());
    out.gauge(prefix + "bytes", "Memory of the near cache.", now.bytes());
    out.counter(
        prefix + "delayed_writes_total",
        "Invalidations for which a write waited.",
        cache.delayedWrites());
  }
}
