package io.vigil.core.type.timeseries;

/** Divides time into buckets of equal duration, one of which starts at {@code alignment}. */
record Buckets(long duration, long alignment) {
  /** The first timestamp in the bucket of a timestamp. The first bucket is cut off at 0. */
  long start(long timestamp) {
    return Math.max(0, timestamp - offset(timestamp));
  }

  /** The last timestamp in the bucket of a timestamp. */
  long last(long timestamp) {
    return saturatedSum(timestamp, duration - 1 - offset(timestamp));
  }

  /** The start of the next bucket, or the largest timestamp. */
  long end(long timestamp) {
    return saturatedSum(last(timestamp), 1);
  }

  private long offset(long timestamp) {
    return Math.floorMod(timestamp - alignment, duration);
  }

  /** The sum of two numbers that are not negative. */
  static long saturatedSum(long one, long other) {
    return one + other < 0 ? Long.MAX_VALUE : one + other;
  }
}
