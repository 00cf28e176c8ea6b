package io.vigil.core.info;

import io.vigil.core.base.Numbers;
import io.vigil.core.command.common.Services;
import io.vigil.core.config.Percentiles;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.observe.CommandStats;
import io.vigil.core.observe.InfoRegistry;
import io.vigil.core.observe.InfoText;
import io.vigil.core.observe.LatencyHistogram;
import io.vigil.core.observe.Observations;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.role.ReplicationInfo;
import io.vigil.core.spec.BundledModule;
import io.vigil.core.spec.Command;

/**
 * What a server says of itself in INFO, except for what its subsystems say themselves: the fields
 * of Redis 7.2.4 in its order. Fields about things that do not exist here (a compiler's version, an
 * interpreter's memory) are left out rather than made up; there are no child processes, so that
 * what counts those is 0.
 */
public record InfoSections(Services services, Observations observed, Keyspace keyspace) {

  /** Adds all sections. */
  public void register(
      MemorySection memory,
      PersistenceSection persistence,
      StatsSection stats,
      ReplicationInfo replication) {
    ProcessSections process = new ProcessSections(services, observed);
    InfoRegistry info = observed.info;
    info.section("server", process::server);
    new TlsSection(services.env()).register(info);
    info.section(
        "clients",
        new ClientsSection(
                services.sessions(), services.tracking(), keyspace.blockedKeys(), observed.settings)
            ::write);
    info.section("memory", memory::write);
    info.section("persistence", persistence::write);
    info.section("stats", stats::write);
    info.section("replication", out -> replication.write(InfoLines.into(out)));
    info.section("cpu", process::cpu);
    info.section("modules", InfoSections::modules);
    info.section("commandstats", this::commands);
    info.section("errorstats", observed.errors::write);
    info.section("latencystats", this::latencies);
    info.section(
        "cluster", out -> out.field("cluster_enabled", services.role().isClustered() ? 1 : 0));
    info.section("keyspace", this::keyspace);
    info.section("keysizes", new SizesSection(keyspace)::write);
  }

  private static void modules(InfoText out) {
    for (BundledModule module : BundledModule.values()) {
      out.field(
          "module",
          "name="
              + module.wireName()
              + ",ver="
              + BundledModule.VERSION
              + ",api=1,filters=0,usedby=[],using=[],options=[handle-io-errors]");
    }
  }

  private void commands(InfoText out) {
    for (Command command : services.table().all()) {
      CommandStats.Entry entry = observed.commands.of(command.id());
      if (entry.wasUsed()) {
        double each = entry.calls() == 0 ? 0 : (double) entry.micros() / entry.calls();
        out.field(
            "cmdstat_" + command.fullName(),
            "calls="
                + entry.calls()
                + ",usec="
                + entry.micros()
                + ",usec_per_call="
                + Numbers.fixed(each, 2)
                + ",rejected_calls="
                + entry.rejected()
                + ",failed_calls="
                + entry.failed());
      }
    }
  }

  private void latencies(InfoText out) {
    if (!observed.settings.latencyTracking.get()) {
      return;
    }
    for (Command command : services.table().all()) {
      LatencyHistogram histogram = observed.commands.of(command.id()).histogram();
      if (histogram == null) {
        continue;
      }
      StringBuilder values = new StringBuilder();
      for (double percentile : observed.settings.latencyPercentiles.get()) {
        values.append(values.isEmpty() ? "p" : ",p").append(Percentiles.shown(percentile));
        double micros = histogram.percentile(percentile) / 1000.0;
        values.append('=').append(Numbers.fixed(micros, 3));
      }
      out.field("latency_percentiles_usec_" + command.fullName(), values.toString());
    }
  }

  private void keyspace(InfoText out) {
    for (int i = 0; i < keyspace.databaseCount(); i++) {
      Database database = keyspace.database(i);
      long keys = database.slotKeys().servedSize();
      if (keys > 0) {
        out.field(
            "db" + i,
            "keys="
                + keys
                + ",expires="
                + database.expiry().deadlineCount()
                + ",avg_ttl="
                + database.expiry().meanTtlMs()
                + (observed.settings.redisVersion().showsSubexpiry()
                    ? ",subexpiry=" + database.expiry().fieldDeadlineCount()
                    : ""));
      }
    }
  }
}
