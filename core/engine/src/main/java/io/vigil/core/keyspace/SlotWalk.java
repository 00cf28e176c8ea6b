package io.vigil.core.keyspace;

import java.util.BitSet;

/**
 * Adds up the memory of some slots' keys in short steps, since commands keep no such count. A key
 * that changes after the walk has passed it counts as it was.
 */
public final class SlotWalk {
  /** Keys and buckets in one step: a fraction of a millisecond. */
  private static final int WORK_PER_STEP = 4000;

  /** A long string is measured chunk by chunk. */
  private static final int BYTES_PER_WORK = 64 << 10;

  /** Takes the result for each slot, in their order. */
  public interface Sink {
    /**
     * @param bytes without the key tables; see {@link SlotKeys#tableBytes}
     * @param largest for {@link SlotKeys#largestKey}
     */
    void measured(int slot, long bytes, long largest);
  }

  private final Database database;
  private final BitSet slots;
  private final Sink sink;
  private int slot;
  private long cursor;
  private long bytes;
  private long largestBytes;
  private long largestHash;
  private long work;

  public SlotWalk(Database database, BitSet slots, Sink sink) {
    this.database = database;
    this.slots = (BitSet) slots.clone();
    this.sink = sink;
    this.slot = slots.nextSetBit(0);
  }

  /** Returns true once all slots are measured. */
  public boolean step() {
    work = 0;
    while (slot >= 0 && work < WORK_PER_STEP) {
      boolean empty = database.slotKeys().count(slot) == 0;
      cursor = empty ? 0 : database.table().stepInSlot(slot, cursor, this::add);
      work += empty ? 0 : 1;
      if (cursor == 0) {
        sink.measured(slot, bytes, largestHash);
        bytes = 0;
        largestBytes = 0;
        slot = slots.nextSetBit(slot + 1);
      }
    }
    return slot < 0;
  }

  private void add(long record) {
    Records records = database.records();
    long keyBytes = records.totalBytes(record);
    if (records.hasStructure(record)) {
      keyBytes += CollectionHandler.structure(records, record).chargedBytes();
    }
    if (keyBytes > largestBytes) {
      largestBytes = keyBytes;
      largestHash = records.keyHash(record);
    }
    bytes += keyBytes;
    work += 1 + keyBytes / BYTES_PER_WORK;
  }
}
