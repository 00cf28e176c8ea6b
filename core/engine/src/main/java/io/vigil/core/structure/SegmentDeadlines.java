package io.vigil.core.structure;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.Rng;
import java.util.Arrays;

/**
 * The earliest deadline of each segment of a {@link Table}, and of all: a binary tree by the bits
 * of hashes, in which a node has the least of the two below it.
 *
 * <pre>
 *   level 0                 30                  all hashes
 *   level 1         50              30          those that begin with 0, with 1
 *   level 2        (-)           70    30       The segment "0" of depth 1 stands at level 1; there is nothing below it.
 * </pre>
 *
 * <p>A segment that splits hands its deadline down, and two that merge have left theirs above
 * already; a table that grows adds a level and moves nothing. A table without deadlines has no
 * level at all. Segments are named by any of their hashes and their depth.
 */
final class SegmentDeadlines {
  static final long NONE = Long.MAX_VALUE;

  private static final long[][] EMPTY = {};

  private long[][] levels = EMPTY;

  private static int index(int level, long hash) {
    return (int) (hash >>> 1 >>> (63 - level));
  }

  private long get(int level, int index) {
    return level < levels.length ? levels[level][index] : NONE;
  }

  private void addLevels(int depth) {
    int from = levels.length;
    if (depth >= from) {
      levels = Arrays.copyOf(levels, depth + 1);
      for (int level = from; level <= depth; level++) {
        levels[level] = new long[1 << level];
        Arrays.fill(levels[level], NONE);
      }
    }
  }

  /** The earliest of all, in milliseconds; {@link #NONE} if there is none. */
  long earliestMs() {
    return get(0, 0);
  }

  /** Bytes of the levels. */
  long bytes() {
    return levels.length == 0 ? 0 : 16L << (levels.length - 1);
  }

  /** Says that something in a segment has this deadline. */
  void note(long hash, int depth, long deadlineMs) {
    addLevels(depth);
    for (int level = depth; level >= 0; level--) {
      int index = index(level, hash);
      if (levels[level][index] <= deadlineMs) {
        return;
      }
      levels[level][index] = deadlineMs;
    }
  }

  /** Says that nothing in a segment has a deadline. */
  void clear(long hash, int depth) {
    if (get(depth, index(depth, hash)) == NONE) {
      return;
    }
    levels[depth][index(depth, hash)] = NONE;
    for (int level = depth - 1; level >= 0; level--) {
      int index = index(level, hash);
      long leastMs = Math.min(levels[level + 1][2 * index], levels[level + 1][2 * index + 1]);
      if (levels[level][index] == leastMs) {
        return;
      }
      levels[level][index] = leastMs;
    }
  }

  /** A segment becomes 2^n segments of a greater depth, and each may have its deadline. */
  void divide(long hash, int depth, int newDepth) {
    int index = index(depth, hash);
    long deadlineMs = get(depth, index);
    if (deadlineMs == NONE) {
      return;
    }
    addLevels(newDepth);
    for (int level = depth + 1; level <= newDepth; level++) {
      int width = 1 << (level - depth);
      Arrays.fill(levels[level], index * width, (index + 1) * width, deadlineMs);
    }
  }

  /** Two segments become one, of this depth. */
  void merge(long hash, int depth) {
    if (depth + 1 < levels.length) {
      int index = index(depth, hash);
      Arrays.fill(levels[depth + 1], 2 * index, 2 * index + 2, NONE);
    }
  }

  /** Gives back the levels that no segment reaches any more. */
  void trim(int deepest) {
    if (levels.length > deepest + 1) {
      levels = earliestMs() == NONE ? EMPTY : Arrays.copyOf(levels, deepest + 1);
    }
  }

  /** A hash of the segment with the earliest deadline. There must be one. */
  long first() {
    int index = 0;
    int level = 0;
    while (hasNodesBelow(level, index)) {
      level++;
      index = 2 * index + (get(level, 2 * index) <= get(level, 2 * index + 1) ? 0 : 1);
    }
    return firstHash(level, index);
  }

  /**
   * A hash of any segment with a deadline. There must be one. Where all have deadlines, the chances
   * are as the shares of hashes, and so of keys.
   */
  long random(Rng rng) {
    int index = 0;
    int level = 0;
    while (hasNodesBelow(level, index)) {
      level++;
      int chosen = 2 * index + rng.nextInt(2);
      index = get(level, chosen) == NONE ? chosen ^ 1 : chosen;
    }
    return firstHash(level, index);
  }

  private boolean hasNodesBelow(int level, int index) {
    return get(level + 1, 2 * index) != NONE || get(level + 1, 2 * index + 1) != NONE;
  }

  private static long firstHash(int level, int index) {
    return level == 0 ? 0 : (long) index << (64 - level);
  }

  /** Fails unless what stands below a segment is nothing. */
  void verifySegment(long hash, int depth) {
    Invariant.check(!hasNodesBelow(depth, index(depth, hash)), "deadlines below a segment");
  }

  /** Fails unless this is the earliest deadline of a segment, or of what stands for one. */
  void verifySegment(long hash, int depth, long earliestMs) {
    verifySegment(hash, depth);
    Invariant.check(get(depth, index(depth, hash)) == earliestMs, "deadline not as below");
  }

  /** Fails where a node has not the least of those below it. */
  void verify() {
    for (int level = 0; level + 1 < levels.length; level++) {
      for (int index = 0; index < 1 << level; index++) {
        long leastMs = Math.min(get(level + 1, 2 * index), get(level + 1, 2 * index + 1));
        Invariant.check(
            leastMs == NONE || leastMs == levels[level][index], "deadlines out of order");
      }
    }
  }
}
