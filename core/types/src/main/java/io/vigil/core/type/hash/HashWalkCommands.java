package io.vigil.core.type.hash;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Rng;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.RandomChoice;
import io.vigil.core.command.data.RandomCount;
import io.vigil.core.command.data.ScanArguments;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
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

/** Commands that walk through hashes, and those that leave the choice of fields to chance. */
final class HashWalkCommands {
  private HashWalkCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(HSCAN, HRANDFIELD);
  }

  static final CommandSpec HSCAN =
      command("hscan")
          .group(CommandGroup.HASH)
          .since("2.8.0")
          .arity(-3)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.HASH)
          .tips("nondeterministic_output")
          .keys(key(1).ro().access())
          .arguments(
              keyArg("key"),
              arg("cursor", Type.INTEGER),
              arg("pattern", Type.PATTERN).token("MATCH").optional(),
              arg("count", Type.INTEGER).token("COUNT").optional(),
              flag("novalues", "NOVALUES").since("7.4.0").optional())
          .summary("Iterates over a hash's fields and values with a cursor.")
          .complexity("O(COUNT) per call; a full iteration visits each element")
          .handler((DataInvocation call) -> scan(call));

  static void scan(DataInvocation call) {
    long cursor = ScanArguments.cursor(call, 2);
    long record = HashCommands.lookup(call);
    if (record == 0) {
      ScanArguments.replyEmpty(call);
      return;
    }
    ScanArguments options = ScanArguments.of(call, 3, "NOVALUES");
    HashValues hashes = HashValues.of(call.database());
    ScanArguments.reply(
        call,
        out ->
            hashes.scan(
                record,
                cursor,
                options.count(),
                (field, value) -> {
                  if (options.matches(field)) {
                    out.item(field);
                    if (!options.withoutValues()) {
                      out.item(value);
                    }
                  }
                }));
  }

  static final CommandSpec HRANDFIELD =
      command("hrandfield")
          .group(CommandGroup.HASH)
          .since("6.2.0")
          .arity(-2)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.HASH)
          .tips("nondeterministic_output")
          .keys(key(1).ro().access())
          .arguments(
              keyArg("key"),
              block(
                      "options",
                      arg("count", Type.INTEGER),
                      flag("withvalues", "WITHVALUES").optional())
                  .optional())
          .summary("Returns random fields of a hash.")
          .complexity("O(N) for N fields returned")
          .handler((DataInvocation call) -> random(call));

  static void random(DataInvocation call) {
    if (call.count() == 2) {
      long record = HashCommands.lookup(call);
      if (record == 0 || HashValues.of(call.database()).liveCount(record) == 0) {
        call.reply().nil();
      } else {
        HashValues.of(call.database())
            .random(record, call.rng(), (field, value) -> field.writeTo(call.reply()));
      }
      return;
    }
    RandomCount asked = RandomCount.of(call, "WITHVALUES");
    long count = asked.count();
    boolean withValues = asked.withSecond();
    long record = HashCommands.lookup(call);
    if (record == 0 || count == 0 || HashValues.of(call.database()).liveCount(record) == 0) {
      call.reply().emptyArray();
    } else if (count < 0 && isMostlyExpired(call, record)) {
      fromCopies(call, record, -count, withValues);
    } else if (count < 0) {
      withRepeats(call, record, -count, withValues);
    } else {
      different(call, record, count, withValues);
    }
  }

  /** Whether most draws would hit an expired field that is not yet deleted, and walk the hash. */
  private static boolean isMostlyExpired(DataInvocation call, long record) {
    HashValues hashes = HashValues.of(call.database());
    return hashes.liveCount(record) < hashes.count(record) / 2;
  }

  private static void fromCopies(DataInvocation call, long record, long count, boolean withValues) {
    List<Item> live = new ArrayList<>();
    HashValues.of(call.database())
        .walkLive(
            record,
            ItemParts.BOTH,
            item -> live.add(new Item().text(call.copyOf(item), 0, (int) item.length())));
    header(call, count, withValues);
    for (long i = 0; i < count && !call.reply().output().isDiscarding(); i++) {
      int field = 2 * call.rng().nextInt(live.size() / 2);
      pair(call, withValues, live.get(field), live.get(field + 1));
    }
  }

  private static void header(DataInvocation call, long count, boolean withValues) {
    boolean flat = withValues && call.reply().protocol() == 2;
    call.reply().array(flat ? 2 * count : count);
  }

  private static void pair(DataInvocation call, boolean withValues, Item field, Item value) {
    if (withValues && call.reply().protocol() > 2) {
      call.reply().array(2);
    }
    field.writeTo(call.reply());
    if (withValues) {
      value.writeTo(call.reply());
    }
  }

  private static void withRepeats(
      DataInvocation call, long record, long count, boolean withValues) {
    header(call, count, withValues);
    HashValues hashes = HashValues.of(call.database());
    Rng rng = call.rng();
    for (long i = 0; i < count && !call.reply().output().isDiscarding(); i++) {
      hashes.random(record, rng, (field, value) -> pair(call, withValues, field, value));
    }
  }

  private static void different(DataInvocation call, long record, long count, boolean withValues) {
    HashValues hashes = HashValues.of(call.database());
    long size = hashes.liveCount(record);
    long wanted = Math.min(count, size);
    header(call, wanted, withValues);
    if (hashes.isSmall(record)
        || isMostlyExpired(call, record)
        || RandomCount.isShare(wanted, size)
        || !call.canCopyElements(record, wanted, size)) {
      choose(call, record, new RandomChoice(call.rng(), wanted, size), withValues);
      return;
    }
    Set<ByteString> seen = new HashSet<>();
    Rng rng = call.rng();
    while (seen.size() < wanted) {
      hashes.random(
          record,
          rng,
          (field, value) -> {
            if (seen.add(ByteString.wrap(field.bytes()))) {
              pair(call, withValues, field, value);
            }
          });
    }
  }

  private static void choose(
      DataInvocation call, long record, RandomChoice choice, boolean withValues) {
    boolean[] state = {false, true};
    ReplyWriter reply = call.reply();
    HashValues.of(call.database())
        .walkLive(
            record,
            ItemParts.BOTH,
            item -> {
              boolean isField = state[1];
              state[1] = !isField;
              if (isField) {
                state[0] = choice.next();
              }
              if (!state[0] || !isField && !withValues) {
                return;
              }
              if (isField && withValues && reply.protocol() > 2) {
                reply.array(2);
              }
              item.writeTo(reply);
            });
  }
}
