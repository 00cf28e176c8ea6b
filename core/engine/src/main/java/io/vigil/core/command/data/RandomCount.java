package io.vigil.core.command.data;

import io.vigil.core.spec.CommandError;

/**
 * How many elements SRANDMEMBER, HRANDFIELD and ZRANDMEMBER are asked for, at argument 2.
 *
 * @param count negative for as many with repeats; never the least long
 * @param withSecond true when the values, or scores, are wanted too
 */
public record RandomCount(long count, boolean withSecond) {
  /** Where so many times the elements asked for are more than there are, all are walked over. */
  private static final long WALK_FACTOR = 3;

  private static final long MOST_WITH_SECOND = Long.MAX_VALUE / 2;

  /** The count alone, or an error. */
  public static RandomCount of(DataInvocation call) {
    long count = call.integer(2);
    if (count == Long.MIN_VALUE) {
      throw new CommandError(
          "ERR value is out of range, value must between -9223372036854775807"
              + " and 9223372036854775807");
    }
    return new RandomCount(count, false);
  }

  /** The count, and perhaps {@code option} behind it, or an error. */
  public static RandomCount of(DataInvocation call, String option) {
    long count = of(call).count;
    boolean withSecond = call.count() == 4 && call.is(3, option);
    if (call.count() > 3 && !withSecond) {
      throw CommandError.SYNTAX;
    }
    if (withSecond && (count < -MOST_WITH_SECOND || count > MOST_WITH_SECOND)) {
      throw new CommandError("ERR value is out of range");
    }
    return new RandomCount(count, withSecond);
  }

  /** True when to choose on a walk over all is cheaper than to draw until all differ. */
  public static boolean isShare(long wanted, long size) {
    return wanted > size / WALK_FACTOR;
  }
}
