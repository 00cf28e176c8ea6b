package io.vigil.core.structure;

/**
 * One segment of a {@link Table}: the keys whose hash begins with the same {@code depth} bits, in
 * one block of memory. All that is known of it is packed in a word, so that a table of a billion
 * keys gives the collector one array to look after, and no objects.
 *
 * <pre>
 *   word   63   62 61 60 ... 51 50 .. 46 45 .. 43 42 ... 36 35 ........ 0
 *          [ - ][skew][ count  ][window ][ stash ][buckets ][block >>> 6]
 *
 *   hash   [ window bits ][skew][ ..... ]           The tag is the 20 bits after the window. The window is the depth the segment
 *          [   depth bits      ][ ..... ]           had when its tags were made; splits since then are the skew.
 *                         [  20 bits tag  ]
 * </pre>
 *
 * <p>A word of zero is no segment.
 */
final class Segment {
  static final int TAG_BITS = 20;
  static final long TAG_MASK = (1L << TAG_BITS) - 1;
  static final int SLOTS_PER_LINE = 8;
  static final int LINE_BYTES = 64;

  /** Splits before tags are made anew from the keys. */
  static final int MAX_SKEW = 3;

  /** What an entry more adds to the word. */
  static final long ONE_ENTRY = 1L << 51;

  /** Sizes of a segment, in cache lines: steps of at most 1.25 from 4 on. */
  private static final int[] LADDER = {
    2, 3, 4, 5, 6, 7, 8, 10, 12, 14, 16, 20, 25, 31, 37, 44, 53, 60, 68
  };

  static final int MAX_LINES = 68;

  private Segment() {}

  /** The word of a segment without entries. */
  static long word(int depth, int window, long block, int lines) {
    int stashLines = stashLines(lines);
    return block >>> 6
        | (long) (lines - stashLines) << 36
        | (long) stashLines << 43
        | (long) window << 46
        | (long) (depth - window) << 61;
  }

  static long blockOf(long word) {
    return (word & ((1L << 36) - 1)) << 6;
  }

  static int bucketsOf(long word) {
    return (int) (word >>> 36) & 0x7f;
  }

  static int stashLinesOf(long word) {
    return (int) (word >>> 43) & 7;
  }

  static int linesOf(long word) {
    return bucketsOf(word) + stashLinesOf(word);
  }

  static int slotsOf(long word) {
    return linesOf(word) * SLOTS_PER_LINE;
  }

  static int windowOf(long word) {
    return (int) (word >>> 46) & 0x1f;
  }

  static int countOf(long word) {
    return (int) (word >>> 51) & 0x3ff;
  }

  static int skewOf(long word) {
    return (int) (word >>> 61);
  }

  static int depthOf(long word) {
    return windowOf(word) + skewOf(word);
  }

  static long tagOf(long word, long hash) {
    return hash << windowOf(word) >>> (64 - TAG_BITS);
  }

  /**
   * The bucket of a tag: the tag's bits after the skew, as a fraction of all buckets, so that
   * buckets stand in the order of hashes.
   */
  static int homeOf(long word, long tag) {
    return (int) ((tag << skewOf(word) & TAG_MASK) * bucketsOf(word) >>> TAG_BITS);
  }

  /**
   * The lowest hash whose home is {@code bucket}, in the segment that begins with the hash {@code
   * first}; for the bucket after the last one, the first hash after the segment, 0 after all.
   */
  static long firstHashOf(long word, long first, int bucket) {
    int depth = depthOf(word);
    int buckets = bucketsOf(word);
    if (bucket == buckets) {
      return depth == 0 ? 0 : first + (1L << (64 - depth));
    }
    long position = (((long) bucket << TAG_BITS) + buckets - 1) / buckets;
    // The lowest bits of a position are zero under a skew: the next one that can be.
    long unit = 1L << skewOf(word);
    position = (position + unit - 1) & -unit;
    return first | position << (64 - TAG_BITS) >>> depth;
  }

  /** Lines at the end of a segment that take what fits neither at home nor next door. */
  private static int stashLines(int lines) {
    return Math.min(4, 1 + lines / 16);
  }

  static int nextSize(int lines) {
    for (int size : LADDER) {
      if (size > lines) {
        return size;
      }
    }
    return MAX_LINES + 1;
  }

  /** The smallest size that {@code count} entries fill to at most 87 %. */
  static int sizeFor(int count) {
    for (int size : LADDER) {
      if (count * 8 <= size * SLOTS_PER_LINE * 7) {
        return size;
      }
    }
    return MAX_LINES;
  }
}
