package io.vigil.it;

import java.time.Duration;
import java.util.function.Supplier;
import org.assertj.core.api.Assertions;

/**
 * Waits for what another process is about to do. What tells by itself (the end of a process, a
 * published message) is waited for directly; this is for what has to be asked, the one place where
 * a test looks again and again.
 */
public final class Await {
  /** Bounds a hang and nothing else, so it is far longer than a slow, busy machine needs. */
  public static final Duration PATIENCE = Duration.ofMinutes(2);

  public static final int PATIENCE_MS = (int) PATIENCE.toMillis();

  private static final int POLL_MS = 20;

  /** Asking costs both sides CPU, so a long wait asks less often. */
  private static final int LONGEST_POLL_MS = 150;

  private Await() {}

  /** A question whose failure only means "not yet". */
  @FunctionalInterface
  public interface Check {
    boolean holds() throws Exception;
  }

  /** Asks until it holds, or fails with what was waited for. */
  public static void until(String what, Duration limit, Check check) {
    until(() -> what, limit, check);
  }

  /** Asks until it holds, or fails with what was waited for, put into words only then. */
  public static void until(Supplier<String> what, Duration limit, Check check) {
    long startNanos = System.nanoTime();
    while (true) {
      Duration waited = Duration.ofNanos(System.nanoTime() - startNanos);
      Exception failure = null;
      try {
        if (check.holds()) {
          return;
        }
      } catch (Exception e) {
        failure = e;
      }
      if (waited.compareTo(limit) >= 0) {
        Assertions.fail("not within " + limit.toSeconds() + " s: " + what.get(), failure);
      }
      sleep(Math.clamp(waited.toMillis() / 10, POLL_MS, LONGEST_POLL_MS));
    }
  }

  public static void pause() {
    sleep(POLL_MS);
  }

  public static void sleep(long ms) {
    try {
      Thread.sleep(ms);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(e);
    }
  }
}
