package io.vigil.transport;

import io.vigil.core.env.Offload;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A few daemon threads for work outside the core. A lane is a queue of which at most one job is
 * with the pool; the next is handed over when that one has ended, so jobs of a lane keep their
 * order whatever thread runs them. Lanes live in the core; only {@link Callable#call} runs
 * elsewhere.
 *
 * <p>The first thread is there from the start, and all stay: where the system lets no more be
 * started, work waits for those there are.
 */
final class OffloadPool implements Offload {
  private static final int THREADS = 4;

  /** Lanes that wait for a slow disk must leave threads for the others, such as DNS lookups. */
  private static final int MAX_THREADS = 16;

  /** For so long the end waits for jobs that do not heed it, such as a name being looked up. */
  private static final int END_SECONDS = 2;

  private final EventLoop loop;
  private final ThreadPoolExecutor threads;
  private final Map<String, Lane> lanes = new HashMap<>();
  private final Consumer<Throwable> onFailure;
  private int threadNumber;

  /** {@code onFailure} is told of what is no exception of a job: a bug, or no memory. */
  OffloadPool(EventLoop loop, Consumer<Throwable> onFailure) {
    this.loop = loop;
    this.onFailure = onFailure;
    threads =
        new ThreadPoolExecutor(
            THREADS,
            MAX_THREADS,
            0,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(),
            this::newThread);
    threads.prestartCoreThread();
  }

  private Thread newThread(Runnable body) {
    Thread thread = new Thread(body, "vigil-offload-" + threadNumber++);
    thread.setDaemon(true);
    thread.setUncaughtExceptionHandler((unused, failure) -> onFailure.accept(failure));
    return thread;
  }

  /** Waiting jobs of one name; the head is the one that runs. */
  private static final class Lane {
    final ArrayDeque<Job<?>> jobs = new ArrayDeque<>();
  }

  /** Run once, by a thread of the pool or by a core that awaits it. */
  private static final class Job<T> {
    private final Callable<T> work;
    private final Completion<T> completion;
    private boolean hasRun;
    private T result;
    private Exception failure;

    Job(Callable<T> work, Completion<T> completion) {
      this.work = work;
      this.completion = completion;
    }

    synchronized void run() {
      if (!hasRun) {
        try {
          result = work.call();
        } catch (Exception e) {
          failure = e; // The completion decides what it means.
        }
        hasRun = true;
      }
    }

    void complete() {
      completion.done(result, failure);
    }
  }

  @Override
  public <T> void submit(String lane, Callable<T> job, Completion<T> completion) {
    Lane queue = lanes.get(lane);
    if (queue == null) {
      queue = new Lane();
      lanes.put(lane, queue);
    }
    queue.jobs.add(new Job<>(job, completion));
    if (queue.jobs.size() == 1) {
      runHead(lane, queue);
    }
  }

  private void runHead(String name, Lane lane) {
    Job<?> job = lane.jobs.element();
    Runnable task =
        () -> {
          job.run();
          loop.execute(() -> complete(name, lane, job));
        };
    try {
      if (lanes.size() > threads.getCorePoolSize()) {
        threads.setCorePoolSize(Math.min(lanes.size(), MAX_THREADS));
      }
      threads.execute(task);
    } catch (OutOfMemoryError ignored) { // of threads, the JDK means
      threads.getQueue().add(task);
    }
  }

  @Override
  public void await(String name) {
    for (Lane lane = lanes.get(name); lane != null; lane = lanes.get(name)) {
      Job<?> job = lane.jobs.element();
      job.run();
      complete(name, lane, job);
    }
  }

  private void complete(String name, Lane lane, Job<?> job) {
    if (lane.jobs.peek() != job) {
      return; // It was awaited.
    }
    lane.jobs.remove();
    if (lane.jobs.isEmpty()) {
      lanes.remove(name, lane);
    } else {
      runHead(name, lane);
    }
    job.complete();
  }

  /** Ends the threads. What waits is dropped, and what runs is interrupted. */
  void stop() {
    threads.shutdownNow();
    try {
      threads.awaitTermination(END_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException ignored) {
      Thread.currentThread().interrupt();
    }
  }
}
