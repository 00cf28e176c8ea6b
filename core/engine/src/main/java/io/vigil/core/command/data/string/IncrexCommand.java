package io.vigil.core.command.data.string;

import static io.vigil.core.command.data.Words.ascii;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.expiration;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.LongDouble;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/**
 * INCREX: counts within bounds and sets the deadline in one step, as rate limiters need it.
 * Replicas are told of SET and DEL, which every version knows.
 */
public final class IncrexCommand {
  private static final byte[] SET = ascii("SET");
  private static final byte[] PXAT = ascii("PXAT");
  private static final byte[] KEEPTTL = ascii("KEEPTTL");

  private IncrexCommand() {}

  /** All declarations of this file. */
  public static List<CommandSpec> all() {
    return List.of(INCREX);
  }

  static final CommandSpec INCREX =
      command("increx")
          .group(CommandGroup.STRING)
          .since("8.8.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .categories(AclCategory.STRING)
          .keys(key(1).rw().access().update())
          .arguments(
              keyArg("key"),
              oneOf(
                      "increment",
                      arg("float", Type.DOUBLE).token("BYFLOAT"),
                      arg("integer", Type.INTEGER).token("BYINT"))
                  .optional(),
              flag("saturate", "SATURATE").optional(),
              arg("lowerbound", Type.STRING).token("LBOUND").optional(),
              arg("upperbound", Type.STRING).token("UBOUND").optional(),
              expiration(flag("persist", "PERSIST")),
              flag("enx", "ENX").optional())
          .summary("Increments a number, with optional bounds and TTL.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> increment(call));

  static void increment(DataInvocation call) {
    IncrexOptions options = IncrexOptions.of(call);
    if (options.decimalIncrement() == null) {
      addInteger(call, options);
    } else {
      addDecimal(call, options);
    }
  }

  private static void addInteger(DataInvocation call, IncrexOptions options) {
    long lower = options.lowerBound(call, Long.MIN_VALUE);
    long upper = options.upperBound(call, Long.MAX_VALUE);
    if (lower > upper) {
      throw IncrexOptions.BOUNDS_CROSSED;
    }
    options.readDeadline(call);
    long record = call.database().lookupWrite(call.arguments(), 1);
    long old = record == 0 ? 0 : call.integerValue(record);
    long increment = options.integerIncrement();
    long sum = old + increment;
    boolean overflows = ((old ^ sum) & (increment ^ sum)) < 0;
    if (overflows) {
      sum = increment < 0 ? Long.MIN_VALUE : Long.MAX_VALUE;
    }
    long result = Arithmetic.clamp(sum, lower, upper);
    if ((overflows || result != sum) && !options.saturates()) {
      answer(call, old, 0);
      return;
    }
    long applied = result - old;
    if (((result ^ old) & (result ^ applied)) < 0) {
      throw new CommandError("ERR applied increment would overflow");
    }
    store(call, options, record, Numbers.longBytes(result));
    answer(call, result, applied);
  }

  private static void answer(DataInvocation call, long value, long applied) {
    call.reply().array(2);
    call.reply().integer(value);
    call.reply().integer(applied);
  }

  private static void addDecimal(DataInvocation call, IncrexOptions options) {
    LongDouble lower = options.lowerBound(call, LongDouble.MAX_VALUE.negated());
    LongDouble upper = options.upperBound(call, LongDouble.MAX_VALUE);
    if (lower.isAbove(upper)) {
      throw IncrexOptions.BOUNDS_CROSSED;
    }
    options.readDeadline(call);
    long record = call.database().lookupWrite(call.arguments(), 1);
    LongDouble old = CounterCommands.decimalValue(call, record);
    if (!old.isFinite()) {
      throw new CommandError("ERR value cannot be Infinity");
    }
    LongDouble sum = old.plus(options.decimalIncrement());
    LongDouble result = sum.isAbove(upper) ? upper : lower.isAbove(sum) ? lower : sum;
    if ((!sum.isFinite() || result != sum) && !options.saturates()) {
      answer(call, old.toString(), "0");
      return;
    }
    LongDouble applied = result.plus(old.negated());
    if (!applied.isFinite()) {
      throw new CommandError("ERR applied increment would be Infinity");
    }
    String text = result.toString();
    store(call, options, record, ascii(text));
    answer(call, text, applied.toString());
  }

  private static void answer(DataInvocation call, String value, String applied) {
    call.reply().array(2);
    call.reply().doubleText(value);
    call.reply().doubleText(applied);
  }

  /** Puts the result in the place of {@code record}, 0 for none, unless its deadline has passed. */
  private static void store(
      DataInvocation call, IncrexOptions options, long record, byte[] result) {
    boolean hadDeadline = record != 0 && call.database().deadlineMs(record) != Database.NO_DEADLINE;
    long deadlineMs = options.deadlineMs(hadDeadline);
    if (deadlineMs >= 0 && call.isPassed(deadlineMs)) {
      StringCommands.expireAtOnce(call);
      return;
    }
    set(call, result, options.decimalIncrement() != null, deadlineMs);
    byte[] key = call.arguments().copy(1);
    if (deadlineMs == Database.KEEP_DEADLINE) {
      call.rewrite(SET, key, result, KEEPTTL);
    } else if (deadlineMs == Database.NO_DEADLINE) {
      call.rewrite(SET, key, result);
      if (hadDeadline) {
        call.event(NotifyClass.GENERIC, "persist", 1);
      }
    } else {
      call.rewrite(SET, key, result, PXAT, Numbers.longBytes(deadlineMs));
      call.event(NotifyClass.GENERIC, "expire", 1);
    }
  }

  private static void set(DataInvocation call, byte[] result, boolean decimal, long deadlineMs) {
    Arguments words = call.arguments();
    byte[] key = words.array(1);
    int offset = words.offset(1);
    int length = words.length(1);
    if (decimal) {
      call.strings().setText(key, offset, length, result, 0, result.length, deadlineMs);
    } else {
      call.strings().set(key, offset, length, result, 0, result.length, deadlineMs);
    }
    call.changed(1, NotifyClass.STRING, decimal ? "incrbyfloat" : "incrby", 1);
  }
}
