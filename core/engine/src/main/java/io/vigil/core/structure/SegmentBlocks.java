package io.vigil.core.structure;

import io.vigil.core.base.Invariant;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.Pages;

/**
 * The blocks of memory in which the segments of a {@link Table} stand, and how entries are packed
 * there: at home, next door, next door by pushing an entry one on, or in the stash. Knows neither
 * keys nor where a segment belongs, so that several tables can share it.
 */
final class SegmentBlocks {
  static final int TAG_SHIFT = 64 - Segment.TAG_BITS;

  /** In a bucket's first slot: the stash holds an entry of this bucket. */
  static final long MARK = 1L << 43;

  /** What an entry says of its element's address, in units of 8 bytes; zero in an empty slot. */
  static final long ADDRESS_MASK = (1L << 39) - 1;

  private static final long[] NO_ELEMENTS = {};

  private final Allocator allocator;
  private final Pages pages;
  private long slots;
  private long bytes;
  private long[] scratch = NO_ELEMENTS;

  SegmentBlocks(Allocator allocator) {
    this.allocator = allocator;
    this.pages = allocator.pages();
  }

  /** Slots of all segments, used or not. */
  long slots() {
    return slots;
  }

  /** Bytes of all blocks: kept, as a walk over all segments takes milliseconds. */
  long bytes() {
    return bytes;
  }

  /**
   * Room for so many elements of one segment, for work that may change the table as it goes: the
   * same array as long as it is large enough.
   */
  long[] scratch(int elements) {
    if (scratch.length < elements) {
      scratch = new long[elements];
    }
    return scratch;
  }

  /** The word of a new segment without entries. */
  long create(int depth, int window, int lines) {
    int blockBytes = lines * Segment.LINE_BYTES;
    long block = allocator.allocate(blockBytes);
    Invariant.check(block % Segment.LINE_BYTES == 0, "segment that does not begin with a line");
    pages.fill(block, blockBytes, 0);
    slots += (long) lines * Segment.SLOTS_PER_LINE;
    bytes += allocator.capacity(block);
    return Segment.word(depth, window, block, lines);
  }

  void free(long segment) {
    long block = Segment.blockOf(segment);
    bytes -= allocator.capacity(block);
    slots -= Segment.slotsOf(segment);
    allocator.free(block);
  }

  /** Puts an entry into a segment and returns its slot; 0 when nothing has room. */
  long put(long segment, long tag, long payload) {
    long block = Segment.blockOf(segment);
    int buckets = Segment.bucketsOf(segment);
    int home = Segment.homeOf(segment, tag);
    long entry = tag << TAG_SHIFT | payload;
    long homeBucket = block + home * 64L;
    long bucket = homeBucket;
    int free = pages.firstZero(bucket, ADDRESS_MASK);
    if (free < 0 && buckets > 1) {
      int next = home + 1 < buckets ? home + 1 : 0;
      bucket = block + next * 64L;
      free = pages.firstZero(bucket, ADDRESS_MASK);
      if (free < 0 && buckets > 2) {
        free = pushOn(segment, next);
      }
    }
    if (free < 0) {
      return putInStash(segment, homeBucket, entry);
    }
    long slot = bucket + free * 8L;
    pages.putLong(slot, pages.getLong(slot) & MARK | entry);
    return slot;
  }

  /**
   * Frees a slot of a bucket by moving one of its own entries next door; returns its index, or -1.
   */
  private int pushOn(long segment, int home) {
    long block = Segment.blockOf(segment);
    long bucket = block + home * 64L;
    long next = block + (home + 1 < Segment.bucketsOf(segment) ? home + 1 : 0) * 64L;
    int free = pages.firstZero(next, ADDRESS_MASK);
    if (free < 0) {
      return -1;
    }
    for (int i = 0; i < Segment.SLOTS_PER_LINE; i++) {
      long entry = pages.getLong(bucket + i * 8L);
      if (Segment.homeOf(segment, entry >>> TAG_SHIFT) == home) {
        long slot = next + free * 8L;
        pages.putLong(slot, pages.getLong(slot) & MARK | entry & ~MARK);
        pages.putLong(bucket + i * 8L, entry & MARK);
        return i;
      }
    }
    return -1;
  }

  private long putInStash(long segment, long homeBucket, long entry) {
    long stash = Segment.blockOf(segment) + Segment.bucketsOf(segment) * 64L;
    for (int line = 0; line < Segment.stashLinesOf(segment); line++) {
      int free = pages.firstZero(stash + line * 64L, ADDRESS_MASK);
      if (free >= 0) {
        long slot = stash + line * 64L + free * 8L;
        pages.putLong(slot, entry);
        pages.putLong(homeBucket, pages.getLong(homeBucket) | MARK);
        return slot;
      }
    }
    return 0;
  }
}
