package io.vigil.core.eviction;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.command.common.Services;
import io.vigil.core.env.Log;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.memory.Pages;
import io.vigil.core.persist.aof.AppendOnlyFile;
import io.vigil.core.persist.store.Persistence;
import io.vigil.core.replication.primary.PrimarySide;
import io.vigil.core.session.MemoryDemand;
import io.vigil.core.session.MemorySupply;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandClock;

/**
 * Frees memory for clients that wait for it. Evicted keys leave holes that only values of the same
 * size and database can use, so rounds of eviction alternate with compaction, which turns holes
 * into free slabs and free slabs into free pages.
 */
public final class MemoryReclaim implements MemorySupply {
  /** Backpressure alone gets this long before keys are evicted to make room for buffers. */
  private static final long BACKPRESSURE_MS = 100;

  private static final long STALL_MS = 2000;
  private static final long SNAPSHOT_WAIT_MS = 10_000;
  private static final long STEP_UNITS = 16_384;

  /** One pass to free slabs and one to free pages. */
  private static final int PASSES_PER_ROUND = 2;

  private final Sessions sessions;
  private final MemoryBudget budget;
  private final Keyspace keyspace;
  private final MemoryUse memory;
  private final Eviction eviction;
  private final PrimarySide primary;
  private final AppendOnlyFile aof;
  private final Persistence persistence;
  private final Log log;
  private final CommandClock clock;
  private MemoryDemand current;
  private int passesLeft;
  private long bytesToEvict;
  private long nextDropMs;

  public MemoryReclaim(
      Services services,
      Keyspace keyspace,
      MemoryUse memory,
      Eviction eviction,
      PrimarySide primary,
      AppendOnlyFile aof,
      Persistence persistence) {
    this.persistence = persistence;
    this.log = services.log();
    this.sessions = services.sessions();
    this.budget = sessions.budget();
    this.keyspace = keyspace;
    this.memory = memory;
    this.eviction = eviction;
    this.primary = primary;
    this.aof = aof;
    this.clock = services.clock();
  }

  @Override
  public long shortfall(MemoryDemand demand) {
    return shortfall(demand.bufferBytes(), demand.dataBytes());
  }

  long shortfall(long bufferBytes, long dataBytes) {
    long pages = newPageBytes(dataBytes);
    long missing = bufferBytes - budget.freeBytes();
    return pages == 0 && (dataBytes == 0 || beyondDataLimit(0) <= 0)
        ? missing
        : Math.max(
            missing + MemoryBudget.borrowable(pages) + 2 * budget.floorBytes(),
            beyondDataLimit(pages));
  }

  long newPageBytes(long dataBytes) {
    return dataBytes == 0 ? 0 : keyspace.newPageBytes(dataBytes);
  }

  /** True if the data alone leave no room, whatever buffers hold. */
  boolean exceedsDataLimit(long dataBytes) {
    return dataBytes > 0 && beyondDataLimit(newPageBytes(dataBytes)) > 0;
  }

  /** True if waiting can make room for data. */
  boolean canFreeData() {
    return eviction.canFree() || snapshotHoldsFlushedData();
  }

  private boolean snapshotHoldsFlushedData() {
    return keyspace.snapshotOwnBytes() - keyspace.snapshotHeldBytes() >= Pages.PAGE_BYTES;
  }

  private long beyondDataLimit(long newPageBytes) {
    return memory.pageBytes() + newPageBytes - keyspace.memory().writeLimitBytes();
  }

  @Override
  public boolean isFeasible(MemoryDemand demand) {
    long kept = memory.countedDataBytes();
    if (eviction.canFree()) {
      kept = Math.min(kept, protectedBytes(demand));
    } else if (exceedsDataLimit(demand.dataBytes()) && !snapshotHoldsFlushedData()) {
      return false;
    }
    long data = kept + demand.dataBytes();
    long pages = Arithmetic.ceilDiv(data, Pages.PAGE_BYTES) * Pages.PAGE_BYTES;
    return (demand.dataBytes() == 0 || data <= budget.dataLimitBytes())
        && demand.bufferBytes() <= budget.capacityBeside(pages);
  }

  /** Data that are not evicted for a demand: no single client may empty a cache. */
  private long protectedBytes(MemoryDemand demand) {
    boolean smallWrite = demand.dataBytes() > 0 && demand.totalBytes() < budget.reserveBytes();
    return budget.dataLimitBytes() / (smallWrite ? 8 : 2);
  }

