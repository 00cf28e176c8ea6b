package io.vigil.core.search.index;

import io.vigil.core.base.KeyHash;
import io.vigil.core.memory.Allocator;
import io.vigil.core.structure.Blobs;
import io.vigil.core.structure.Rows;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/** The keys of an index, each with a number, a state and an {@link Entry}. */
public final class Documents {
  /** Queries can find it. */
  static final int INDEXED = 1;

  /** It has an invalid field. */
  static final int FAILED = 2;

  /** It was loaded, and differs from what the saved index had. */
  static final int UNSETTLED = 4;

  private static final int RELEASES_PER_STEP = 10_000;
  private static final int ENTRY = StringTable.DATA;
  private static final int STATE = ENTRY + Long.BYTES;

  final StringTable keys;
  private final Blobs entries;
  private final List<Watcher> watchers = new ArrayList<>();
  private final ArrayDeque<Iterator<Integer>> unpinned = new ArrayDeque<>();
  private final int[] countByState = new int[2 * UNSETTLED];
  private long totalLength;

  /** A query between two of its slices. */
  public interface Watcher {
    void changed(int document);

    /** True if the number must keep its key, although that has left the index. */
    boolean pins(int document);
  }

  Documents(Allocator allocator, KeyHash hasher, Storage storage) {
    keys = new StringTable(allocator, hasher, Long.BYTES + Integer.BYTES);
    entries = new Blobs(allocator);
    storage.add(entries, keys, ENTRY);
    keys.addTo(storage);
  }

  public int size() {
    return count(INDEXED);
  }

  public int failures() {
    return count(FAILED);
  }

  int count(int flag) {
    int count = 0;
    for (int state = 0; state < countByState.length; state++) {
      count += (state & flag) == 0 ? 0 : countByState[state];
    }
    return count;
  }

  /** Saved documents whose keys have not arrived. */
  int absentCount() {
    return countByState[UNSETTLED];
  }

  /** All numbers are below this. */
  public int end() {
    return keys.rows.count();
  }

  public double averageLength() {
    return (double) totalLength / Math.max(1, size());
  }

  public boolean isIndexed(int document) {
    return (state(document) & INDEXED) != 0;
  }

  public byte[] key(int document) {
    return keys.copy(document);
  }

  public int compareKeys(int one, int other) {
    return keys.compare(one, other);
  }

  public Entry entry(int document) {
    long handle = keys.rows.getLong(document, ENTRY);
    return handle == 0 ? Entry.EMPTY : new Entry(entries.array(handle), Blobs.offset(handle));
  }

  boolean hasEntry(int document, byte[] entry) {
    long handle = keys.rows.getLong(document, ENTRY);
    return handle == 0
        ? entry.length == Entry.HEADER_BYTES
        : entries.equal(handle, entry, 0, entry.length);
  }

  void setEntry(int document, byte[] entry, int addedLength) {
    long old = keys.rows.getLong(document, ENTRY);
    if (old != 0) {
      entries.free(old);
    }
    keys.rows.putLong(
        document,
        ENTRY,
        entry.length == Entry.HEADER_BYTES ? 0 : entries.store(entry, 0, entry.length));
    totalLength += addedLength;
  }

  int state(int document) {
    return state(keys.rows, document);
  }

  static int state(Rows rows, int document) {
    return rows.getInt(document, STATE);
  }

  /** Ends a change. A state of 0 removes the document. */
  void setState(int document, int state) {
    countByState[state(document)]--;
    countByState[state]++;
    keys.rows.putInt(document, STATE, state);
    for (Watcher watcher : watchers) {
      watcher.changed(document);
    }
    releaseIfUnused(document);
  }

  public void watch(Watcher watcher) {
    watchers.add(watcher);
  }

  public void unwatch(Watcher watcher, Iterator<Integer> pinned) {
    watchers.remove(watcher);
    unpinned.add(pinned);
    releaseSome();
  }

  void releaseSome() {
    for (int i = 0; i < RELEASES_PER_STEP && !unpinned.isEmpty(); i++) {
      if (unpinned.peek().hasNext()) {
        releaseIfUnused(unpinned.peek().next());
      } else {
        unpinned.remove();
      }
    }
  }

  private void releaseIfUnused(int document) {
    if (state(document) == 0
        && keys.handle(document) != 0
        && watchers.stream().noneMatch(each -> each.pins(document))) {
      keys.remove(document);
    }
  }
}
