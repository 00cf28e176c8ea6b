package io.vigil.core.type.stream;

import io.vigil.core.base.Invariant;
import io.vigil.core.keyspace.IdRow;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.memory.Pages;

/**
 * IDs of entries that were delivered and not yet acknowledged, in order: of a group, with what is
 * known of each delivery; of one consumer, the IDs alone.
 *
 * <pre>
 *   chunk    [epoch 2][flags 2][count 4][entry] ... [entry]                see {@link IdRow}
 *   entry    [ms 8][seq 8][delivered at, ms 8][deliveries 8][number of the consumer 8]     of a group
 *            [ms 8][seq 8]                                                                  of a consumer
 * </pre>
 *
 * <p>A full chunk is split in the middle, or left as it is where IDs arrive in order; one that runs
 * low takes in what the next one holds.
 */
final class PendingList {
  /** Bytes of an entry of a group's list. */
  static final int WITH_DELIVERY = 40;

  /** Bytes of an entry of a consumer's list. */
  static final int ID_ONLY = 16;

  private static final int TIME_AT = 16;
  private static final int DELIVERIES_AT = 24;
  private static final int CONSUMER_AT = 32;
  private static final int FIRST_AT = 8;
  private static final int CHUNK_BYTES = 4096;

  private final Structure owner;
  private final IdRow row;
  private final int entryBytes;
  private final int maxEntries;
  private long count;

  // Where a search has ended.
  private long foundPlace;
  private int foundIndex;

  PendingList(Structure owner, int entryBytes) {
    this.owner = owner;
    this.row = new IdRow(owner);
    this.entryBytes = entryBytes;
    this.maxEntries = (CHUNK_BYTES - FIRST_AT) / entryBytes;
  }

  private Pages pages() {
    return owner.records().pages;
  }

  long count() {
    return count;
  }

  IdRow row() {
    return row;
  }

  // ---- Chunks ----

  private int entries(long chunk) {
    return pages().getInt(chunk + IdRow.OWN_AT);
  }

  private void setEntries(long chunk, int entries) {
    pages().putInt(chunk + IdRow.OWN_AT, entries);
  }

  private int bytes(int entries) {
    return FIRST_AT + entries * entryBytes;
  }

  private long entry(long chunk, int index) {
    return chunk + bytes(index);
  }

  private int compare(long entry, long ms, long seq) {
    return StreamId.compare(pages().getLong(entry), pages().getLong(entry + 8), ms, seq);
  }

