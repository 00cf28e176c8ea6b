package io.vigil.core.type.set;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.structure.HyperLogLog;
import io.vigil.core.type.CollectionBuilder;
import java.util.List;

/** How many members an intersection, a union or a difference of sets has, counted up to a limit. */
final class SetCountCommands {
  private static final CommandError NO_KEYS =
      new CommandError("ERR numkeys should be greater than 0");
  private static final CommandError TOO_MANY_KEYS =
      new CommandError("ERR Number of keys can't be greater than number of args");
  private static final CommandError NEGATIVE_LIMIT =
      new CommandError("ERR LIMIT can't be negative");

  private SetCountCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(SINTERCARD, SUNIONCARD, SDIFFCARD);
  }

  /**
   * What is asked for.
   *
   * @param records the sets, 0 for a missing one
   * @param most where counting ends
   * @param estimated whether about the right number will do
   */
  private record Request(long[] records, long most, boolean estimated) {
    static Request of(DataInvocation call, boolean mayBeEstimated) {
      long keys = call.integer(1, NO_KEYS);
      if (keys < 1) {
        throw NO_KEYS;
      }
      if (keys > call.count() - 2) {
        throw TOO_MANY_KEYS;
      }
      long limit = 0;
      boolean estimated = false;
      for (int i = 2 + (int) keys; i < call.count(); i++) {
        if (mayBeEstimated && call.is(i, "APPROX")) {
          estimated = true;
        } else if (call.is(i, "LIMIT") && i + 1 < call.count()) {
          limit = call.integer(++i, NEGATIVE_LIMIT);
        } else {
          throw CommandError.SYNTAX;
        }
        if (limit < 0) {
          throw NEGATIVE_LIMIT;
        }
      }
      long[] records = SetAlgebraCommands.sets(call, 2, (int) keys);
      return new Request(records, limit == 0 ? Long.MAX_VALUE : limit, estimated);
    }
  }

  private static CommandSpec.Builder counting(String name, String since) {
    return command(name)
        .group(CommandGroup.SET)
        .since(since)
        .arity(-3)
        .flags(CommandFlag.READONLY, CommandFlag.MOVABLEKEYS)
        .categories(AclCategory.SET)
        .keys(key(1).keynum(0, 1, 1).ro().access());
  }

  // ---- Intersection and difference ----

  static final CommandSpec SINTERCARD =
      counting("sintercard", "7.0.0")
          .routing(Routing.ONE_SLOT)
          .arguments(
              arg("numkeys", Type.INTEGER),
              keyArg("key").multiple(),
              arg("limit", Type.INTEGER).token("LIMIT").optional())
          .summary("Returns the cardinality of a set intersection, with an optional limit.")
          .complexity("O(N*K) at most, for K sets of which the smallest has N members")
          .handler((DataInvocation call) -> countIntersection(call));

  static void countIntersection(DataInvocation call) {
    Request request = Request.of(call, false);
    SetValues sets = SetValues.of(call.database());
    SetAlgebraCommands.sortBySize(sets, request.records);
    countIf(
        call,
        request.records[0],
        request.most,
        member -> SetAlgebraCommands.isInAll(sets, request.records, member));
  }

  static final CommandSpec SDIFFCARD =
      counting("sdiffcard", "8.10.0")
          .routing(Routing.ONE_SLOT)
          .arguments(
              arg("numkeys", Type.INTEGER),
              keyArg("key").multiple(),
              arg("limit", Type.INTEGER).token("LIMIT").optional())
          .summary("Returns the cardinality of a set difference, with an optional limit.")
          .complexity("O(N) for N members across the sets")
          .handler((DataInvocation call) -> countDifference(call));

  static void countDifference(DataInvocation call) {
    Request request = Request.of(call, false);
    if (request.records[0] == 0) {
      call.reply().integer(0);
    } else {
      countIf(call, request.records[0], request.most, new Difference(call, request.records)::keeps);
    }
  }

  private static void countIf(
      DataInvocation call, long record, long most, SetAlgebraCommands.Condition condition) {
    long[] count = {0};
    if (record != 0) {
      SetValues.of(call.database())
          .walkWhile(
              record,
              () -> count[0] < most,
              ItemParts.BOTH,
              member -> count[0] += condition.holds(member) ? 1 : 0);
    }
    call.reply().integer(Math.min(most, count[0]));
  }

  // ---- Union ----

  static final CommandSpec SUNIONCARD =
      counting("sunioncard", "8.10.0")
          .routing(Routing.ONE_SLOT)
          .arguments(
              arg("numkeys", Type.INTEGER),
              keyArg("key").multiple(),
              flag("approx", "APPROX").optional(),
              arg("limit", Type.INTEGER).token("LIMIT").optional())
          .summary(
              "Returns the exact or approximate cardinality of a set union, with an optional"
                  + " limit.")
          .complexity("O(N) for N members across the sets")
          .handler((DataInvocation call) -> countUnion(call));

  static void countUnion(DataInvocation call) {
    Request request = Request.of(call, true);
    long count = request.estimated ? estimate(call, request) : countExactly(call, request);
    call.reply().integer(Math.min(request.most, count));
  }

  private static long countExactly(DataInvocation call, Request request) {
    CollectionBuilder seen = SetAlgebraCommands.builder(call, request.most, request.records);
    long[] bytes = {0};
    try {
      for (long record : request.records) {
        if (record != 0) {
          SetValues.of(call.database())
              .walkWhile(
                  record,
                  () -> seen.count() < request.most,
                  ItemParts.BOTH,
                  member -> {
                    long memberBytes = member.length() + SetAlgebraCommands.MEMBER_BYTES;
                    bytes[0] += memberBytes;
                    if (bytes[0] > SetAlgebraCommands.SMALL_UNION_BYTES) {
                      call.requireRoom(memberBytes);
                    }
                    SetAlgebraCommands.add(seen, member);
                  });
        }
      }
      return seen.count();
    } finally {
      seen.abandon();
    }
  }

  private static long estimate(DataInvocation call, Request request) {
    Estimate estimate = new Estimate(request.most);
    for (long record : request.records) {
      if (record != 0) {
        SetValues.of(call.database())
            .walkWhile(record, estimate::goesOn, ItemParts.BOTH, estimate::meet);
      }
    }
    return estimate.seen.count();
  }

  /** Estimates how many different members it has met, until there are enough of them. */
  private static final class Estimate {
    /** An estimate is a walk over all registers: not for each member. */
    private static final long FEWEST_BETWEEN_LOOKS = 1024;

    final HyperLogLog seen = HyperLogLog.empty();
    private final long most;
    private long untilNextLook;
    private boolean enough;

    Estimate(long most) {
      this.most = most;
      this.untilNextLook = most;
      seen.makeDense();
    }

    boolean goesOn() {
      return !enough;
    }

    void meet(Item member) {
      Item text = member.contiguous();
      seen.add(text.array(), text.offset(), (int) text.length(), 0);
      untilNextLook--;
      if (untilNextLook <= 0) {
        long missing = most - seen.count();
        enough = missing <= 0;
        untilNextLook = Math.max(FEWEST_BETWEEN_LOOKS, missing);
      }
    }
  }
}
