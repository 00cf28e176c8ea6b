package io.vigil.core.replication.primary;

import io.vigil.core.config.Settings;
import io.vigil.core.propagation.ReplicationStream;
import io.vigil.core.replication.backlog.BacklogSpill;
import java.util.function.LongSupplier;

/**
 * Keeps the stream for the members of a group that are not attached. The time to restart grows with
 * the data, so no fixed backlog would spare a restarted node its full sync.
 *
 * <p>It gives up long before writers or attached replicas would suffer, and once a full sync would
 * be shorter.
 */
public final class AbsentMembers {
  private static final long NOTHING = Long.MAX_VALUE;

  /** Half of the fullness at which writers are throttled. */
  private static final double MAX_FULLNESS = 0.25;

  private final ReplicationStream stream;
  private final BacklogSpill spill;
  private final Settings settings;
  private final LongSupplier dataBytes;
  private final Runnable changed;
  private boolean anyMissing;
  private boolean anyCopying;
  private long keptFrom = NOTHING;

  AbsentMembers(
      ReplicationStream stream,
      BacklogSpill spill,
      Settings settings,
      LongSupplier dataBytes,
      Runnable changed) {
    this.stream = stream;
    this.spill = spill;
    this.settings = settings;
    this.dataBytes = dataBytes;
    this.changed = changed;
  }

  /**
   * Call on each step of a group.
   *
   * @param missing this node leads, and a member is not attached
   * @param copying such a member runs, and may be on its way from a donor
   */
  public void update(boolean missing, boolean copying) {
    if (missing || anyMissing || keptFrom != NOTHING) {
      if (!missing) {
        keptFrom = NOTHING;
      } else if (!anyMissing) {
        keepBacklog();
      }
      anyMissing = missing;
      anyCopying = copying;
      changed.run();
    }
  }

  /** The backlog still has what was in flight to it, but would not at the next step. */
  void lost(Replica replica) {
    if (replica.voter != null && settings.vigilGroup.isSet()) {
      keepBacklog();
    }
  }

  private void keepBacklog() {
    keptFrom = stream.firstOffset();
  }

  /** The first offset to keep, or {@link Long#MAX_VALUE}. */
  long neededFrom() {
    if (keptFrom != NOTHING && !isWorthKeeping(stream.offset() - keptFrom)) {
      keptFrom = NOTHING;
    }
    return anyCopying ? Math.min(keptFrom, stream.offset() - spill.spareBytes()) : keptFrom;
  }

  /** What is kept on a chance goes to disk before it takes memory from clients. */
  void spill() {
    if (keptFrom != NOTHING && settings.appendOnly.get()) {
      spill.spill(true);
    }
  }

  private boolean isWorthKeeping(long bytes) {
    long room =
        settings.appendOnly.get() ? settings.vigilBacklogLimitBytes.get() / 4 : spill.spareBytes();
    return bytes - stream.backlogBytes() <= Math.min(room, dataBytes.getAsLong())
        && !spill.hasFailed()
        && spill.fullness() < MAX_FULLNESS;
  }
}
