package io.vigil.core.type.probabilistic;

import io.vigil.core.base.Arguments;
import io.vigil.core.structure.Murmur;
import java.util.ArrayList;
import java.util.List;

/**
 * A Cuckoo filter of one-byte fingerprints, where 0 is an empty slot. It grows by sub-filters, each
 * with {@code expansion} times the buckets of the one before.
 *
 * <pre>
 *   [items 8][deletes 8][buckets 8][sub-filters 4][bucket size 4][iterations 4][expansion 4] slots...
 * </pre>
 */
final class CuckooFilter {
  static final int HEADER_BYTES = 40;

  private static final long FINGERPRINT_FACTOR = 0x5bd1e995L;
  private static final long NONE = -1;

  private static final int ITEMS = 0;
  private static final int DELETES = 8;
  private static final int BUCKETS = 16;
  private static final int FILTERS = 24;
  private static final int BUCKET_SIZE = 28;
  private static final int ITERATIONS = 32;
  private static final int EXPANSION = 36;

  /** A compaction that would scan more slots than this for each item keeps cursors instead. */
  private static final int SCANNED_SLOTS = 64;

  private final SketchBytes bytes;
  private final int bucketSize;

  /** The base 2 logarithm of the expansion. */
  private final int shift;

  /** The buckets that searches and additions have visited. */
  private long visits;

  /** For {@link #undo}: the slot that each addition has filled, and its number of moves. */
  private long[] additions;

  private int additionCount;

  CuckooFilter(SketchBytes bytes) {
    this.bytes = bytes;
    this.bucketSize = bytes.getInt(BUCKET_SIZE);
    this.shift = Integer.numberOfTrailingZeros(Math.max(1, bytes.getInt(EXPANSION)));
  }

  static long size(CuckooHeader header) {
    return HEADER_BYTES + header.slots();
  }

  static void initialize(SketchBytes bytes, CuckooHeader header) {
    bytes.putLong(ITEMS, header.items());
    bytes.putLong(DELETES, header.deletes());
    bytes.putLong(BUCKETS, header.buckets());
    bytes.putInt(FILTERS, header.filters());
    bytes.putInt(BUCKET_SIZE, header.bucketSize());
    bytes.putInt(ITERATIONS, header.maxIterations());
    bytes.putInt(EXPANSION, header.expansion());
  }

  CuckooHeader header() {
    return new CuckooHeader(
        bytes.getLong(ITEMS),
        bytes.getLong(BUCKETS),
        bytes.getLong(DELETES),
        filters(),
        bucketSize,
        bytes.getInt(ITERATIONS),
        bytes.getInt(EXPANSION));
  }

  static long hash(Arguments words, int index) {
    return Murmur.hash64A(words.array(index), words.offset(index), words.length(index), 0);
  }

  // ---- Layout ----

  int filters() {
    return bytes.getInt(FILTERS);
  }

  long buckets(int filter) {
    return bytes.getLong(BUCKETS) << (filter * shift);
  }

  /** Where a sub-filter's slots lie. */
  FilterChunks.Span slots(int filter) {
    return new FilterChunks.Span(start(filter), buckets(filter) * bucketSize);
  }

  List<FilterChunks.Span> allSlots() {
    List<FilterChunks.Span> spans = new ArrayList<>();
    for (int filter = 0; filter < filters(); filter++) {
      spans.add(slots(filter));
    }
    return spans;
  }

  private long start(int filter) {
    long first = bytes.getLong(BUCKETS);
    long before = shift == 0 ? first * filter : (buckets(filter) - first) / ((1L << shift) - 1);
    return HEADER_BYTES + before * bucketSize;
  }

  /** The position of the bucket that a hash selects in a sub-filter. */
  private long bucket(int filter, long hash) {
    return start(filter) + (hash & buckets(filter) - 1) * bucketSize;
  }

  private static int fingerprint(long hash) {
    return (int) Long.remainderUnsigned(hash, 255) + 1;
  }

  private static long alternate(long hash, int fingerprint) {
    return hash ^ fingerprint * FINGERPRINT_FACTOR;
  }

  // ---- Searching ----

