package io.vigil.core.relay;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.ByteString;
import io.vigil.core.env.Counter;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;

/**
 * The entries of a {@link NearCache}, and which keys it admits. A full table admits none until
 * entries expire, so a scan of many keys causes no churn. Only {@link #get} is thread-safe.
 */
final class CacheTable {
  /** The primary does not see hits, so a hot key has to miss now and then to look used. */
  static final long MAX_AGE_MS = 10_000;

  private static final int ENTRY_BYTES = 480;

  /** A fill and its invalidation cost about as much as this many hits save. */
  static final int BREAK_EVEN_HITS = 2;

  private static final int MAX_DEBT = 8;
  private static final long BAN_MS = 5_000;

  private final Map<ByteString, Entry> byId;
  private final Map<ByteString, Set<Entry>> byKey = new HashMap<>();
  private final Set<Entry> byAge = new LinkedHashSet<>();

  // By bucket: the hits that its invalidated entries fell short by, and until when it is refused.
  private final byte[] debts = new byte[CachedRead.BUCKETS];
  private final long[] bannedUntilMs = new long[CachedRead.BUCKETS];

  private long bytes;

  /** What the entries from one primary share. */
  static class Lease {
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
  }

  /** One reply, or one value of an MGET. */
  static final class Entry {
    final Lease lease;
    final ByteString id;
    final ByteString key;
    final byte[] reply;
    final long endMs;
    volatile boolean removed;

    /** Only guides admission, so threads may lose updates. */
    private int hits;

    Entry(Lease lease, ByteString id, ByteString key, byte[] reply, long endMs) {
      this.lease = lease;
      this.id = id;
      this.key = key;
      this.reply = reply;
      this.endMs = endMs;
    }

    /** The lease is read first, because a renewal may follow the entry's invalidation. */
    boolean isValidAt(long nowMs) {
      return nowMs < endMs && lease.isHeldAt(nowMs) && !removed;
    }

    void countHit() {
      if (hits < MAX_DEBT) {
        hits++;
      }
    }

    private long heapBytes() {
      return (long) ENTRY_BYTES + id.length() + 2L * key.length() + reply.length;
    }
  }

  CacheTable(Map<ByteString, Entry> sharedMap) {
    byId = sharedMap;
  }

  Entry get(ByteString id) {
    return byId.get(id);
  }

  long bytes() {
    return bytes;
  }

  /** False for a key that changes too often to be worth caching. */
  boolean admits(int bucket, long nowMs) {
    return debts[bucket] < MAX_DEBT || nowMs >= bannedUntilMs[bucket];
  }

  void add(Entry entry, long limitBytes) {
    Entry older = byId.get(entry.id);
    if (older != null) {
      entry.hits = older.hits;
      remove(older);
    }
    if (bytes + entry.heapBytes() <= limitBytes) {
      byKey.computeIfAbsent(entry.key, key -> new LinkedHashSet<>(2)).add(entry);
      byAge.add(entry);
      count(entry, 1);
      byId.put(entry.id, entry);
    }
  }

  void invalidate(ByteString key, long nowMs) {
    Set<Entry> entries = byKey.get(key);
    if (entries != null) {
      int bucket = CachedRead.bucket(key.array());
      long debt = (long) debts[bucket] + BREAK_EVEN_HITS;
      for (Entry entry : List.copyOf(entries)) {
        debt -= entry.hits;
        remove(entry);
      }
      debts[bucket] = (byte) Arithmetic.clamp(debt, 0, MAX_DEBT);
      bannedUntilMs[bucket] = nowMs + BAN_MS;
    }
  }

  /** Removes the oldest entries while they have expired or exceed the limit. */
  void trim(long nowMs, long limitBytes) {
    while (!byAge.isEmpty()) {
      Entry oldest = byAge.iterator().next();
      if (nowMs < oldest.endMs && bytes <= limitBytes) {
        return;
      }
      remove(oldest);
    }
  }

  void removeIf(Predicate<Entry> which) {
    byAge.stream().filter(which).toList().forEach(this::remove);
  }

  private void remove(Entry entry) {
    entry.removed = true;
    byId.remove(entry.id);
    byAge.remove(entry);
    Set<Entry> siblings = byKey.get(entry.key);
    siblings.remove(entry);
    if (siblings.isEmpty()) {
      byKey.remove(entry.key);
    }
    count(entry, -1);
  }

  private void count(Entry entry, int sign) {
    bytes += sign * entry.heapBytes();
    entry.lease.bytes += sign * entry.heapBytes();
    entry.lease.entries += sign;
  }
}
