package io.vigil.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The thread that runs a process's core. An event normally takes no time and is an iteration of its
 * own. While the thread is blocked, by an fsync or for want of a CPU, output waits and events queue
 * up. They then run as one iteration, which shares one group commit, as in production.
 */
final class SimEventLoop {
  private final Scheduler scheduler;
  private final BooleanSupplier alive;
  private final List<Runnable> events = new ArrayList<>();
  private final List<Runnable> writes = new ArrayList<>();
  private Runnable beforeOutput = () -> {};
  private LongSupplier lagNanos = () -> 0;
  private long blockedUntilNanos;
  private boolean blocked;
  private boolean iterating;

  SimEventLoop(Scheduler scheduler, BooleanSupplier alive) {
    this.scheduler = scheduler;
    this.alive = alive;
  }

  void beforeOutput(Runnable action) {
    beforeOutput = action;
  }

  /** Each iteration takes as long as {@code nanos} says. */
  void lag(LongSupplier nanos) {
    lagNanos = nanos;
  }

  /** True if an event that happens now has to wait. */
  boolean isBlocked() {
    return blocked && !iterating;
  }

  /** The time as the thread sees it: code that follows a blocking call runs at its end. */
  long nowNanos() {
    return Math.max(scheduler.nowNanos(), blockedUntilNanos);
  }

  void block(long nanos) {
    if (nanos > 0) {
      blockedUntilNanos = nowNanos() + nanos;
      if (!blocked) {
        blocked = true;
        scheduler.after(nanos, this::wake);
      }
    }
  }

  void run(Runnable event) {
    if (iterating) {
      runIfAlive(event);
    } else if (blocked) {
      events.add(event);
    } else {
      iterate(List.of(event));
    }
  }

  /** Writes to a socket once the current iteration has ended. */
  void write(Runnable write) {
    if (blocked) {
      writes.add(write);
    } else {
      write.run();
    }
  }

  private void iterate(List<Runnable> batch) {
    iterating = true;
    try {
      batch.forEach(this::runIfAlive);
      runIfAlive(beforeOutput);
    } finally {
      iterating = false;
    }
    block(lagNanos.getAsLong());
  }

  private void runIfAlive(Runnable action) {
    if (alive.getAsBoolean()) {
      action.run();
    }
  }

  private void wake() {
    if (scheduler.nowNanos() < blockedUntilNanos) {
      scheduler.after(blockedUntilNanos - scheduler.nowNanos(), this::wake);
      return;
    }
    drain(writes).forEach(this::runIfAlive);
    blocked = false;
    if (!events.isEmpty()) {
      iterate(drain(events));
    }
  }

  private static List<Runnable> drain(List<Runnable> queue) {
    List<Runnable> taken = List.copyOf(queue);
    queue.clear();
    return taken;
  }
}
