package io.vigil.embed;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** How threads of the program wait for nodes. */
final class Waiting {
  private static final long POLL_MS = 20;
  static final Duration LONGEST_ANSWER = Duration.ofSeconds(30);

  private Waiting() {}

  /** What a node answers to a question. */
  static <T> T answer(CompletableFuture<T> answer) {
    try {
      return get(answer, LONGEST_ANSWER);
    } catch (TimeoutException e) {
      throw new VigilException(
          "a node did not respond within " + LONGEST_ANSWER.toSeconds() + " s", e);
    }
  }

  /** Waits for all of them, which are {@code what} the message names if time runs out. */
  static void all(List<CompletableFuture<Void>> awaited, Deadline deadline, String what) {
    if (!allWithin(awaited, deadline.left())) {
      throw new VigilException("timed out waiting for " + what);
    }
  }

  /** Waits for all of them; false when that has taken too long. */
  static boolean allWithin(List<CompletableFuture<Void>> awaited, Duration atMost) {
    try {
      get(CompletableFuture.allOf(awaited.toArray(CompletableFuture[]::new)), atMost);
      return true;
    } catch (TimeoutException ignored) {
      return false;
    } finally {
      awaited.forEach(each -> each.cancel(false)); // Nobody looks for them any more.
    }
  }

  /** Sleeps without allocating; an interrupt or an unpark ends it early. */
  static void pause(long ms) {
    LockSupport.parkNanos(ms * 1_000_000);
  }

  /** Waits briefly before another attempt; false if the time is up or the thread is interrupted. */
  static boolean mayRetry(Deadline deadline) {
    pause(Math.min(POLL_MS, deadline.left().toMillis()));
    return !deadline.left().isZero() && !Thread.currentThread().isInterrupted();
  }

  private static <T> T get(CompletableFuture<T> awaited, Duration atMost) throws TimeoutException {
    try {
      return awaited.get(TimeUnit.NANOSECONDS.convert(atMost), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new VigilException("interrupted while waiting for a node", e);
    } catch (ExecutionException e) {
      throw new VigilException(e.getCause().getMessage(), e.getCause());
    }
  }

  /** The end of the time that one call may take, whatever it waits for. */
  static final class Deadline {
    private final long endNanos;

    Deadline(Duration atMost) {
      endNanos = System.nanoTime() + TimeUnit.NANOSECONDS.convert(atMost);
    }

    Duration left() {
      return Duration.ofNanos(Math.max(0, endNanos - System.nanoTime()));
    }
  }
}
