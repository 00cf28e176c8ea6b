package io.vigil.core.consensus;

/** The shortest of a link's recent round trips, which shows its distance rather than the load. */
final class LinkDelay {
  static final long UNKNOWN = Long.MAX_VALUE;

  private static final int SAMPLES = 8;

  private final long[] samplesMs = new long[SAMPLES];
  private long count;

  void record(long roundTripMs) {
    samplesMs[(int) (count++ % SAMPLES)] = roundTripMs;
  }

  long ms() {
    long shortestMs = UNKNOWN;
    for (long sampleMs : samplesMs) {
      shortestMs = Math.min(shortestMs, sampleMs);
    }
    return count < SAMPLES ? UNKNOWN : shortestMs;
  }
}
