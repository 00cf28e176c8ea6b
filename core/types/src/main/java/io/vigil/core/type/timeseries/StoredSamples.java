package io.vigil.core.type.timeseries;

import io.vigil.core.base.Sequences;
import io.vigil.core.keyspace.IdRow;
import java.util.ArrayList;
import java.util.List;

/** The stored samples between two timestamps, inclusive, regardless of the retention period. */
final class StoredSamples extends Samples {
  /** A chunk decodes only forwards, so it is reversed in windows of this many samples. */
  private static final int WINDOW = 128;

  private final ChunkStore chunks;
  private final long from;
  private final long to;
  private final boolean reverse;
  private long place;
  private ChunkCursor decoder;

  /** Decoders at the first sample of each window that remains of the current chunk. */
  private List<ChunkCursor> windows;

  /** Timestamps and values, in turn. */
  private long[] window;

  private int left;

  StoredSamples(ChunkStore chunks, long from, long to, boolean reverse) {
    this.chunks = chunks;
    this.from = from;
    this.to = to;
    this.reverse = reverse;
    this.place = from > to || to < 0 ? IdRow.NONE : chunks.placeOf(reverse ? to : from);
    if (reverse) {
      windows = new ArrayList<>();
      window = new long[2 * WINDOW];
    }
  }

  @Override
  boolean next() {
    return reverse ? older() : newer();
  }

  private boolean newer() {
    while (true) {
      while (decoder != null && decoder.next() && decoder.timestamp <= to) {
        if (decoder.timestamp >= from) {
          timestamp = decoder.timestamp;
          value = Double.longBitsToDouble(decoder.value);
          return true;
        }
      }
      decoder = null;
      if (place == IdRow.NONE || chunks.first(chunks.row.block(place)) > to) {
        return false;
      }
      decoder = chunks.cursor(chunks.row.block(place), from);
      place = chunks.row.next(place);
    }
  }

  private boolean older() {
    while (left == 0) {
      if (!windows.isEmpty()) {
        fill(Sequences.removeLast(windows));
      } else if (place == IdRow.NONE) {
        return false;
      } else {
        findWindows(chunks.row.block(place));
      }
    }
    value = Double.longBitsToDouble(window[--left]);
    timestamp = window[--left];
    return true;
  }

  private void findWindows(long block) {
    place = chunks.first(block) <= from ? IdRow.NONE : chunks.row.previous(place);
    ChunkCursor samples = chunks.cursor(block, from);
    int found = 0;
    while (samples.next() && samples.timestamp <= to) {
      if (samples.timestamp >= from && found++ % WINDOW == 0) {
        windows.add(samples.copy());
      }
    }
  }

  private void fill(ChunkCursor samples) {
    do {
      window[left++] = samples.timestamp;
      window[left++] = samples.value;
    } while (left < window.length && samples.next() && samples.timestamp <= to);
  }
}
