package io.vigil.core.relay;

import io.vigil.core.base.ByteString;
import io.vigil.core.env.Counter;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The entries of a {@link NearCache}. A full table takes none until entries expire, so a scan of
 * many keys causes no churn. Only {@link #get} is thread-safe.
 */
final class CacheTable {
  private static final int ENTRY_BYTES = 480;

  /** The maps of a table that has had this many entries are rebuilt when it has shrunk. */
  private static final int MANY_ENTRIES = 4096;

  private final Supplier<Map<ByteString, Entry>> sharedMaps;
  private volatile Map<ByteString, Entry> byId;
  private Map<ByteString, Set<Entry>> byKey = new HashMap<>();

  // The entries as a list by age, and the next one that visit() reaches.
  private Entry oldest;
  private Entry newest;
  private Entry cursor;

  private long bytes;
  private int peakEntries;

  /** What the entries from one primary share. */
  abstract static class Lease {
    final Counter hits;
    volatile long endMs = Long.MIN_VALUE;
    long entries;
    long bytes;

    Lease(Counter hits) {
      this.hits = hits;
    }

    final boolean isHeldAt(long nowMs) {
      return nowMs < endMs;
    }

    /** Tells the primary of the entry's recent hits, if that is due. */
    abstract void reportHits(Entry entry, long nowMs);
  }

  /** One reply, or one value of an MGET. */
  static final class Entry {
    final Lease lease;
    final ByteString id;
    final int database;
    final ByteString key;
    final byte[] reply;
    final long endMs;
    volatile boolean removed;

    // These only guide admission and eviction, so threads may lose updates. They saturate, so that
    // threads do not contend for a hot entry.
    private int hits;
    int unreportedHits;

    long nextReportMs = Long.MIN_VALUE;

    /** Those of the entries that it has replaced. */
    private int earlierHits;

    private Entry older;
    private Entry newer;

    Entry(Lease lease, ByteString id, int database, ByteString key, byte[] reply, long endMs) {
      this.lease = lease;
      this.id = id;
      this.database = database;
      this.key = key;
      this.reply = reply;
      this.endMs = endMs;
    }

    /** The lease is read first, because a renewal may follow the entry's invalidation. */
    boolean isValidAt(long nowMs) {
      return nowMs < endMs && lease.isHeldAt(nowMs) && !removed;
    }

    void countHit(CacheAdmission admission, boolean isUse) {
      if (hits < CacheAdmission.MAX_DEBT && hits++ < CacheAdmission.EARNING_HITS) {
        admission.hit(reply.length);
      }
      if (isUse && unreportedHits < CachedRead.MAX_REPORTED_HITS) {
        unreportedHits++;
      }
    }

    private int allHits() {
      return Math.min(hits + earlierHits, CacheAdmission.MAX_DEBT);
    }

    private long heapBytes() {
      return (long) ENTRY_BYTES + id.length() + 2L * key.length() + reply.length;
    }
  }

  CacheTable(Supplier<Map<ByteString, Entry>> sharedMaps) {
    this.sharedMaps = sharedMaps;
    byId = sharedMaps.get();
  }

  Entry get(ByteString id) {
    return byId.get(id);
  }

  long bytes() {
    return bytes;
  }

  void add(Entry entry, long limitBytes) {
    Entry replaced = byId.get(entry.id);
    if (replaced != null) {
      entry.earlierHits = replaced.allHits();
      entry.unreportedHits = replaced.unreportedHits;
      entry.nextReportMs = replaced.nextReportMs;
      remove(replaced);
    }
    if (bytes + entry.heapBytes() > limitBytes) {
      return;
    }
    byKey.computeIfAbsent(entry.key, key -> new LinkedHashSet<>(2)).add(entry);
    entry.older = newest;
    if (newest == null) {
      oldest = entry;
    } else {
      newest.newer = entry;
    }
    newest = entry;
    count(entry, 1);
    byId.put(entry.id, entry);
    peakEntries = Math.max(peakEntries, byId.size());
  }

  /** Removes the entries of a key. Returns their hits, or -1 if there were none. */
  long invalidate(ByteString key) {
    Set<Entry> entries = byKey.get(key);
    if (entries == null) {
      return -1;
    }
    long hits = 0;
    for (Entry entry : List.copyOf(entries)) {
      hits += entry.allHits();
      remove(entry);
    }
    return hits;
  }

  /** Removes the oldest entries while they have expired or exceed the limit. */
  void trim(long nowMs, long limitBytes) {
    while (oldest != null && (nowMs >= oldest.endMs || bytes > limitBytes)) {
      remove(oldest);
    }
    shrinkMaps();
  }

  void removeIf(Predicate<Entry> which) {
    for (Entry entry = oldest; entry != null; ) {
      Entry next = entry.newer;
      if (which.test(entry)) {
        remove(entry);
      }
      entry = next;
    }
    shrinkMaps();
  }

  /** Visits up to that many entries, and goes on from there at the next call. */
  void visit(int limit, Consumer<Entry> visitor) {
    cursor = cursor == null ? oldest : cursor;
    for (int i = 0; i < limit && cursor != null; i++) {
      Entry entry = cursor;
      cursor = entry.newer;
      visitor.accept(entry);
    }
  }

  /** A hash map keeps its largest table. A thread that still reads the old one checks the entry. */
  private void shrinkMaps() {
    if (peakEntries >= MANY_ENTRIES && byId.size() < peakEntries / 16) {
      Map<ByteString, Entry> smaller = sharedMaps.get();
      for (Entry entry = oldest; entry != null; entry = entry.newer) {
        smaller.put(entry.id, entry);
      }
      byId = smaller;
      byKey = new HashMap<>(byKey);
      peakEntries = smaller.size();
    }
  }

  private void remove(Entry entry) {
    entry.removed = true;
    byId.remove(entry.id);
    unlink(entry);
    Set<Entry> siblings = byKey.get(entry.key);
    siblings.remove(entry);
    if (siblings.isEmpty()) {
      byKey.remove(entry.key);
    }
    count(entry, -1);
  }

  private void unlink(Entry entry) {
    cursor = cursor == entry ? entry.newer : cursor;
    if (entry.older == null) {
      oldest = entry.newer;
    } else {
      entry.older.newer = entry.newer;
    }
    if (entry.newer == null) {
      newest = entry.older;
    } else {
      entry.newer.older = entry.older;
    }
    entry.older = null;
    entry.newer = null;
  }

  private void count(Entry entry, int sign) {
    bytes += sign * entry.heapBytes();
    entry.lease.bytes += sign * entry.heapBytes();
    entry.lease.entries += sign;
  }
}
