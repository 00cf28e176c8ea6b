package io.vigil.core.vector;

/** Nodes with their distances, nearest first. The numbers are valid until a node is removed. */
public final class Neighbors {
  private final long[] pairs;

  Neighbors(long[] sortedPairs) {
    this.pairs = sortedPairs;
  }

  public int size() {
    return pairs.length;
  }

  public int node(int i) {
    return (int) pairs[i];
  }

  public float distance(int i) {
    return distanceOf(pairs[i]);
  }

  /** A long that sorts by distance and then by node, which is its low half. */
  static long pair(float distance, int node) {
    return (long) sortable(Float.floatToRawIntBits(distance)) << 32 | node;
  }

  static float distanceOf(long pair) {
    return Float.intBitsToFloat(sortable((int) (pair >> 32)));
  }

  private static int sortable(int bits) {
    return bits ^ (bits >> 31 & Integer.MAX_VALUE);
  }
}
