package io.vigil.core.keyspace;

import io.vigil.core.memory.BigBytes;
import io.vigil.core.structure.KeyTable;
import io.vigil.core.structure.Table;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;

/**
 * A point in time of all databases, read step by step while they go on changing.
 *
 * <pre>
 *   records   old epoch: yet to be read        epoch of this snapshot: read already, or made since it began
 *             ────────────── cursor ──────────────>
 * </pre>
 *
 * <p>Opening raises the epoch and touches nothing. The cursor goes through the tables in the order
 * of hashes and copies every record of an older epoch, stamping it. A writer that is about to
 * change or delete a record of an older epoch hands its old block over instead of freeing it;
 * chunks of a long value are shared and copied by the writer one by one as it changes them.
 * Handed-over records are read first, so that they do not pile up. A database that is flushed is
 * handed over whole. The same goes on inside big collections, element by element: see {@link
 * Structure}. The record of one that a writer asks for is handed over at once, so that it is read
 * soon, after all that is small.
 *
 * <p>It may be of some hash slots alone: then the tables of these are gone through, and a record of
 * another slot counts as read as soon as a writer touches it.
 *
 * <p>Use: {@link #step} fills a buffer, until {@link #isDone}; then, or earlier, {@link #close}.
 * Nothing else ends it.
 */
public final class SnapshotCursor {
  /** Buckets or nodes of a big collection that one piece is made of at most. */
  private static final int STEPS_PER_PIECE = 64;

  private static final int PREFETCH_BUCKETS = 8;
  private static final int INDEX_RECORD_UNITS = 256;

  private final Keyspace keyspace;
  private final AccessClock clock;
  private final List<Contents> parts = new ArrayList<>();
  private final List<Contents> detached = new ArrayList<>();
  private final ArrayDeque<HandedOver> handedOver = new ArrayDeque<>();

  /** Big collections among them, which are read last: they take long and mostly hold little. */
  private final ArrayDeque<HandedOver> collections = new ArrayDeque<>();

  private final long totalRecords;
  private int part;

  /** Read before the keys; null once it has been, or without indexes. */
  private KeyIndexes.Snapshot indexes;

  /** The slots wanted, or null for everything, and the one being read. */
  private final BitSet slots;

  private int slot;
  private long hashCursor;
  private long doneRecords;
  private boolean closed;

  /** Records of the bucket being copied, and where they lie. */
  private long[] bucket = new long[64];

  private int bucketSize;
  private Records bucketRecords;
  private final Table.Visitor noting = this::note;
  private final Table.Visitor listing = this::list;
  private int prefetchedBuckets;

  /** A sum over prefetched bytes, which keeps the compiler from dropping the reads. */
  @SuppressWarnings("unused")
  private long prefetchSum;

  // The long value being copied, piece by piece, and its record, which belong to this snapshot.
  private HandedOver longValue;
  private long longPosition;

  /** The structure being copied, which is the value of that record, or null. */
  private Structure structure;

  private boolean structureRead;
  private final ItemStream items = new ItemStream();

  /** Structures that have preserved something for this snapshot. */
  private final List<Structure> frozen = new ArrayList<>();

  private record HandedOver(Contents contents, long record, long bytes) {}

  /** {@code slots} is null for everything. */
  SnapshotCursor(Keyspace keyspace, AccessClock clock, Database[] databases, BitSet slots) {
    this.keyspace = keyspace;
    this.clock = clock;
    this.slots = slots;
    this.slot = slots == null ? -1 : slots.nextSetBit(0);
    indexes = slots == null && keyspace.hasIndexes() ? keyspace.indexes().snapshot() : null;
    long total = 0;
    for (Database database : databases) {
      Contents contents = database.contents();
      if (contents.table.count() > 0 || (indexes != null && database.index() == 0)) {
        contents.snapshot = this;
        contents.snapshotDatabase = database.index();
        parts.add(contents);
        total += slots == null ? contents.table.count() : countOf(contents);
      }
    }
    totalRecords = total;
  }

  private long countOf(Contents contents) {
    return slots.stream().mapToLong(contents.table::countOfSlot).sum();
  }

  /**
   * False for a record that this snapshot does not need as it is: of another slot than those
   * wanted. It counts as read from now on.
   */
  boolean needs(Contents contents, long record) {
    Records records = contents.records;
    if (slots == null || slots.get(KeyTable.slotOf(records.keyHash(record)))) {
      return true;
    }
    records.setEpoch(record, keyspace.epoch());
    if (records.hasStructure(record)) {
      CollectionHandler.structure(records, record).passOver();
    }
    return false;
  }

  /** Records of the snapshot, those copied already included. */
  public long totalRecords() {
    return totalRecords;
  }

  /** Records copied so far. */
  public long doneRecords() {
    return doneRecords;
  }

  /** Bytes of what writers have handed over, whole or in parts, and that is not yet copied. */
  public long heldBytes() {
    long bytes = 0;
    for (Contents contents : parts) {
      bytes += contents.heldBytes();
    }
    return bytes;
  }

