package io.vigil.core.eviction;

import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.session.Sessions;

/** Delays writers while the open snapshot retains too many old values. */
public record SnapshotThrottle(
    Settings settings,
    Sessions sessions,
    Keyspace keyspace,
    Persistence persistence,
    MemoryUse memory) {
  /** A snapshot may always hold so much, or that share of the limit of all data if it is less. */
  private static final long LEAST_SNAPSHOT_BYTES = 64 * 1024 * 1024;

  private static final int LEAST_SNAPSHOT_SHARE = 20;

  /** That share of the limit is left free by a snapshot that replicas are sent. */
  private static final int SPARED_SHARE = 16;

  /**
   * Replicas take a snapshot as fast as they can, which may be slow, or never: writers must not
   * wait for them, so one that is streamed may hold what memory there is. Nor do they wait for a
   * comparison.
   */
  public boolean isFull() {
    return keyspace.hasSnapshot()
        && keyspace.snapshotHeldBytes() > snapshotLimitBytes()
        && (!mayHoldAll() || isCrowded(keyspace.memory().limitBytes() / SPARED_SHARE));
  }

  private boolean mayHoldAll() {
    return persistence.isRunning(Persistence.Purpose.STREAM)
        || persistence.isRunning(Persistence.Purpose.VERIFY);
  }

  private boolean isCrowded(long bytes) {
    return !keyspace.canTake(
        keyspace.database(0), MemoryAdmission.EXTRA_DATA_BYTES + bytes + memory.crowdingBytes());
  }

  /** Most bytes that an open snapshot may hold back from being freed. */
  private long snapshotLimitBytes() {
    int percent = settings.vigilSnapshotMemoryPercent.getInt();
    if (percent == 0) {
      return Long.MAX_VALUE;
    }
    long limit = keyspace.memory().limitBytes();
    long least = Math.min(LEAST_SNAPSHOT_BYTES, limit / LEAST_SNAPSHOT_SHARE);
    return Math.max(least, keyspace.memory().usedBytes() / 100 * percent);
  }

  /** The open snapshot has made a step: it may hold more again. */
  public void releaseWriters() {
    if (keyspace.snapshotHeldBytes() == 0) {
      sessions.delayedWriters().releaseAll();
    } else if (!isFull()) {
      sessions.delayedWriters().releaseOne();
    }
  }
}
