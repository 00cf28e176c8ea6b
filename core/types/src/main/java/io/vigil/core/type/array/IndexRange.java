package io.vigil.core.type.array;

/**
 * Indices of an array from one to another, both included, as numbers without a sign.
 *
 * @param backwards whether the greatest comes first
 */
public record IndexRange(long least, long greatest, boolean backwards) {
  /** All indices there are. */
  public static final IndexRange ALL = between(0, ArrayValues.GREATEST);

  /** From one index to another, which may be less. */
  public static IndexRange between(long first, long last) {
    return Long.compareUnsigned(first, last) <= 0
        ? new IndexRange(first, last, false)
        : new IndexRange(last, first, true);
  }

  /** The index that comes first. */
  public long first() {
    return backwards ? greatest : least;
  }

  /** The index that comes last. */
  public long last() {
    return backwards ? least : greatest;
  }

  /** True when it begins no later than at {@code index}. */
  boolean beginsBy(long index) {
    return Long.compareUnsigned(least, index) <= 0;
  }

  /** True when it ends before {@code index}. */
  boolean endsBefore(long index) {
    return Long.compareUnsigned(greatest, index) < 0;
  }
}