  /** Bytes that are there for this snapshot alone: those held, and databases flushed since. */
  public long ownBytes() {
    long bytes = heldBytes();
    for (Contents contents : detached) {
      bytes += contents.records.allocator.usedBytes() - contents.heldBytes();
    }
    return bytes;
  }

  /**
   * Number of keys, and of keys with a deadline, of a database when the snapshot began is not kept;
   * see the images.
   */
  public boolean isDone() {
    return longValue == null
        && handedOver.isEmpty()
        && collections.isEmpty()
        && part == parts.size();
  }

  /**
   * Copies images of records into a buffer.
   *
   * @param workUnits how much to do, in units of about 64 bytes touched; a step ends at most some
   *     hundred units later
   * @param target where to append; the step ends when it is filled to its capacity
   * @return the units used
   */
  public long step(long workUnits, ImageBuffer target) {
    long used = 0;
    int capacity = target.capacity();
    while (used < workUnits && target.length() < capacity && !isDone()) {
      int before = target.length();
      if (indexes != null) {
        used += copyIndexRecord(target);
      } else if (structure != null) {
        used += copyItems(target) / 64;
      } else if (longValue != null) {
        copyPiece(target);
      } else if (!handedOver.isEmpty()) {
        copyHandedOver(handedOver.remove(), target);
      } else if (!collections.isEmpty()) {
        copyHandedOver(collections.remove(), target);
      } else {
        copyBucket(target);
      }
      used += 2 + (target.length() - before) / 64;
    }
    return used;
  }

  /** Returns the work besides the bytes. */
  private int copyIndexRecord(ImageBuffer target) {
    byte[] record = indexes.next();
    if (record == null) {
      closeIndexes();
      return 0;
    }
    target.addIndexRecord(record);
    return INDEX_RECORD_UNITS;
  }

  private void closeIndexes() {
    if (indexes != null) {
      indexes.close();
      indexes = null;
    }
  }

  private void copyBucket(ImageBuffer target) {
    Contents contents = parts.get(part);
    bucketRecords = contents.records;
    if (prefetchedBuckets == 0) {
      prefetch(contents);
    }
    prefetchedBuckets--;
    bucketSize = 0;
    hashCursor = visitBucket(contents, hashCursor, noting);
    for (int i = 0; i < bucketSize; i++) {
      copy(contents, bucket[i], target);
    }
    if (hashCursor == 0) {
      nextTable();
    }
  }

  private long visitBucket(Contents contents, long cursor, Table.Visitor visitor) {
    return slots == null
        ? contents.table.step(cursor, visitor)
        : contents.table.stepInSlot(slot, cursor, visitor);
  }

  /** Records in hash order are scattered in memory, so their cache misses are taken together. */
  private void prefetch(Contents contents) {
    bucketSize = 0;
    long cursor = hashCursor;
    do {
      cursor = visitBucket(contents, cursor, listing);
    } while (++prefetchedBuckets < PREFETCH_BUCKETS && cursor != 0);
    prefetchSum += keyspace.prefetcher.records(bucket, bucketSize, contents.records);
  }

  private void nextTable() {
    slot = slots == null ? -1 : slots.nextSetBit(slot + 1);
    if (slot < 0) {
      part++;
      slot = slots == null ? -1 : slots.nextSetBit(0);
    }
  }

  /** Notes a record of the bucket that is yet to be read. */
  private void note(long record) {
    if (bucketRecords.epoch(record) != keyspace.epoch()) {
      list(record);
    }
  }

  private void list(long record) {
    if (bucketSize == bucket.length) {
      bucket = Arrays.copyOf(bucket, 2 * bucketSize);
    }
    bucket[bucketSize++] = record;
  }

  private void copy(Contents contents, long record, ImageBuffer target) {
    Records records = contents.records;
    if (records.hasLongValue(record)) {
      // Copied piece by piece while writers may change it: from a record of our own over shared
      // chunks.
      long copy = records.duplicate(record);
      handOver(contents, copy);
    } else {
      copyWhole(contents, record, target);
    }
    records.setEpoch(record, keyspace.epoch());
  }

  private void copyWhole(Contents contents, long record, ImageBuffer target) {
    Records records = contents.records;
    int bytes = records.handler(record).valueBytes(records, record);
    // The length that stands before an inline string is not part of its value.
    boolean text =
        records.type(record) == ValueType.STRING.code()
            && records.encoding(record) != Encoding.INT.code();
    int skip = text ? 2 : 0;
    int length = bytes - skip;
    target.begin(
        contents.snapshotDatabase,
        records,
        record,
        clock,
        records.keyLength(record),
        length,
        length);
    records.copyKey(record, target.array(), target.keyOffset());
    records.pages.copyOut(
        records.value(record) + skip, target.array(), target.valueOffset(), length);
    doneRecords++;
  }

