package io.vigil.core.type.array;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/** The commands that read ranges of arrays, and what there is to know of a whole one. */
final class ArrayRangeCommands {
  private static final long MOST_PLACES = 1_000_000;

  private ArrayRangeCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(ARGETRANGE, ARSCAN, AROP, ARINFO);
  }

  static final CommandSpec ARGETRANGE =
      command("argetrange")
          .group(CommandGroup.ARRAY)
          .since("8.8.0")
          .arity(4)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.ARRAY)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("start", Type.INTEGER), arg("end", Type.INTEGER))
          .summary("Returns a range of an array, with nil where there is no value.")
          .complexity("O(N) for a range of N indices")
          .handler((DataInvocation call) -> getRange(call));

  static void getRange(DataInvocation call) {
    IndexRange range = Arrays.range(call, 2);
    long record = Arrays.lookup(call);
    long places = range.greatest() - range.least() + 1;
    if (Long.compareUnsigned(places, MOST_PLACES) > 0) {
      throw new CommandError("ERR range exceeds maximum of " + MOST_PLACES + " items");
    }
    call.reply().array(places);
    if (record != 0) {
      Arrays.replyAll(call, record, range);
    } else {
      Arrays.nils(call.reply(), places);
    }
  }

  static final CommandSpec ARSCAN =
      command("arscan")
          .group(CommandGroup.ARRAY)
          .since("8.8.0")
          .arity(-4)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.ARRAY)
          .keys(key(1).ro().access())
          .arguments(
              keyArg("key"),
              arg("start", Type.INTEGER),
              arg("end", Type.INTEGER),
              arg("limit", Type.INTEGER).token("LIMIT").optional())
          .summary("Returns the values in a range of an array with their indices.")
          .complexity("O(N) for N values in the range")
          .handler((DataInvocation call) -> scan(call));

  static void scan(DataInvocation call) {
    IndexRange range = Arrays.range(call, 2);
    if (call.count() != 4 && call.count() != 6) {
      throw call.wrongArity();
    }
    long limit = Long.MAX_VALUE;
    if (call.count() == 6) {
      if (!call.is(4, "LIMIT")) {
        throw CommandError.SYNTAX;
      }
      limit = Arrays.limit(call, 5);
    }
    long record = Arrays.lookup(call);
    Arrays.replyFound(call, record, range, new Arrays.Found(limit, true), unused -> true);
  }

  // ---- Aggregates ----

  static final CommandSpec AROP =
      command("arop")
          .group(CommandGroup.ARRAY)
          .since("8.8.0")
          .arity(-5)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.ARRAY)
          .keys(key(1).ro().access())
          .arguments(
              keyArg("key"),
              arg("start", Type.INTEGER),
              arg("end", Type.INTEGER),
              oneOf(
                  "operation",
                  flag("sum", "SUM"),
                  flag("min", "MIN"),
                  flag("max", "MAX"),
                  flag("and", "AND"),
                  flag("or", "OR"),
                  flag("xor", "XOR"),
                  block("match", flag("match", "MATCH"), arg("value", Type.STRING)),
                  flag("used", "USED")))
          .summary("Computes an aggregate over a range of an array.")
          .complexity("O(N) for N values in the range")
          .handler((DataInvocation call) -> operate(call));

  static void operate(DataInvocation call) {
    IndexRange range = Arrays.range(call, 2);
    boolean matches = call.is(4, "MATCH");
    if (matches && call.count() != 6) {
      throw new CommandError("ERR MATCH requires a value argument");
    }
    Aggregate aggregate = matches || call.is(4, "USED") ? null : Aggregate.of(call, 4);
    if (!matches && call.count() != 5) {
      throw call.wrongArity();
    }
    long record = Arrays.lookup(call);
    if (aggregate == null) {
      call.reply().integer(record == 0 ? 0 : matching(call, record, range, matches));
      return;
    }
    if (record != 0) {
      Arrays.values(call).visit(record, range, (index, element) -> aggregate.add(element));
    }
    aggregate.reply(call.reply());
  }

  /** How many values there are in a range, or how many are equal to the last word. */
  private static long matching(
      DataInvocation call, long record, IndexRange range, boolean toLastWord) {
    Arguments words = call.arguments();
    long[] count = {0};
    Arrays.values(call)
        .visit(
            record,
            range,
            (index, element) -> {
              boolean counts =
                  !toLastWord || element.equal(words.array(5), words.offset(5), words.length(5));
              count[0] += counts ? 1 : 0;
              return true;
            });
    return count[0];
  }

  // ---- The whole ----

  static final CommandSpec ARINFO =
      command("arinfo")
          .group(CommandGroup.ARRAY)
          .since("8.8.0")
          .arity(-2)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.ARRAY)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), flag("full", "FULL").optional())
          .summary("Returns an array's metadata and memory layout.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> info(call));

  /**
   * Slices are nodes here, and there is neither a directory of them nor a size that all have: the
   * fields that tell of these say what comes nearest.
   */
  static void info(DataInvocation call) {
    boolean full = call.count() > 2;
    if (full && (call.count() != 3 || !call.is(2, "FULL"))) {
      throw CommandError.SYNTAX;
    }
    long record = Arrays.lookup(call);
    if (record == 0) {
      throw CommandError.NO_SUCH_KEY;
    }
    ArrayValues arrays = Arrays.values(call);
    long count = arrays.count(record);
    long next = arrays.next(record);
    long nodes = arrays.nodeCount(record);
    ReplyWriter reply = call.reply();
    reply.map(full ? 12 : 7);
    field(reply, "count", count);
    field(reply, "len", arrays.length(record));
    field(reply, "next-insert-index", next == ArrayValues.EXHAUSTED ? 0 : next);
    field(reply, "slices", nodes);
    field(reply, "directory-size", nodes);
    field(reply, "super-dir-entries", 0);
    field(reply, "slice-size", call.keyspace().config().arraySliceSize.get());
    if (full) {
      field(reply, "dense-slices", 0);
      field(reply, "sparse-slices", nodes);
      reply.bulk("avg-dense-size");
      reply.doubleValue(0);
      reply.bulk("avg-dense-fill");
      reply.doubleValue(0);
      reply.bulk("avg-sparse-size");
      call.replyDouble((double) count / nodes);
    }
  }

  private static void field(ReplyWriter reply, String name, long value) {
    reply.bulk(name);
    Arrays.reply(reply, value);
  }
}
