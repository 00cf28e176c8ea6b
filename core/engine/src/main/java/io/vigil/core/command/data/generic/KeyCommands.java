package io.vigil.core.command.data.generic;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.CommandGrowth;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.DatabaseFinder;
import io.vigil.core.spec.Routing.Kind;
import java.util.List;

/** The commands on keys of any type: is it there, delete, rename, copy, move. */
public final class KeyCommands {
  private static final CommandError SAME_OBJECT =
      new CommandError("ERR source and destination objects are the same");

  private KeyCommands() {}

  /** All declarations of this file. */
  public static List<CommandSpec> all() {
    return List.of(DEL, UNLINK, EXISTS, TOUCH, TYPE, RENAME, RENAMENX, COPY, MOVE, RANDOMKEY);
  }

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.GENERIC).categories(AclCategory.KEYSPACE);
  }

  static final CommandSpec DEL =
      declare("del")
          .routing(Routing.of(Kind.COUNTING))
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.WRITE)
          .keys(key(1).range(-1, 1, 0).rm().delete())
          .arguments(keyArg("key").multiple())
          .tips("request_policy:multi_shard", "response_policy:agg_sum")
          .summary("Deletes keys.")
          .complexity("O(1) per key; a large value's memory is freed incrementally")
          .handler((DataInvocation call) -> delete(call));

  static final CommandSpec UNLINK =
      declare("unlink")
          .routing(Routing.of(Kind.COUNTING))
          .since("4.0.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).range(-1, 1, 0).rm().delete())
          .arguments(keyArg("key").multiple())
          .tips("request_policy:multi_shard", "response_policy:agg_sum")
          .summary("Deletes keys, freeing their memory in the background.")
          .complexity("O(1) per key; a large value's memory is freed incrementally")
          .handler((DataInvocation call) -> delete(call));

  static void delete(DataInvocation call) {
    long deleted = 0;
    for (int i = 1; i < call.count(); i++) {
      if (call.database().delete(call.arguments(), i)) {
        call.changed(i, NotifyClass.GENERIC, "del", 1);
        deleted++;
      }
    }
    call.reply().integer(deleted);
  }

  static final CommandSpec EXISTS =
      declare("exists")
          .routing(Routing.of(Kind.COUNTING))
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).range(-1, 1, 0).ro())
          .arguments(keyArg("key").multiple())
          .history("3.0.3", "Takes several keys.")
          .tips("request_policy:multi_shard", "response_policy:agg_sum")
          .summary("Counts how many of the given keys exist, including repeats.")
          .complexity("O(1) per key")
          .handler((DataInvocation call) -> exists(call));

  static void exists(DataInvocation call) {
    long found = 0;
    for (int i = 1; i < call.count(); i++) {
      found += call.database().lookupReadNoTouch(call.arguments(), i) != 0 ? 1 : 0;
    }
    call.reply().integer(found);
  }

  static final CommandSpec TOUCH =
      declare("touch")
          .routing(Routing.of(Kind.COUNTING))
          .since("3.2.1")
          .arity(-2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).range(-1, 1, 0).ro())
          .arguments(keyArg("key").multiple())
          .tips("request_policy:multi_shard", "response_policy:agg_sum")
          .summary("Updates the access time of keys and returns how many exist.")
          .complexity("O(1) per key")
          .handler((DataInvocation call) -> touch(call));

  static void touch(DataInvocation call) {
    long found = 0;
    // Also for a client with CLIENT NO-TOUCH: it is what the command is for.
    call.keyspace().countUses(true);
    for (int i = 1; i < call.count(); i++) {
      found += call.database().lookupRead(call.arguments(), i) != 0 ? 1 : 0;
    }
    call.keyspace().countUses(!call.client().isNoTouch());
    call.reply().integer(found);
  }

  static final CommandSpec TYPE =
      declare("type")
          .since("1.0.0")
          .arity(2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro())
          .arguments(keyArg("key"))
          .summary("Returns the type of the value at a key.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> type(call));

  static void type(DataInvocation call) {
    long record = call.database().lookupReadNoTouch(call.arguments(), 1);
    call.reply().simple(record == 0 ? "none" : call.database().type(record).redisName());
  }

  static final CommandSpec RENAME =
      declare("rename")
          .routing(Routing.ONE_SLOT)
          .since("1.0.0")
          .arity(3)
          .flags(CommandFlag.WRITE)
          .keys(key(1).rw().access().delete(), key(2).ow().update())
          .arguments(keyArg("key"), arg("newkey", Type.KEY).keySpec(1))
          .summary("Renames a key, replacing any existing destination.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> rename(call));

  static void rename(DataInvocation call) {
    rename(call, false);
  }

  static final CommandSpec RENAMENX =
      declare("renamenx")
          .routing(Routing.ONE_SLOT)
          .since("1.0.0")
          .arity(3)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().access().delete(), key(2).ow().insert())
          .arguments(keyArg("key"), arg("newkey", Type.KEY).keySpec(1))
          .history("3.2.0", "Renaming a key to itself is not an error.")
          .summary("Renames a key unless the destination exists.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> renameIfFree(call));

  static void renameIfFree(DataInvocation call) {
    rename(call, true);
  }

  private static void rename(DataInvocation call, boolean onlyIfFree) {
    Arguments words = call.arguments();
    Database database = call.database();
    if (database.lookupWrite(words, 1) == 0) {
      throw CommandError.NO_SUCH_KEY;
    }
    if (call.sameWords(1, 2)) {
      answerRename(call, onlyIfFree, false);
      return;
    }
    boolean taken = database.lookupWrite(words, 2) != 0;
    if (taken && onlyIfFree) {
      call.reply().integer(0);
      return;
    }
    database.keys().rename(words.copy(1), words.copy(2));
    call.modified(1);
    call.modified(2);
    call.event(NotifyClass.GENERIC, "rename_from", 1);
    call.event(NotifyClass.GENERIC, "rename_to", 2);
    call.dirty(1);
    answerRename(call, onlyIfFree, true);
  }

  private static void answerRename(DataInvocation call, boolean onlyIfFree, boolean done) {
    if (onlyIfFree) {
      call.reply().integer(done ? 1 : 0);
    } else {
      call.reply().ok();
    }
  }

  static final CommandSpec COPY =
      declare("copy")
          .routing(Routing.ONE_SLOT.between(DatabaseFinder.SELECTED, KeyCommands::copyTarget))
          .since("6.2.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(1).ro().access(), key(2).ow().update())
          .arguments(
              keyArg("source"),
              arg("destination", Type.KEY).keySpec(1),
              arg("destination-db", Type.INTEGER).token("DB").optional(),
              flag("replace", "REPLACE").optional())
          .growth(2, CommandGrowth.COPY)
          .summary("Copies a key, including its TTL, to another key or database.")
          .complexity("O(N) in the size of the value")
          .handler((DataInvocation call) -> copy(call));

  static void copy(DataInvocation call) {
    int target = call.databaseIndex();
    boolean replace = false;
    for (int i = 3; i < call.count(); i++) {
      if (call.is(i, "REPLACE")) {
        replace = true;
      } else if (call.is(i, "DB") && i + 1 < call.count()) {
        target = call.databaseArgument(++i);
      } else {
        throw CommandError.SYNTAX;
      }
    }
    if (target != 0) {
      call.refuseInCluster("ERR Copying to another database is not allowed in cluster mode");
    }
    if (target == call.databaseIndex() && call.sameWords(1, 2)) {
      throw SAME_OBJECT;
    }
    Arguments words = call.arguments();
    Database destination = call.database(target);
    boolean copied =
        call.database().lookupRead(words, 1) != 0
            && (replace || destination.lookupWrite(words, 2) == 0);
    if (copied) {
      requireRoomForCopy(call, destination);
      call.database().keys().copy(words.copy(1), destination, words.copy(2));
      call.modified(target, words.array(2), words.offset(2), words.length(2));
      call.event(
          NotifyClass.GENERIC, "copy_to", target, words.array(2), words.offset(2), words.length(2));
      call.dirty(1);
    }
    call.reply().integer(copied ? 1 : 0);
  }

  /** Refuses what copies the key at the first argument to where there is no room for it. */
  private static void requireRoomForCopy(DataInvocation call, Database destination) {
    Database source = call.database();
    call.requireRoom(
        destination, source.usage().memoryUsageBytes(source.peek(call.arguments(), 1)));
  }

  static final CommandSpec MOVE =
      declare("move")
          .routing(Routing.ONE_SLOT.between(DatabaseFinder.SELECTED, DatabaseFinder.at(2)))
          .since("1.0.0")
          .arity(3)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().access().update())
          .arguments(keyArg("key"), arg("db", Type.INTEGER))
          .summary("Transfers a key to another database, unless it exists there.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> move(call));

  static void move(DataInvocation call) {
    call.refuseInCluster("ERR MOVE is not allowed in cluster mode");
    int target = call.databaseArgument(2);
    if (target == call.databaseIndex()) {
      throw SAME_OBJECT;
    }
    Arguments words = call.arguments();
    Database destination = call.database(target);
    boolean moved =
        call.database().lookupWrite(words, 1) != 0 && destination.lookupWrite(words, 1) == 0;
    if (moved) {
      requireRoomForCopy(call, destination);
      call.database().keys().move(words.copy(1), destination);
      call.modified(1);
      call.modified(target, words.array(1), words.offset(1), words.length(1));
      call.event(NotifyClass.GENERIC, "move_from", 1);
      call.event(
          NotifyClass.GENERIC, "move_to", target, words.array(1), words.offset(1), words.length(1));
      call.dirty(1);
    }
    call.reply().integer(moved ? 1 : 0);
  }

  static final CommandSpec RANDOMKEY =
      declare("randomkey")
          .routing(Routing.of(Kind.RANDOMKEY))
          .since("1.0.0")
          .arity(1)
          .flags(CommandFlag.READONLY, CommandFlag.TOUCHES_ARBITRARY_KEYS)
          .tips("request_policy:all_shards", "nondeterministic_output")
          .summary("Returns a key chosen at random.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> randomKey(call));

  static void randomKey(DataInvocation call) {
    byte[] key = call.database().keys().randomKey();
    if (key == null) {
      call.reply().nil();
    } else {
      call.reply().bulk(key);
    }
  }

  private static long copyTarget(Arguments arguments, long selected) {
    long target = selected;
    for (int i = 3; i + 1 < arguments.count(); i++) {
      target = arguments.is(i, "DB") ? DatabaseFinder.at(i + 1).find(arguments, target) : target;
    }
    return target;
  }
}
