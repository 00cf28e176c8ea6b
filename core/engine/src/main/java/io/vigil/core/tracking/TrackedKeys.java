package io.vigil.core.tracking;

import io.vigil.core.base.KeyHash;
import io.vigil.core.base.Rng;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The keys that clients have read, each with the numbers of these clients.
 *
 * <p>A hash table that grows and shrinks by one bucket at a time (linear hashing, after Litwin):
 *
 * <pre>
 *   buckets 0 .. base-1 and base .. base+split-1:   those below split have been split in two
 *                 |<-- split -->|
 *   [ 0 1 2 3 ... ] [ base ... base+split-1 ]
 * </pre>
 *
 * so that nobody waits for all keys to be moved at once. A bucket has one to two keys on average,
 * hence a random one is found in a few steps.
 */
final class TrackedKeys {
  private static final int FIRST_BASE = 16;
  private static final int ROW = 1024;
  private static final int ENTRY_BYTES = 72;
  private static final int HOLDER_BYTES = 12;
  private static final int END_TIME_BYTES = 32;

  /** The end time of a client's copy. Only those of near caches, with negative ids, expire. */
  static final long NEVER = Long.MAX_VALUE;

  private final KeyHash hash;
  private final Rng rng;
  private Entry[][] rows = new Entry[1][ROW];
  private int base = FIRST_BASE;
  private int split;
  private int count;
  private long holders;
  private long keyBytes;
  private long expiringHolders;

  /** The buckets below this one have yet to be swept. */
  private int unswept;

  /** Decides whether a holder's copy has expired. Each holder has a clock of its own. */
  interface Expiry {
    boolean hasExpired(long id, long endMs);
  }

  /** One key and who has read it: numbers of clients in ascending order. */
  static final class Entry {
    final byte[] key;
    private final long hash;
    private Entry next;
    private long[] ids;
    private int idCount;

    /** Parallel to {@link #ids}: when each copy expires. Null while none does. */
    private long[] endsMs;

    private Entry(byte[] key, long hash) {
      this.key = key;
      this.hash = hash;
      this.ids = new long[1];
    }

    int holders() {
      return idCount;
    }

    long holder(int index) {
      return ids[index];
    }

    long endMs(int index) {
      return endsMs == null ? NEVER : endsMs[index];
    }

    private boolean add(long id, long endMs) {
      int at = idCount;
      if (idCount > 0 && ids[idCount - 1] >= id) {
        at = Arrays.binarySearch(ids, 0, idCount, id);
        if (at >= 0) {
          if (endsMs != null) {
            endsMs[at] = Math.max(endsMs[at], endMs);
          }
          return false;
        }
        at = -at - 1;
      }
      if (idCount == ids.length) {
        ids = Arrays.copyOf(ids, idCount + Math.max(1, idCount >> 1));
        endsMs = endsMs == null ? null : Arrays.copyOf(endsMs, ids.length);
      }
      if (endsMs == null && endMs != NEVER) {
        endsMs = new long[ids.length];
        Arrays.fill(endsMs, NEVER);
      }
      System.arraycopy(ids, at, ids, at + 1, idCount - at);
      ids[at] = id;
      if (endsMs != null) {
        System.arraycopy(endsMs, at, endsMs, at + 1, idCount - at);
        endsMs[at] = endMs;
      }
      idCount++;
      return true;
    }

    /** Returns how many holders it has dropped. */
    private int dropExpired(Expiry expiry) {
      int kept = 0;
      for (int i = 0; i < idCount; i++) {
        if (endsMs[i] == NEVER || !expiry.hasExpired(ids[i], endsMs[i])) {
          ids[kept] = ids[i];
          endsMs[kept++] = endsMs[i];
        }
      }
      int dropped = idCount - kept;
      idCount = kept;
      return dropped;
    }

    private boolean is(long keyHash, byte[] array, int offset, int length) {
      return hash == keyHash && Arrays.equals(key, 0, key.length, array, offset, offset + length);
    }
  }

  /** An empty table; {@code seed} makes its hashes unforeseeable. */
  TrackedKeys(long seed) {
    hash = new KeyHash(seed);
    rng = Rng.stream(seed, "tracked keys");
  }

  /** Number of keys. */
  int size() {
    return count;
  }

  /** Number of pairs of a key and a client. */
  long holders() {
    return holders;
  }

  long heapBytes() {
    return keyBytes
        + (long) ENTRY_BYTES * count
        + HOLDER_BYTES * holders
        + END_TIME_BYTES * expiringHolders;
  }

  private int bucketOf(long keyHash) {
    int bucket = (int) keyHash & (2 * base - 1);
    return bucket < base + split ? bucket : bucket - base;
  }

  private Entry first(int bucket) {
    return rows[bucket / ROW][bucket % ROW];
  }

  private void first(int bucket, Entry entry) {
    rows[bucket / ROW][bucket % ROW] = entry;
  }

