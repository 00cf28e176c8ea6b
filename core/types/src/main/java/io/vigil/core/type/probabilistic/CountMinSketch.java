package io.vigil.core.type.probabilistic;

import io.vigil.core.base.Arguments;
import io.vigil.core.structure.Murmur;

/**
 * A count-min sketch of unsigned 32-bit counters that saturate.
 *
 * <pre>
 *   [width 8][depth 8][total 8] counters, row by row
 * </pre>
 */
final class CountMinSketch {
  static final int HEADER_BYTES = 24;
  static final long MAX_COUNT = 0xffff_ffffL;

  private static final int HASHED_BYTES_PER_STEP = 32;

  private static final int WIDTH = 0;
  private static final int DEPTH = 8;
  private static final int TOTAL = 16;

  record Dimensions(long width, long depth) {
    long counterBytes() {
      return SketchBytes.times(SketchBytes.times(width, depth), Integer.BYTES);
    }

    long size() {
      return HEADER_BYTES + counterBytes();
    }
  }

  private final SketchBytes bytes;

  CountMinSketch(SketchBytes bytes) {
    this.bytes = bytes;
  }

  void initialize(Dimensions dimensions) {
    bytes.putLong(WIDTH, dimensions.width);
    bytes.putLong(DEPTH, dimensions.depth);
  }

  Dimensions dimensions() {
    return new Dimensions(bytes.getLong(WIDTH), bytes.getLong(DEPTH));
  }

  long total() {
    return bytes.getLong(TOTAL);
  }

  void setTotal(long total) {
    bytes.putLong(TOTAL, total);
  }

  long counter(long cell) {
    return bytes.getUnsigned(HEADER_BYTES + cell * Integer.BYTES);
  }

  void setCounter(long cell, long count) {
    bytes.putInt(HEADER_BYTES + cell * Integer.BYTES, count);
  }

  /** The cell of an argument in a row. Top-K places items in the same way. */
  static long cell(Arguments words, int index, long row, long width) {
    int hash =
        Murmur.hash32(words.array(index), words.offset(index), words.length(index), (int) row);
    return row * width + Integer.toUnsignedLong(hash) % width;
  }

  /** The steps of finding the cells of every {@code stride}th argument after the key. */
  static long placementSteps(Arguments words, int stride, long depth) {
    long perRow = (words.count() - 2) / stride + words.totalBytes() / HASHED_BYTES_PER_STEP;
    return SketchBytes.times(perRow, depth);
  }

  long estimate(Arguments words, int index) {
    Dimensions size = dimensions();
    long least = MAX_COUNT;
    for (long row = 0; row < size.depth; row++) {
      least = Math.min(least, counter(cell(words, index, row, size.width)));
    }
    return least;
  }

  /** Returns the new estimate. */
  long increment(Arguments words, int index, long amount) {
    Dimensions size = dimensions();
    long least = MAX_COUNT;
    for (long row = 0; row < size.depth; row++) {
      long cell = cell(words, index, row, size.width);
      long count = Math.min(MAX_COUNT, counter(cell) + Math.min(amount, MAX_COUNT));
      setCounter(cell, count);
      least = Math.min(least, count);
    }
    setTotal(Math.min(total(), Long.MAX_VALUE - amount) + amount);
    return least;
  }
}
