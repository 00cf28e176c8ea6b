package io.vigil.it.consistency;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** Waits for a state of other processes, which can only be asked for. */
final class Poll {
  private static final Duration LIMIT = Duration.ofSeconds(90);
  private static final Duration INTERVAL = Duration.ofMillis(40);

  private Poll() {}

  /** Returns null or throws while the state has not been reached. */
  interface Attempt<T> {
    T get() throws IOException;
  }

  static <T> T value(String what, Attempt<T> attempt) throws IOException {
    return value(what, LIMIT, INTERVAL, attempt);
  }

  /** For long runs, which must be cheap and outlast a busy machine. */
  static <T> T patiently(String what, Attempt<T> attempt) throws IOException {
    return value(what, Duration.ofMinutes(5), Duration.ofMillis(300), attempt);
  }

  private static <T> T value(String what, Duration limit, Duration interval, Attempt<T> attempt)
      throws IOException {
    long startNanos = System.nanoTime();
    String reason = "";
    while (System.nanoTime() - startNanos < limit.toNanos()) {
      try {
        T result = attempt.get();
        if (result != null) {
          return result;
        }
      } catch (IOException e) {
        reason = ": " + e.getMessage();
      }
      LockSupport.parkNanos(interval.toNanos());
    }
    throw new IOException("Timed out waiting for " + what + reason);
  }

  static void until(String what, Attempt<Boolean> condition) throws IOException {
    value(what, () -> condition.get() ? Boolean.TRUE : null);
  }
}
