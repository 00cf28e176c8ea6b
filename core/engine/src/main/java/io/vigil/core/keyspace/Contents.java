package io.vigil.core.keyspace;

import io.vigil.core.structure.KeyTable;
import java.util.Arrays;
import java.util.function.Supplier;

/**
 * What one database holds, with slabs of its own: SWAPDB exchanges two of these, FLUSHDB drops one
 * with all its slabs.
 */
public final class Contents {
  public final Records records;
  final KeyTable table;
  public final SizeCensus sizes;

  /** Null until the first search index. */
  KeyIndexes keyIndexes;

  /** Keys that have a deadline. */
  long deadlines;

  /** Hashes of which fields have deadlines, or once had. */
  long fieldDeadlines;

  /** Slabs that the allocator had taken when moving was last paid for. */
  long paidSlabs;

  /** The open snapshot that includes this data set, or null. */
  SnapshotCursor snapshot;

  /** The database this was when that snapshot began. */
  int snapshotDatabase;

  /** Bytes of all that the open snapshot owns here, with what it shares with live values. */
  private long takenBytes;

  /** The keyspace that these contents are part of; another one once they are taken over. */
  public Keyspace keyspace;

  /** The structures of big collections, by the handles in their records. */
  public final Structures structures = new Structures();

  private final Object[] scratch = new Object[ValueType.CODES];
  private final Object[] indexes = new Object[ValueType.CODES];

  /** True once the slabs have been given back: what belonged to these contents is gone. */
  private boolean discarded;

  private long objectBytes;

  Contents(Keyspace keyspace, Records records) {
    this.keyspace = keyspace;
    this.records = records;
    this.table = new KeyTable(records.allocator, records, records.bySlot);
    this.sizes = new SizeCensus(records);
    records.contents = this;
    records.members.contents = this;
  }

  /** Working state that all structures of a type share here, created on first use. */
  public Object scratch(ValueType type, Supplier<?> factory) {
    if (scratch[type.code()] == null) {
      scratch[type.code()] = factory.get();
    }
    return scratch[type.code()];
  }

  /** A type's index over its values here. Unlike {@link #scratch}, it lasts as long as they do. */
  public Object index(ValueType type, Supplier<?> factory) {
    if (indexes[type.code()] == null) {
      indexes[type.code()] = factory.get();
    }
    return indexes[type.code()];
  }

  /** The snapshot takes over so many bytes more, or has given them back where less than 0. */
  public void takeOver(long bytes) {
    takenBytes += bytes;
  }

  /** Bytes that are there for the open snapshot alone. */
  long heldBytes() {
    return takenBytes - records.allocator.sharedBytes();
  }

  void chargeObjects(long bytes) {
    if (!discarded) {
      objectBytes += bytes;
      keyspace.memory().chargeObjects(bytes);
    }
  }

  /** Working state may hold views of pages. */
  void dropScratch() {
    Arrays.fill(scratch, null);
  }

  /** Drops everything at once, with its slabs. */
  void discard() {
    chargeObjects(-objectBytes);
    discarded = true;
    structures.clear();
    Arrays.fill(indexes, null);
    dropScratch();
    records.allocator.discard();
  }

  boolean isDiscarded() {
    return discarded;
  }
}
