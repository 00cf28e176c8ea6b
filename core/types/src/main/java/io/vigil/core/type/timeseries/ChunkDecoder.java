package io.vigil.core.type.timeseries;

/** Reads the samples of a whole {@link Chunk}, oldest first. */
final class ChunkDecoder extends ChunkCursor {
  private final Chunk chunk;
  private int index;
  private int position;
  private long interval;
  private int leading = Chunk.INITIAL_ZEROS;
  private int trailing = Chunk.INITIAL_ZEROS;

  ChunkDecoder(Chunk chunk) {
    this.chunk = chunk;
  }

  @Override
  ChunkDecoder copy() {
    ChunkDecoder copy = new ChunkDecoder(chunk);
    copy.index = index;
    copy.position = position;
    copy.interval = interval;
    copy.leading = leading;
    copy.trailing = trailing;
    copy.timestamp = timestamp;
    copy.value = value;
    return copy;
  }

  /** False if the last sample cannot have been written by an encoder. */
  boolean isIntact() {
    return position <= chunk.bits && trailing >= 0;
  }

  @Override
  boolean next() {
    if (index == chunk.count) {
      return false;
    }
    if (!chunk.compressed) {
      timestamp = take(Long.SIZE);
      value = take(Long.SIZE);
    } else if (index == 0) {
      timestamp = chunk.first;
      value = chunk.firstValue;
    } else {
      nextTimestamp();
      nextValue();
    }
    index++;
    return true;
  }

  private void nextTimestamp() {
    int most = Chunk.INTERVAL_BITS.length - 1;
    int ones = Math.min(Long.numberOfTrailingZeros(~peek()), most);
    position += Math.min(ones + 1, most);
    if (ones > 0) {
      int unused = Long.SIZE - Chunk.INTERVAL_BITS[ones];
      interval += take(Chunk.INTERVAL_BITS[ones]) << unused >> unused;
    }
    timestamp += interval;
  }

  private void nextValue() {
    long control = peek();
    if ((control & 1) == 0) {
      position++;
      return;
    }
    position += 2;
    if ((control & 2) != 0) {
      leading = (int) take(Chunk.LEADING_BITS);
      trailing = Long.SIZE - leading - (int) take(Chunk.LENGTH_BITS) - 1;
    }
    value ^= take(Long.SIZE - leading - trailing) << trailing;
  }

  /** At least the next 57 bits. */
  private long peek() {
    return (long) Chunk.LONG.get(chunk.data, position >>> 3) >>> (position & 7);
  }

  private long take(int width) {
    long word = peek();
    int shift = position & 7;
    if (shift + width > Long.SIZE) {
      word |= (long) chunk.data[(position >>> 3) + Long.BYTES] << (Long.SIZE - shift);
    }
    position += width;
    return word & -1L >>> (Long.SIZE - width);
  }
}
