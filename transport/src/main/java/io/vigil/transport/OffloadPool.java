package io.vigil.transport;

import io.vigil.core.env.Offload;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.Consumer;

/**
 * Work outside the core. A lane is a queue of which at most one job is with the threads; the next
 * is handed over when that one has ended, so jobs of a lane keep their order whatever thread runs
 * them. Lanes live in the core; only {@link Callable#call} runs elsewhere.
 */
final class OffloadPool implements Offload {
  private final EventLoop loop;
  private final JobThreads threads;

  /** The jobs of each lane that has any; the first is the one that runs. */
  private final Map<String, ArrayDeque<Job<?>>> lanes = new HashMap<>();

  /** {@code onFailure} is told of what is no exception of a job: a bug, or no memory. */
  OffloadPool(EventLoop loop, Consumer<Throwable> onFailure) {
    this.loop = loop;
    this.threads = new JobThreads(onFailure);
  }

  /** Run once, by a thread of the pool or by a core that awaits it. */
  private final class Job<T> implements JobThreads.Task {
    private final String lane;
    private final Callable<T> work;
    private final Completion<T> completion;
    private boolean hasRun;
    private T result;
    private Exception failure;

    Job(String lane, Callable<T> work, Completion<T> completion) {
      this.lane = lane;
      this.work = work;
      this.completion = completion;
    }

    @Override
    public synchronized void run() {
      if (!hasRun) {
        try {
          result = work.call();
        } catch (Exception e) {
          failure = e; // The completion decides what it means.
        }
        hasRun = true;
      }
    }

    @Override
    public void afterRun() {
      loop.complete(this::complete);
    }

    void complete() {
      ArrayDeque<Job<?>> jobs = lanes.get(lane);
      if (jobs == null || jobs.peek() != this) {
        return; // It was awaited.
      }
      jobs.remove();
      if (jobs.isEmpty()) {
        lanes.remove(lane);
      } else {
        threads.execute(jobs.element());
      }
      completion.done(result, failure);
    }
  }

  @Override
  public <T> void submit(String lane, Callable<T> job, Completion<T> completion) {
    ArrayDeque<Job<?>> jobs = lanes.get(lane);
    if (jobs == null) {
      jobs = new ArrayDeque<>(1);
      lanes.put(lane, jobs);
    }
    jobs.add(new Job<>(lane, job, completion));
    if (jobs.size() == 1) {
      threads.execute(jobs.element());
    }
  }

  @Override
  public void await(String lane) {
    while (lanes.containsKey(lane)) {
      Job<?> job = lanes.get(lane).element();
      job.run();
      job.complete();
    }
  }

  /** Ends the threads. What waits is dropped, and what runs is interrupted. */
  void stop() {
    threads.stop();
  }
}
