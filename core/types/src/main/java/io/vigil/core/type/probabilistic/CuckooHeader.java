package io.vigil.core.type.probabilistic;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** All of a Cuckoo filter but its slots: the first chunk of CF.SCANDUMP. */
record CuckooHeader(
    long items,
    long buckets,
    long deletes,
    long filters,
    long bucketSize,
    long maxIterations,
    long expansion) {
  static final int MAX_FILTERS = 65_535;
  static final int MAX_BUCKET_SIZE = 255;
  static final int MAX_ITERATIONS = 65_535;

  private static final int DUMP_BYTES = 38;

  /** An empty filter. */
  static CuckooHeader sized(long capacity, long bucketSize, long maxIterations, long expansion) {
    long buckets = roundUp(Math.max(2, capacity / bucketSize));
    return new CuckooHeader(0, buckets, 0, 1, bucketSize, maxIterations, roundUp(expansion));
  }

  private static long roundUp(long value) {
    return value <= 1 ? value : Long.highestOneBit(value - 1) << 1;
  }

  /** From the first RDB fields. */
  static CuckooHeader ofFields(long[] fields) {
    return new CuckooHeader(
        fields[2], fields[1], fields[3], fields[0], fields[4], fields[5], fields[6]);
  }

  /** Returns null for an invalid header. */
  static CuckooHeader parse(byte[] array, int offset, int length) {
    if (length != DUMP_BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(array, offset, length).order(ByteOrder.LITTLE_ENDIAN);
    CuckooHeader header =
        new CuckooHeader(
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getLong(),
            in.getChar(),
            in.getChar(),
            in.getChar());
    return header.isValid() ? header : null;
  }

  byte[] toBytes() {
    ByteBuffer out = ByteBuffer.allocate(DUMP_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    out.putLong(items).putLong(buckets).putLong(deletes).putLong(filters);
    out.putChar((char) bucketSize).putChar((char) maxIterations).putChar((char) expansion);
    return out.array();
  }

  /** Finding a fingerprint's other bucket needs bucket counts that are powers of two. */
  boolean isValid() {
    return items >= 0
        && deletes >= 0
        && buckets > 0
        && Long.bitCount(buckets) == 1
        && filters > 0
        && filters <= (expansion == 0 ? 1 : MAX_FILTERS)
        && bucketSize > 0
        && bucketSize <= MAX_BUCKET_SIZE
        && maxIterations > 0
        && maxIterations <= MAX_ITERATIONS
        && expansion >= 0
        && expansion <= Sketches.MAX_EXPANSION
        && Long.bitCount(expansion) <= 1;
  }

  /** The slots of all sub-filters. */
  long slots() {
    long total = 0;
    long size = SketchBytes.times(buckets, bucketSize);
    for (long i = 0; i < filters && total < SketchBytes.TOO_LARGE; i++) {
      total += size;
      size = SketchBytes.times(size, expansion);
    }
    return total;
  }
}
