package io.vigil.core.type.array;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/**
 * The commands that add to arrays where an insertion was last, and what was inserted lately. A ring
 * is an array of which only so many first indices are used, one after the other and then again.
 */
final class InsertionCommands {
  private InsertionCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(ARINSERT, ARNEXT, ARSEEK, ARRING, ARLASTITEMS);
  }

  static final CommandSpec ARINSERT =
      command("arinsert")
          .group(CommandGroup.ARRAY)
          .since("8.8.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .categories(AclCategory.ARRAY)
          .keys(key(1).rw().update())
          .arguments(keyArg("key"), arg("value", Type.STRING).multiple())
          .summary("Inserts values at an array's insertion cursor.")
          .complexity("O(N) for N values")
          .handler((DataInvocation call) -> insert(call));

  static void insert(DataInvocation call) {
    int count = call.count() - 2;
    long record = Arrays.lookupWrite(call);
    long next = record == 0 ? 0 : Arrays.values(call).next(record);
    if (Long.compareUnsigned(next, ArrayValues.GREATEST - count + 1) > 0) {
      throw new CommandError("ERR insert index overflow");
    }
    if (record == 0) {
      record = Arrays.values(call).create(call.arguments(), 1);
    }
    for (int i = 0; i < count; i++) {
      Arrays.set(call, record, next + i, 2 + i);
      record = Arrays.values(call).record();
    }
    Arrays.values(call).setNext(record, next + count);
    Arrays.reply(call.reply(), next + count - 1);
    Arrays.changed(call, "arinsert", count);
  }

  static final CommandSpec ARNEXT =
      command("arnext")
          .group(CommandGroup.ARRAY)
          .since("8.8.0")
          .arity(2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .categories(AclCategory.ARRAY)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"))
          .summary("Returns the index at which the next value is inserted into an array.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> next(call));

  static void next(DataInvocation call) {
    long record = Arrays.lookup(call);
    long next = record == 0 ? 0 : Arrays.values(call).next(record);
    if (next == ArrayValues.EXHAUSTED) {
      call.reply().nil();
    } else {
      Arrays.reply(call.reply(), next);
    }
  }

  static final CommandSpec ARSEEK =
      command("arseek")
          .group(CommandGroup.ARRAY)
          .since("8.8.0")
          .arity(3)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.ARRAY)
          .keys(key(1).rw().update())
          .arguments(keyArg("key"), arg("index", Type.INTEGER))
          .summary("Sets the index at which the next value is inserted into an array.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> seek(call));

  static void seek(DataInvocation call) {
    long next = Arrays.anyNumber(call, 2);
    long record = Arrays.lookupWrite(call);
    call.reply().integer(record == 0 ? 0 : 1);
    if (record != 0) {
      Arrays.values(call).setNext(record, next);
      Arrays.changed(call, "arseek", 1);
    }
  }

  // ---- Rings ----

  static final CommandSpec ARRING =
      command("arring")
          .group(CommandGroup.ARRAY)
          .since("8.8.0")
          .arity(-4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .categories(AclCategory.ARRAY)
          .keys(key(1).rw().update())
          .arguments(keyArg("key"), arg("size", Type.INTEGER), arg("value", Type.STRING).multiple())
          .summary("Inserts values into an array used as a fixed-size ring buffer.")
          .complexity("O(N) for N values; a change of size also moves the values kept")
          .handler((DataInvocation call) -> ring(call));

  static void ring(DataInvocation call) {
    long size = call.integer(2, new CommandError("ERR invalid size"));
    if (size <= 0) {
      throw new CommandError("ERR size must be positive");
    }
    ArrayValues arrays = Arrays.values(call);
    long record = Arrays.lookupWrite(call);
    long next = 0;
    if (record == 0) {
      record = arrays.create(call.arguments(), 1);
    } else if (isOfOtherSize(arrays, record, size)) {
      next = resize(call, record, size);
      record = arrays.record();
    } else {
      next = arrays.next(record);
    }
    int count = call.count() - 3;
    long index = 0;
    for (int i = 0; i < count; i++) {
      index = Long.remainderUnsigned(next, size);
      Arrays.set(call, record, index, 3 + i);
      record = arrays.record();
      next = index + 1;
    }
    arrays.setNext(record, next);
    call.reply().integer(index);
    Arrays.changed(call, "arring", count);
  }

  /** True when there are values behind the ring, or it has gone round before its new end. */
  private static boolean isOfOtherSize(ArrayValues arrays, long record, long size) {
    long length = arrays.length(record);
    long next = arrays.next(record);
    int order = Long.compareUnsigned(length, size);
    return order > 0 || order < 0 && next != 0 && Long.compareUnsigned(next, length) < 0;
  }

  /**
   * Keeps what was inserted lately, up to the first gap, and moves it to the beginning.
   *
   * @return where the next value goes, the size not yet considered
   */
  private static long resize(DataInvocation call, long record, long size) {
    ArrayValues arrays = Arrays.values(call);
    long length = arrays.length(record);
    long next = arrays.next(record);
    call.requireRoom(call.database().usage().memoryUsageBytes(record));
    long last = Long.remainderUnsigned((next == 0 ? length : next) - 1, length);
    return arrays.keepRun(record, last, size);
  }

  static final CommandSpec ARLASTITEMS =
      command("arlastitems")
          .group(CommandGroup.ARRAY)
          .since("8.8.0")
          .arity(-3)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.ARRAY)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("count", Type.INTEGER), flag("rev", "REV").optional())
          .summary("Returns an array's most recently inserted values.")
          .complexity("O(N) for N values returned")
          .handler((DataInvocation call) -> lastItems(call));

  static void lastItems(DataInvocation call) {
    long most = call.integer(2, new CommandError("ERR invalid COUNT"));
    if (most <= 0) {
      call.reply().emptyArray();
      return;
    }
    call.limitArity(4);
    boolean latestFirst = call.count() == 4;
    if (latestFirst && !call.is(3, "REV")) {
      throw CommandError.SYNTAX;
    }
    long record = Arrays.lookup(call);
    if (record == 0) {
      call.reply().emptyArray();
      return;
    }
    ArrayValues arrays = Arrays.values(call);
    long items = Math.min(most, arrays.count(record));
    long length = arrays.length(record);
    long next = arrays.next(record);
    long last = (next == 0 ? length : next) - 1;
    // Of a ring that has gone round, the values before the first are those at the end.
    boolean goesRound = Long.compareUnsigned(last, items - 1) < 0;
    long least = goesRound ? 0 : last - items + 1;
    long older = goesRound ? items - last - 1 : 0;
    ReplyWriter reply = call.reply();
    reply.array(items);
    if (latestFirst) {
      Arrays.replyAll(call, record, new IndexRange(least, last, true));
    }
    if (older > 0) {
      Arrays.replyAll(call, record, new IndexRange(length - older, length - 1, latestFirst));
    }
    if (!latestFirst) {
      Arrays.replyAll(call, record, new IndexRange(least, last, false));
    }
  }
}
