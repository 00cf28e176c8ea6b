package io.vigil.backup.capture;

import io.vigil.admin.client.Pause;
import io.vigil.admin.discovery.Monitor;
import io.vigil.admin.discovery.Primary;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;

/** Polls the nodes on a thread of its own, so that a slow disk or compression delays no poll. */
final class Poller implements AutoCloseable {
  /** {@code isLast} if it began after the request to stop. */
  record Round(List<Primary> primaries, String failures, boolean isLast) {}

  private final Run run;
  private final CompletableFuture<Void> ended;
  private volatile boolean closed;
  private Round latest;

  Poller(Run run, Monitor monitor, BooleanSupplier stopping) {
    this.run = run;
    ended = run.start("poll", () -> poll(monitor, stopping));
  }

  private void poll(Monitor monitor, BooleanSupplier stopping) throws IOException {
    for (boolean last = false; !last && !closed; ) {
      last = stopping.getAsBoolean();
      long dueMs = run.nowMs() + Archiver.TICK_MS;
      List<Primary> primaries = monitor.poll();
      run.polled(primaries, run.nowMs() + 1);
      publish(new Round(primaries, monitor.failures(), last));
      Pause.forMs(last ? 0 : Math.min(Archiver.TICK_MS, dueMs - run.nowMs()));
    }
  }

  private synchronized void publish(Round round) {
    latest = round;
    notifyAll();
  }

  /** Waits for a new round, and returns the latest. */
  synchronized Round take() throws IOException {
    while (latest == null) {
      run.requireNoFailure();
      try {
        wait(Archiver.TICK_MS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new InterruptedIOException("interrupted");
      }
    }
    Round round = latest;
    latest = null;
    return round;
  }

  @Override
  public void close() {
    closed = true;
    ended.join();
  }
}
