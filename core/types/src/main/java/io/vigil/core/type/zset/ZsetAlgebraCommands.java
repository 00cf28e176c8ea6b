package io.vigil.core.type.zset;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.CommandGrowth;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.type.CollectionBuilder;
import io.vigil.core.type.zset.Algebra.Operation;
import java.util.List;

/** Commands that join, intersect and subtract sorted sets. */
final class ZsetAlgebraCommands {
  private ZsetAlgebraCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(ZUNION, ZUNIONSTORE, ZINTER, ZINTERSTORE, ZINTERCARD, ZDIFF, ZDIFFSTORE);
  }

  // Arguments that several declarations share; they stand before the first of them.

  private static final ArgumentSpec WEIGHTS =
      arg("weight", Type.INTEGER).token("WEIGHTS").optional().multiple();
  private static final ArgumentSpec AGGREGATE =
      oneOf(
              "aggregate",
              flag("sum", "SUM"),
              flag("min", "MIN"),
              flag("max", "MAX"),
              flag("count", "COUNT").since("8.8.0"))
          .token("AGGREGATE")
          .optional();
  private static final ArgumentSpec WITH_SCORES = flag("withscores", "WITHSCORES").optional();

  private static CommandSpec.Builder readsSets(String name) {
    return command(name)
        .routing(Routing.ONE_SLOT)
        .group(CommandGroup.SORTED_SET)
        .arity(-3)
        .flags(CommandFlag.READONLY)
        .categories(AclCategory.SORTEDSET)
        .keys(key(1).keynum(0, 1, 1).ro().access());
  }

  static final CommandSpec ZUNION =
      readsSets("zunion")
          .since("6.2.0")
          .history("8.8.0", "Added the `COUNT` option of `AGGREGATE`.")
          .arguments(
              arg("numkeys", Type.INTEGER),
              keyArg("key").multiple(),
              WEIGHTS,
              AGGREGATE,
              WITH_SCORES)
          .summary("Returns the union of sorted sets.")
          .complexity("O(N + M log M) for N members across the inputs and M in the result")
          .handler((DataInvocation call) -> show(call, Operation.UNION));

  static final CommandSpec ZINTER =
      readsSets("zinter")
          .since("6.2.0")
          .history("8.8.0", "Added the `COUNT` option of `AGGREGATE`.")
          .arguments(
              arg("numkeys", Type.INTEGER),
              keyArg("key").multiple(),
              WEIGHTS,
              AGGREGATE,
              WITH_SCORES)
          .summary("Returns the intersection of sorted sets.")
          .complexity(
              "O(N*K + M log M) for K inputs, N members in the smallest and M in the result")
          .handler((DataInvocation call) -> show(call, Operation.INTERSECTION));

  static final CommandSpec ZDIFF =
      readsSets("zdiff")
          .since("6.2.0")
          .arguments(arg("numkeys", Type.INTEGER), keyArg("key").multiple(), WITH_SCORES)
          .summary("Returns the difference between the first sorted set and the others.")
          .complexity("O(N*K + M log M) for K inputs, N members in the first and M in the result")
          .handler((DataInvocation call) -> show(call, Operation.DIFFERENCE));

  private static void show(DataInvocation call, Operation operation) {
    Algebra algebra = Algebra.of(call, operation, 1, true, false);
    List<ScoredMember> result = algebra.result();
    boolean withScores = algebra.withScores();
    Zsets.header(call, result.size(), withScores);
    for (ScoredMember each : result) {
      if (withScores && call.reply().protocol() > 2) {
        call.reply().array(2);
      }
      call.reply().bulk(each.member());
      if (withScores) {
        Zsets.replyScore(call, each.score());
      }
    }
  }

  private static CommandSpec.Builder storesResult(String name) {
    return command(name)
        .routing(Routing.ONE_SLOT)
        .group(CommandGroup.SORTED_SET)
        .arity(-4)
        .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
        .categories(AclCategory.SORTEDSET)
        .keys(key(1).ow().update(), key(2).keynum(0, 1, 1).ro().access());
  }

  static final CommandSpec ZUNIONSTORE =
      storesResult("zunionstore")
          .since("2.0.0")
          .history("8.8.0", "Added the `COUNT` option of `AGGREGATE`.")
          .arguments(
              keyArg("destination"),
              arg("numkeys", Type.INTEGER),
              keyArg("key").keySpec(1).multiple(),
              WEIGHTS,
              AGGREGATE)
          .growth(1, CommandGrowth.ALL_SOURCES)
          .summary("Stores the union of sorted sets.")
          .complexity("O(N + M log M) for N members across the inputs and M in the result")
          .handler((DataInvocation call) -> store(call, Operation.UNION));

  static final CommandSpec ZINTERSTORE =
      storesResult("zinterstore")
          .since("2.0.0")
          .history("8.8.0", "Added the `COUNT` option of `AGGREGATE`.")
          .arguments(
              keyArg("destination"),
              arg("numkeys", Type.INTEGER),
              keyArg("key").keySpec(1).multiple(),
              WEIGHTS,
              AGGREGATE)
          .growth(1, CommandGrowth.SMALLEST_SOURCE)
          .summary("Stores the intersection of sorted sets.")
          .complexity(
              "O(N*K + M log M) for K inputs, N members in the smallest and M in the result")
          .handler((DataInvocation call) -> store(call, Operation.INTERSECTION));

  static final CommandSpec ZDIFFSTORE =
      storesResult("zdiffstore")
          .since("6.2.0")
          .arguments(
              keyArg("destination"),
              arg("numkeys", Type.INTEGER),
              keyArg("key").keySpec(1).multiple())
          .growth(1, CommandGrowth.FIRST_SOURCE)
          .summary("Stores the difference between the first sorted set and the others.")
          .complexity("O(N*K + M log M) for K inputs, N members in the first and M in the result")
          .handler((DataInvocation call) -> store(call, Operation.DIFFERENCE));

  private static void store(DataInvocation call, Operation operation) {
    Algebra algebra = Algebra.of(call, operation, 2, false, false);
    CollectionBuilder builder =
        algebra.isNewer()
            ? Zsets.toldBuilder(call, 1, algebra::result)
            : Zsets.builder(call, algebra::result);
    Zsets.store(call, 1, builder, call.spec().name());
  }

  static final CommandSpec ZINTERCARD =
      readsSets("zintercard")
          .since("7.0.0")
          .arguments(
              arg("numkeys", Type.INTEGER),
              keyArg("key").multiple(),
              arg("limit", Type.INTEGER).token("LIMIT").optional())
          .summary("Returns the cardinality of the intersection of sorted sets.")
          .complexity("O(N*K) at most, for K inputs of which the smallest has N members")
          .handler((DataInvocation call) -> countIntersection(call));

  static void countIntersection(DataInvocation call) {
    Algebra algebra = Algebra.of(call, Operation.INTERSECTION, 1, false, true);
    call.reply().integer(algebra.intersectionCount());
  }
}
