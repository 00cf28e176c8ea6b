package io.vigil.core.command.data;

import io.vigil.core.spec.CommandError;

/**
 * Bounds the work of a command whose cost is a product, such as items times the depth of a sketch.
 * A step is about one visited counter, bucket or sample, so the verdict does not depend on the
 * machine. A command that a primary or the AOF has already accepted has no limit.
 */
public final class WorkLimit {
  public static final CommandError EXCEEDED =
      new CommandError("ERR command exceeds the cost limit; split it into smaller ones");

  private static final long BASE_STEPS = 10_000_000;
  private static final long STEPS_PER_ARGUMENT = 256;

  private final boolean enforced;
  private long steps;

  public WorkLimit(DataInvocation call) {
    enforced = !call.origin().mustObey();
    steps = BASE_STEPS + STEPS_PER_ARGUMENT * call.count() + call.arguments().totalBytes();
  }

  /** Allows more steps, in proportion to a value that the command may have to read in full. */
  public void allow(long more) {
    steps += more;
  }

  public boolean covers(long count) {
    return !enforced || count <= steps;
  }

  /** Counts work that has been done, or that cannot be interrupted. */
  public void count(long count) {
    steps -= enforced ? count : 0;
  }

  /** Counts work, and refuses the command if that exceeds the limit. */
  public void spend(long count) {
    if (!covers(count)) {
      throw EXCEEDED;
    }
    count(count);
  }

  public boolean isExceeded() {
    return steps < 0;
  }
}