  private Entry find(long keyHash, byte[] array, int offset, int length) {
    Entry entry = first(bucketOf(keyHash));
    while (entry != null && !entry.is(keyHash, array, offset, length)) {
      entry = entry.next;
    }
    return entry;
  }

  boolean isHeldBy(byte[] key, long id) {
    Entry entry = find(hash.hash(key, 0, key.length), key, 0, key.length);
    return entry != null && Arrays.binarySearch(entry.ids, 0, entry.idCount, id) >= 0;
  }

  /** Remembers that a client has read a key. */
  void add(byte[] array, int offset, int length, long id) {
    add(array, offset, length, id, NEVER);
  }

  /** The same for a copy that is not used from {@code endMs} on. */
  void add(byte[] array, int offset, int length, long id, long endMs) {
    long keyHash = hash.hash(array, offset, length);
    Entry entry = find(keyHash, array, offset, length);
    if (entry == null) {
      entry = new Entry(Arrays.copyOfRange(array, offset, offset + length), keyHash);
      push(entry);
      count++;
      keyBytes += length;
      if (count > 2 * (base + split)) {
        grow();
      }
    }
    if (entry.add(id, endMs)) {
      holders++;
      expiringHolders += endMs == NEVER ? 0 : 1;
    }
  }

  boolean hasExpiringHolders() {
    return expiringHolders > 0;
  }

  /**
   * Drops the expired holders in up to that many buckets, and the keys that are left without any.
   * It walks downwards, because a shrinking table moves keys to lower buckets.
   *
   * @return true if the pass is complete, and the next call begins another
   */
  boolean sweep(Expiry expiry, int buckets) {
    unswept = unswept == 0 ? base + split : unswept;
    for (int i = 0; i < buckets && unswept > 0; i++) {
      unswept = Math.min(unswept, base + split) - 1;
      sweep(first(unswept), expiry);
    }
    return unswept == 0;
  }

  private void sweep(Entry chain, Expiry expiry) {
    List<byte[]> unheld = new ArrayList<>(0);
    for (Entry entry = chain; entry != null; entry = entry.next) {
      int dropped = entry.endsMs == null ? 0 : entry.dropExpired(expiry);
      holders -= dropped;
      expiringHolders -= dropped;
      if (entry.idCount == 0) {
        unheld.add(entry.key);
      }
    }
    unheld.forEach(key -> remove(key, 0, key.length));
  }

  private void push(Entry entry) {
    int bucket = bucketOf(entry.hash);
    entry.next = first(bucket);
    first(bucket, entry);
  }

  /** Removes a key and tells who had read it, or null. */
  Entry remove(byte[] array, int offset, int length) {
    long keyHash = hash.hash(array, offset, length);
    int bucket = bucketOf(keyHash);
    Entry before = null;
    Entry entry = first(bucket);
    while (entry != null && !entry.is(keyHash, array, offset, length)) {
      before = entry;
      entry = entry.next;
    }
    if (entry == null) {
      return null;
    }
    if (before == null) {
      first(bucket, entry.next);
    } else {
      before.next = entry.next;
    }
    count--;
    keyBytes -= length;
    holders -= entry.idCount;
    for (int i = 0; entry.endsMs != null && i < entry.idCount; i++) {
      expiringHolders -= entry.endsMs[i] == NEVER ? 0 : 1;
    }
    if (count < base + split && base + split > FIRST_BASE) {
      shrink();
    }
    return entry;
  }

  /** A key chosen by chance; there must be one. */
  byte[] any() {
    int buckets = base + split;
    int bucket = rng.nextInt(buckets);
    while (first(bucket) == null) {
      bucket = bucket + 1 == buckets ? 0 : bucket + 1;
    }
    int length = 0;
    for (Entry entry = first(bucket); entry != null; entry = entry.next) {
      length++;
    }
    Entry entry = first(bucket);
    for (int steps = rng.nextInt(length); steps > 0; steps--) {
      entry = entry.next;
    }
    return entry.key;
  }

  /** Forgets everything. */
  void clear() {
    rows = new Entry[1][ROW];
    base = FIRST_BASE;
    split = 0;
    count = 0;
    holders = 0;
    keyBytes = 0;
    expiringHolders = 0;
  }

  private void grow() {
    int added = base + split;
    if (added / ROW == rows.length) {
      rows = Arrays.copyOf(rows, rows.length + 1);
      rows[rows.length - 1] = new Entry[ROW];
    }
    Entry entry = first(split);
    first(split, null);
    split++;
    if (split == base) {
      base *= 2;
      split = 0;
    }
    pushAll(entry);
  }

  private void shrink() {
    if (split == 0) {
      base /= 2;
      split = base;
    }
    split--;
    int last = base + split;
    Entry entry = first(last);
    first(last, null);
    pushAll(entry);
    if (last % ROW == 0 && last > 0) {
      rows = Arrays.copyOf(rows, last / ROW);
    }
  }

  private void pushAll(Entry chain) {
    Entry entry = chain;
    while (entry != null) {
      Entry following = entry.next;
      push(entry);
      entry = following;
    }
  }
}
