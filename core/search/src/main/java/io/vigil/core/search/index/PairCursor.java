package io.vigil.core.search.index;

import io.vigil.core.structure.SortedPairs;

/** Walks a range of sorted pairs in steps, between which they may change. */
public final class PairCursor {
  private final SortedPairs pairs;
  private final long lastKey;
  private long nextKey;
  private int nextId;

  PairCursor(SortedPairs pairs, long firstKey, long lastKey) {
    this.pairs = pairs;
    this.nextKey = firstKey;
    this.lastKey = lastKey;
  }

  /** The size of the range, before the first step. */
  public long count() {
    return pairs.count(nextKey, lastKey);
  }

  /** Continues after the last visited pair. Returns false if the visitor stopped. */
  public boolean resume(SortedPairs.Visitor visitor) {
    return pairs.visit(
        nextKey,
        nextId,
        lastKey,
        (key, id) -> {
          nextKey = key;
          nextId = id + 1;
          return visitor.visit(key, id);
        });
  }
}
