package io.vigil.sim;

import io.vigil.core.base.Rng;

/**
 * Runs a workload's steps: slowly in general, which keeps a seed cheap, and fast around faults and
 * elections.
 */
final class Pace {
  private static final long BURST_GAP_MICROS = 500;

  private final Scheduler scheduler;
  private final Rng rng;
  private final long idleGapMicros;
  private final Runnable step;
  private Scheduler.Event next;
  private long gapMicros;

  Pace(Scheduler scheduler, Rng rng, long idleGapMs, Runnable step) {
    this.scheduler = scheduler;
    this.rng = rng;
    this.idleGapMicros = idleGapMs * 1_000;
    this.step = step;
  }

  /** Steps in quick succession, then slows down again. */
  void burst() {
    stop();
    gapMicros = BURST_GAP_MICROS;
    next = scheduler.after(0, this::tick);
  }

  void stop() {
    if (next != null) {
      next.cancel();
    }
    next = null;
  }

  boolean isRunning() {
    return next != null;
  }

  private void tick() {
    step.run();
    gapMicros = Math.min(idleGapMicros, gapMicros + gapMicros / 6);
    next = scheduler.after(rng.nextLong(2_000 * gapMicros), this::tick);
  }
}
