package io.vigil.core.role;

import io.vigil.core.config.Settings;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.InfoLines;
import io.vigil.core.replication.ReplicationCounters;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.replication.replica.LinkInfo;
import java.util.List;

/** The replication section of INFO, with the fields of Redis 7.0.15 in its order. */
public final class ReplicationInfo {
  private final Replication node;
  private final PrimarySide primary;
  private final Settings settings;
  private final ReplicationCounters counters;
  private final WriteLease lease;

  public ReplicationInfo(Replication node) {
    this.node = node;
    this.primary = node.primary;
    this.settings = node.settings;
    this.counters = node.counters;
    this.lease = node.lease;
  }

  public void write(InfoLines out) {
    out.field("role", node.role.isReplica() ? "slave" : "master");
    if (node.role.isReplica()) {
      // Stock Sentinels do not know that a replica without its damaged files has nothing to offer.
      // Nor must they promote a node that would then form a group of its own.
      int priority =
          node.repair.isPending() || node.entry.followsOutsider()
              ? 0
              : settings.replicaPriority.getInt();
      new LinkInfo(node.replica).write(out, priority);
    }
    List<Replica> replicas = primary.replicas();
    replicas.addAll(node.restart.replicasAhead());
    // Lock libraries WAIT for this many replicas. Those that are not counted are listed last.
    List<Replica> lagging = replicas.stream().filter(Replica::isLaggingStandby).toList();
    replicas.removeAll(lagging);
    out.field("connected_slaves", replicas.size());
    replicas.addAll(lagging);
    if (settings.minReplicasToWrite.getInt() > 0
        && settings.minReplicasMaxLagSeconds.getInt() > 0) {
      out.field("min_slaves_good_slaves", primary.goodReplicas());
    }
    int number = 0;
    for (Replica each : replicas) {
      out.field(
          "slave" + number++,
          ("ip=" + each.address() + ",port=" + each.listeningPort())
              + (",state=" + each.stateName() + ",offset=" + each.acknowledgedOffset())
              + (",lag=" + primary.lagSeconds(each)));
    }
    ReplicationStream stream = primary.stream();
    out.field("master_failover_state", node.handOver.stateName());
    out.field("master_replid", stream.id());
    out.field("master_replid2", stream.secondId());
    out.field("master_repl_offset", stream.offset());
    out.field("second_repl_offset", stream.secondIdLimit());
    out.field("repl_backlog_active", stream.isActive() ? 1 : 0);
    out.field("repl_backlog_size", stream.backlogBytes());
    out.field("repl_backlog_first_byte_offset", stream.firstOffset());
    out.field("repl_backlog_histlen", stream.historyLength());
    writeOurs(out);
  }

  /** What Redis does not have; after all that it has. */
  private void writeOurs(InfoLines out) {
    if (lease.needed() > 0) {
      out.field("vigil_min_sentinels_to_write", lease.needed());
      out.field("vigil_lending_sentinels", lease.lenders());
      out.field("vigil_outlived_leases", node.gate.expiredLeases());
    }
    if (node.inSync.isAutomatic()) {
      out.field("vigil_min_replicas_to_answer", "auto");
    }
    if (node.inSync.isActive()) {
      out.field("vigil_in_sync_replicas", node.inSync.count());
    }
    if (node.inSync.isAutomatic() && node.sentinels.needed() > 0) {
      out.field("vigil_sentinel_quorum", node.sentinels.needed());
    }
    if (node.inSync.areAwaited) {
      out.field("vigil_held_answers", node.gate.heldCount());
      out.field("vigil_unanswered_writes", node.gate.timeouts());
    }
    int observers = primary.links().size() - primary.replicaCount();
    if (observers > 0) {
      out.field("vigil_observers", observers);
    }
    out.field("vigil_stream_failures", counters.streamFailures);
    out.field("vigil_backlog_spilled_bytes", primary.stream().spilledBytes());
    out.field("vigil_writers_slowed_ms", counters.writersSlowedMs);
    out.field("vigil_dropped_replicas", counters.droppedReplicas);
    out.field("vigil_last_dropped_replica", counters.lastDroppedReplica);
    out.field("vigil_kept_tail", primary.tail().lastFile());
    out.field("vigil_kept_tail_bytes", primary.tail().lastBytes());
    if (node.role.isReplica()) {
      out.field(
          "vigil_full_sync_refused",
          primary.tail().hasFailed() ? "unsaved-writes" : node.replica.refusedSync().wireName());
      out.field("vigil_sync_error", node.replica.syncError());
    }
    node.member.writeInfo(out);
  }
}
