package io.vigil.transport;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * The threads of an {@link OffloadPool}. A task goes to the thread that became idle last, so one
 * thread with warm caches does all fsyncs, and it takes the next without sleeping in between.
 *
 * <p>The first thread is there from the start, and all stay: where the system lets no more be
 * started, tasks wait for those there are.
 */
final class JobThreads {
  /** Lanes that wait for a slow disk must leave threads for the others, such as DNS lookups. */
  private static final int MAX_THREADS = 16;

  /** How long {@link #stop} waits for jobs that ignore an interrupt, such as a DNS lookup. */
  private static final long STOP_NANOS = TimeUnit.SECONDS.toNanos(2);

  /** Work for a thread. */
  interface Task {
    /** May block. */
    void run();

    /** Follows {@link #run}. The thread already counts as idle, so this must be short. */
    void afterRun();
  }

  private final Consumer<Throwable> onFailure;
  private final List<Worker> workers = new ArrayList<>();
  private final ArrayDeque<Worker> idle = new ArrayDeque<>();
  private final ArrayDeque<Task> waiting = new ArrayDeque<>();
  private volatile boolean stopped;

  /** {@code onFailure} is told of whatever a task throws. */
  JobThreads(Consumer<Throwable> onFailure) {
    this.onFailure = onFailure;
    idle.add(startWorker());
  }

  private Worker startWorker() {
    Worker worker = new Worker("vigil-offload-" + workers.size());
    worker.thread.start();
    workers.add(worker);
    return worker;
  }

  void execute(Task task) {
    Worker worker = assign(task);
    if (worker != null && worker.thread != Thread.currentThread()) {
      LockSupport.unpark(worker.thread);
    }
  }

  /** Returns null if the task has to wait. */
  private synchronized Worker assign(Task task) {
    Worker worker = idle.pollLast();
    if (worker == null && workers.size() < MAX_THREADS && !stopped) {
      try {
        worker = startWorker();
      } catch (OutOfMemoryError noThread) {
        // The task waits for one of the existing threads.
      }
    }
    if (worker == null) {
      waiting.add(task);
    } else {
      worker.next = task;
    }
    return worker;
  }

  private synchronized void finished(Worker worker) {
    worker.next = waiting.poll();
    if (worker.next == null) {
      idle.add(worker);
    }
  }

  /** Ends the threads. Waiting tasks are dropped, and running ones are interrupted. */
  void stop() {
    List<Worker> all;
    synchronized (this) {
      stopped = true;
      all = List.copyOf(workers);
    }
    all.forEach(worker -> worker.thread.interrupt());
    long endNanos = System.nanoTime() + STOP_NANOS;
    try {
      for (Worker worker : all) {
        TimeUnit.NANOSECONDS.timedJoin(worker.thread, endNanos - System.nanoTime());
      }
    } catch (InterruptedException ignored) {
      Thread.currentThread().interrupt();
    }
  }

  private final class Worker implements Runnable {
    final Thread thread;
    volatile Task next;

    Worker(String name) {
      thread = new Thread(this, name);
      thread.setDaemon(true);
      thread.setUncaughtExceptionHandler((unused, failure) -> onFailure.accept(failure));
    }

    @Override
    public void run() {
      while (!stopped) {
        // An interrupt that is not from stop() would close the next job's file, or end each park.
        if (Thread.interrupted()) {
          continue;
        }
        if (next == null) {
          LockSupport.park(this);
        } else {
          runNext();
        }
      }
    }

    private void runNext() {
      Task task = next;
      task.run();
      finished(this);
      task.afterRun();
    }
  }
}
