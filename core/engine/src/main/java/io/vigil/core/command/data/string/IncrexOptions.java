package io.vigil.core.command.data.string;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.LongDouble;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.ExpiryWord;
import io.vigil.core.keyspace.Database;
import io.vigil.core.spec.CommandError;

/**
 * The words behind the key of INCREX, in any order, none of them twice. The increment says whether
 * the bounds are integers, so these are read when all words are known.
 */
final class IncrexOptions {
  static final CommandError BOUNDS_CROSSED =
      new CommandError("ERR LBOUND can't be greater than UBOUND");

  private static final NumberErrors INCREMENT = NumberErrors.of("Increment");
  private static final NumberErrors LBOUND = NumberErrors.of("LBOUND");
  private static final NumberErrors UBOUND = NumberErrors.of("UBOUND");

  private boolean hasIncrement;
  private long integerIncrement = 1;
  private LongDouble decimalIncrement;
  private boolean saturates;
  private int lowerIndex;
  private int upperIndex;
  private boolean onlyIfNone;

  /** Null for none. */
  private ExpiryWord expiry;

  private int timeIndex;
  private long deadlineMs;

  private IncrexOptions() {}

  /** What is said of a word that is no number of the kind asked for. */
  private record NumberErrors(CommandError notInteger, CommandError notFloat) {
    static NumberErrors of(String name) {
      return new NumberErrors(
          new CommandError("ERR " + name + " is not an integer or out of range"),
          new CommandError("ERR " + name + " is not a valid float"));
    }
  }

  static IncrexOptions of(DataInvocation call) {
    IncrexOptions options = new IncrexOptions();
    int i = 2;
    while (i < call.count()) {
      if (options.takesFlag(call, i)) {
        i++;
      } else if (i + 1 < call.count() && options.takesPair(call, i)) {
        i += 2;
      } else {
        throw CommandError.SYNTAX;
      }
    }
    return options;
  }

  private boolean takesFlag(DataInvocation call, int index) {
    if (call.is(index, "SATURATE") && !saturates) {
      saturates = true;
    } else if (call.is(index, "ENX") && !onlyIfNone && expiry != ExpiryWord.PERSIST) {
      onlyIfNone = true;
    } else {
      return !onlyIfNone && takesExpiry(call, index, false);
    }
    return true;
  }

  /** Takes the word at {@code index} together with the number behind it. */
  private boolean takesPair(DataInvocation call, int index) {
    if (call.is(index, "BYINT") && !hasIncrement) {
      integerIncrement = call.integer(index + 1, INCREMENT.notInteger);
      hasIncrement = true;
    } else if (call.is(index, "BYFLOAT") && !hasIncrement) {
      decimalIncrement = decimal(call, index + 1, INCREMENT);
      if (!decimalIncrement.isFinite()) {
        throw new CommandError("ERR BYFLOAT increment cannot be Infinity");
      }
      hasIncrement = true;
    } else if (call.is(index, "LBOUND") && lowerIndex == 0) {
      lowerIndex = index + 1;
    } else if (call.is(index, "UBOUND") && upperIndex == 0) {
      upperIndex = index + 1;
    } else {
      return takesExpiry(call, index, true);
    }
    return true;
  }

  /** Takes what is said of the deadline at {@code index}, with a time or without one. */
  private boolean takesExpiry(DataInvocation call, int index, boolean timed) {
    ExpiryWord found = ExpiryWord.of(call, index, ExpiryWord.PERSIST);
    if (found == null || found.isTimed() != timed || expiry != null) {
      return false;
    }
    expiry = found;
    timeIndex = index + 1;
    return true;
  }

  private static LongDouble decimal(DataInvocation call, int index, NumberErrors errors) {
    Arguments words = call.arguments();
    return CounterCommands.parse(
        words.array(index), words.offset(index), words.length(index), errors.notFloat);
  }

  long integerIncrement() {
    return integerIncrement;
  }

  /** What BYFLOAT says, or null when integers are counted. */
  LongDouble decimalIncrement() {
    return decimalIncrement;
  }

  /** True if a result out of bounds becomes the bound, false if nothing is to change then. */
  boolean saturates() {
    return saturates;
  }

  long lowerBound(DataInvocation call, long least) {
    return lowerIndex == 0 ? least : call.integer(lowerIndex, LBOUND.notInteger);
  }

  long upperBound(DataInvocation call, long greatest) {
    return upperIndex == 0 ? greatest : call.integer(upperIndex, UBOUND.notInteger);
  }

  LongDouble lowerBound(DataInvocation call, LongDouble least) {
    return lowerIndex == 0 ? least : decimal(call, lowerIndex, LBOUND);
  }

  LongDouble upperBound(DataInvocation call, LongDouble greatest) {
    return upperIndex == 0 ? greatest : decimal(call, upperIndex, UBOUND);
  }

  /** Reads the time, if there is one; an error when it is not valid. */
  void readDeadline(DataInvocation call) {
    if (expiry != null && expiry.isTimed()) {
      deadlineMs = SetOptions.deadlineMs(call, timeIndex, expiry);
    } else if (onlyIfNone) {
      throw new CommandError("ERR ENX flag requires an expiration");
    }
  }

  /**
   * What becomes of the deadline: Unix milliseconds, {@link Database#NO_DEADLINE} or {@link
   * Database#KEEP_DEADLINE}.
   */
  long deadlineMs(boolean hasDeadline) {
    if (expiry == ExpiryWord.PERSIST) {
      return Database.NO_DEADLINE;
    }
    return expiry == null || onlyIfNone && hasDeadline ? Database.KEEP_DEADLINE : deadlineMs;
  }
}