  @Override
  public Progress reclaim(MemoryDemand demand, long waitedMs) {
    if (demand != current) {
      current = demand;
      passesLeft = PASSES_PER_ROUND;
    }
    boolean diskBusy = isFreedByDisk();
    // Other writers may keep the disk busy forever, so a large request does not wait for it.
    boolean waitsForDisk =
        diskBusy && (demand.bufferBytes() < budget.reserveBytes() / 2 || waitedMs < STALL_MS);
    boolean dataFull = exceedsDataLimit(demand.dataBytes());
    if (sessions.exclusive().isActive()
        || !dataFull && (waitsForDisk || waitedMs < BACKPRESSURE_MS)) {
      return Progress.PENDING;
    }
    if (bytesToEvict == 0 && compactStep()) {
      return Progress.WORKING;
    }
    // Keys evicted now would only move into the snapshot.
    if (keyspace.snapshotHeldBytes() > budget.dataLimitBytes() / 32) {
      return awaitSnapshot(demand, waitedMs);
    }
    Progress progress = evictStep(demand);
    return progress == Progress.EXHAUSTED && snapshotHoldsFlushedData()
        ? awaitSnapshot(demand, waitedMs)
        : progress;
  }

  private Progress awaitSnapshot(MemoryDemand demand, long waitedMs) {
    bytesToEvict = 0;
    if (waitedMs >= STALL_MS
        && newPageBytes(demand.dataBytes()) > 0
        && clock.monotonicMs() >= nextDropMs) {
      nextDropMs = clock.monotonicMs() + STALL_MS;
      primary.dropSlowestReceiver();
    }
    boolean overdue = demand.dataBytes() == 0 && waitedMs >= SNAPSHOT_WAIT_MS;
    return overdue ? Progress.EXHAUSTED : Progress.PENDING;
  }

  @Override
  public boolean isFreedByDisk() {
    return primary.shrinkBacklog()
        || aof.bufferBytes() > budget.floorBytes() && aof.failure() == null;
  }

  private Progress evictStep(MemoryDemand demand) {
    boolean evicts = eviction.canFree() && (demand.dataBytes() > 0 || eviction.evictsForBuffers());
    long evictable = evicts ? memory.countedDataBytes() - protectedBytes(demand) : 0;
    if (bytesToEvict == 0 && evictable < shortfall(demand)) {
      return Progress.EXHAUSTED;
    }
    if (sessions.pause().isActive()) {
      return Progress.PENDING;
    }
    if (bytesToEvict == 0) {
      long round = Math.max(Pages.PAGE_BYTES, budget.dataLimitBytes() / 128);
      bytesToEvict = Math.min(evictable, Math.max(round, shortfall(demand)));
    }
    clock.refresh();
    keyspace.setWallMs(clock.wallMs());
    long before = memory.countedDataBytes();
    boolean more = eviction.evict(Math.min(evictable, bytesToEvict));
    long freed = before - memory.countedDataBytes();
    bytesToEvict = more ? Math.max(0, bytesToEvict - freed) : 0;
    if (freed > 0) {
      passesLeft = PASSES_PER_ROUND;
    }
    return more || passesLeft > 0 ? Progress.WORKING : Progress.EXHAUSTED;
  }

  /**
   * A few old values that a snapshot holds can pin many slabs. Repeating the snapshot costs a group
   * less than a voter that needs a full sync.
   */
  void giveUpSnapshotFor(long dataBytes) {
    if (keyspace.hasSnapshot() && exceedsDataLimit(dataBytes)) {
      log.warning("The running snapshot is cancelled: the primary's writes need its memory.");
      persistence.cancel();
      keyspace.compactUntil(() -> !exceedsDataLimit(dataBytes));
    }
  }

  private boolean compactStep() {
    if (keyspace.isReclaiming()) {
      keyspace.reclaimStep(STEP_UNITS);
    } else if (keyspace.isMoving()) {
      keyspace.moveStep(STEP_UNITS);
    } else if (passesLeft > 0) {
      passesLeft--;
      keyspace.beginCompaction();
    } else {
      return false;
    }
    keyspace.dropViewsStep(STEP_UNITS);
    return true;
  }

  @Override
  public void reclaimNow(long bufferBytes, long dataBytes) {
    if (shortfall(bufferBytes, dataBytes) <= 0) {
      return;
    }
    primary.shrinkBacklog();
    // This blocks the event loop, but the primary may have evicted keys for this very command.
    keyspace.compactUntil(
        () -> !exceedsDataLimit(dataBytes) && overdraft(bufferBytes, dataBytes) <= 0);
    if (overdraft(bufferBytes, dataBytes) > budget.floorBytes() / 2) {
      primary.dropHistory();
    }
    long missing =
        overdraft(bufferBytes, dataBytes) - sessions.backpressure().streamOverdraftBytes();
    if (missing > 0 && !exceedsDataLimit(dataBytes)) {
      sessions.backpressure().closeForPrimary(missing);
    }
  }

  /** As {@link #shortfall}, without the margin that a client's write leaves. */
  private long overdraft(long bufferBytes, long dataBytes) {
    return bufferBytes + MemoryBudget.borrowable(newPageBytes(dataBytes)) - budget.freeBytes();
  }
}
