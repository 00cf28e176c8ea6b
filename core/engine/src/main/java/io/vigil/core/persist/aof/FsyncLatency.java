package io.vigil.core.persist.aof;

import io.vigil.core.env.Clock;
import java.util.Arrays;

/**
 * How long the AOF's fsyncs take. One in the background counts until the event loop has seen it
 * end, so a single sample may include a stall of the loop.
 */
public final class FsyncLatency {
  private static final int SAMPLES = 5;

  private final Clock clock;
  private final long[] samplesMs = new long[SAMPLES];
  private int newest;
  private long endedMs;
  private boolean running;
  private long startedMs;

  FsyncLatency(Clock clock) {
    this.clock = clock;
    this.endedMs = clock.monotonicMs();
  }

  void backgroundStarted() {
    running = true;
    startedMs = clock.monotonicMs();
  }

  void backgroundEnded() {
    record(runningMs());
    running = false;
  }

  void record(long tookMs) {
    newest = (newest + 1) % SAMPLES;
    samplesMs[newest] = tookMs;
    endedMs = clock.monotonicMs();
  }

  /** The duration of the last fsync that has ended; 0 before the first. */
  public long lastMs() {
    return samplesMs[newest];
  }

  /** The median of the last five, which ignores two outliers. */
  public long typicalMs() {
    long[] sorted = samplesMs.clone();
    Arrays.sort(sorted);
    return sorted[SAMPLES / 2];
  }

  /** The age of the fsync in progress; 0 if there is none. */
  public long runningMs() {
    return running ? clock.monotonicMs() - startedMs : 0;
  }

  /** The time since the last fsync ended, which is the age of the samples; 0 while one runs. */
  public long idleMs() {
    return running ? 0 : clock.monotonicMs() - endedMs;
  }
}
