package io.vigil.core.type.hash;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Ascii;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;

/**
 * What commands on single fields say of them: {@code FIELDS numfields field [field ...]}.
 *
 * @param first index of the first field
 * @param count how many there are, at least 1
 * @param step how many words each takes: 2 with its value
 */
record FieldArguments(int first, int count, int step) {
  /** What a command makes of options that may come in any order, FIELDS being one of them. */
  interface Options {
    /** The fields behind the word FIELDS at {@code index}. */
    FieldArguments fields(int index);

    /** Takes another option; returns the index behind it, or {@code index} where none stands. */
    int other(int index);
  }

  /** The latest deadline a field may have, in milliseconds since 1970: that of Redis. */
  private static final long LATEST_MS = (1L << 46) - 1;

  private static final CommandError MISSING =
      new CommandError("ERR Mandatory argument FIELDS is missing or not at the right position");
  private static final CommandError NOT_POSITIVE =
      new CommandError("ERR Number of fields must be a positive integer");
  private static final CommandError MISMATCH =
      new CommandError("ERR The `numfields` parameter must match the number of arguments");
  private static final CommandError NEGATIVE_TIME =
      new CommandError("ERR invalid expire time, must be >= 0");

  /** How it is declared. */
  static ArgumentSpec declared() {
    return block("fields", arg("numfields", Type.INTEGER), arg("field", Type.STRING).multiple())
        .token("FIELDS");
  }

  /** Reads them where nothing else stands behind the key. */
  static FieldArguments of(DataInvocation call) {
    if (!call.is(2, "FIELDS")) {
      throw MISSING;
    }
    long count = number(call, 3);
    if (count < 1) {
      throw NOT_POSITIVE;
    }
    if (count != call.count() - 4) {
      throw MISMATCH;
    }
    return new FieldArguments(4, (int) count, 1);
  }

  /** Reads them where they stand among other options, which begin at {@code index}. */
  static FieldArguments among(DataInvocation call, int index, Options options) {
    FieldArguments fields = null;
    int i = index;
    while (i < call.count()) {
      if (call.is(i, "FIELDS")) {
        if (fields != null) {
          throw new CommandError("ERR FIELDS keyword specified multiple times");
        }
        fields = options.fields(i);
        i = fields.end();
        continue;
      }
      int next = options.other(i);
      if (next == i) {
        throw new CommandError("ERR unknown argument: " + Ascii.untilNul(call.text(i)));
      }
      i = next;
    }
    if (fields == null) {
      throw new CommandError("ERR missing FIELDS argument");
    }
    return fields;
  }

  /**
   * Reads as many as the word at {@code index} says; other options may follow.
   *
   * @param notPositive what is said of a number that is none, below 1 or too large
   */
  static FieldArguments counted(DataInvocation call, int index, int step, String notPositive) {
    long count = number(call, index);
    if (count < 1 || count > Integer.MAX_VALUE) {
      throw new CommandError(notPositive);
    }
    if (count * step > call.count() - index - 1) {
      throw new CommandError("ERR wrong number of arguments");
    }
    return new FieldArguments(index + 1, (int) count, step);
  }

  /** The word at {@code index} as a number, 0 where it is none. */
  private static long number(DataInvocation call, int index) {
    Arguments words = call.arguments();
    byte[] array = words.array(index);
    int offset = words.offset(index);
    int length = words.length(index);
    return Numbers.isLong(array, offset, length) ? Numbers.parseLong(array, offset, length, 0) : 0;
  }

  /** The index behind the last of them. */
  int end() {
    return first + count * step;
  }

  /**
   * The deadline that the word at {@code index} means, in milliseconds since 1970.
   *
   * @param unitMs 1 or 1000
   * @param absolute false for a time from now on
   */
  static long deadlineMs(DataInvocation call, int index, long unitMs, boolean absolute) {
    long value = call.integer(index);
    if (value < 0) {
      throw NEGATIVE_TIME;
    }
    long baseMs = absolute ? 0 : call.nowMs();
    if (value > LATEST_MS / unitMs || value * unitMs > LATEST_MS - baseMs) {
      throw new CommandError("ERR invalid expire time in '" + call.spec().name() + "' command");
    }
    return Math.max(1, value * unitMs + baseMs); // A hash stores 0 for no TTL.
  }
}
