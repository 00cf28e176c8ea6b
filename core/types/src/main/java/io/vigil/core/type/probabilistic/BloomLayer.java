package io.vigil.core.type.probabilistic;

import io.vigil.core.base.Arithmetic;
import java.nio.ByteBuffer;

/** The parameters of one sub-filter. A nonzero {@code power} makes the modulus 2^power. */
record BloomLayer(
    long capacity,
    double error,
    long hashes,
    double bitsPerItem,
    long bits,
    long power,
    long bitmapBytes,
    long items) {
  /** The size in a SCANDUMP header. */
  static final int DUMP_BYTES = 53;

  /** More than the smallest error rate needs. */
  private static final int MAX_HASHES = 1100;

  // The format prescribes these roundings of ln 2 and of its square.
  private static final double LN_2 = 0.693147180559945;
  private static final double LN_2_SQUARED = 0.480453013918201;

  /** An empty sub-filter; {@code error} must be positive. */
  static BloomLayer sized(long capacity, double error) {
    double bitsPerItem = -Logarithm.of(error) / LN_2_SQUARED;
    long wanted = (long) Math.min(capacity * bitsPerItem, 8.0 * SketchBytes.TOO_LARGE);
    long bits = Math.max(1, Arithmetic.ceilDiv(wanted, Long.SIZE)) * Long.SIZE;
    long hashes = (long) Math.ceil(LN_2 * bitsPerItem);
    return new BloomLayer(capacity, error, hashes, bitsPerItem, bits, 0, bits / 8, 0);
  }

  /** From the RDB fields before the bitmap, the bitmap's size and the field after it. */
  static BloomLayer ofFields(long[] fields, long bitmapBytes, long items) {
    double error = Double.longBitsToDouble(fields[1]);
    double bitsPerItem = Double.longBitsToDouble(fields[3]);
    return new BloomLayer(
        fields[0], error, fields[2], bitsPerItem, fields[4], fields[5], bitmapBytes, items);
  }

  static BloomLayer read(ByteBuffer header) {
    long bitmapBytes = header.getLong();
    long bits = header.getLong();
    long items = header.getLong();
    double error = header.getDouble();
    double bitsPerItem = header.getDouble();
    long hashes = header.getInt();
    long capacity = header.getLong();
    long power = header.get();
    return new BloomLayer(capacity, error, hashes, bitsPerItem, bits, power, bitmapBytes, items);
  }

  void write(ByteBuffer header) {
    header.putLong(bitmapBytes).putLong(bits).putLong(items);
    header.putDouble(error).putDouble(bitsPerItem);
    header.putInt((int) hashes).putLong(capacity).put((byte) power);
  }

  /** The sub-filter that follows this one, or null if the error rate cannot be halved again. */
  BloomLayer next(long expansion) {
    return error / 2 == 0 ? null : sized(SketchBytes.times(capacity, expansion), error / 2);
  }

  /** True if every probe stays inside the bitmap and the work per item is bounded. */
  boolean isValid() {
    return capacity > 0
        && capacity <= SketchBytes.TOO_LARGE
        && items >= 0
        && items <= SketchBytes.TOO_LARGE
        && error > 0
        && error < 1
        && hashes > 0
        && hashes <= MAX_HASHES
        && bitmapBytes > 0
        && bitmapBytes <= SketchBytes.TOO_LARGE
        && bits > 0
        && bits <= bitmapBytes * 8
        && power >= 0
        && power < Long.SIZE - 1
        && 1L << power <= bitmapBytes * 8;
  }
}
