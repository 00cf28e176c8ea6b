package io.vigil.core.type.set;

import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.command.data.CommandGrowth;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.ItemVisitor;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.type.CollectionBuilder;
import java.util.List;

/** Intersections, unions and differences of sets. */
final class SetAlgebraCommands {
  /** What a member takes beside its bytes, for the question whether there is room. */
  static final int MEMBER_BYTES = 64;

  /** A union up to this size is answered also where the data have reached their limit. */
  static final int SMALL_UNION_BYTES = 64 * 1024;

  private SetAlgebraCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(SINTER, SINTERSTORE, SUNION, SUNIONSTORE, SDIFF, SDIFFSTORE);
  }

  /** How sets are put together. */
  private enum Operation {
    INTERSECTION,
    UNION,
    DIFFERENCE
  }

  /** The sets at {@code count} keys from {@code first} on, 0 for a missing one. */
  static long[] sets(DataInvocation call, int first, int count) {
    long[] records = new long[count];
    for (int i = 0; i < count; i++) {
      records[i] = SetCommands.lookup(call, first + i);
    }
    return records;
  }

  /** Shows the members of the result, each once but for those of a union. */
  private static void compute(
      DataInvocation call, Operation operation, long[] records, ItemVisitor result) {
    SetValues sets = SetValues.of(call.database());
    switch (operation) {
      case UNION -> {
        for (long record : records) {
          if (record != 0) {
            sets.walk(record, ItemParts.BOTH, result);
          }
        }
      }
      case DIFFERENCE -> {
        if (records[0] != 0) {
          walkIf(sets, records[0], member -> !isInAny(sets, records, member), result);
        }
      }
      case INTERSECTION -> {
        long smallest = smallest(sets, records);
        if (smallest != 0) {
          walkIf(sets, smallest, member -> isInAll(sets, records, smallest, member), result);
        }
      }
    }
  }

  interface Condition {
    boolean holds(Item member);
  }

  private static void walkIf(SetValues sets, long record, Condition condition, ItemVisitor result) {
    sets.walk(
        record,
        ItemParts.BOTH,
        member -> {
          if (condition.holds(member)) {
            result.item(member);
          }
        });
  }

  static boolean isInAny(SetValues sets, long[] records, Item member) {
    for (int i = 1; i < records.length; i++) {
      if (records[i] != 0 && (records[i] == records[0] || sets.contains(records[i], member))) {
        return true;
      }
    }
    return false;
  }

  static boolean isInAll(SetValues sets, long[] records, long walked, Item member) {
    for (long record : records) {
      if (record != walked && !sets.contains(record, member)) {
        return false;
      }
    }
    return true;
  }

  /** The set with the fewest members, 0 if one is missing. */
  static long smallest(SetValues sets, long[] records) {
    long smallest = records[0];
    for (long record : records) {
      if (record == 0) {
        return 0;
      }
      if (sets.count(record) < sets.count(smallest)) {
        smallest = record;
      }
    }
    return smallest;
  }

  private static void reply(DataInvocation call, Operation operation) {
    long[] records = sets(call, 1, call.count() - 1);
    if (operation == Operation.UNION) {
      replyUnion(call, records);
      return;
    }
    ReplyWriter reply = call.reply();
    ReplyWriter.Deferred length = reply.deferred();
    long[] count = {0};
    compute(
        call,
        operation,
        records,
        member -> {
          member.writeTo(reply);
          count[0]++;
        });
    reply.setSet(length, count[0]);
  }

  /** Answers with members as they are met, and remembers them: each is told once. */
  private static void replyUnion(DataInvocation call, long[] records) {
    Database database = call.database();
    long most = 0;
    for (long record : records) {
      // Small sets lie packed, the copy may be a table.
      most +=
          record == 0
              ? 0
              : database.usage().memoryUsageBytes(record)
                  + SetValues.of(database).count(record) * MEMBER_BYTES;
    }
    if (most > SMALL_UNION_BYTES) {
      call.requireRoom(most); // Once an answer has begun it cannot become an error.
    }
    ReplyWriter reply = call.reply();
    ReplyWriter.Deferred length = reply.deferred();
    CollectionBuilder seen = new SetBuilder(database);
    try {
      compute(
          call,
          Operation.UNION,
          records,
          member -> {
            if (add(seen, member)) {
              member.writeTo(reply);
            }
          });
      reply.setSet(length, seen.count());
    } finally {
      seen.abandon();
    }
  }

  static boolean add(CollectionBuilder builder, Item member) {
    byte[] bytes = member.bytes();
    return builder.add(bytes, 0, bytes.length);
  }

  /** The result, put together outside the database; one that finds no room leaves nothing. */
  private static CollectionBuilder result(
      DataInvocation call, Operation operation, long[] records) {
    CollectionBuilder result = new SetBuilder(call.database());
    try {
      compute(
          call,
          operation,
          records,
          member -> {
            call.requireRoom(member.length() + MEMBER_BYTES);
            add(result, member);
          });
    } catch (CommandError full) {
      result.abandon();
      throw full;
    }
    return result;
  }

  private static void store(DataInvocation call, Operation operation, String event) {
    long[] records = sets(call, 2, call.count() - 2);
    CollectionBuilder result = result(call, operation, records);
    long count = result.count();
    if (count > 0) {
      byte[] target = call.arguments().copy(1);
      result.attach(target, 0, target.length, Database.NO_DEADLINE);
      call.modified(1);
      call.event(NotifyClass.SET, event, 1);
      call.dirty(1);
    } else {
      result.abandon();
      if (call.database().delete(call.arguments(), 1)) {
        call.modified(1);
        call.event(NotifyClass.GENERIC, "del", 1);
        call.dirty(1);
      }
    }
    call.reply().integer(count);
  }

  static final CommandSpec SINTER =
      command("sinter")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.SET)
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.SET)
          .tips("nondeterministic_output_order")
          .keys(key(1).range(-1, 1, 0).ro().access())
          .arguments(keyArg("key").multiple())
          .summary("Returns the intersection of sets.")
          .complexity("O(N*K) at most, for K sets of which the smallest has N members")
          .handler((DataInvocation call) -> reply(call, Operation.INTERSECTION));

  static final CommandSpec SINTERSTORE =
      command("sinterstore")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.SET)
          .since("1.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .categories(AclCategory.SET)
          .keys(key(1).rw().update(), key(2).range(-1, 1, 0).ro().access())
          .arguments(keyArg("destination"), keyArg("key").keySpec(1).multiple())
          .growth(1, CommandGrowth.SMALLEST_SOURCE)
          .summary("Stores the intersection of sets.")
          .complexity("O(N*K) at most, for K sets of which the smallest has N members")
          .handler((DataInvocation call) -> store(call, Operation.INTERSECTION, "sinterstore"));

  static final CommandSpec SUNION =
      command("sunion")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.SET)
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.SET)
          .tips("nondeterministic_output_order")
          .keys(key(1).range(-1, 1, 0).ro().access())
          .arguments(keyArg("key").multiple())
          .summary("Returns the union of sets.")
          .complexity("O(N) for N members across the sets")
          .handler((DataInvocation call) -> reply(call, Operation.UNION));

  static final CommandSpec SUNIONSTORE =
      command("sunionstore")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.SET)
          .since("1.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .categories(AclCategory.SET)
          .keys(key(1).ow().update(), key(2).range(-1, 1, 0).ro().access())
          .arguments(keyArg("destination"), keyArg("key").keySpec(1).multiple())
          .growth(1, CommandGrowth.ALL_SOURCES)
          .summary("Stores the union of sets.")
          .complexity("O(N) for N members across the sets")
          .handler((DataInvocation call) -> store(call, Operation.UNION, "sunionstore"));

  static final CommandSpec SDIFF =
      command("sdiff")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.SET)
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.SET)
          .tips("nondeterministic_output_order")
          .keys(key(1).range(-1, 1, 0).ro().access())
          .arguments(keyArg("key").multiple())
          .summary("Returns the difference between the first set and the others.")
          .complexity("O(N) for N members across the sets")
          .handler((DataInvocation call) -> reply(call, Operation.DIFFERENCE));

  static final CommandSpec SDIFFSTORE =
      command("sdiffstore")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.SET)
          .since("1.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .categories(AclCategory.SET)
          .keys(key(1).ow().update(), key(2).range(-1, 1, 0).ro().access())
          .arguments(keyArg("destination"), keyArg("key").keySpec(1).multiple())
          .growth(1, CommandGrowth.FIRST_SOURCE)
          .summary("Stores the difference between the first set and the others.")
          .complexity("O(N) for N members across the sets")
          .handler((DataInvocation call) -> store(call, Operation.DIFFERENCE, "sdiffstore"));
}
