package io.vigil.core.replication.replica;

import io.vigil.core.replication.InfoLines;
import io.vigil.core.replication.sync.PayloadReceiver;
import java.util.Locale;

/** The fields of INFO that describe a replica's link to its primary. */
public record LinkInfo(ReplicaSide replica) {
  public void write(InfoLines out, int priority) {
    PrimaryLink link = replica.link();
    boolean connected = replica.shownState() == ReplicaSide.LinkState.CONNECTED;
    boolean transfers = replica.shownState() == ReplicaSide.LinkState.TRANSFER;
    out.field("master_host", replica.role.primary().host());
    out.field("master_port", replica.role.primary().port());
    out.field("master_link_status", connected ? "up" : "down");
    out.field("master_last_io_seconds_ago", connected ? secondsSinceHeard(link) : -1);
    out.field("master_sync_in_progress", transfers ? 1 : 0);
    boolean known = connected || replica.isResumable();
    long applied = replica.stream.offset();
    out.field("slave_read_repl_offset", !known ? 1 : connected ? link.readOffset() : applied);
    out.field("slave_repl_offset", known ? applied : 1);
    if (transfers) {
      writeTransfer(out, link);
    }
    if (!connected) {
      out.field("master_link_down_since_seconds", replica.downSeconds());
    }
    out.field("slave_priority", priority);
    out.field("slave_read_only", replica.settings.replicaReadOnly.get() ? 1 : 0);
    out.field("replica_announced", replica.settings.replicaAnnounced.get() ? 1 : 0);
    if (connected) {
      out.field("master_link_up_since_seconds", replica.upSeconds());
    }
  }

  private long secondsSinceHeard(PrimaryLink link) {
    return (replica.nowMs() - link.lastHeardMs()) / 1000;
  }

  private void writeTransfer(InfoLines out, PrimaryLink link) {
    PayloadReceiver payload = link.payload();
    long total = payload == null ? -1 : payload.totalBytes();
    long read = payload == null ? 0 : payload.receivedBytes();
    out.field("master_sync_total_bytes", total);
    out.field("master_sync_read_bytes", read);
    out.field("master_sync_left_bytes", total - read);
    out.field(
        "master_sync_perc",
        String.format(Locale.ROOT, "%.2f", total == 0 ? 0.0 : 100.0 * read / total));
    out.field("master_sync_last_io_seconds_ago", secondsSinceHeard(link));
  }
}
