package io.vigil.backup.capture;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Sample;
import io.vigil.core.observe.InfoFields;
import java.util.List;

/** Tracks how far a primary's writes would survive a failover. */
final class Confirmation {
  /** For this long after its last replica was seen, a primary may be one that was deposed. */
  static final long ALONE_MS = 60_000;

  /** Replicas acknowledge once a second. */
  private static final long SILENT_SECONDS = 2;

  private long offset = -1;
  private long replicaSeenMs;

  /** {@code replicaSeenMs} is 0 unless this primary is known to have had a replica. */
  Confirmation(long replicaSeenMs) {
    this.replicaSeenMs = replicaSeenMs;
  }

  long offset() {
    return offset;
  }

  void update(Sample primary, List<Sample> members) {
    if (primary.isStrong()) {
      offset = Math.max(offset, primary.info().number("vigil_committed_offset"));
      return;
    }
    List<InfoFields> online =
        primary.replicas().stream().filter(each -> each.is("state", "online")).toList();
    replicaSeenMs = online.isEmpty() ? replicaSeenMs : primary.ms();
    long alone = primary.ms() - replicaSeenMs > ALONE_MS ? primary.offset() : offset;
    long replicated =
        online.stream()
            .filter(each -> each.number("lag") <= SILENT_SECONDS)
            .mapToLong(each -> offsetOf(each, primary, members))
            .min()
            .orElse(alone);
    offset = Math.max(offset, replicated);
  }

  /** The replica's own figure is more recent than the primary's. */
  private static long offsetOf(InfoFields replica, Sample primary, List<Sample> members) {
    return members.stream()
        .filter(each -> each.address().equals(Address.of(replica)))
        .filter(each -> each.history().equals(primary.history()))
        .filter(each -> !each.runId().equals(primary.runId()))
        .mapToLong(Sample::offset)
        .reduce(replica.number("offset"), Math::max);
  }
}