  /** The most {@code WorkLimit} steps that looking for one item takes. */
  long searchSteps() {
    return 2L * filters() * bucketSteps();
  }

  /** The steps that this view has taken since the last call. */
  long takeSteps() {
    long steps = visits * bucketSteps();
    visits = 0;
    return steps;
  }

  private int bucketSteps() {
    return 1 + bucketSize / 8;
  }

  private long findInBucket(long bucket, int wanted) {
    visits++;
    for (long at = bucket; at < bucket + bucketSize; at++) {
      if (bytes.getByte(at) == wanted) {
        return at;
      }
    }
    return NONE;
  }

  private long findInFilter(int filter, long hash, int fingerprint, int wanted) {
    long at = findInBucket(bucket(filter, hash), wanted);
    return at != NONE ? at : findInBucket(bucket(filter, alternate(hash, fingerprint)), wanted);
  }

  /** The first slot of an item's buckets that holds {@code wanted}, newest sub-filter first. */
  private long find(long hash, int wanted) {
    int fingerprint = fingerprint(hash);
    long at = NONE;
    for (int filter = filters() - 1; filter >= 0 && at == NONE; filter--) {
      at = findInFilter(filter, hash, fingerprint, wanted);
    }
    return at;
  }

  boolean contains(long hash) {
    return find(hash, fingerprint(hash)) != NONE;
  }

  /** As in Redis, a bucket counts twice if it is also its own alternate. */
  long count(long hash) {
    int fingerprint = fingerprint(hash);
    long count = 0;
    for (int filter = 0; filter < filters(); filter++) {
      long first = bucket(filter, hash);
      long second = bucket(filter, alternate(hash, fingerprint));
      for (int slot = 0; slot < bucketSize; slot++) {
        count += bytes.getByte(first + slot) == fingerprint ? 1 : 0;
        count += bytes.getByte(second + slot) == fingerprint ? 1 : 0;
      }
    }
    return count;
  }

  // ---- Adding ----

  /** The number of places that adding an item may change. */
  long writesPerItem() {
    return bytes.getInt(ITERATIONS) + 2L;
  }

  /** Returns false, with nothing changed, if the item needs another sub-filter. */
  boolean add(long hash) {
    long free = find(hash, 0);
    if (free != NONE) {
      bytes.putByte(free, fingerprint(hash));
      remember(free, 0);
    } else if (!displace(hash)) {
      return false;
    }
    bytes.putLong(ITEMS, Math.min(bytes.getLong(ITEMS), Long.MAX_VALUE - 1) + 1);
    return true;
  }

  /** Moves fingerprints of the newest sub-filter to their other buckets, or undoes the attempt. */
  private boolean displace(long hash) {
    int newest = filters() - 1;
    int rounds = bytes.getInt(ITERATIONS);
    int carried = fingerprint(hash);
    long index = hash;
    for (int round = 0; round < rounds; round++) {
      carried = exchange(bucket(newest, index) + round % bucketSize, carried);
      index = alternate(index, carried);
      long free = findInBucket(bucket(newest, index), 0);
      if (free != NONE) {
        bytes.putByte(free, carried);
        remember(free, round + 1);
        return true;
      }
    }
    moveBack(index, carried, rounds);
    return false;
  }

  /** Reverses the moves that have brought a fingerprint to a bucket of the newest sub-filter. */
  private void moveBack(long lastIndex, int lastCarried, int moves) {
    int newest = filters() - 1;
    long index = lastIndex;
    int carried = lastCarried;
    for (int round = moves - 1; round >= 0; round--) {
      index = alternate(index, carried);
      carried = exchange(bucket(newest, index) + round % bucketSize, carried);
    }
    visits += moves;
  }

  /** Makes up to so many of the next additions reversible. */
  void keepAdditions(int most) {
    additions = new long[most];
  }

  private void remember(long slot, int moves) {
    if (additions != null) {
      additions[additionCount++] = slot << Character.SIZE | moves;
    }
  }

