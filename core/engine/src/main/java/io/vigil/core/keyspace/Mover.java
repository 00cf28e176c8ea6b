package io.vigil.core.keyspace;

import io.vigil.core.config.Settings;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.BigBytes;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.Pages;
import io.vigil.core.memory.SlabPool;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Empties sparse slabs by walking the tables: a pass goes over one database, moves the records and
 * structures that stand in slabs chosen at its start, and ends when the walk is through. A
 * compaction is a pass over each database that also empties whole pages.
 */
public final class Mover {
  /** A pass begins when it can win back this share of what is used, in percent, and a floor. */
  private static final int PERCENT = 5;

  private static final long FLOOR_BYTES = 2L << 20;

  /** With less room than this left below the limit, a pass begins for the tenth of that share. */
  private static final long CRAMPED_BYTES = 1L << 20;

  /** A few slabs: less is not worth a walk, even when it was asked for. */
  private static final long LEAST_BYTES = 4L << 16;

  /** A look at some buckets or nodes; what is moved there costs more. */
  private static final long UNITS_PER_LOOK = 16;

  private static final long UNITS_PER_RECORD = 4;
  private static final long UNITS_PER_CHUNK = BigBytes.CHUNK_BYTES / 64;

  /** So many chunks of long strings are moved in one look at most. */
  private static final int CHUNKS_PER_LOOK = 4;

  private final Keyspace keyspace;

  /** Passes that were asked for and begin for much less. */
  private int asked;

  /**
   * The data set of the pass under way, or null. Held by itself: its database may get another
   * number.
   */
  private Contents contents;

  /** The next database of the compaction under way; -1 if there is none. */
  private int nextCompacted = -1;

  /** A flush has left free slabs, which may be spread over pages that other databases use. */
  private boolean pagesAsked;

  /** The slabs in use when the last compaction ended: another would achieve no more. */
  private long compactedSlabBytes;

  private long cursor;
  private boolean walked;
  private long used;

  /** Structures that the walk has met and whose blocks are yet to be moved. */
  private final ArrayDeque<Structure> structures = new ArrayDeque<>();

  private long structureCursor;

  /**
   * How far the long strings of the place looked at have been moved, by their roots. While one has
   * chunks left the look is cut short, and the next one is at the same place.
   */
  private final Map<Long, Integer> chunksPassed = new HashMap<>();

  private int chunksLeft;
  private boolean cutShort;

