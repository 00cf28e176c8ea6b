package io.vigil.core.type.probabilistic;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.WorkLimit;
import io.vigil.core.structure.Murmur;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/**
 * The HeavyKeeper algorithm (Gong et al., 2018): rows of counting buckets, and a min-heap of the k
 * items with the highest counts. Buckets and heap have the layout of their RDB strings.
 *
 * <pre>
 *   value   [k 4][width 4][depth 8][decay 8][bytes of live names 8] buckets heap positions names
 *   bucket  [fingerprint 4][count 4]
 *   heap    [fingerprint 4][name length 4][unused 8][count 4][padding 4], k times
 * </pre>
 *
 * <p>Decay is random. The generator's state is the unused field of the first heap entry, which
 * Redis ignores. It therefore travels with every copy of the value, and replicas and the AOF make
 * the same choices as the primary.
 */
final class TopK {
  static final int HEADER_BYTES = 32;
  static final int ENTRY_BYTES = 24;
  static final long MAX_DIMENSION = 0xffff_ffffL;

  private static final int BUCKET_BYTES = 8;
  private static final int FINGERPRINT_SEED = 1919;
  private static final long NONE = -1;

  /** Dead names may take this much more than the live ones. */
  private static final int SLACK_BYTES = 256;

  /** The {@link WorkLimit} steps of one random draw. */
  private static final int DECAY_STEPS = 8;

  private static final int K = 0;
  private static final int WIDTH = 4;
  private static final int DEPTH = 8;
  private static final int DECAY = 16;
  private static final int NAME_BYTES = 24;

  private static final int BUCKET_COUNT = 4;
  private static final int ENTRY_LENGTH = 4;
  private static final int ENTRY_UNUSED = 8;
  private static final int ENTRY_COUNT = 16;

  record Shape(long k, long width, long depth, double decay) {
    long bucketBytes() {
      return SketchBytes.times(SketchBytes.times(width, depth), BUCKET_BYTES);
    }

    /** The size without names. */
    long size() {
      return HEADER_BYTES + bucketBytes() + k * (ENTRY_BYTES + Long.BYTES);
    }
  }

  /** A heap entry. Its name lies at {@code position}. */
  record Entry(int fingerprint, int length, long count, long position) {
    boolean isUsed() {
      return fingerprint != 0 || length > 0 || count > 0;
    }
  }

  final Shape shape;
  private final SketchBytes bytes;
  private final long heap;
  private final long positions;

  /** Null, or each used heap entry as its fingerprint followed by its index. */
  private NavigableSet<Long> byFingerprint;

  /** The decay generator's state while buckets are being changed. */
  private long random;

  private long draws;

  TopK(SketchBytes bytes) {
    this.bytes = bytes;
    shape =
        new Shape(
            bytes.getUnsigned(K),
            bytes.getUnsigned(WIDTH),
            bytes.getLong(DEPTH),
            bytes.getDouble(DECAY));
    heap = HEADER_BYTES + shape.bucketBytes();
    positions = heap + shape.k * ENTRY_BYTES;
  }

  static void initialize(SketchBytes bytes, Shape shape) {
    bytes.putInt(K, shape.k);
    bytes.putInt(WIDTH, shape.width);
    bytes.putLong(DEPTH, shape.depth);
    bytes.putDouble(DECAY, shape.decay);
  }

  // ---- The heap ----

  Entry entry(long index) {
    long at = heap + index * ENTRY_BYTES;
    return new Entry(
        bytes.getInt(at),
        bytes.getInt(at + ENTRY_LENGTH),
        count(index),
        bytes.getLong(positions + index * Long.BYTES));
  }

  long count(long index) {
    return bytes.getUnsigned(heap + index * ENTRY_BYTES + ENTRY_COUNT);
  }

  private void put(long index, Entry entry) {
    long at = heap + index * ENTRY_BYTES;
    if (byFingerprint != null) {
      byFingerprint.remove(indexKey(bytes.getInt(at), index));
      addToIndex(index, entry);
    }
    bytes.putInt(at, entry.fingerprint);
    bytes.putInt(at + ENTRY_LENGTH, entry.length);
    bytes.putInt(at + ENTRY_COUNT, entry.count);
    bytes.putLong(positions + index * Long.BYTES, entry.position);
  }

