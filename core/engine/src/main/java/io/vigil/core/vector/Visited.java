package io.vigil.core.vector;

/** The nodes that a search has reached. Clearing takes time only for the words that were used. */
final class Visited {
  private long[] words = {};
  private int[] used = {};
  private int usedCount;

  /** Empties the set and sizes it for nodes below {@code count}. */
  void reset(int count) {
    while (usedCount > 0) {
      words[used[--usedCount]] = 0;
    }
    int needed = count / Long.SIZE + 1;
    if (needed > words.length || needed < words.length / 4) {
      words = new long[needed + needed / 8];
      used = new int[words.length + 1];
    }
  }

  /** Returns 1 if the node is new and 0 if not, which spares callers an unpredictable branch. */
  int add(int node) {
    long word = words[node >>> 6];
    words[node >>> 6] = word | 1L << node;
    used[usedCount] = node >>> 6;
    usedCount += Long.numberOfLeadingZeros(word) >>> 6;
    return (int) (~word >>> node) & 1;
  }

  boolean contains(int node) {
    return (words[node >>> 6] >>> node & 1) != 0;
  }
}
