package io.vigil.transport;

import io.vigil.core.base.Arithmetic;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Runs the steps of TLS handshakes. It is separate from {@link OffloadPool} so that fsyncs and DNS
 * lookups never queue behind a reconnect storm, and uses at most half of the cores so that the
 * event loops keep theirs. Threads start on demand.
 */
final class HandshakePool {
  private static final int MAX_THREADS = 8;
  private static final long STOP_TIMEOUT_MS = 2000;

  private record Step(Runnable work, BooleanSupplier isCancelled) {}

  private final ArrayDeque<Step> urgent = new ArrayDeque<>();
  private final ArrayDeque<Step> ordinary = new ArrayDeque<>();
  private final List<Thread> threads = new ArrayList<>();
  private final int threadLimit;
  private final Consumer<Throwable> onFailure;
  private int idleThreads;
  private boolean tookOldest;
  private boolean stopped;

  HandshakePool(Consumer<Throwable> onFailure) {
    this(
        Arithmetic.clamp(Runtime.getRuntime().availableProcessors() / 2, 1, MAX_THREADS),
        onFailure);
  }

  HandshakePool(int threadLimit, Consumer<Throwable> onFailure) {
    this.threadLimit = threadLimit;
    this.onFailure = onFailure;
  }

  /**
   * Queues a step. Urgent ones go first: those of outgoing links, and those of handshakes already
   * in progress, which hold memory until they finish. A cancelled step is dropped.
   */
  synchronized void submit(Runnable step, boolean isUrgent, BooleanSupplier isCancelled) {
    if (idleThreads <= urgent.size() + ordinary.size() && threads.size() < threadLimit) {
      startThread();
    }
    if (threads.isEmpty()) {
      step.run();
      return;
    }
    (isUrgent ? urgent : ordinary).add(new Step(step, isCancelled));
    notify();
  }

  private void startThread() {
    Thread thread = new Thread(this::serve, "vigil-tls-" + threads.size());
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((unused, failure) -> onFailure.accept(failure));
    try {
      thread.start();
      threads.add(thread);
    } catch (OutOfMemoryError ignored) {
      // The system allows no more threads: the existing ones or the caller do the work.
    }
  }

  private void serve() {
    try {
      for (Step step = take(); step != null; step = take()) {
        if (!step.isCancelled().getAsBoolean()) {
          step.work().run();
        }
      }
    } catch (InterruptedException e) {
      onFailure.accept(e);
    }
  }

  private synchronized Step take() throws InterruptedException {
    idleThreads++;
    while (!stopped && urgent.isEmpty() && ordinary.isEmpty()) {
      wait();
    }
    idleThreads--;
    if (stopped) {
      return null;
    }
    return urgent.isEmpty() ? takeOrdinary() : urgent.remove();
  }

  /**
   * Alternates between the oldest and the newest. In arrival order, a wait longer than the peers'
   * timeout would serve only those that have left, and their retries would keep the queue full.
   */
  private Step takeOrdinary() {
    if (ordinary.getFirst().isCancelled().getAsBoolean()) {
      return ordinary.removeFirst();
    }
    tookOldest = !tookOldest;
    return tookOldest ? ordinary.removeFirst() : ordinary.removeLast();
  }

  /** Drops queued steps and waits for running ones. Called after the loops have ended. */
  void stop() {
    synchronized (this) {
      stopped = true;
      notifyAll();
    }
    try {
      for (Thread thread : threads) {
        thread.join(STOP_TIMEOUT_MS);
      }
    } catch (InterruptedException ignored) {
      Thread.currentThread().interrupt();
    }
  }
}