  /** Gives a loaded entry its name. */
  void setName(long index, long position, int length) {
    Entry entry = entry(index);
    put(index, new Entry(entry.fingerprint, length, entry.count, position));
    bytes.putLong(NAME_BYTES, bytes.getLong(NAME_BYTES) + length);
  }

  /**
   * Puts an entry at {@code start} or below. The handling of ties decides which item is expelled.
   */
  private void siftDown(long start, Entry entry) {
    long index = start;
    long child = smallerChild(index);
    boolean sinks = child != NONE && count(child) <= entry.count;
    while (sinks) {
      put(index, entry(child));
      index = child;
      child = smallerChild(index);
      sinks = child != NONE && count(child) < entry.count;
    }
    put(index, entry);
  }

  private long smallerChild(long index) {
    long left = 2 * index + 1;
    if (left >= shape.k) {
      return NONE;
    }
    return left + 1 < shape.k && count(left) > count(left + 1) ? left + 1 : left;
  }

  /** Spares the searches of many items a scan of the heap each. */
  void buildIndex() {
    byFingerprint = new TreeSet<>();
    for (long index = 0; index < shape.k; index++) {
      addToIndex(index, entry(index));
    }
  }

  private void addToIndex(long index, Entry entry) {
    if (entry.isUsed()) {
      byFingerprint.add(indexKey(entry.fingerprint, index));
    }
  }

  private static long indexKey(int fingerprint, long index) {
    return (long) fingerprint << Integer.SIZE | index;
  }

  private long find(Arguments words, int item, int fingerprint) {
    if (byFingerprint != null) {
      Long key = byFingerprint.floor(indexKey(fingerprint, MAX_DIMENSION));
      for (; key != null && key >> Integer.SIZE == fingerprint; key = byFingerprint.lower(key)) {
        if (holds(key & MAX_DIMENSION, words, item)) {
          return key & MAX_DIMENSION;
        }
      }
      return NONE;
    }
    for (long index = shape.k - 1; index >= 0; index--) {
      if (bytes.getInt(heap + index * ENTRY_BYTES) == fingerprint && holds(index, words, item)) {
        return index;
      }
    }
    return NONE;
  }

  private boolean holds(long index, Arguments words, int item) {
    Entry entry = entry(index);
    return entry.isUsed()
        && entry.length == words.length(item)
        && bytes.matches(entry.position, words.array(item), words.offset(item), entry.length);
  }

  // ---- Queries ----

  private static int fingerprint(Arguments words, int item) {
    return Murmur.hash32(
        words.array(item), words.offset(item), words.length(item), FINGERPRINT_SEED);
  }

  private long bucket(Arguments words, int item, long row) {
    return HEADER_BYTES + CountMinSketch.cell(words, item, row, shape.width) * BUCKET_BYTES;
  }

  boolean contains(Arguments words, int item) {
    return find(words, item, fingerprint(words, item)) != NONE;
  }

  /** For an item in the heap, buckets that have decayed below the heap's minimum do not count. */
  long estimate(Arguments words, int item) {
    int fingerprint = fingerprint(words, item);
    long floor = find(words, item, fingerprint) == NONE ? 0 : count(0);
    long best = 0;
    for (long row = 0; row < shape.depth; row++) {
      long at = bucket(words, item, row);
      long count = bytes.getUnsigned(at + BUCKET_COUNT);
      if (bytes.getInt(at) == fingerprint && count >= floor) {
        best = Math.max(best, count);
      }
    }
    return best;
  }

  // ---- Adding ----

  /** Returns the entry that was expelled, or null. Its name stays until {@link #compactNames}. */
  Entry add(Sketch owner, Arguments words, int item, long increment) {
    int fingerprint = fingerprint(words, item);
    long best = 0;
    random = bytes.getLong(heap + ENTRY_UNUSED);
    for (long row = 0; row < shape.depth; row++) {
      long at = bucket(words, item, row);
      long bucket = added(bytes.getLong(at), fingerprint, increment);
      bytes.putLong(at, bucket);
      best = Math.max(best, (int) bucket == fingerprint ? bucket >>> Integer.SIZE : 0);
    }
    bytes.putLong(heap + ENTRY_UNUSED, random);
    if (best < count(0)) {
      return null;
    }
    int length = words.length(item);
    long index = find(words, item, fingerprint);
    if (index != NONE) {
      siftDown(index, new Entry(fingerprint, length, best, entry(index).position));
      return null;
    }
    Entry expelled = entry(0);
    long position = owner.append(length);
    bytes.write(position, words.array(item), words.offset(item), length);
    bytes.putLong(NAME_BYTES, bytes.getLong(NAME_BYTES) + length - expelled.length);
    siftDown(0, new Entry(fingerprint, length, best, position));
    return expelled.isUsed() ? expelled : null;
  }