  /** Looks for an ID; false leaves the place where it belongs. */
  private boolean find(long ms, long seq) {
    foundPlace = row.floor(ms, seq);
    foundIndex = 0;
    if (foundPlace == IdRow.NONE) {
      return false;
    }
    long chunk = row.block(foundPlace);
    int low = 0;
    int high = entries(chunk);
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (compare(entry(chunk, middle), ms, seq) < 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    foundIndex = low;
    return low < entries(chunk) && compare(entry(chunk, low), ms, seq) == 0;
  }

  // ---- What is known of a delivery, of the ID found last by a method that says so ----

  /** Looks for an ID, of which the getters then tell; false if it is not there. */
  boolean seek(long ms, long seq) {
    return find(ms, seq);
  }

  private long found() {
    return entry(row.block(foundPlace), foundIndex);
  }

  long deliveredAtMs() {
    return pages().getLong(found() + TIME_AT);
  }

  long deliveries() {
    return pages().getLong(found() + DELIVERIES_AT);
  }

  int consumer() {
    return (int) pages().getLong(found() + CONSUMER_AT);
  }

  /** Overwrites what is known of the delivery of the ID found last. */
  void set(long deliveredAtMs, long deliveries, int consumer) {
    long chunk = row.block(foundPlace);
    int bytes = bytes(entries(chunk));
    long entry = entry(row.own(foundPlace, bytes, bytes), foundIndex);
    pages().putLong(entry + TIME_AT, deliveredAtMs);
    pages().putLong(entry + DELIVERIES_AT, deliveries);
    pages().putLong(entry + CONSUMER_AT, consumer);
  }

  // ---- Walking ----

  /** Goes to the first ID that is no less than one; false when there is none. */
  boolean seekCeiling(long ms, long seq) {
    find(ms, seq);
    if (foundPlace == IdRow.NONE) {
      foundPlace = row.first();
    } else if (foundIndex == entries(row.block(foundPlace))) {
      foundPlace = row.next(foundPlace);
      foundIndex = 0;
    }
    return foundPlace != IdRow.NONE;
  }

  /** Goes on to the next ID, where nothing has changed since; false at the end. */
  boolean next() {
    foundIndex++;
    if (foundIndex == entries(row.block(foundPlace))) {
      foundPlace = row.next(foundPlace);
      foundIndex = 0;
    }
    return foundPlace != IdRow.NONE;
  }

  /** Goes to the last ID; false when there is none. */
  boolean seekLast() {
    foundPlace = row.last();
    if (foundPlace == IdRow.NONE) {
      return false;
    }
    foundIndex = entries(row.block(foundPlace)) - 1;
    return true;
  }

  /** The ID gone to last. */
  StreamId id() {
    long entry = found();
    return new StreamId(pages().getLong(entry), pages().getLong(entry + 8));
  }

  // ---- Change ----

  /**
   * Adds an ID that is not there; it is the one found last then, and of a group's list the rest of
   * its entry is undefined until {@link #set}.
   */
  void add(long ms, long seq) {
    owner.preserves();
    Invariant.check(!find(ms, seq), "an ID is pending twice");
    count++;
    if (row.blockCount() == 0) {
      startChunk(ms, seq);
      return;
    }
    if (foundPlace == IdRow.NONE) {
      foundPlace = row.first();
    }
    int entries = entries(row.block(foundPlace));
    if (entries == maxEntries) {
      if (foundIndex == entries && row.next(foundPlace) == IdRow.NONE) {
        startChunk(ms, seq);
        return;
      }
      split();
      entries = entries(row.block(foundPlace));
    }
    int wanted = bytes(entries + 1);
    long now = row.block(foundPlace);
    if (row.capacity(now) < wanted) {
      wanted = bytes(Math.min(maxEntries, entries + 1 + entries / 2));
    }
    long chunk = row.own(foundPlace, bytes(entries), wanted);
    long entry = entry(chunk, foundIndex);
    pages().copy(entry, entry + entryBytes, (entries - foundIndex) * entryBytes);
    pages().putLong(entry, ms);
    pages().putLong(entry + 8, seq);
    setEntries(chunk, entries + 1);
  }

  private void startChunk(long ms, long seq) {
    long chunk = row.create(bytes(1), 0);
    setEntries(chunk, 1);
    row.setId(chunk, ms, seq);
    foundPlace = row.append(chunk);
    foundIndex = 0;
  }

  /** Makes two of the chunk found; what was found is in one of them afterwards. */
  private void split() {
    long left = row.block(foundPlace);
    int entries = entries(left);
    int kept = entries / 2;
    int moved = entries - kept;
    long right = row.create(bytes(moved), 0);
    pages().copy(entry(left, kept), entry(right, 0), moved * entryBytes);
    setEntries(right, moved);
    left = row.own(foundPlace, bytes(entries), bytes(entries));
    setEntries(left, kept);
    long leftMs = row.ms(left);
    long leftSeq = row.seq(left);
    row.insertAfter(foundPlace, right);
    // The row may have been arranged anew.
    foundPlace = row.floor(leftMs, leftSeq);
    if (foundIndex > kept) {
      foundPlace = row.next(foundPlace);
      foundIndex -= kept;
    }
  }

  /** Removes an ID; false if it was not there. */
  boolean remove(long ms, long seq) {
    if (!find(ms, seq)) {
      return false;
    }
    owner.preserves();
    count--;
    long chunk = row.block(foundPlace);
    int left = entries(chunk) - 1;
    if (left == 0) {
      row.remove(foundPlace);
      row.retire(chunk);
      return true;
    }
    chunk = row.own(foundPlace, bytes(left + 1), bytes(left + 1));
    long entry = entry(chunk, foundIndex);
    pages().copy(entry + entryBytes, entry, (left - foundIndex) * entryBytes);
    setEntries(chunk, left);
    if (left <= maxEntries / 4) {
      mergeWithNext(left);
    }
    return true;
  }

  private void mergeWithNext(int entries) {
    long nextPlace = row.next(foundPlace);
    if (nextPlace == IdRow.NONE) {
      shrink(entries);
      return;
    }
    long next = row.block(nextPlace);
    int more = entries(next);
    if (entries + more > maxEntries * 3 / 4) {
      shrink(entries);
      return;
    }
    long chunk = row.own(foundPlace, bytes(entries), bytes(entries + more));
    pages().copy(entry(next, 0), entry(chunk, entries), more * entryBytes);
    setEntries(chunk, entries + more);
    row.remove(nextPlace);
    row.retire(next);
  }

  /** A smaller block for a chunk that uses less than half of its own. */
  private void shrink(int entries) {
    long chunk = row.block(foundPlace);
    if (row.capacity(chunk) >= 4 * bytes(entries)) {
      long smaller = row.create(bytes(entries), 0);
      pages().copy(chunk + IdRow.OWN_AT, smaller + IdRow.OWN_AT, bytes(entries) - IdRow.OWN_AT);
      row.replace(foundPlace, smaller);
      row.retire(chunk);
    }
  }

  // ---- Whole ----

  /** Is shown the IDs of a chunk with what is known of each. */
  interface Visitor {
    void pending(long ms, long seq, long deliveredAtMs, long deliveries);
  }

  /** Shows the entries of one chunk. */
  void visit(long chunk, Visitor visitor) {
    int entries = entries(chunk);
    boolean withDelivery = entryBytes == WITH_DELIVERY;
    for (int i = 0; i < entries; i++) {
      long entry = entry(chunk, i);
      visitor.pending(
          pages().getLong(entry),
          pages().getLong(entry + 8),
          withDelivery ? pages().getLong(entry + TIME_AT) : 0,
          withDelivery ? pages().getLong(entry + DELIVERIES_AT) : 0);
    }
  }

  /** Adds copies of all entries to an empty list. */
  void copyTo(PendingList other) {
    for (long place = row.first(); place != IdRow.NONE; place = row.next(place)) {
      long chunk = row.block(place);
      row.copyTo(other.row, chunk, bytes(entries(chunk)));
    }
    other.count = count;
  }

  void verify() {
    row.verify();
    long entries = 0;
    for (long place = row.first(); place != IdRow.NONE; place = row.next(place)) {
      long chunk = row.block(place);
      int inChunk = entries(chunk);
      Invariant.check(inChunk > 0 && inChunk <= maxEntries, "chunk with too few or many entries");
      for (int i = 1; i < inChunk; i++) {
        long before = entry(chunk, i - 1);
        int order = compare(entry(chunk, i), pages().getLong(before), pages().getLong(before + 8));
        Invariant.check(order > 0, "pending IDs out of order");
      }
      entries += inChunk;
    }
    Invariant.check(entries == count, "pending IDs miscounted");
  }
}