  private void copyHandedOver(HandedOver next, ImageBuffer target) {
    Records records = next.contents.records;
    if (records.hasLongValue(next.record)) {
      longValue = next;
      longPosition = 0;
      if (records.type(next.record) != ValueType.STRING.code()) {
        beginStructure(target);
      } else {
        copyPiece(target);
      }
    } else {
      copyWhole(next.contents, next.record, target);
      drop(next);
    }
  }

  private void beginStructure(ImageBuffer target) {
    Contents contents = longValue.contents;
    Records records = contents.records;
    long record = longValue.record;
    structure = CollectionHandler.structure(records, record);
    structure.beginReading();
    structureRead = false;
    int keyLength = records.keyLength(record);
    long earliestMs = structure.frozenEarliestMs();
    int piece = earliestMs == Long.MAX_VALUE ? 0 : Long.BYTES;
    target.begin(
        contents.snapshotDatabase,
        records,
        record,
        clock,
        keyLength,
        structure.frozenCount(),
        piece);
    target.itemsFollow();
    records.copyKey(record, target.array(), target.keyOffset());
    if (piece > 0) {
      target.earliestFieldDeadlineMs(earliestMs);
    }
  }

  /** Copies a piece of the structure under way; returns the bytes of work that copied nothing. */
  private int copyItems(ImageBuffer target) {
    int steps = 0;
    while (items.drain()
        && items.workBytes() < ItemStream.STAGE_BYTES
        && steps < STEPS_PER_PIECE
        && !structureRead) {
      structureRead = !structure.read(items);
      steps++;
    }
    Records records = longValue.contents.records;
    target.beginContinuation(
        longValue.contents.snapshotDatabase,
        records.type(longValue.record),
        structure.frozenCount(),
        items.staged());
    System.arraycopy(items.stage(), 0, target.array(), target.valueOffset(), items.staged());
    int unstagedBytes = items.workBytes() - items.staged();
    items.clearStage();
    if (structureRead && items.drain() && items.staged() == 0) {
      structure.endReading();
      structure = null;
      drop(longValue);
      longValue = null;
      doneRecords++;
    }
    return unstagedBytes;
  }

  /** A structure has begun to preserve what it changes. */
  void frozen(Structure changed) {
    frozen.add(changed);
  }

  private void copyPiece(ImageBuffer target) {
    Contents contents = longValue.contents;
    Records records = contents.records;
    long record = longValue.record;
    long root = StringHandler.root(records, record);
    long length = records.big.length(root);
    int piece = (int) Math.min(BigBytes.CHUNK_BYTES, length - longPosition);
    if (longPosition == 0) {
      target.begin(
          contents.snapshotDatabase,
          records,
          record,
          clock,
          records.keyLength(record),
          length,
          piece);
      records.copyKey(record, target.array(), target.keyOffset());
    } else {
      target.beginContinuation(contents.snapshotDatabase, records.type(record), length, piece);
    }
    records.big.read(root, longPosition, target.array(), target.valueOffset(), piece);
    longPosition += piece;
    if (longPosition == length) {
      drop(longValue);
      longValue = null;
      doneRecords++;
    }
  }

  private void drop(HandedOver taken) {
    taken.contents.takeOver(-taken.bytes);
    keyspace.free(taken.contents.records, taken.record);
  }

  /**
   * A writer gives up a record that this snapshot has yet to copy: it is out of the table and
   * belongs to the snapshot from now on.
   */
  void takeOver(Contents contents, long record) {
    handOver(contents, record);
    keyspace.countPreImage();
  }

  private void handOver(Contents contents, long record) {
    Records records = contents.records;
    long bytes = records.ownBytes(record);
    boolean big = records.hasStructure(record);
    boolean shared = big && CollectionHandler.structure(records, record).isShared();
    if (!shared) {
      bytes += records.handler(record).blockBytes(records, record);
    }
    (big ? collections : handedOver).add(new HandedOver(contents, record, bytes));
    contents.takeOver(bytes);
  }

  /** A database has been flushed: its former contents belong to the snapshot from now on. */
  void detach(Contents contents) {
    detached.add(contents);
  }

  /** Ends the snapshot, done or not, and gives back all it holds. */
  public void close() {
    if (closed) {
      return;
    }
    closed = true;
    boolean whole = isDone();
    for (Contents contents : parts) {
      contents.snapshot = null;
    }
    closeIndexes();
    items.abandon();
    structure = null;
    if (longValue != null) {
      drop(longValue);
      longValue = null;
    }
    handedOver.forEach(this::drop);
    handedOver.clear();
    collections.forEach(this::drop);
    collections.clear();
    frozen.forEach(Structure::thaw);
    frozen.clear();
    for (Contents contents : detached) {
      contents.discard();
      keyspace.mover().askForPages();
    }
    parts.clear();
    part = 0;
    keyspace.snapshotClosed(whole && slots == null);
  }
}