  /** The most steps that decay can take while so many units are added. */
  long mostDecaySteps(long units) {
    return shape.decay == 1 ? 0 : SketchBytes.times(units * DECAY_STEPS, shape.depth);
  }

  /** Adds items to copies of their buckets, to find what decay will cost. */
  final class Trial {
    private final Map<Long, Long> buckets = new LinkedHashMap<>();

    Trial() {
      random = bytes.getLong(heap + ENTRY_UNUSED);
    }

    void add(Arguments words, int item, long increment, WorkLimit limit) {
      int fingerprint = fingerprint(words, item);
      for (long row = 0; row < shape.depth; row++) {
        long at = bucket(words, item, row);
        draws = 0;
        buckets.put(at, added(buckets.getOrDefault(at, bytes.getLong(at)), fingerprint, increment));
        limit.spend(draws * DECAY_STEPS);
      }
    }
  }

  /** A bucket, read as one number, after an item has been added. Another item may keep it. */
  private long added(long bucket, int fingerprint, long increment) {
    long count = bucket >>> Integer.SIZE;
    long left = increment;
    if (count > 0 && (int) bucket != fingerprint) {
      if (shape.decay == 1) {
        long certain = Math.min(count - 1, left);
        count -= certain;
        left -= certain;
      }
      while (count > 0 && (left -= failuresBeforeDecay(count)) > 0) {
        count--;
        left -= count > 0 ? 1 : 0; // The unit that empties the bucket also claims it.
      }
      if (count > 0) {
        return count << Integer.SIZE | Integer.toUnsignedLong((int) bucket);
      }
    }
    count = Math.min(CountMinSketch.MAX_COUNT, count + left);
    return count << Integer.SIZE | Integer.toUnsignedLong(fingerprint);
  }

  /**
   * Each unit decays a bucket with probability decay^count. Drawing from the geometric distribution
   * skips the units that do not.
   */
  private long failuresBeforeDecay(long count) {
    if (shape.decay == 1) {
      return 0;
    }
    double probability = StrictMath.pow(shape.decay, (double) count);
    double failures = StrictMath.log(nextRandom()) / StrictMath.log1p(-probability);
    return (long) Math.min(failures, Integer.MAX_VALUE);
  }

  /** SplitMix64 (Steele, Lea and Flood, 2014), as a number strictly between 0 and 1. */
  private double nextRandom() {
    draws++;
    random += 0x9e3779b97f4a7c15L;
    long state = random;
    state = (state ^ state >>> 30) * 0xbf58476d1ce4e5b9L;
    state = (state ^ state >>> 27) * 0x94d049bb133111ebL;
    return (((state ^ state >>> 31) >>> 12) + 0.5) * 0x1p-52;
  }

  // ---- Names ----

  /** The memory that {@link #compactNames} needs for a moment, or -1 if it is not due. */
  long compactionBytes() {
    long live = bytes.getLong(NAME_BYTES);
    return bytes.length() - shape.size() > 2 * live + shape.k + SLACK_BYTES ? live : -1;
  }

  /** Drops the names of expelled items: the live ones are gathered at the end and moved down. */
  void compactNames(Sketch owner) {
    long start = shape.size();
    long gathered = owner.append(bytes.getLong(NAME_BYTES));
    long size = 0;
    for (long index = 0; index < shape.k; index++) {
      Entry entry = entry(index);
      bytes.copy(entry.position, gathered + size, entry.length);
      bytes.putLong(positions + index * Long.BYTES, start + size);
      size += entry.length;
    }
    bytes.copy(gathered, start, size);
    owner.resize(start + size);
  }
}
