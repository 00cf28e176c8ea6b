package io.vigil.core.type.set;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Rng;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.RandomChoice;
import io.vigil.core.command.data.RandomCount;
import io.vigil.core.command.data.Words;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Commands that leave the choice of members to chance. */
final class SetRandomCommands {
  private static final byte[] SREM = Words.ascii("SREM");
  private static final byte[] DEL = Words.ascii("DEL");

  /** Members that replicas and files are told of in one SREM. */
  private static final int MEMBERS_PER_EFFECT = 1000;

  /** What a removed member takes on the heap beside its bytes, until replicas are told of it. */
  private static final int OBJECT_BYTES = 32;

  private SetRandomCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(SPOP, SRANDMEMBER);
  }

  static final CommandSpec SPOP =
      command("spop")
          .group(CommandGroup.SET)
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.SET)
          .tips("nondeterministic_output")
          .keys(key(1).rw().access().delete())
          .history("3.2.0", "Accepts the argument `count`.")
          .arguments(keyArg("key"), arg("count", Type.INTEGER).since("3.2.0").optional())
          .summary("Removes and returns random members of a set.")
          .complexity("O(1) per member popped")
          .handler((DataInvocation call) -> pop(call));

  static void pop(DataInvocation call) {
    if (call.count() > 3) {
      throw CommandError.SYNTAX;
    }
    if (call.count() == 3) {
      popMany(call);
      return;
    }
    long record = SetCommands.lookupWrite(call, 1);
    if (record == 0) {
      call.reply().nil();
      return;
    }
    byte[] member = popOne(call, record);
    call.event(NotifyClass.SET, "spop", 1);
    if (SetValues.of(call.database()).record() == 0) {
      call.event(NotifyClass.GENERIC, "del", 1);
    }
    call.modified(1);
    call.dirty(1);
    call.rewrite(SREM, call.arguments().copy(1), member);
  }

  /** Removes a member and answers it. */
  private static byte[] popOne(DataInvocation call, long record) {
    SetValues sets = SetValues.of(call.database());
    Item chosen = sets.random(record, call.rng());
    chosen.writeTo(call.reply());
    byte[] member = chosen.bytes();
    sets.remove(record, member, 0, member.length);
    return member;
  }

  private static void popMany(DataInvocation call) {
    long count = call.integer(2, CommandError.OUT_OF_RANGE);
    if (count < 0) {
      throw CommandError.OUT_OF_RANGE;
    }
    long record = SetCommands.lookupWrite(call, 1);
    if (record == 0 || count == 0) {
      call.reply().set(0);
      return;
    }
    SetValues sets = SetValues.of(call.database());
    long size = sets.count(record);
    if (count < size && count > MEMBERS_PER_EFFECT && call.keepsEffects()) {
      long memberBytes = call.database().usage().memoryUsageBytes(record) / size;
      call.requireRoom(count * 2 * (memberBytes + OBJECT_BYTES));
      call.requireBuffer(count * 3 * (memberBytes + OBJECT_BYTES));
    }
    if (count >= size) {
      SetCommands.replyAll(call, record);
      call.requireReplyFits();
    } else {
      // Members are removed as they are chosen, so the reply must be known to fit.
      call.requireBuffer(call.database().usage().memoryUsageBytes(record) / size * count / 8 * 9);
    }
    call.event(NotifyClass.SET, "spop", 1);
    call.dirty(Math.min(count, size));
    if (count >= size) {
      call.database().delete(call.arguments(), 1);
      call.event(NotifyClass.GENERIC, "del", 1);
      call.rewrite(DEL, call.arguments().copy(1));
    } else {
      popSome(call, record, count);
    }
    call.modified(1);
  }

  /** Removes fewer members than there are. */
  private static void popSome(DataInvocation call, long record, long count) {
    SetValues sets = SetValues.of(call.database());
    byte[] key = call.arguments().copy(1);
    call.reply().set(count);
    long left = count;
    long from = record;
    while (left > 0) {
      byte[][] words = new byte[2 + (int) Math.min(left, MEMBERS_PER_EFFECT)][];
      words[0] = SREM;
      words[1] = key;
      for (int i = 2; i < words.length; i++) {
        words[i] = popOne(call, from);
        from = sets.record();
      }
      call.alsoPropagate(words);
      left -= words.length - 2;
    }
    call.preventPropagation();
  }

  static final CommandSpec SRANDMEMBER =
      command("srandmember")
          .group(CommandGroup.SET)
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.SET)
          .tips("nondeterministic_output")
          .keys(key(1).ro().access())
          .history("2.6.0", "Accepts the argument `count`.")
          .arguments(keyArg("key"), arg("count", Type.INTEGER).since("2.6.0").optional())
          .summary("Returns random members of a set.")
          .complexity("O(1) per member returned")
          .handler((DataInvocation call) -> random(call));

  static void random(DataInvocation call) {
    if (call.count() > 3) {
      throw CommandError.SYNTAX;
    }
    SetValues sets = SetValues.of(call.database());
    if (call.count() == 2) {
      long record = SetCommands.lookup(call, 1);
      if (record == 0) {
        call.reply().nil();
      } else {
        sets.random(record, call.rng()).writeTo(call.reply());
      }
      return;
    }
    long count = RandomCount.of(call).count();
    long record = SetCommands.lookup(call, 1);
    if (record == 0 || count == 0) {
      call.reply().emptyArray();
    } else if (count < 0) {
      call.reply().array(-count);
      for (long i = count; i < 0 && !call.reply().output().isDiscarding(); i++) {
        sets.random(record, call.rng()).writeTo(call.reply());
      }
    } else {
      different(call, record, count);
    }
  }

  private static void different(DataInvocation call, long record, long count) {
    SetValues sets = SetValues.of(call.database());
    long size = sets.count(record);
    long wanted = Math.min(count, size);
    Rng rng = call.rng();
    call.reply().array(wanted);
    if (sets.isSmall(record)
        || RandomCount.isShare(wanted, size)
        || !call.canCopyElements(record, wanted, size)) {
      RandomChoice choice = new RandomChoice(rng, wanted, size);
      sets.walk(
          record,
          ItemParts.BOTH,
          member -> {
            if (choice.next()) {
              member.writeTo(call.reply());
            }
          });
      return;
    }
    Set<ByteString> seen = new HashSet<>();
    while (seen.size() < wanted) {
      Item member = sets.random(record, rng);
      if (seen.add(ByteString.wrap(member.bytes()))) {
        member.writeTo(call.reply());
      }
    }
  }
}
