package io.vigil.core.type.hash;

import static io.vigil.core.command.data.Words.ascii;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.List;

/** Commands that set, get and remove fields of hashes. */
final class HashCommands {
  private static final byte[] HDEL_WORD = ascii("HDEL");

  private HashCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(
        HSET, HMSET, HSETNX, HDEL, HGETDEL, HGET, HMGET, HGETALL, HKEYS, HVALS, HEXISTS, HLEN,
        HSTRLEN);
  }

  /** The hash at the key for reading, 0 for none. */
  static long lookup(DataInvocation call) {
    return call.require(call.database().lookupRead(call.arguments(), 1), HashValues.TYPE);
  }

  /** The hash at the key for a change, 0 for none. */
  static long lookupWrite(DataInvocation call) {
    return call.require(call.database().lookupWrite(call.arguments(), 1), HashValues.TYPE);
  }

  /**
   * The hash at the key for a change, 0 for none. Of the fields that the command names, each {@code
   * step} words after the one before, those that are due leave first, and replicas are told: what
   * follows needs no thought of them.
   */
  static long lookupWrite(DataInvocation call, int firstField, int step) {
    return lookupWrite(call, firstField, call.count(), step);
  }

  /** The same where other words may stand behind the fields. */
  static long lookupWrite(DataInvocation call, FieldArguments fields) {
    return lookupWrite(call, fields.first(), fields.end(), fields.step());
  }

  private static long lookupWrite(DataInvocation call, int firstField, int end, int step) {
    long record = lookupWrite(call);
    HashValues hashes = HashValues.of(call.database());
    if (record == 0 || hashes.earliestDeadlineMs(record) >= call.nowMs()) {
      return record;
    }
    List<byte[]> fields = new ArrayList<>();
    for (int i = firstField; i < end; i += step) {
      fields.add(call.arguments().copy(i));
    }
    return hashes.expire(record, fields);
  }

  static void changed(DataInvocation call, String event, long changes) {
    call.changed(1, NotifyClass.HASH, event, changes);
  }

  // ---- Setting ----

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.HASH).categories(AclCategory.HASH);
  }

  static final CommandSpec HSET =
      declare("hset")
          .since("2.0.0")
          .arity(-4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .keys(key(1).rw().update())
          .history("4.0.0", "Accepts any number of fields with their values.")
          .arguments(
              keyArg("key"),
              block("field_value", arg("field", Type.STRING), arg("value", Type.STRING)).multiple())
          .summary("Sets fields of a hash, creating it if needed.")
          .complexity("O(1) per field")
          .handler((DataInvocation call) -> set(call));

  static void set(DataInvocation call) {
    call.reply().integer(setFields(call));
  }

  /** Sets all fields that the command names; returns how many of them are new. */
  private static long setFields(DataInvocation call) {
    if (call.count() % 2 != 0) {
      throw call.wrongArity();
    }
    HashValues hashes = HashValues.of(call.database());
    long record = lookupWrite(call, 2, 2);
    if (record == 0) {
      record = hashes.create(call.arguments(), 1);
    }
    long added = 0;
    for (int i = 2; i < call.count(); i += 2) {
      record = hashes.put(record, call.arguments(), i, i + 1);
      added += hashes.added() ? 1 : 0;
    }
    changed(call, "hset", (call.count() - 2) / 2);
    return added;
  }

  static final CommandSpec HMSET =
      declare("hmset")
          .since("2.0.0")
          .arity(-4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .keys(key(1).rw().update())
          .deprecated("4.0.0", "`HSET`")
          .arguments(
              keyArg("key"),
              block("field_value", arg("field", Type.STRING), arg("value", Type.STRING)).multiple())
          .summary("Sets multiple hash fields and returns OK.")
          .complexity("O(1) per field")
          .handler((DataInvocation call) -> setMany(call));

  static void setMany(DataInvocation call) {
    setFields(call);
    call.reply().ok();
  }

  static final CommandSpec HSETNX =
      declare("hsetnx")
          .since("2.0.0")
          .arity(4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .keys(key(1).rw().insert())
          .arguments(keyArg("key"), arg("field", Type.STRING), arg("value", Type.STRING))
          .summary("Sets a hash field unless it exists.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> setNew(call));

  static void setNew(DataInvocation call) {
    HashValues hashes = HashValues.of(call.database());
    long record = lookupWrite(call, 2, 2);
    if (record != 0 && hashes.get(record, call.arguments(), 2) != null) {
      call.reply().integer(0);
      return;
    }
    if (record == 0) {
      record = hashes.create(call.arguments(), 1);
    }
    hashes.put(record, call.arguments(), 2, 3);
    changed(call, "hset", 1);
    call.reply().integer(1);
  }

  static final CommandSpec HDEL =
      declare("hdel")
          .since("2.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().delete())
          .history("2.4.0", "Accepts any number of fields.")
          .arguments(keyArg("key"), arg("field", Type.STRING).multiple())
          .summary("Removes fields of a hash, and the key if none remain.")
          .complexity("O(1) per field")
          .handler((DataInvocation call) -> remove(call));

  static void remove(DataInvocation call) {
    HashValues hashes = HashValues.of(call.database());
    long record = lookupWrite(call, 2, 1);
    long removed = 0;
    for (int i = 2; i < call.count() && record != 0; i++) {
      if (hashes.remove(record, call.arguments(), i)) {
        removed++;
      }
      record = hashes.record();
    }
    if (removed > 0) {
      changed(call, "hdel", removed);
      if (record == 0) {
        call.event(NotifyClass.GENERIC, "del", 1);
      }
    }
    call.reply().integer(removed);
  }

  static final CommandSpec HGETDEL =
      declare("hgetdel")
          .since("8.0.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().access().delete())
          .arguments(keyArg("key"), FieldArguments.declared())
          .summary("Returns the values of hash fields and removes them.")
          .complexity("O(N) for N fields")
          .handler((DataInvocation call) -> take(call));

  /** Replicas are told of HDEL, with the fields that were there. */
  static void take(DataInvocation call) {
    lookupWrite(call);
    FieldArguments.of(call);
    HashValues hashes = HashValues.of(call.database());
    long record = lookupWrite(call, 4, 1);
    List<byte[]> effect = new ArrayList<>(List.of(HDEL_WORD, call.arguments().copy(1)));
    call.reply().array(call.count() - 4L);
    for (int i = 4; i < call.count(); i++) {
      Item value = record == 0 ? null : hashes.get(record, words(call), i);
      if (value == null) {
        call.reply().nil();
      } else {
        value.writeTo(call.reply());
        effect.add(words(call).copy(i));
        hashes.remove(record, words(call), i);
        record = hashes.record();
      }
    }
    if (effect.size() > 2) {
      changed(call, "hdel", effect.size() - 2L);
      if (record == 0) {
        call.event(NotifyClass.GENERIC, "del", 1);
      }
      call.rewrite(effect.toArray(byte[][]::new));
    }
  }

  private static Arguments words(DataInvocation call) {
    return call.arguments();
  }

  // ---- Getting ----

  static final CommandSpec HGET =
      declare("hget")
          .since("2.0.0")
          .arity(3)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("field", Type.STRING))
          .summary("Returns the value of a hash field.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> get(call));

  static void get(DataInvocation call) {
    replyValue(call, lookup(call), 2);
  }

  private static void replyValue(DataInvocation call, long record, int field) {
    Item value =
        record == 0 ? null : HashValues.of(call.database()).get(record, call.arguments(), field);
    if (value == null) {
      call.reply().nil();
    } else {
      value.writeTo(call.reply());
    }
  }

  static final CommandSpec HMGET =
      declare("hmget")
          .since("2.0.0")
          .arity(-3)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"), arg("field", Type.STRING).multiple())
          .summary("Returns the values of several fields of a hash.")
          .complexity("O(1) per field")
          .handler((DataInvocation call) -> getMany(call));

  static void getMany(DataInvocation call) {
    long record = lookup(call);
    call.reply().array(call.count() - 2L);
    for (int i = 2; i < call.count(); i++) {
      replyValue(call, record, i);
    }
  }

  private static CommandSpec.Builder readsWholeHash(String name) {
    return declare(name)
        .arity(2)
        .flags(CommandFlag.READONLY)
        .tips("nondeterministic_output_order")
        .keys(key(1).ro().access())
        .arguments(keyArg("key"))
        .complexity("O(N) for a hash of N fields");
  }

  static final CommandSpec HGETALL =
      readsWholeHash("hgetall")
          .since("2.0.0")
          .summary("Returns all fields of a hash with their values.")
          .handler((DataInvocation call) -> getAll(call));

  static void getAll(DataInvocation call) {
    long record = lookup(call);
    call.reply().map(record == 0 ? 0 : HashValues.of(call.database()).liveCount(record));
    replyAll(call, record, ItemParts.BOTH);
  }

  private static void replyAll(DataInvocation call, long record, ItemParts parts) {
    if (record != 0) {
      HashValues.of(call.database()).walkLive(record, parts, item -> item.writeTo(call.reply()));
    }
  }

  static final CommandSpec HKEYS =
      readsWholeHash("hkeys")
          .since("2.0.0")
          .summary("Returns all fields of a hash.")
          .handler((DataInvocation call) -> replyParts(call, ItemParts.FIRST));

  static void replyParts(DataInvocation call, ItemParts parts) {
    long record = lookup(call);
    call.reply().array(record == 0 ? 0 : HashValues.of(call.database()).liveCount(record));
    replyAll(call, record, parts);
  }

  static final CommandSpec HVALS =
      readsWholeHash("hvals")
          .since("2.0.0")
          .summary("Returns all values of a hash.")
          .handler((DataInvocation call) -> replyParts(call, ItemParts.SECOND));

  static final CommandSpec HEXISTS =
      declare("hexists")
          .since("2.0.0")
          .arity(3)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro())
          .arguments(keyArg("key"), arg("field", Type.STRING))
          .summary("Checks whether a hash has a field.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> exists(call));

  static void exists(DataInvocation call) {
    long record = lookup(call);
    Arguments words = call.arguments();
    boolean found = record != 0 && HashValues.of(call.database()).get(record, words, 2) != null;
    call.reply().integer(found ? 1 : 0);
  }

  static final CommandSpec HLEN =
      declare("hlen")
          .since("2.0.0")
          .arity(2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro())
          .arguments(keyArg("key"))
          .summary("Returns the number of hash fields.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> length(call));

  static void length(DataInvocation call) {
    long record = lookup(call);
    call.reply().integer(record == 0 ? 0 : HashValues.of(call.database()).liveCount(record));
  }

  static final CommandSpec HSTRLEN =
      declare("hstrlen")
          .since("3.2.0")
          .arity(3)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro())
          .arguments(keyArg("key"), arg("field", Type.STRING))
          .summary("Returns the length of the value of a hash field.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> valueLength(call));

  static void valueLength(DataInvocation call) {
    long record = lookup(call);
    Item value =
        record == 0 ? null : HashValues.of(call.database()).get(record, call.arguments(), 2);
    call.reply().integer(value == null ? 0 : value.length());
  }
}
