package io.vigil.core.type.array;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Item;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.List;

/** The commands that get, set and remove elements of arrays by their indices. */
final class ArrayCommands {
  private ArrayCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(ARSET, ARMSET, ARGET, ARMGET, ARDEL, ARDELRANGE, ARLEN, ARCOUNT);
  }

  // ---- Setting ----

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.ARRAY).categories(AclCategory.ARRAY);
  }

  static final CommandSpec ARSET =
      declare("arset")
          .since("8.8.0")
          .arity(-4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .keys(key(1).rw().update())
          .arguments(
              keyArg("key"), arg("index", Type.INTEGER), arg("value", Type.STRING).multiple())
          .summary("Sets consecutive array elements, starting at an index.")
          .complexity("O(N) for N values")
          .handler((DataInvocation call) -> set(call));

  static void set(DataInvocation call) {
    long index = Arrays.index(call, 2);
    int count = call.count() - 3;
    if (Long.compareUnsigned(index, ArrayValues.GREATEST - count + 1) > 0) {
      throw new CommandError("ERR array index overflow");
    }
    long record = Arrays.lookupOrCreate(call);
    long added = 0;
    for (int i = 0; i < count; i++) {
      added += Arrays.set(call, record, index + i, 3 + i) ? 1 : 0;
      record = Arrays.values(call).record();
    }
    call.reply().integer(added);
    Arrays.changed(call, "arset", count);
  }

  static final CommandSpec ARMSET =
      declare("armset")
          .since("8.8.0")
          .arity(-4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .keys(key(1).rw().update())
          .arguments(
              keyArg("key"),
              block("data", arg("index", Type.INTEGER), arg("value", Type.STRING)).multiple())
          .summary("Sets array elements at the given indices.")
          .complexity("O(N) for N values")
          .handler((DataInvocation call) -> setMany(call));

  static void setMany(DataInvocation call) {
    long[] indices = pairs(call);
    long record = Arrays.lookupOrCreate(call);
    long added = 0;
    for (int i = 0; i < indices.length; i++) {
      added += Arrays.set(call, record, indices[i], 3 + 2 * i) ? 1 : 0;
      record = Arrays.values(call).record();
    }
    call.reply().integer(added);
    Arrays.changed(call, "armset", indices.length);
  }

  /** The first word of each pair behind the key, as indices. */
  private static long[] pairs(DataInvocation call) {
    if (call.count() % 2 != 0) {
      throw call.wrongArity();
    }
    long[] indices = new long[call.count() / 2 - 1];
    for (int i = 0; i < indices.length; i++) {
      indices[i] = Arrays.index(call, 2 + 2 * i);
    }
    return indices;
  }

  // ---- Getting ----

  static final CommandSpec ARGET =
      declare("arget")
          .since("8.8.0")
          .arity(3)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("index", Type.INTEGER))
          .summary("Returns the value at an index of an array.")
          .complexity("O(log N) for an array of N elements")
          .handler((DataInvocation call) -> get(call));

  static void get(DataInvocation call) {
    long record = Arrays.lookup(call);
    replyElement(call, record, Arrays.index(call, 2));
  }

  private static void replyElement(DataInvocation call, long record, long index) {
    Item element = record == 0 ? null : Arrays.values(call).get(record, index);
    if (element == null) {
      call.reply().nil();
    } else {
      element.writeTo(call.reply());
    }
  }

  static final CommandSpec ARMGET =
      declare("armget")
          .since("8.8.0")
          .arity(-3)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("index", Type.INTEGER).multiple())
          .summary("Returns the values at the given indices of an array.")
          .complexity("O(N) for N indices")
          .handler((DataInvocation call) -> getMany(call));

  static void getMany(DataInvocation call) {
    long record = Arrays.lookup(call);
    long[] indices = indices(call);
    call.reply().array(indices.length);
    for (long index : indices) {
      replyElement(call, record, index);
    }
  }

  /** The words behind the key as indices. */
  private static long[] indices(DataInvocation call) {
    long[] indices = new long[call.count() - 2];
    for (int i = 0; i < indices.length; i++) {
      indices[i] = Arrays.index(call, 2 + i);
    }
    return indices;
  }

  static final CommandSpec ARLEN =
      declare("arlen")
          .since("8.8.0")
          .arity(2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"))
          .summary("Returns an array's length: its highest used index plus one.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> length(call));

  static void length(DataInvocation call) {
    long record = Arrays.lookup(call);
    Arrays.reply(call.reply(), record == 0 ? 0 : Arrays.values(call).length(record));
  }

  static final CommandSpec ARCOUNT =
      declare("arcount")
          .since("8.8.0")
          .arity(2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"))
          .summary("Counts the non-empty elements of an array.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> count(call));

  static void count(DataInvocation call) {
    long record = Arrays.lookup(call);
    call.reply().integer(record == 0 ? 0 : Arrays.values(call).count(record));
  }

  // ---- Removing ----

  static final CommandSpec ARDEL =
      declare("ardel")
          .since("8.8.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().delete())
          .arguments(keyArg("key"), arg("index", Type.INTEGER).multiple())
          .summary("Deletes array elements by index, and the key if none remain.")
          .complexity("O(N) for N indices")
          .handler((DataInvocation call) -> delete(call));

  static void delete(DataInvocation call) {
    List<IndexRange> ranges = new ArrayList<>();
    for (long index : indices(call)) {
      ranges.add(IndexRange.between(index, index));
    }
    remove(call, ranges, "ardel");
  }

  static final CommandSpec ARDELRANGE =
      declare("ardelrange")
          .since("8.8.0")
          .arity(-4)
          .flags(CommandFlag.WRITE)
          .keys(key(1).rw().delete())
          .arguments(
              keyArg("key"),
              block("range", arg("start", Type.INTEGER), arg("end", Type.INTEGER)).multiple())
          .summary("Deletes ranges of array elements, and the key if none remain.")
          .complexity("O(N) for N values in the ranges")
          .handler((DataInvocation call) -> deleteRanges(call));

  static void deleteRanges(DataInvocation call) {
    if (call.count() % 2 != 0) {
      throw call.wrongArity();
    }
    List<IndexRange> ranges = new ArrayList<>();
    for (int i = 2; i < call.count(); i += 2) {
      ranges.add(Arrays.range(call, i));
    }
    remove(call, ranges, "ardelrange");
  }

  private static void remove(DataInvocation call, List<IndexRange> ranges, String event) {
    long record = Arrays.lookupWrite(call);
    long removed = 0;
    for (int i = 0; i < ranges.size() && record != 0; i++) {
      removed += Arrays.values(call).remove(record, ranges.get(i));
      record = Arrays.values(call).record();
    }
    call.reply().integer(removed);
    if (removed > 0) {
      Arrays.changed(call, event, removed);
    }
  }
}
