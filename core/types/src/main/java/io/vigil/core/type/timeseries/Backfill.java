package io.vigil.core.type.timeseries;

import io.vigil.core.command.data.WorkLimit;
import java.util.ArrayList;
import java.util.List;

/**
 * The late samples of one TS.MADD: the series whose chunks it keeps {@linkplain OpenChunk open},
 * and the work that it may still do on them. It must be closed before the command ends.
 */
final class Backfill implements AutoCloseable {
  /** Enough to open and rewrite each chunk of a series once. */
  private static final int STEPS_PER_SAMPLE = 16;

  /** Smaller chunks are as quickly rewritten. */
  private static final int FEWEST_SAMPLES = 32;

  private static final long MOST_BYTES = 64 << 20;

  final WorkLimit limit;
  private final long mostSamples;
  private final List<ChunkStore> joined = new ArrayList<>();
  private final List<ChunkStore> withOpenChunks = new ArrayList<>();
  private long openSamples;

  Backfill(WorkLimit limit, long availableBytes) {
    this.limit = limit;
    this.mostSamples = Math.min(MOST_BYTES, availableBytes / 2) / OpenChunk.SAMPLE_BYTES;
  }

  static long allowance(long storedSamples) {
    return STEPS_PER_SAMPLE * storedSamples;
  }

  void join(ChunkStore chunks, long storedSamples) {
    if (chunks.backfill == null) {
      chunks.backfill = this;
      joined.add(chunks);
      limit.allow(allowance(storedSamples));
    }
  }

  /** Makes room to open a chunk, perhaps by closing all others. False if it should stay closed. */
  boolean admit(int samples) {
    if (samples < FEWEST_SAMPLES || samples > mostSamples) {
      return false;
    }
    if (openSamples + samples > mostSamples) {
      closeChunks();
    }
    return true;
  }

  void hasOpenChunks(ChunkStore chunks) {
    withOpenChunks.add(chunks);
  }

  /** Samples were added to open chunks, or have left them if negative. */
  void grown(int samples) {
    openSamples += samples;
  }

  private void closeChunks() {
    withOpenChunks.forEach(ChunkStore::closeAll);
    withOpenChunks.clear();
  }

  @Override
  public void close() {
    closeChunks();
    joined.forEach(chunks -> chunks.backfill = null);
  }
}
