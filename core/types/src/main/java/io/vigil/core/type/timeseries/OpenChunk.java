package io.vigil.core.type.timeseries;

import java.util.Arrays;

/**
 * A decoded chunk, which takes late samples without being rewritten for each. It tracks the length
 * that its stream would have, so it grows exactly as a chunk that is rewritten every time.
 *
 * <p>The samples lie in a gap buffer: a change costs its distance from the previous one.
 */
final class OpenChunk {
  private static final int TIMESTAMP = 0;
  private static final int VALUE = 1;

  /** The sample's bits in the stream, above the encoder's XOR window after it. */
  private static final int CODING = 2;

  private static final int FIELDS = 3;
  private static final int WINDOW_BITS = 16;

  /** The heap that a sample may take, with the gap. */
  static final int SAMPLE_BYTES = 2 * FIELDS * Long.BYTES;

  /** The most bytes that a sample can add to the end of a stream. */
  private static final int LONGEST_SAMPLE = 24;

  private static final int MOVES_PER_STEP = 8;

  /** Its size, count and bits are those of this chunk; it has no stream. */
  private final Chunk shape;

  private final Chunk encoder;
  private final Backfill backfill;
  private long[] samples;
  private int gapAt;
  private int gapLength;
  private boolean changed;

  OpenChunk(Chunk stored, Backfill backfill) {
    this.backfill = backfill;
    shape = new Chunk(stored.compressed, stored.size);
    encoder = new Chunk(stored.compressed, 0);
    gapLength = stored.count + stored.count / 8 + 1;
    samples = new long[gapLength * FIELDS];
    ChunkDecoder decoder = new ChunkDecoder(stored);
    while (decoder.next()) {
      insert(shape.count, decoder.timestamp, decoder.value);
      recode(shape.count - 1);
    }
  }

  int count() {
    return shape.count;
  }

  int size() {
    return shape.size;
  }

  long first() {
    return get(0, TIMESTAMP);
  }

  /**
   * True if any sample fits at the end. Until it is changed, the stored stream decides that, which
   * another server may have coded differently.
   */
  boolean hasRoomAtEnd() {
    return changed && shape.bytes() + LONGEST_SAMPLE <= shape.size;
  }

  /** Adds a sample, or overwrites the one with its timestamp. */
  void put(long timestamp, long value) {
    int index = indexOf(timestamp);
    if (index < shape.count && get(index, TIMESTAMP) == timestamp) {
      samples[at(index) + VALUE] = value;
    } else {
      insert(index, timestamp, value);
    }
    // The next two intervals depend on the sample. Later values do only through the window.
    boolean differs = true;
    for (int i = index; i < shape.count && (differs || i <= index + 2); i++) {
      differs = recode(i);
    }
    shape.growToFit();
    changed = true;
  }

  /** Returns the chunk to store, or null if it has not changed. */
  Chunk close() {
    backfill.grown(-shape.count);
    if (!changed) {
      return null;
    }
    Chunk chunk = new Chunk(shape.compressed, shape.size);
    for (int i = 0; i < shape.count; i++) {
      chunk.append(get(i, TIMESTAMP), get(i, VALUE));
    }
    return chunk;
  }

  /** A cursor before the first sample at or after a timestamp. */
  ChunkCursor cursor(long from) {
    return new Cursor(indexOf(from));
  }

  private final class Cursor extends ChunkCursor {
    private int index;

    Cursor(int index) {
      this.index = index;
    }

    @Override
    boolean next() {
      if (index == shape.count) {
        return false;
      }
      timestamp = get(index, TIMESTAMP);
      value = get(index++, VALUE);
      backfill.limit.count(1);
      return true;
    }

    @Override
    Cursor copy() {
      Cursor copy = new Cursor(index);
      copy.timestamp = timestamp;
      copy.value = value;
      return copy;
    }
  }

  private int at(int index) {
    return (index < gapAt ? index : index + gapLength) * FIELDS;
  }

  private long get(int index, int field) {
    return samples[at(index) + field];
  }

  private int indexOf(long timestamp) {
    int low = 0;
    int high = shape.count;
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (get(middle, TIMESTAMP) < timestamp) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private void insert(int index, long timestamp, long value) {
    if (gapLength == 0) {
      gapAt = shape.count;
      gapLength = shape.count / 2 + 1;
      samples = Arrays.copyOf(samples, (gapAt + gapLength) * FIELDS);
    }
    int moved = Math.abs(index - gapAt);
    int low = Math.min(index, gapAt) * FIELDS;
    int high = low + gapLength * FIELDS;
    System.arraycopy(
        samples, index < gapAt ? low : high, samples, index < gapAt ? high : low, moved * FIELDS);
    backfill.limit.count(moved / MOVES_PER_STEP);
    backfill.grown(1);
    samples[index * FIELDS + TIMESTAMP] = timestamp;
    samples[index * FIELDS + VALUE] = value;
    samples[index * FIELDS + CODING] = 0;
    gapAt = index + 1;
    gapLength--;
    shape.count++;
  }

  /** Codes one sample after its predecessors. Returns true if the window after it has changed. */
  private boolean recode(int index) {
    encoder.count = index;
    encoder.bits = 0;
    encoder.leading = Chunk.INITIAL_ZEROS;
    encoder.trailing = Chunk.INITIAL_ZEROS;
    if (index > 0) {
      long window = get(index - 1, CODING);
      encoder.leading = (byte) (window >>> Byte.SIZE);
      encoder.trailing = (byte) window;
      encoder.last = get(index - 1, TIMESTAMP);
      encoder.lastValue = get(index - 1, VALUE);
      encoder.interval = index == 1 ? 0 : encoder.last - get(index - 2, TIMESTAMP);
    }
    encoder.append(get(index, TIMESTAMP), get(index, VALUE));
    int old = (int) get(index, CODING);
    int coding = encoder.bits << WINDOW_BITS | encoder.leading << Byte.SIZE | encoder.trailing;
    samples[at(index) + CODING] = coding;
    shape.bits += encoder.bits - (old >>> WINDOW_BITS);
    backfill.limit.count(1);
    return (char) old != (char) coding;
  }
}
