package io.vigil.core.search.aggregate;

import io.vigil.core.spec.CommandError;
import java.util.Arrays;

/** A list of numbers in chunks, so that growing it never copies much. */
final class Longs {
  private static final int SHIFT = 11;
  private static final int CHUNK = 1 << SHIFT;

  private final Meter meter;
  private long[][] chunks = {new long[8]};
  private int size;
  private long bytes;

  Longs(Meter meter) {
    this.meter = meter;
  }

  int size() {
    return size;
  }

  long bytes() {
    return bytes;
  }

  long get(int index) {
    return chunks[index >>> SHIFT][index & CHUNK - 1];
  }

  void set(int index, long value) {
    chunks[index >>> SHIFT][index & CHUNK - 1] = value;
  }

  double getDouble(int index) {
    return Double.longBitsToDouble(get(index));
  }

  void setDouble(int index, double value) {
    set(index, Double.doubleToRawLongBits(value));
  }

  void add(long value) {
    if (size == Integer.MAX_VALUE) {
      throw new CommandError("ERR the aggregation has too many rows");
    }
    int chunk = size >>> SHIFT;
    if (chunk == chunks.length) {
      chunks = Arrays.copyOf(chunks, 2 * chunk);
    }
    if (chunks[chunk] == null) {
      charge(CHUNK);
      chunks[chunk] = new long[CHUNK];
    } else if (chunk == 0 && size == chunks[0].length) {
      charge(size);
      chunks[0] = Arrays.copyOf(chunks[0], 2 * size);
    }
    set(size++, value);
  }

  private void charge(long numbers) {
    meter.memory(numbers * Long.BYTES);
    bytes += numbers * Long.BYTES;
  }
}
