package io.vigil.core.type.zset;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.RedisVersion;
import io.vigil.core.base.Rng;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.RandomChoice;
import io.vigil.core.command.data.RandomCount;
import io.vigil.core.command.data.ScanArguments;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Commands that walk through sorted sets, or choose of them by chance. */
final class ZsetWalkCommands {
  private ZsetWalkCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(ZSCAN, ZRANDMEMBER);
  }

  static final CommandSpec ZSCAN =
      command("zscan")
          .group(CommandGroup.SORTED_SET)
          .since("2.8.0")
          .arity(-3)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.SORTEDSET)
          .tips("nondeterministic_output")
          .keys(key(1).ro().access())
          .arguments(
              keyArg("key"),
              arg("cursor", Type.INTEGER),
              arg("pattern", Type.PATTERN).token("MATCH").optional(),
              arg("count", Type.INTEGER).token("COUNT").optional(),
              flag("noscores", "NOSCORES").optional())
          .summary("Iterates over a sorted set's members and scores with a cursor.")
          .complexity("O(COUNT) per call; a full iteration visits each element")
          .handler((DataInvocation call) -> scan(call));

  static void scan(DataInvocation call) {
    long cursor = ScanArguments.cursor(call, 2);
    long record = Zsets.lookup(call, 1);
    if (record == 0) {
      ScanArguments.replyEmpty(call);
      return;
    }
    ScanArguments options = ScanArguments.of(call, 3, "NOSCORES");
    ReplyWriter reply = call.reply();
    // The cursor stands before the elements in the reply, and is known after them.
    List<ScoredMember> shown = new ArrayList<>();
    long next =
        Zsets.values(call)
            .scan(
                record,
                cursor,
                options.count(),
                (member, score) -> {
                  if (options.matches(member)) {
                    shown.add(new ScoredMember(call.copyOf(member), score));
                  }
                });
    reply.array(2);
    ScanArguments.replyCursor(call, next);
    if (options.withoutValues()) {
      reply.array(shown.size());
      shown.forEach(each -> reply.bulk(each.member()));
      return;
    }
    reply.array(2L * shown.size());
    RedisVersion version = call.redisVersion();
    boolean packed = call.database().encoding(record) == Encoding.LISTPACK;
    for (ScoredMember each : shown) {
      reply.bulk(each.member());
      // Scores show as they are kept: in a listpack integers as such, however large.
      reply.bulk(
          packed && !version.hasOneDoubleFormat()
              ? Numbers.storedDoubleText(each.score())
              : version.doubleText(each.score()));
    }
  }

  static final CommandSpec ZRANDMEMBER =
      command("zrandmember")
          .group(CommandGroup.SORTED_SET)
          .since("6.2.0")
          .arity(-2)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.SORTEDSET)
          .tips("nondeterministic_output")
          .keys(key(1).ro().access())
          .arguments(
              keyArg("key"),
              block(
                      "options",
                      arg("count", Type.INTEGER),
                      flag("withscores", "WITHSCORES").optional())
                  .optional())
          .summary("Returns random members of a sorted set.")
          .complexity("O(N) for N elements returned")
          .handler((DataInvocation call) -> random(call));

  static void random(DataInvocation call) {
    if (call.count() == 2) {
      long record = Zsets.lookup(call, 1);
      if (record == 0) {
        call.reply().nil();
      } else {
        Zsets.values(call)
            .random(record, call.rng(), (member, score) -> member.writeTo(call.reply()));
      }
      return;
    }
    RandomCount asked = RandomCount.of(call, "WITHSCORES");
    long count = asked.count();
    boolean withScores = asked.withSecond();
    long record = Zsets.lookup(call, 1);
    if (record == 0 || count == 0) {
      call.reply().emptyArray();
    } else if (count < 0) {
      withRepeats(call, record, -count, withScores);
    } else {
      different(call, record, count, withScores);
    }
  }

  private static void withRepeats(
      DataInvocation call, long record, long count, boolean withScores) {
    Zsets.header(call, count, withScores);
    ZsetValues zsets = Zsets.values(call);
    Rng rng = call.rng();
    for (long i = 0; i < count && !call.reply().output().isDiscarding(); i++) {
      zsets.random(record, rng, (member, score) -> Zsets.element(call, member, score, withScores));
    }
  }

  private static void different(DataInvocation call, long record, long count, boolean withScores) {
    ZsetValues zsets = Zsets.values(call);
    long size = zsets.count(record);
    long wanted = Math.min(count, size);
    Zsets.header(call, wanted, withScores);
    if (zsets.isSmall(record)
        || RandomCount.isShare(wanted, size)
        || !call.canCopyElements(record, wanted, size)) {
      RandomChoice choice = new RandomChoice(call.rng(), wanted, size);
      zsets.forEach(
          record,
          (member, score) -> {
            if (choice.next()) {
              Zsets.element(call, member, score, withScores);
            }
          });
      return;
    }
    Set<ByteString> seen = new HashSet<>();
    Rng rng = call.rng();
    while (seen.size() < wanted) {
      zsets.random(
          record,
          rng,
          (member, score) -> {
            if (seen.add(ByteString.wrap(member.bytes()))) {
              Zsets.element(call, member, score, withScores);
            }
          });
    }
  }
}