  /** Reverses the additions since {@link #keepAdditions}, when the header was {@code before}. */
  void undo(Sketch owner, CuckooHeader before) {
    while (additionCount > 0) {
      long addition = additions[--additionCount];
      long slot = addition >>> Character.SIZE;
      int moves = (char) addition;
      // Moves stay within the sub-filter that was the newest, so any later ones are empty by now.
      while (moves > 0 && slot < start(filters() - 1)) {
        bytes.putInt(FILTERS, filters() - 1L);
      }
      moveBack((slot - start(filters() - 1)) / bucketSize, exchange(slot, 0), moves);
    }
    initialize(bytes, before);
    if (bytes.length() > size(before)) {
      owner.resize(size(before));
    }
  }

  private int exchange(long at, int fingerprint) {
    int old = bytes.getByte(at);
    bytes.putByte(at, fingerprint);
    return old;
  }

  /** The size of the next sub-filter; 0 if the filter does not expand. */
  long growthBytes() {
    return SketchBytes.times(buckets(filters() - 1) * bucketSize, bytes.getInt(EXPANSION));
  }

  void grow(Sketch owner) {
    owner.append(growthBytes());
    bytes.putInt(FILTERS, filters() + 1L);
  }

  // ---- Deleting ----

  /** True if deleting one more item triggers a compaction. */
  boolean compactsAfterDelete() {
    return filters() > 1 && bytes.getLong(DELETES) + 1.0 > (bytes.getLong(ITEMS) - 1) * 0.1;
  }

  /** Deletes an item that the filter contains. */
  void delete(Sketch owner, long hash) {
    boolean compacts = compactsAfterDelete();
    bytes.putByte(find(hash, fingerprint(hash)), 0);
    bytes.putLong(ITEMS, Math.max(0, bytes.getLong(ITEMS) - 1));
    bytes.putLong(DELETES, Math.min(bytes.getLong(DELETES), Long.MAX_VALUE - 1) + 1);
    if (compacts) {
      compact(owner, false);
    }
  }

  /**
   * Moves fingerprints into older sub-filters and drops the newest ones that become empty.
   *
   * @param thorough whether to continue after a sub-filter that cannot be emptied
   */
  void compact(Sketch owner, boolean thorough) {
    long cursorBytes = compactionBytes();
    char[] cursors = cursorBytes == 0 ? null : new char[(int) (cursorBytes / Character.BYTES)];
    for (int filter = filters() - 1; filter > 0; filter--) {
      boolean emptied = drain(filter, cursors);
      if (emptied && filter == filters() - 1) {
        bytes.putInt(FILTERS, filter);
        owner.resize(start(filter));
      } else if (!emptied && !thorough) {
        break;
      }
    }
    bytes.putLong(DELETES, 0);
  }

  /** The heap that {@link #compact} needs. */
  long compactionBytes() {
    long buckets = buckets(filters() - 1);
    boolean scans = (filters() - 1L) * bucketSize <= SCANNED_SLOTS || buckets > 1 << 30;
    return scans ? 0 : buckets * Character.BYTES;
  }

  /**
   * The oldest sub-filter with room in the bucket for a hash, or {@code filter}. A compaction only
   * fills older sub-filters, so each bucket's cursor never has to go back.
   */
  private int firstWithRoom(char[] cursors, int filter, long hash) {
    int index = (int) (hash & buckets(filter) - 1);
    while (cursors[index] < filter && findInBucket(bucket(cursors[index], index), 0) == NONE) {
      cursors[index]++;
    }
    return cursors[index];
  }

  private boolean drain(int filter, char[] cursors) {
    FilterChunks.Span slots = slots(filter);
    boolean emptied = true;
    for (long slot = 0; slot < slots.length(); slot++) {
      int fingerprint = bytes.getByte(slots.at() + slot);
      if (fingerprint == 0) {
        continue;
      }
      long free = NONE;
      long index = slot / bucketSize;
      int older =
          cursors == null
              ? 0
              : Math.min(
                  firstWithRoom(cursors, filter, index),
                  firstWithRoom(cursors, filter, alternate(index, fingerprint)));
      for (; older < filter && free == NONE; older++) {
        free = findInFilter(older, index, fingerprint, 0);
      }
      if (free == NONE) {
        emptied = false;
      } else {
        bytes.putByte(free, exchange(slots.at() + slot, 0));
      }
    }
    return emptied;
  }
}
