package io.vigil.core.command.data;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.env.Timers;
import io.vigil.core.session.Session;
import io.vigil.core.spec.CommandError;
import java.util.function.Supplier;

/**
 * Runs a costly read in slices, between which other commands run. The command is dispatched again
 * for each slice, so its guards apply throughout; if one holds it back, the job starts over.
 */
public final class SlicedReads {
  public static final CommandError TIMED_OUT = new CommandError("Timeout limit was reached");

  private static final CommandError TOO_COSTLY =
      new CommandError("ERR the query is too costly for a transaction or script; send it alone");

  /** About a millisecond. */
  public static final long SLICE_UNITS = 20_000;

  /** What a command may spend where it cannot let others run. */
  private static final long UNSLICED_UNITS = 50 * SLICE_UNITS;

  private static final long WAIT_MS = 2;

  private final Timers timers;
  private final MemoryBudget budget;

  /** The job whose command is being dispatched again. */
  private Slice resumed;

  /** A read that keeps its state between slices. The data may change between two steps. */
  public interface Job {
    /** Works until the slice is spent. Returns true once it has written the whole reply. */
    boolean step(DataInvocation call, Slice slice);

    /** Called once, however the job ends. */
    default void close() {}
  }

  /** Counts the work and the heap of one job. */
  public final class Slice {
    private Job job;
    private long startMs;
    private long timeoutMs;
    private long units;
    private long heldBytes;
    private CommandError awaited;

    private Slice() {}

    /** A unit is about 50 nanoseconds. */
    public void spend(long count) {
      units -= count;
    }

    public boolean isSpent() {
      return units <= 0;
    }

    /** Charges heap to the budget until the job ends, or gives some back. Throws without room. */
    public void hold(long bytes) {
      if (bytes > 0
          && heldBytes + bytes > MemoryBudget.SMALL_BYTES
          && bytes > budget.availableBytes()) {
        throw new CommandError(budget.refusal());
      }
      heldBytes += bytes;
      budget.charge(bytes);
    }

    public void releaseAll() {
      hold(-heldBytes);
    }

    /** Lets this slice go on for at least so many units. */
    public void extend(long count) {
      units = Math.max(units, count);
    }

    /** Counts from the start of the command; 0 is none. */
    public void timeout(long ms) {
      timeoutMs = ms;
    }

    /** The job waits for something else. A command that may not wait fails with {@code error}. */
    public void await(CommandError error) {
      awaited = error;
    }

    private void end() {
      releaseAll();
      job.close();
    }
  }

  SlicedReads(Timers timers, MemoryBudget budget) {
    this.timers = timers;
    this.budget = budget;
  }

  /** Runs a new job, or the next slice of this command's job. A timeout of 0 is none. */
  public void run(DataInvocation call, long timeoutMs, Supplier<Job> factory) {
    long nowMs = call.dispatcher().boundaryNanos() / 1_000_000;
    Slice slice = resumed;
    resumed = null;
    if (slice == null) {
      slice = new Slice();
      slice.job = factory.get();
      slice.startMs = nowMs;
      slice.timeoutMs = timeoutMs;
    }
    boolean continues = false;
    try {
      if (slice.timeoutMs > 0 && nowMs - slice.startMs > slice.timeoutMs) {
        throw TIMED_OUT;
      }
      slice.units = call.mayBlock() ? SLICE_UNITS : UNSLICED_UNITS;
      slice.awaited = null;
      if (!slice.job.step(call, slice)) {
        suspend(call, slice);
        continues = true;
      }
    } finally {
      if (!continues) {
        slice.end();
      }
    }
  }

  private void suspend(DataInvocation call, Slice slice) {
    if (!call.mayBlock()) {
      throw slice.awaited == null ? TOO_COSTLY : slice.awaited;
    }
    Session session = call.session();
    Runnable dispatch = session.input().suspend(call.arguments());
    Runnable next =
        () -> {
          resumed = slice;
          dispatch.run();
          if (resumed != null) {
            resumed = null;
            slice.end();
            session.slicedNanos = 0;
          }
        };
    if (slice.awaited == null) {
      timers.afterOutput(next);
    } else {
      timers.schedule(WAIT_MS, next);
    }
  }
}
