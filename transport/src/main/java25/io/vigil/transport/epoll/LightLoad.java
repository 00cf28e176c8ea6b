package io.vigil.transport.epoll;

import java.util.function.LongSupplier;

/** Recognizes a loop that wakes for one rare request at a time, where io_uring only adds work. */
final class LightLoad {
  private static final int WINDOW_EVENTS = 1024;

  /** About 5,000 events per second. */
  private static final long MIN_WINDOW_NANOS = 200_000_000;

  private final LongSupplier monotonicNanos;
  private long startNanos;
  private int events;
  private int wakeups;
  private boolean light;

  LightLoad(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
    startNanos = monotonicNanos.getAsLong();
  }

  boolean isLight() {
    return light;
  }

  /**
   * Counts one wait that has found so many sockets ready. True if the load has just become light.
   */
  boolean becomesLight(int ready) {
    events += ready;
    wakeups += ready > 0 ? 1 : 0;
    if (events < WINDOW_EVENTS) {
      return false;
    }
    long nowNanos = monotonicNanos.getAsLong();
    boolean wasLight = light;
    light = nowNanos - startNanos >= MIN_WINDOW_NANOS && events < 2 * wakeups;
    startNanos = nowNanos;
    events = 0;
    wakeups = 0;
    return light && !wasLight;
  }
}
