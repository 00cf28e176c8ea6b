package io.vigil.core.type.zset;

import static io.vigil.core.command.data.Words.ascii;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;

/** Commands that take members off the ends of sorted sets. */
final class ZsetPopCommands {
  private ZsetPopCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(ZPOPMIN, ZPOPMAX, ZMPOP, BZPOPMIN, BZPOPMAX, BZMPOP);
  }

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.SORTED_SET).categories(AclCategory.SORTEDSET);
  }

  static final CommandSpec ZPOPMIN =
      declare("zpopmin")
          .since("5.0.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().access().delete())
          .arguments(keyArg("key"), arg("count", Type.INTEGER).optional())
          .summary("Removes and returns the members with the lowest scores.")
          .complexity("O(log N) per member popped, from a sorted set of N")
          .handler((DataInvocation call) -> pop(call, false));

  static final CommandSpec ZPOPMAX =
      declare("zpopmax")
          .since("5.0.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().access().delete())
          .arguments(keyArg("key"), arg("count", Type.INTEGER).optional())
          .summary("Removes and returns the members with the highest scores.")
          .complexity("O(log N) per member popped, from a sorted set of N")
          .handler((DataInvocation call) -> pop(call, true));

  private static void pop(DataInvocation call, boolean highest) {
    if (call.count() > 3) {
      throw CommandError.SYNTAX;
    }
    boolean counted = call.count() == 3;
    long wanted = counted ? positive(call, 2, CommandError.OUT_OF_RANGE) : 1;
    long record = Zsets.lookupWrite(call, 1);
    if (record == 0 || wanted == 0) {
      call.reply().emptyArray();
      return;
    }
    long count = Math.min(wanted, Zsets.values(call).count(record));
    boolean nested = counted && call.reply().protocol() > 2;
    call.reply().array(nested ? count : 2 * count);
    take(call, 1, record, count, highest, nested);
  }

  private static long positive(DataInvocation call, int index, CommandError otherwise) {
    long value = call.integer(index, otherwise);
    if (value < 0) {
      throw otherwise;
    }
    return value;
  }

  /** Answers with elements off an end and removes them. */
  static void take(
      DataInvocation call, int keyIndex, long record, long count, boolean highest, boolean nested) {
    ZsetValues zsets = Zsets.values(call);
    long size = zsets.count(record);
    long from = highest ? size - count : 0;
    zsets.range(
        record,
        from,
        from + count,
        highest,
        (member, score) -> {
          if (nested) {
            call.reply().array(2);
          }
          member.writeTo(call.reply());
          Zsets.replyScore(call, score);
        });
    call.requireReplyFits();
    zsets.removeRange(record, from, from + count);
    Zsets.removed(call, keyIndex, highest ? "zpopmax" : "zpopmin", count);
  }

  static final CommandSpec ZMPOP =
      declare("zmpop")
          .routing(Routing.ONE_SLOT)
          .since("7.0.0")
          .arity(-4)
          .flags(CommandFlag.WRITE)
          .keys(key(1).keynum(0, 1, 1).rw().access().delete())
          .arguments(
              arg("numkeys", Type.INTEGER),
              keyArg("key").multiple(),
              oneOf("where", flag("min", "MIN"), flag("max", "MAX")),
              arg("count", Type.INTEGER).token("COUNT").optional())
          .summary("Pops members from the first non-empty sorted set.")
          .complexity("O(1) per key, and O(log N) per member popped from a sorted set of N")
          .handler((DataInvocation call) -> popFromFirst(call));

  static void popFromFirst(DataInvocation call) {
    if (!popFromFirst(call, PopQuery.of(call, 1))) {
      call.reply().nullArray();
    }
  }

  /** Pops from the first key that has elements; false if there is none. */
  private static boolean popFromFirst(DataInvocation call, PopQuery query) {
    for (int index = query.firstKey(); index < query.firstKey() + query.keys(); index++) {
      long record = call.mayTakeFrom(index) ? Zsets.lookupWrite(call, index) : 0;
      if (record != 0) {
        popFrom(call, index, record, query);
        return true;
      }
    }
    return false;
  }

  static final CommandSpec BZMPOP =
      declare("bzmpop")
          .routing(Routing.blocking(1))
          .since("7.0.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.BLOCKING)
          .keys(key(2).keynum(0, 1, 1).rw().access().delete())
          .arguments(
              arg("timeout", Type.DOUBLE),
              arg("numkeys", Type.INTEGER),
              keyArg("key").multiple(),
              oneOf("where", flag("min", "MIN"), flag("max", "MAX")),
              arg("count", Type.INTEGER).token("COUNT").optional())
          .summary("Like ZMPOP, but blocks while all sorted sets are empty.")
          .complexity("O(1) per key, and O(log N) per member popped from a sorted set of N")
          .handler((DataInvocation call) -> popFromFirstOrWait(call));

  static void popFromFirstOrWait(DataInvocation call) {
    PopQuery query = PopQuery.of(call, 2);
    long timeoutMs = call.timeoutMs(1);
    if (!popFromFirst(call, query)
        && !call.waitForKeys(query.firstKey(), query.keys(), ZsetValues.TYPE, timeoutMs)) {
      call.reply().nullArray();
    }
  }

  static final CommandSpec BZPOPMIN =
      declare("bzpopmin")
          .routing(Routing.blocking(-1))
          .since("5.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.FAST, CommandFlag.BLOCKING)
          .keys(key(1).range(-2, 1, 0).rw().access().delete())
          .history("6.0.0", "The timeout may be fractional.")
          .arguments(keyArg("key").multiple(), arg("timeout", Type.DOUBLE))
          .summary("Pops the member with the lowest score, blocking until one is available.")
          .complexity("O(log N) in a sorted set of N members")
          .handler((DataInvocation call) -> popOrWait(call, false));

  static final CommandSpec BZPOPMAX =
      declare("bzpopmax")
          .routing(Routing.blocking(-1))
          .since("5.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.FAST, CommandFlag.BLOCKING)
          .keys(key(1).range(-2, 1, 0).rw().access().delete())
          .history("6.0.0", "The timeout may be fractional.")
          .arguments(keyArg("key").multiple(), arg("timeout", Type.DOUBLE))
          .summary("Pops the member with the highest score, blocking until one is available.")
          .complexity("O(log N) in a sorted set of N members")
          .handler((DataInvocation call) -> popOrWait(call, true));

  private static void popOrWait(DataInvocation call, boolean highest) {
    int last = call.count() - 1;
    long timeoutMs = call.timeoutMs(last);
    for (int index = 1; index < last; index++) {
      long record = call.mayTakeFrom(index) ? Zsets.lookupWrite(call, index) : 0;
      if (record != 0) {
        byte[] key = call.arguments().copy(index);
        call.reply().array(3);
        call.reply().bulk(key);
        take(call, index, record, 1, highest, false);
        call.rewrite(ascii(highest ? "ZPOPMAX" : "ZPOPMIN"), key);
        return;
      }
    }
    if (!call.waitForKeys(1, last - 1, ZsetValues.TYPE, timeoutMs)) {
      call.reply().nullArray();
    }
  }

  /** Answers as ZMPOP does for a key that has elements. */
  static void popFrom(DataInvocation call, int index, long record, PopQuery query) {
    long count = Math.min(query.count(), Zsets.values(call).count(record));
    byte[] key = call.arguments().copy(index);
    call.reply().array(2);
    call.reply().bulk(key);
    call.reply().array(count);
    take(call, index, record, count, query.highest(), true);
    call.rewrite(ascii(query.highest() ? "ZPOPMAX" : "ZPOPMIN"), key, Numbers.longBytes(count));
  }

  /**
   * What ZMPOP asks for.
   *
   * @param keys how many keys there are
   */
  record PopQuery(int firstKey, int keys, boolean highest, long count) {
    /** Reads the words from the number of keys on. */
    static PopQuery of(DataInvocation call, int index) {
      CommandError badKeys = new CommandError("ERR numkeys should be greater than 0");
      long keys = call.integer(index, badKeys);
      if (keys < 1) {
        throw badKeys;
      }
      long where = index + keys + 1;
      if (keys > call.count() || where >= call.count()) {
        throw CommandError.SYNTAX;
      }
      boolean highest = call.is((int) where, "MAX");
      if (!highest && !call.is((int) where, "MIN")) {
        throw CommandError.SYNTAX;
      }
      long count = -1;
      for (int i = (int) where + 1; i < call.count(); i++) {
        if (count == -1 && call.is(i, "COUNT") && i + 1 < call.count()) {
          CommandError badCount = new CommandError("ERR count should be greater than 0");
          count = call.integer(++i, badCount);
          if (count < 1) {
            throw badCount;
          }
        } else {
          throw CommandError.SYNTAX;
        }
      }
      return new PopQuery(index + 1, (int) keys, highest, count == -1 ? 1 : count);
    }
  }
}
