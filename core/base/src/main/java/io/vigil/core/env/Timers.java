package io.vigil.core.env;

/** One-shot timers on the monotonic clock. */
public interface Timers {
  /**
   * Runs {@code action} in the core once {@code delayMs} milliseconds have passed; zero or less
   * means at the next turn of the loop, never from inside this call.
   */
  Timer schedule(long delayMs, Runnable action);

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
