package io.vigil.core.info;

import io.vigil.core.acl.AclLog;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.common.Services;
import io.vigil.core.env.IoCounters;
import io.vigil.core.eviction.Eviction;
import io.vigil.core.eviction.MemoryUse;
import io.vigil.core.execution.LocalDeadlines;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.KeyspaceStats;
import io.vigil.core.migrate.MigrateCommand;
import io.vigil.core.observe.InfoText;
import io.vigil.core.observe.Observations;
import io.vigil.core.observe.Rate;
import io.vigil.core.observe.SpanTime;
import io.vigil.core.observe.Stats;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.replication.ReplicationCounters;
import io.vigil.core.script.Scripting;
import io.vigil.core.session.SessionCounters;
import io.vigil.core.tracking.Tracking;

/** INFO stats. */
public record StatsSection(
    Services services,
    Observations observed,
    Keyspace keyspace,
    MemoryUse memory,
    Eviction eviction,
    Scripting scripting,
    ReplicationCounters replicationCounters,
    MigrateCommand migrate,
    LocalDeadlines localDeadlines,
    IoCounters io,
    SpanTime movingTime) {

  void write(InfoText out) {
    Stats stats = observed.stats;
    SessionCounters clients = services.sessions().counters();
    out.field("total_connections_received", clients.reportConnections());
    out.field("total_commands_processed", stats.commands);
    out.field("instantaneous_ops_per_sec", (long) stats.commandRate.perSecond());
    out.field("total_net_input_bytes", clients.inputBytes);
    out.field("total_net_output_bytes", services.sessions().outputBytes(false));
    out.field("total_net_repl_input_bytes", replicationInputBytes());
    out.field("total_net_repl_output_bytes", services.sessions().outputBytes(true));
    out.field("instantaneous_input_kbps", kilobytes(stats.inputRate));
    out.field("instantaneous_output_kbps", kilobytes(stats.outputRate));
    out.field("instantaneous_input_repl_kbps", kilobytes(stats.replicationInputRate));
    out.field("instantaneous_output_repl_kbps", kilobytes(stats.replicationOutputRate));
    out.field("rejected_connections", clients.connectionsRejected);
    synchronisations(out, replicationCounters);
    keys(out, stats, keyspace.stats());
    channels(out, services.pubSub());
    out.field("latest_fork_usec", 0);
    out.field("total_forks", 0);
    out.field("migrate_cached_sockets", migrate.keptConnections());
    out.field("slave_expires_tracked_keys", localDeadlines.count());
    moving(out, keyspace.stats());
    Tracking tracking = services.tracking();
    out.field("tracking_total_keys", tracking.keys());
    out.field("tracking_total_items", tracking.items());
    out.field("tracking_total_prefixes", tracking.prefixes());
    out.field("unexpected_error_replies", clients.unexpectedErrorReplies);
    out.field("total_error_replies", observed.errors.total());
    out.field("dump_payload_sanitizations", 0);
    out.field("total_reads_processed", clients.reads);
    out.field("total_writes_processed", clients.writes);
    out.field("io_threaded_reads_processed", io.reads);
    out.field("io_threaded_writes_processed", io.writes);
    out.field("vigil_io_threads_locked_usec", io.lockedNanos / 1000);
    out.field("reply_buffer_shrinks", 0);
    out.field("reply_buffer_expands", 0);
    out.field("client_query_buffer_limit_disconnections", clients.queryLimitDisconnections);
    out.field("client_output_buffer_limit_disconnections", clients.outputLimitDisconnections);
    out.field("vigil_unanswered_closes", clients.unansweredCloses);
    out.field("vigil_abandoned_writes", clients.abandonedWrites.total());
    out.field("vigil_abandoned_writes_by_library", clients.abandonedWrites.byLibrary());
    denied(out, services.access().log());
    eventLoop(out, stats);
    out.field("slowlog_commands_count", stats.slowCommands);
    out.field("slowlog_commands_time_ms_max", Numbers.fixed(stats.slowestCommandMicros / 1e3, 2));
    out.field("slowlog_commands_time_ms_sum", Numbers.fixed(stats.slowCommandMicros / 1e3, 2));
    observed.steps.write(out);
  }

  private void eventLoop(InfoText out, Stats stats) {
    double cycles = stats.cycleRate.perSecond();
    out.field("eventloop_cycles", io.cycles);
    out.field("eventloop_duration_sum", io.cycleNanos / 1000);
    out.field("eventloop_duration_cmd_sum", stats.commandNanos / 1000);
    out.field("instantaneous_eventloop_cycles_per_sec", (long) cycles);
    out.field(
        "instantaneous_eventloop_duration_usec",
        cycles == 0 ? 0 : (long) (stats.cycleNanosRate.perSecond() / cycles / 1000));
  }

  /** Takes a sample of the counters whose growth is shown; about ten times a second. */
  public void sample(long nowMs) {
    Stats stats = observed.stats;
    SessionCounters clients = services.sessions().counters();
    long used = memory.usedBytes();
    stats.peakMemoryBytes = Math.max(stats.peakMemoryBytes, used);
    stats.commandRate.sample(stats.commands, nowMs);
    stats.cycleRate.sample(io.cycles, nowMs);
    stats.cycleNanosRate.sample(io.cycleNanos, nowMs);
    stats.inputRate.sample(clients.inputBytes, nowMs);
    stats.outputRate.sample(services.sessions().outputBytes(false), nowMs);
    stats.replicationInputRate.sample(replicationInputBytes(), nowMs);
    stats.replicationOutputRate.sample(services.sessions().outputBytes(true), nowMs);
  }

  /**
   * What came from replicas over their sessions, and from our primary over the link that is no
   * session.
   */
  private long replicationInputBytes() {
    return services.sessions().counters().replicationInputBytes + replicationCounters.receivedBytes;
  }

  private static String kilobytes(Rate rate) {
    return Numbers.fixed(rate.perSecond() / 1024, 2);
  }

  private static void synchronisations(InfoText out, ReplicationCounters counters) {
    out.field("sync_full", counters.fullSyncs);
    out.field("sync_partial_ok", counters.partialSyncs);
    out.field("sync_partial_err", counters.partialSyncsRefused);
  }

  private void keys(InfoText out, Stats stats, KeyspaceStats keys) {
    out.field("expired_keys", keys.expiredKeys);
    out.field("expired_subkeys", keys.expiredFields);
    out.field("expired_keys_active", keys.activelyExpiredKeys);
    out.field("expired_subkeys_active", keys.activelyExpiredFields);
    out.field("expired_fields", keys.expiredFields);
    out.field("expired_stale_perc", "0.00");
    out.field("expired_time_cap_reached_count", 0);
    out.field("expire_cycle_cpu_milliseconds", stats.expireCycleMicros / 1000);
    out.field("evicted_keys", keys.evictedKeys);
    out.field("evicted_clients", services.sessions().counters().evictedClients);
    out.field("evicted_scripts", scripting.evictedScripts());
    out.field("total_eviction_exceeded_time", eviction.exceededTime().totalMs());
    out.field("current_eviction_exceeded_time", eviction.exceededTime().currentMs());
    out.field("keyspace_hits", keys.hits);
    out.field("keyspace_misses", keys.misses);
    out.field("vigil_events_written", keys.eventsWritten);
    out.field("vigil_events_dropped", keys.eventsDropped);
    out.field("vigil_events_removed_unread", keys.eventsRemovedUnread);
  }

  private static void channels(InfoText out, PubSub pubSub) {
    out.field("pubsub_channels", pubSub.names(PubSub.Kind.CHANNEL));
    out.field("pubsub_patterns", pubSub.names(PubSub.Kind.PATTERN));
    out.field("pubsubshard_channels", pubSub.names(PubSub.Kind.SHARD_CHANNEL));
  }

  static void denied(InfoText out, AclLog log) {
    out.field("acl_access_denied_auth", log.denied("auth"));
    out.field("acl_access_denied_cmd", log.denied("command"));
    out.field("acl_access_denied_key", log.denied("key"));
    out.field("acl_access_denied_channel", log.denied("channel"));
    out.field("acl_access_denied_db", log.denied("database"));
    out.field("acl_access_denied_tls_cert", log.denied("tls-cert"));
  }

  /** The moving of records, under the names of Redis's defragmenter. */
  private void moving(InfoText out, KeyspaceStats keys) {
    out.field("active_defrag_hits", keys.moved);
    out.field("active_defrag_misses", keys.notMoved);
    out.field("active_defrag_key_hits", keys.moved);
    out.field("active_defrag_key_misses", keys.notMoved);
    out.field("total_active_defrag_time", movingTime.totalMs());
    out.field("current_active_defrag_time", movingTime.currentMs());
  }
}
