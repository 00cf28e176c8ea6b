package io.vigil.core.type.zset;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.type.zset.RangeQuery.By;
import io.vigil.core.type.zset.RangeQuery.Ranks;
import java.util.List;
import java.util.function.Supplier;

/** Commands on ranges of sorted sets: by rank, by score, by member. */
final class ZsetRangeCommands {
  private ZsetRangeCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(
        ZRANGE,
        ZRANGESTORE,
        ZREVRANGE,
        ZRANGEBYSCORE,
        ZREVRANGEBYSCORE,
        ZRANGEBYLEX,
        ZREVRANGEBYLEX,
        ZCOUNT,
        ZLEXCOUNT,
        ZREMRANGEBYRANK,
        ZREMRANGEBYSCORE,
        ZREMRANGEBYLEX);
  }

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.SORTED_SET).categories(AclCategory.SORTEDSET);
  }

  private static CommandSpec.Builder rangeCommand(String name) {
    return declare(name)
        .arity(-4)
        .flags(CommandFlag.READONLY)
        .keys(key(1).ro().access())
        .complexity("O(log N + M) for M members returned out of N");
  }

  static final CommandSpec ZRANGE =
      rangeCommand("zrange")
          .since("1.2.0")
          .history("6.2.0", "Accepts `REV`, `BYSCORE`, `BYLEX` and `LIMIT`.")
          .arguments(
              keyArg("key"),
              arg("start", Type.STRING),
              arg("stop", Type.STRING),
              oneOf("sortby", flag("byscore", "BYSCORE"), flag("bylex", "BYLEX"))
                  .since("6.2.0")
                  .optional(),
              flag("rev", "REV").since("6.2.0").optional(),
              block("offset_count", arg("offset", Type.INTEGER), arg("count", Type.INTEGER))
                  .token("LIMIT")
                  .since("6.2.0")
                  .optional(),
              flag("withscores", "WITHSCORES").optional())
          .summary("Returns sorted set members by rank, score or lexicographic range.")
          .handler((DataInvocation call) -> show(call, null, null));

  static final CommandSpec ZREVRANGE =
      rangeCommand("zrevrange")
          .since("1.2.0")
          .deprecated("6.2.0", "`ZRANGE` with `REV`")
          .arguments(
              keyArg("key"),
              arg("start", Type.INTEGER),
              arg("stop", Type.INTEGER),
              flag("withscores", "WITHSCORES").optional())
          .summary("Returns the members in a range of ranks, highest first.")
          .handler((DataInvocation call) -> show(call, By.RANK, true));

  static final CommandSpec ZRANGEBYSCORE =
      rangeCommand("zrangebyscore")
          .since("1.0.5")
          .deprecated("6.2.0", "`ZRANGE` with `BYSCORE`")
          .history("2.0.0", "Accepts `WITHSCORES`.")
          .arguments(
              keyArg("key"),
              arg("min", Type.DOUBLE),
              arg("max", Type.DOUBLE),
              flag("withscores", "WITHSCORES").since("2.0.0").optional(),
              block("offset_count", arg("offset", Type.INTEGER), arg("count", Type.INTEGER))
                  .token("LIMIT")
                  .optional())
          .summary("Returns the members in a range of scores.")
          .handler((DataInvocation call) -> show(call, By.SCORE, false));

  static final CommandSpec ZREVRANGEBYSCORE =
      rangeCommand("zrevrangebyscore")
          .since("2.2.0")
          .deprecated("6.2.0", "`ZRANGE` with `REV` and `BYSCORE`")
          .history("2.1.6", "A bound may be exclusive.")
          .arguments(
              keyArg("key"),
              arg("max", Type.DOUBLE),
              arg("min", Type.DOUBLE),
              flag("withscores", "WITHSCORES").optional(),
              block("offset_count", arg("offset", Type.INTEGER), arg("count", Type.INTEGER))
                  .token("LIMIT")
                  .optional())
          .summary("Returns the members in a range of scores, highest first.")
          .handler((DataInvocation call) -> show(call, By.SCORE, true));

  static final CommandSpec ZRANGEBYLEX =
      rangeCommand("zrangebylex")
          .since("2.8.9")
          .deprecated("6.2.0", "`ZRANGE` with `BYLEX`")
          .arguments(
              keyArg("key"),
              arg("min", Type.STRING),
              arg("max", Type.STRING),
              block("offset_count", arg("offset", Type.INTEGER), arg("count", Type.INTEGER))
                  .token("LIMIT")
                  .optional())
          .summary("Returns the members in a lexicographic range.")
          .handler((DataInvocation call) -> show(call, By.MEMBER, false));

  static final CommandSpec ZREVRANGEBYLEX =
      rangeCommand("zrevrangebylex")
          .since("2.8.9")
          .deprecated("6.2.0", "`ZRANGE` with `REV` and `BYLEX`")
          .arguments(
              keyArg("key"),
              arg("max", Type.STRING),
              arg("min", Type.STRING),
              block("offset_count", arg("offset", Type.INTEGER), arg("count", Type.INTEGER))
                  .token("LIMIT")
                  .optional())
          .summary("Returns the members in a lexicographic range, in reverse order.")
          .handler((DataInvocation call) -> show(call, By.MEMBER, true));

  private static void show(DataInvocation call, By by, Boolean reverse) {
    RangeQuery query = RangeQuery.of(call, 2, by, reverse, true);
    long record = Zsets.lookup(call, 1);
    if (record == 0) {
      call.reply().emptyArray();
      return;
    }
    ZsetValues zsets = Zsets.values(call);
    Ranks ranks = query.ranksIn(zsets, record);
    boolean withScores = query.withScores();
    Zsets.header(call, ranks.count(), withScores);
    zsets.range(
        record,
        ranks.from(),
        ranks.to(),
        query.reverse(),
        (member, score) -> Zsets.element(call, member, score, withScores));
  }

  static final CommandSpec ZRANGESTORE =
      declare("zrangestore")
          .routing(Routing.ONE_SLOT)
          .since("6.2.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(1).ow().update(), key(2).ro().access())
          .arguments(
              keyArg("dst"),
              keyArg("src").keySpec(1),
              arg("min", Type.STRING),
              arg("max", Type.STRING),
              oneOf("sortby", flag("byscore", "BYSCORE"), flag("bylex", "BYLEX")).optional(),
              flag("rev", "REV").optional(),
              block("offset_count", arg("offset", Type.INTEGER), arg("count", Type.INTEGER))
                  .token("LIMIT")
                  .optional())
          .summary("Stores a range of a sorted set in another key.")
          .complexity("O(log N + M) for M members stored out of N")
          .handler((DataInvocation call) -> storeRange(call));

  static void storeRange(DataInvocation call) {
    RangeQuery query = RangeQuery.of(call, 3, null, null, false);
    long record = Zsets.lookup(call, 2);
    ZsetValues zsets = Zsets.values(call);
    Supplier<List<ScoredMember>> copies =
        record == 0
            ? List::of
            : () -> ScoredMember.listOf(call, zsets, record, query.ranksIn(zsets, record));
    Zsets.store(call, 1, Zsets.builder(call, copies), "zrangestore");
  }

  static final CommandSpec ZCOUNT =
      declare("zcount")
          .since("2.0.0")
          .arity(4)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("min", Type.DOUBLE), arg("max", Type.DOUBLE))
          .summary("Counts the members in a range of scores.")
          .complexity("O(log N) in a sorted set of N members")
          .handler((DataInvocation call) -> count(call, By.SCORE));

  static final CommandSpec ZLEXCOUNT =
      declare("zlexcount")
          .since("2.8.9")
          .arity(4)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("min", Type.STRING), arg("max", Type.STRING))
          .summary("Counts the members in a lexicographic range.")
          .complexity("O(log N) in a sorted set of N members")
          .handler((DataInvocation call) -> count(call, By.MEMBER));

  private static void count(DataInvocation call, By by) {
    RangeQuery query = RangeQuery.plain(call, 2, by);
    long record = Zsets.lookup(call, 1);
    call.reply().integer(record == 0 ? 0 : query.ranksIn(Zsets.values(call), record).count());
  }

  static final CommandSpec ZREMRANGEBYRANK =
      declare("zremrangebyrank")
          .since("2.0.0")
          .arity(4)
          .flags(CommandFlag.WRITE)
          .keys(key(1).rw().delete())
          .arguments(keyArg("key"), arg("start", Type.INTEGER), arg("stop", Type.INTEGER))
          .summary("Removes the members in a range of ranks.")
          .complexity("O(log N + M) for M members removed out of N")
          .handler((DataInvocation call) -> removeRange(call, By.RANK));

  static final CommandSpec ZREMRANGEBYSCORE =
      declare("zremrangebyscore")
          .since("1.2.0")
          .arity(4)
          .flags(CommandFlag.WRITE)
          .keys(key(1).rw().delete())
          .arguments(keyArg("key"), arg("min", Type.DOUBLE), arg("max", Type.DOUBLE))
          .summary("Removes the members in a range of scores.")
          .complexity("O(log N + M) for M members removed out of N")
          .handler((DataInvocation call) -> removeRange(call, By.SCORE));

  static final CommandSpec ZREMRANGEBYLEX =
      declare("zremrangebylex")
          .since("2.8.9")
          .arity(4)
          .flags(CommandFlag.WRITE)
          .keys(key(1).rw().delete())
          .arguments(keyArg("key"), arg("min", Type.STRING), arg("max", Type.STRING))
          .summary("Removes the members in a lexicographic range.")
          .complexity("O(log N + M) for M members removed out of N")
          .handler((DataInvocation call) -> removeRange(call, By.MEMBER));

  private static void removeRange(DataInvocation call, By by) {
    RangeQuery query = RangeQuery.plain(call, 2, by);
    long record = Zsets.lookupWrite(call, 1);
    if (record == 0) {
      call.reply().integer(0);
      return;
    }
    ZsetValues zsets = Zsets.values(call);
    Ranks ranks = query.ranksIn(zsets, record);
    if (ranks.count() > 0) {
      zsets.removeRange(record, ranks.from(), ranks.to());
      Zsets.removed(call, 1, call.spec().name(), ranks.count());
    }
    call.reply().integer(ranks.count());
  }
}