  Mover(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** The next pass of every database begins whatever it can win back. */
  void ask() {
    asked = keyspace.databaseCount();
  }

  /** A compaction begins if it can release enough pages. */
  void askForPages() {
    pagesAsked = true;
  }

  boolean isMoving() {
    return contents != null;
  }

  /**
   * While the memory of a deleted collection is coming back, its holes are no reason to begin: its
   * blocks cannot move, and one pass after another would find nothing.
   */
  boolean isDue() {
    return contents != null || !keyspace.isReclaiming() && (isCompactionDue() || choose() != null);
  }

  /** After a flush, and while pages exceed the limit for writes, as they may after a load. */
  private boolean isCompactionDue() {
    SlabPool pool = keyspace.pool();
    MemoryAccount account = keyspace.memory();
    long surplusBytes = (long) pool.surplusPages() * Pages.PAGE_BYTES;
    pagesAsked &= surplusBytes > pool.committedBytes() / 100 * PERCENT;
    return pagesAsked
        || surplusBytes > 0
            && account.committedBytes() > account.targetBytes()
            && pool.slabBytes() != compactedSlabBytes
            && !keyspace.hasSnapshot();
  }

  private Contents choose() {
    for (int i = 0; i < keyspace.databaseCount(); i++) {
      Contents candidate = keyspace.database(i).contents();
      Allocator allocator = candidate.records.allocator;
      long worthwhile = worthwhileBytes(allocator);
      // The first look is cheap and nearly always enough.
      if (allocator.holeBytes() > worthwhile && allocator.reclaimableBytes() > worthwhile) {
        return candidate;
      }
    }
    asked = 0;
    return null;
  }

  private long worthwhileBytes(Allocator allocator) {
    if (asked > 0) {
      return LEAST_BYTES;
    }
    if (!allocator.canAllocate(Math.max(CRAMPED_BYTES, allocator.usedBytes() / 100))) {
      return Math.max(CRAMPED_BYTES, allocator.usedBytes() / 1000 * PERCENT);
    }
    long percent = PERCENT;
    long floor = FLOOR_BYTES;
    Settings config = keyspace.config();
    if (config.activeDefrag.get()) { // Records move in any case; with this, perhaps for less.
      percent = Math.min(percent, config.activeDefragThresholdLower.get());
      floor = Math.min(floor, config.activeDefragIgnoreBytes.get());
    }
    return Math.max(floor, allocator.usedBytes() / 100 * percent);
  }

  /** Ends the pass under way: databases got other contents. */
  void restart() {
    endPass();
    if (nextCompacted >= 0) {
      nextCompacted = -1;
      pagesAsked = true;
      keyspace.pool().endEvacuation();
    }
  }

  private void endPass() {
    if (contents != null) {
      contents.records.allocator.endMoving();
      contents = null;
      structures.clear();
      structureCursor = 0;
      chunksPassed.clear();
    }
  }

  long step(long workUnits) {
    used = 0;
    if (contents == null && !begin()) {
      return 0;
    }
    while (contents != null && used < workUnits) {
      walk(workUnits);
    }
    return used;
  }

  private void walk(long workUnits) {
    Records records = contents.records;
    contents.sizes.settle();
    do {
      used += UNITS_PER_LOOK;
      chunksLeft = CHUNKS_PER_LOOK;
      cutShort = false;
      if (!structures.isEmpty()) {
        moveStructure();
      } else {
        moveRecords(records);
      }
      if (!cutShort) {
        chunksPassed.clear();
      }
    } while (!(walked && structures.isEmpty()) && used < workUnits);
    if (walked && structures.isEmpty()) {
      endPass();
      if (nextCompacted >= 0) {
        compactNext();
      }
    }
  }

  /** A record met on the walk has a structure: its blocks are moved in steps of their own. */
  void meet(Structure structure) {
    structures.add(structure);
  }

  /** Moving a part of a structure took so much work: a step over a big collection ends in time. */
  public void worked(long units) {
    used += units;
  }

  /** Moves chunks of a long string, some in each look; returns its root. */
  long moveBig(BigBytes big, long root) {
    int count = big.chunkCount(root);
    int chunk = chunksPassed.getOrDefault(root, 0);
    while (chunk < count && chunksLeft > 0) {
      if (big.moveChunk(root, chunk)) {
        used += UNITS_PER_CHUNK;
        chunksLeft--;
      }
      chunk++;
    }
    cutShort |= chunk < count;
    long moved = big.moveIndex(root);
    chunksPassed.put(moved, chunk);
    return moved;
  }

  /** True when the place looked at has long strings that are not all moved. */
  public boolean isCutShort() {
    return cutShort;
  }

  private void moveRecords(Records records) {
    long next = contents.table.moveStep(cursor, record -> move(records, record));
    if (cutShort) {
      // The next look meets them again.
      structures.clear();
    } else {
      cursor = next;
      walked = next == 0;
    }
  }

  private void moveStructure() {
    Structure structure = structures.peek();
    long next = structure.isOwned() ? structure.moveStep(structureCursor) : 0;
    structure.dropViews();
    if (cutShort) {
      return;
    }
    structureCursor = next;
    if (next == 0) {
      structures.remove();
    }
  }

  private boolean begin() {
    if (!keyspace.isReclaiming() && isCompactionDue()) {
      beginCompaction();
      return contents != null;
    }
    Contents chosen = keyspace.isReclaiming() ? null : choose();
    if (chosen == null || chosen.records.allocator.beginMoving() == 0) {
      return false;
    }
    asked = Math.max(0, asked - 1);
    start(chosen);
    return true;
  }

  private void start(Contents chosen) {
    contents = chosen;
    cursor = 0;
    walked = false;
    if (chosen.keyIndexes != null) {
      structures.addAll(chosen.keyIndexes.structures());
    }
  }

  /** Begins to free slabs and whole pages in all databases, unless a pass is under way. */
  void beginCompaction() {
    if (contents != null) {
      return;
    }
    long bytes = (long) keyspace.pool().surplusPages() * Pages.PAGE_BYTES;
    for (int i = 0; i < keyspace.databaseCount() && bytes <= LEAST_BYTES; i++) {
      bytes += keyspace.database(i).records().allocator.reclaimableBytes();
    }
    if (bytes > LEAST_BYTES) {
      pagesAsked = false;
      keyspace.pool().beginEvacuation();
      nextCompacted = 0;
      compactNext();
    }
  }

  private void compactNext() {
    while (nextCompacted < keyspace.databaseCount()) {
      Contents next = keyspace.database(nextCompacted++).contents();
      if (next.records.allocator.slabBytes() > 0 && next.records.allocator.beginMoving() > 0) {
        start(next);
        return;
      }
    }
    nextCompacted = -1;
    keyspace.pool().endEvacuation();
    compactedSlabBytes = keyspace.pool().slabBytes();
  }

  private long move(Records records, long record) {
    long moved = records.moveOwn(record);
    records.handler(moved).move(records, moved);
    if (moved != record) {
      used += UNITS_PER_RECORD;
      keyspace.stats().moved++;
    } else {
      keyspace.stats().notMoved++;
    }
    return moved;
  }
}
