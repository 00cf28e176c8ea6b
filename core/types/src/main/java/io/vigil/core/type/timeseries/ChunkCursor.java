package io.vigil.core.type.timeseries;

/** Reads the samples of one chunk, oldest first. Values are the bits of doubles. */
abstract class ChunkCursor {
  long timestamp;
  long value;

  abstract boolean next();

  /** A cursor that continues from the same sample. */
  abstract ChunkCursor copy();
}
