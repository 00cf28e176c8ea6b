package io.vigil.core.type.timeseries;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;
import java.util.Arrays;

/**
 * Consecutive samples as a bit stream, in the layout of Redis's RDB files. Values are the bits of
 * doubles.
 *
 * <p>An uncompressed sample is a timestamp and a value of 64 bits each. A compressed chunk keeps
 * its first sample in the header. The others are coded as in Gorilla (Pelkonen et al., 2015): the
 * change of the interval, and the XOR with the previous value.
 *
 * <p>An instance holds either the whole stream, or only the end of it that is being appended to.
 */
final class Chunk {
  static final int HEADER_BYTES = 72;
  static final int RAW_SAMPLE_BYTES = 16;
  private static final int GROWTH_BYTES = 32;

  /** Unused bytes after the stream, so that a sample can be read and written in whole words. */
  static final int PADDING = 40;

  /** The width of a change of the interval, by the number of 1 bits that precede it. */
  static final int[] INTERVAL_BITS = {0, 5, 8, 11, 15, 32, 64};

  static final int LEADING_BITS = 5;
  static final int LENGTH_BITS = 6;
  static final int INITIAL_ZEROS = 32;

  static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

  boolean compressed;

  /** The capacity in bytes, as TS.INFO reports it. Only the bytes in use are stored. */
  int size;

  int count;
  int bits;
  long first;
  long firstValue;
  long last;
  long lastValue;
  long interval;
  int leading = INITIAL_ZEROS;
  int trailing = INITIAL_ZEROS;

  // The state before the last value, which lets a counter replace it without decoding the chunk.
  private int bitsBefore;
  private long valueBefore;
  private int leadingBefore;
  private int trailingBefore;

  byte[] data = new byte[2 * PADDING];

  /** The position of {@code data[0]} in the stream, in bytes. */
  int base;

  Chunk(boolean compressed, int size) {
    this.compressed = compressed;
    this.size = size;
  }

  /** The bytes of the stream that are in use. */
  int bytes() {
    return (bits + 7) >>> 3;
  }

  boolean fits() {
    return bytes() <= size;
  }

  /** Grows a chunk that a late sample has overfilled. */
  void growToFit() {
    while (!fits()) {
      size += compressed ? GROWTH_BYTES : RAW_SAMPLE_BYTES;
    }
  }

  /** Appends a sample, whether or not it {@link #fits}. */
  void append(long timestamp, long value) {
    if (bytes() - base + PADDING > data.length) {
      data = Arrays.copyOf(data, 2 * data.length);
    }
    if (count == 0) {
      first = timestamp;
    }
    if (!compressed) {
      put(timestamp, Long.SIZE);
    } else if (count > 0) {
      putInterval(timestamp - last);
    }
    last = timestamp;
    count++;
    putValue(value);
  }

  /** The first byte of the stream that {@link #replaceLast} changes. */
  int lastValueOffset() {
    return bitsBefore >>> 3;
  }

  void replaceLast(long value) {
    bits = bitsBefore;
    lastValue = valueBefore;
    leading = leadingBefore;
    trailing = trailingBefore;
    putValue(value);
  }

  private void putInterval(long newInterval) {
    long change = newInterval - interval;
    interval = newInterval;
    if (change == 0) {
      put(0, 1);
      return;
    }
    int needed = Long.SIZE + 1 - Long.numberOfLeadingZeros(change < 0 ? ~change : change);
    int ones = 1;
    while (INTERVAL_BITS[ones] < needed) {
      ones++;
    }
    put((1L << ones) - 1, Math.min(ones + 1, INTERVAL_BITS.length - 1));
    put(change, INTERVAL_BITS[ones]);
  }

  private void putValue(long value) {
    bitsBefore = bits;
    valueBefore = lastValue;
    leadingBefore = leading;
    trailingBefore = trailing;
    if (count == 1) {
      firstValue = value;
    }
    if (!compressed) {
      put(value, Long.SIZE);
    } else if (count > 1) {
      putDifference(value ^ lastValue);
    }
    lastValue = value;
  }

  private void putDifference(long xor) {
    if (xor == 0) {
      put(0, 1);
      return;
    }
    int high = Math.min(Long.numberOfLeadingZeros(xor), (1 << LEADING_BITS) - 1);
    int low = Long.numberOfTrailingZeros(xor);
    int length = Long.SIZE - high - low;
    int window = Long.SIZE - leading - trailing;
    if (high >= leading && low >= trailing && window < LEADING_BITS + LENGTH_BITS + length) {
      put(0b01, 2);
      put(xor >>> trailing, window);
      return;
    }
    put(0b11 | high << 2 | (length - 1) << (2 + LEADING_BITS), 2 + LEADING_BITS + LENGTH_BITS);
    put(xor >>> low, length);
    leading = high;
    trailing = low;
  }

  /** Writes the lowest {@code width} bits, 1 to 64, and clears the rest of the last byte. */
  private void put(long value, int width) {
    long masked = value & -1L >>> (Long.SIZE - width);
    int at = (bits >>> 3) - base;
    int shift = bits & 7;
    LONG.set(data, at, (data[at] & (1L << shift) - 1) | masked << shift);
    if (shift + width > Long.SIZE) {
      data[at + Long.BYTES] = (byte) (masked >>> (Long.SIZE - shift));
    }
    bits += width;
  }

  void readHeader(byte[] source, int at) {
    size = (int) INT.get(source, at);
    count = (int) INT.get(source, at + 4);
    bits = (int) INT.get(source, at + 8);
    bitsBefore = (int) INT.get(source, at + 12);
    first = (long) LONG.get(source, at + 16);
    firstValue = (long) LONG.get(source, at + 24);
    last = (long) LONG.get(source, at + 32);
    lastValue = (long) LONG.get(source, at + 40);
    interval = (long) LONG.get(source, at + 48);
    valueBefore = (long) LONG.get(source, at + 56);
    leading = source[at + 64];
    trailing = source[at + 65];
    leadingBefore = source[at + 66];
    trailingBefore = source[at + 67];
    compressed = source[at + 68] != 0;
  }

  void writeHeader(byte[] target, int at) {
    INT.set(target, at, size);
    INT.set(target, at + 4, count);
    INT.set(target, at + 8, bits);
    INT.set(target, at + 12, bitsBefore);
    LONG.set(target, at + 16, first);
    LONG.set(target, at + 24, firstValue);
    LONG.set(target, at + 32, last);
    LONG.set(target, at + 40, lastValue);
    LONG.set(target, at + 48, interval);
    LONG.set(target, at + 56, valueBefore);
    target[at + 64] = (byte) leading;
    target[at + 65] = (byte) trailing;
    target[at + 66] = (byte) leadingBefore;
    target[at + 67] = (byte) trailingBefore;
    target[at + 68] = (byte) (compressed ? 1 : 0);
  }
}
