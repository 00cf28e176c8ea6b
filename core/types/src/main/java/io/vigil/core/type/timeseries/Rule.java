package io.vigil.core.type.timeseries;

import io.vigil.core.base.ByteString;

/** A compaction rule, with the bucket that it has yet to write to its destination. */
final class Rule {
  static final long NO_BUCKET = -1;
  private static final int OBJECT_BYTES = 256;

  final ByteString destination;
  final Buckets buckets;
  final Accumulator state;

  /** The first and last timestamps of the open bucket. */
  private long start = NO_BUCKET;

  private long last = NO_BUCKET;

  Rule(ByteString destination, Buckets buckets, Accumulator state, long start) {
    this.destination = destination;
    this.buckets = buckets;
    this.state = state;
    if (start != NO_BUCKET) {
      this.start = start;
      this.last = buckets.last(start);
    }
  }

  Rule copyTo(ByteString newDestination) {
    return new Rule(newDestination, buckets, state.copy(), start);
  }

  long heapBytes() {
    return OBJECT_BYTES + (long) destination.length();
  }

  long start() {
    return start;
  }

  boolean isAfterBucket(long timestamp) {
    return timestamp > last;
  }

  /** Opens the bucket of a timestamp, without samples. */
  void open(long timestamp) {
    start = buckets.start(timestamp);
    last = buckets.last(timestamp);
    state.reset(start, buckets.end(timestamp));
  }

  void close() {
    start = NO_BUCKET;
    last = NO_BUCKET;
    state.reset(0, 0);
  }

  /** Opens the bucket of a timestamp, with the samples that a series has in it. */
  void recompute(Series source, long timestamp) {
    open(timestamp);
    state.hasPrevious = false;
    if (state.aggregator == Aggregator.TWA) {
      Samples earlier = source.samples(0, start - 1, true);
      if (earlier.next()) {
        state.before(earlier.timestamp, earlier.value);
      }
    }
    Samples samples = source.samples(start, Long.MAX_VALUE, false);
    while (samples.next()) {
      if (samples.timestamp > last) {
        state.after(samples.timestamp, samples.value);
        return;
      }
      state.add(samples.timestamp, samples.value);
    }
  }
}
