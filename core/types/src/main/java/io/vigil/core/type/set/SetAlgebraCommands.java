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
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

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

  /**
   * Prepares a walk over the members of the result, each once but for those of a union. This may be
   * refused; the walk is not.
   */
  private static Consumer<ItemVisitor> members(
      DataInvocation call, Operation operation, long[] records) {
    SetValues sets = SetValues.of(call.database());
    if (operation == Operation.UNION) {
      return result -> {
        for (long record : records) {
          if (record != 0) {
            sets.walk(record, ItemParts.BOTH, result);
          }
        }
      };
    }
    if (operation == Operation.INTERSECTION) {
      sortBySize(sets, records);
    }
    if (records[0] == 0) {
      return result -> {};
    }
    Condition condition =
        operation == Operation.DIFFERENCE
            ? new Difference(call, records)::keeps
            : member -> isInAll(sets, records, member);
    return result -> walkIf(sets, records[0], condition, result);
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

  /** Whether a member of the first set is in all others. */
  static boolean isInAll(SetValues sets, long[] records, Item member) {
    for (long record : records) {
      if (record != records[0] && !sets.contains(record, member)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Puts missing and small sets first, since they rule out the most members. The sort is stable.
   */
  static void sortBySize(SetValues sets, long[] records) {
    long[] order = new long[records.length];
    Arrays.setAll(order, i -> Math.min(size(sets, records[i]), Integer.MAX_VALUE) << 32 | i);
    Arrays.sort(order);
    long[] given = records.clone();
    Arrays.setAll(records, i -> given[(int) order[i]]);
  }

  private static long size(SetValues sets, long record) {
    return record == 0 ? 0 : sets.count(record);
  }

  /**
   * A builder with room for the union of some sets, or for {@code most} members if that is less.
   */
  static CollectionBuilder builder(DataInvocation call, long most, long... records) {
    long sum = 0;
    long largest = 0;
    for (long record : records) {
      long size = size(SetValues.of(call.database()), record);
      sum += size;
      largest = Math.max(largest, size);
    }
    // Many sets may all have the same members.
    long expected = Math.min(most, Math.min(sum, 4 * largest));
    return new SetBuilder(
        call.database(), call.hasRoom(call.database(), expected * MEMBER_BYTES) ? expected : 0);
  }

  private static void reply(DataInvocation call, Operation operation) {
    long[] records = sets(call, 1, call.count() - 1);
    if (operation == Operation.UNION) {
      replyUnion(call, records);
      return;
    }
    Consumer<ItemVisitor> members = members(call, operation, records);
    ReplyWriter reply = call.reply();
    ReplyWriter.Deferred length = reply.deferred();
    long[] count = {0};
    members.accept(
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
    CollectionBuilder seen = builder(call, Long.MAX_VALUE, records);
    try {
      members(call, Operation.UNION, records)
          .accept(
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
    Item text = member.contiguous();
    return builder.add(text.array(), text.offset(), (int) text.length());
  }

  /** The result, put together outside the database; one that finds no room leaves nothing. */
  private static CollectionBuilder result(
      DataInvocation call, Operation operation, long[] records) {
    Consumer<ItemVisitor> members = members(call, operation, records);
    CollectionBuilder result =
        operation == Operation.UNION
            ? builder(call, Long.MAX_VALUE, records)
            : builder(call, Long.MAX_VALUE, records[0]);
    try {
      members.accept(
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
      call.changed(1, NotifyClass.SET, event, 1);
    } else {
      result.abandon();
      if (call.database().delete(call.arguments(), 1)) {
        call.changed(1, NotifyClass.GENERIC, "del", 1);
      }
    }
    call.reply().integer(count);
  }

  private static CommandSpec.Builder readsSets(String name) {
    return command(name)
        .routing(Routing.ONE_SLOT)
        .group(CommandGroup.SET)
        .arity(-2)
        .flags(CommandFlag.READONLY)
        .categories(AclCategory.SET)
        .tips("nondeterministic_output_order")
        .keys(key(1).range(-1, 1, 0).ro().access())
        .arguments(keyArg("key").multiple());
  }

  static final CommandSpec SINTER =
      readsSets("sinter")
          .since("1.0.0")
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
      readsSets("sunion")
          .since("1.0.0")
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
      readsSets("sdiff")
          .since("1.0.0")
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
