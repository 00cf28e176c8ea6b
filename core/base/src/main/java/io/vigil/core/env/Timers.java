package io.vigil.core.env;

/** One-shot timers on the monotonic clock. */
public interface Timers {
  /**
   * Runs {@code action} in the core once {@code delayMs} milliseconds have passed; zero or less
   * means at the next turn of the loop, never from inside this call.
   */
  Timer schedule(long delayMs, Runnable action);

  /**
   * Schedules the next run of a periodic task. Tasks with the same period may be run together, so
   * that an idle process wakes once for all of them. A run that joins the others comes early.
   */
  default Timer scheduleTick(long periodMs, Runnable action) {
    return schedule(periodMs, action);
  }

  /** Runs a step of background work without delay, but after the replies that are ready by then. */
  default void afterOutput(Runnable step) {
    schedule(0, step);
  }

  /** A timer that has been set. */
  interface Timer {
    /** Takes the timer back; no effect once it has fired. */
    void cancel();

    static void cancelIfSet(Timer timer) {
      if (timer != null) {
        timer.cancel();
      }
    }
  }
}
