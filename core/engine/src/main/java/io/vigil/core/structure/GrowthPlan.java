package io.vigil.core.structure;

/**
 * How a {@link Table} grows when it is known how many elements will come: a segment that is full is
 * spread at once over as many as will be needed in the end, each of the size it will need, instead
 * of growing and splitting again and again.
 *
 * <pre>
 *   3,000,000 elements:   1 segment --(full)--> 128 --(each when full)--> 8192
 * </pre>
 *
 * <p>The number may come from outside and be wrong. It takes no memory by itself: one step makes at
 * most 2^{@value #MOST_BITS} segments of one that is full, about 1,200 bytes for each element that
 * has really come.
 */
final class GrowthPlan {
  private static final int MOST_BITS = 7;

  /** The most elements that a segment holds on average in the end; the least is half of it. */
  private static final int FULL = 460;

  /** For a table of which nothing is expected. */
  static final GrowthPlan NONE = new GrowthPlan(0);

  private final long elements;
  private final int depth;

  GrowthPlan(long elements) {
    this.elements = elements;
    int needed = 0;
    while (needed < Table.MAX_DEPTH && elements >>> needed > FULL) {
      needed++;
    }
    this.depth = needed;
  }

  int depth() {
    return depth;
  }

  /** True while a full segment of this depth, in a table of so many elements, should be spread. */
  boolean spreads(int segmentDepth, long count) {
    return segmentDepth < depth && count < elements;
  }

  /** Over 2^n segments: steps of about the same size lead to the depth needed in the end. */
  int bits(int segmentDepth) {
    int left = depth - segmentDepth;
    int steps = (left + MOST_BITS - 1) / MOST_BITS;
    return (left + steps - 1) / steps;
  }

  /** Lines of a new segment of this depth. */
  int lines(int segmentDepth) {
    return Segment.sizeFor((int) Math.min(FULL, elements >>> segmentDepth));
  }
}
