package io.vigil.core.type.set;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.ScanArguments;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;

/** Commands that add, remove and ask for members of one set. */
final class SetCommands {
  private SetCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(SADD, SREM, SMOVE, SISMEMBER, SMISMEMBER, SCARD, SMEMBERS, SSCAN);
  }

  /** The set at a key for reading, 0 for none. */
  static long lookup(DataInvocation call, int key) {
    return call.require(call.database().lookupRead(call.arguments(), key), SetValues.TYPE);
  }

  /** The set at a key for a change, 0 for none. */
  static long lookupWrite(DataInvocation call, int key) {
    return call.require(call.database().lookupWrite(call.arguments(), key), SetValues.TYPE);
  }

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.SET).categories(AclCategory.SET);
  }

  static final CommandSpec SADD =
      declare("sadd")
          .since("1.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .keys(key(1).rw().insert())
          .history("2.4.0", "Accepts any number of members.")
          .arguments(keyArg("key"), arg("member", Type.STRING).multiple())
          .summary("Adds members to a set, creating it if needed.")
          .complexity("O(1) per member")
          .handler((DataInvocation call) -> add(call));

  static void add(DataInvocation call) {
    SetValues sets = SetValues.of(call.database());
    long record = lookupWrite(call, 1);
    if (record == 0) {
      record = sets.create(call.arguments(), 1, 2);
    }
    long added = 0;
    for (int i = 2; i < call.count(); i++) {
      added += sets.add(record, call.arguments(), i) ? 1 : 0;
      record = sets.record();
    }
    if (added > 0) {
      call.modified(1);
      call.event(NotifyClass.SET, "sadd", 1);
    }
    call.dirty(added);
    call.reply().integer(added);
  }

  static final CommandSpec SREM =
      declare("srem")
          .since("1.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().delete())
          .history("2.4.0", "Accepts any number of members.")
          .arguments(keyArg("key"), arg("member", Type.STRING).multiple())
          .summary("Removes members of a set, and the key if none remain.")
          .complexity("O(1) per member")
          .handler((DataInvocation call) -> remove(call));

  static void remove(DataInvocation call) {
    SetValues sets = SetValues.of(call.database());
    long record = lookupWrite(call, 1);
    long removed = 0;
    for (int i = 2; i < call.count() && record != 0; i++) {
      removed += sets.remove(record, call.arguments(), i) ? 1 : 0;
      record = sets.record();
    }
    if (removed > 0) {
      call.modified(1);
      call.event(NotifyClass.SET, "srem", 1);
      if (record == 0) {
        call.event(NotifyClass.GENERIC, "del", 1);
      }
      call.dirty(removed);
    }
    call.reply().integer(removed);
  }

  static final CommandSpec SMOVE =
      declare("smove")
          .routing(Routing.ONE_SLOT)
          .since("1.0.0")
          .arity(4)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().access().delete(), key(2).rw().insert())
          .arguments(keyArg("source"), keyArg("destination").keySpec(1), arg("member", Type.STRING))
          .summary("Removes a member from a set and adds it to another.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> move(call));

  static void move(DataInvocation call) {
    SetValues sets = SetValues.of(call.database());
    if (call.database().lookupWrite(call.arguments(), 1) == 0) {
      call.reply().integer(0);
      return;
    }
    lookupWrite(call, 2);
    // The lookup of the one may have moved the other.
    long source = lookupWrite(call, 1);
    boolean there = sets.contains(source, call.arguments(), 3);
    if (!there || call.sameWords(1, 2)) {
      call.reply().integer(there ? 1 : 0);
      return;
    }
    sets.remove(source, call.arguments(), 3);
    call.event(NotifyClass.SET, "srem", 1);
    if (sets.record() == 0) {
      call.event(NotifyClass.GENERIC, "del", 1);
    }
    call.modified(1);
    call.dirty(1);
    long target = lookupWrite(call, 2);
    if (target == 0) {
      target = sets.create(call.arguments(), 2, 3);
    }
    if (sets.add(target, call.arguments(), 3)) {
      call.dirty(1);
      call.modified(2);
      call.event(NotifyClass.SET, "sadd", 2);
    }
    call.reply().integer(1);
  }

  static final CommandSpec SISMEMBER =
      declare("sismember")
          .since("1.0.0")
          .arity(3)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro())
          .arguments(keyArg("key"), arg("member", Type.STRING))
          .summary("Checks whether a set has a member.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> isMember(call));

  static void isMember(DataInvocation call) {
    replyMembership(call, lookup(call, 1), 2);
  }

  private static void replyMembership(DataInvocation call, long record, int member) {
    boolean there =
        record != 0 && SetValues.of(call.database()).contains(record, call.arguments(), member);
    call.reply().integer(there ? 1 : 0);
  }

  static final CommandSpec SMISMEMBER =
      declare("smismember")
          .since("6.2.0")
          .arity(-3)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("member", Type.STRING).multiple())
          .summary("Checks each given value for membership in a set.")
          .complexity("O(1) per member")
          .handler((DataInvocation call) -> areMembers(call));

  static void areMembers(DataInvocation call) {
    long record = lookup(call, 1);
    call.reply().array(call.count() - 2L);
    for (int i = 2; i < call.count(); i++) {
      replyMembership(call, record, i);
    }
  }

  static final CommandSpec SCARD =
      declare("scard")
          .since("1.0.0")
          .arity(2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro())
          .arguments(keyArg("key"))
          .summary("Returns the number of members of a set.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> count(call));

  static void count(DataInvocation call) {
    long record = lookup(call, 1);
    call.reply().integer(record == 0 ? 0 : SetValues.of(call.database()).count(record));
  }

  static final CommandSpec SMEMBERS =
      declare("smembers")
          .since("1.0.0")
          .arity(2)
          .flags(CommandFlag.READONLY)
          .tips("nondeterministic_output_order")
          .keys(key(1).ro().access())
          .arguments(keyArg("key"))
          .summary("Lists a set's members.")
          .complexity("O(N) for a set of N members")
          .handler((DataInvocation call) -> members(call));

  static void members(DataInvocation call) {
    replyAll(call, lookup(call, 1));
  }

  /** Answers all members of a set, or none. */
  static void replyAll(DataInvocation call, long record) {
    SetValues sets = SetValues.of(call.database());
    call.reply().set(record == 0 ? 0 : sets.count(record));
    if (record != 0) {
      sets.walk(record, ItemParts.BOTH, member -> member.writeTo(call.reply()));
    }
  }

  static final CommandSpec SSCAN =
      declare("sscan")
          .since("2.8.0")
          .arity(-3)
          .flags(CommandFlag.READONLY)
          .tips("nondeterministic_output")
          .keys(key(1).ro().access())
          .arguments(
              keyArg("key"),
              arg("cursor", Type.INTEGER),
              arg("pattern", Type.PATTERN).token("MATCH").optional(),
              arg("count", Type.INTEGER).token("COUNT").optional())
          .summary("Iterates over the members of a set with a cursor.")
          .complexity("O(COUNT) per call; a full iteration visits each element")
          .handler((DataInvocation call) -> scan(call));

  static void scan(DataInvocation call) {
    long cursor = ScanArguments.cursor(call, 2);
    long record = lookup(call, 1);
    if (record == 0) {
      ScanArguments.replyEmpty(call);
      return;
    }
    ScanArguments options = ScanArguments.of(call, 3);
    SetValues sets = SetValues.of(call.database());
    ScanArguments.reply(
        call,
        out ->
            sets.scan(
                record,
                cursor,
                options.count(),
                member -> {
                  if (options.matches(member)) {
                    out.item(member);
                  }
                }));
  }
}
