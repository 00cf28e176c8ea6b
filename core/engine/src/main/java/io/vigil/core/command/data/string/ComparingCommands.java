package io.vigil.core.command.data.string;

import static io.vigil.core.command.data.Words.ascii;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.expiration;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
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
import java.util.List;

/**
 * Commands on strings that came after Redis 7.2: deleting what has a certain value, the hash of a
 * value, several keys with one deadline. Replicas are told of DEL and SET, which every version
 * knows.
 */
public final class ComparingCommands {
  private static final byte[] DEL = ascii("DEL");
  private static final byte[] SET = ascii("SET");
  private static final byte[] PXAT = ascii("PXAT");
  private static final byte[] KEEPTTL = ascii("KEEPTTL");

  private ComparingCommands() {}

  /** All declarations of this file. */
  public static List<CommandSpec> all() {
    return List.of(DELEX, DELIFEQ, DIGEST, MSETEX);
  }

  static final CommandSpec DELEX =
      command("delex")
          .group(CommandGroup.STRING)
          .since("8.4.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.STRING)
          .keys(key(1).rm().access().delete())
          .arguments(
              keyArg("key"),
              oneOf(
                      "condition",
                      arg("ifeq-value", Type.STRING).token("IFEQ"),
                      arg("ifne-value", Type.STRING).token("IFNE"),
                      arg("ifdeq-digest", Type.STRING).token("IFDEQ"),
                      arg("ifdne-digest", Type.STRING).token("IFDNE"))
                  .optional())
          .summary("Deletes a key, with an optional condition on its value or digest.")
          .complexity("O(1) with IFEQ and IFNE; IFDEQ and IFDNE hash the whole string")
          .handler((DataInvocation call) -> deleteIf(call));

  static void deleteIf(DataInvocation call) {
    if (call.count() != 2 && call.count() != 4) {
      throw call.wrongArity();
    }
    Arguments words = call.arguments();
    long record =
        call.count() == 2
            ? call.database().lookupWrite(words, 1)
            : call.database().lookupRead(words, 1);
    if (record == 0) {
      call.reply().integer(0);
      return;
    }
    if (call.count() == 2) {
      delete(call);
      return;
    }
    if (!call.isString(record)) {
      throw new CommandError("ERR Key should be of string type if conditions are specified");
    }
    ValueCondition condition = ValueCondition.of(call, 2);
    if (condition == null) {
      throw new CommandError("ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE");
    }
    condition.check(call, 3);
    deleteIf(call, condition.isMet(call, record, 3));
  }

  private static void deleteIf(DataInvocation call, boolean met) {
    if (met) {
      delete(call);
    } else {
      call.reply().integer(0);
    }
  }

  private static void delete(DataInvocation call) {
    call.database().delete(call.arguments(), 1);
    call.changed(1, NotifyClass.GENERIC, "del", 1);
    call.rewrite(DEL, call.arguments().copy(1));
    call.reply().integer(1);
  }

  static final CommandSpec DELIFEQ =
      command("delifeq")
          .group(CommandGroup.STRING)
          .since("9.0.0")
          .arity(3)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.STRING)
          .keys(key(1).rm().access().delete())
          .arguments(keyArg("key"), arg("value", Type.STRING))
          .summary("Deletes a key if its value matches, like DELEX with IFEQ.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> deleteIfEqual(call));

  static void deleteIfEqual(DataInvocation call) {
    long record = call.database().lookupWrite(call.arguments(), 1);
    deleteIf(call, ValueCondition.IFEQ.isMet(call, record, 2));
  }

  static final CommandSpec DIGEST =
      command("digest")
          .group(CommandGroup.STRING)
          .since("8.4.0")
          .arity(2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .categories(AclCategory.STRING)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"))
          .summary("Returns the XXH3 hash of a string in hexadecimal digits.")
          .complexity("O(N) for a string of N bytes")
          .handler((DataInvocation call) -> digest(call));

  static void digest(DataInvocation call) {
    long record = call.database().lookupRead(call.arguments(), 1);
    if (record == 0) {
      call.reply().nil();
    } else {
      call.reply().bulk(ValueCondition.digest(call, call.requireString(record)));
    }
  }

  static final CommandSpec MSETEX =
      command("msetex")
          .routing(Routing.ONE_SLOT)
          .group(CommandGroup.STRING)
          .since("8.4.0")
          .arity(-4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.MOVABLEKEYS)
          .categories(AclCategory.STRING)
          .keys(key(1).keynum(0, 1, 2).ow().update())
          .arguments(
              arg("numkeys", Type.INTEGER),
              block("data", keyArg("key"), arg("value", Type.STRING)).multiple(),
              oneOf("condition", flag("nx", "NX"), flag("xx", "XX")).optional(),
              expiration(flag("keepttl", "KEEPTTL")))
          .tips("request_policy:multi_shard", "response_policy:agg_min")
          .summary("Sets multiple keys atomically, with optional conditions and a shared TTL.")
          .complexity("O(1) per key")
          .handler((DataInvocation call) -> setMany(call));

  static void setMany(DataInvocation call) {
    CommandError invalid = new CommandError("ERR invalid numkeys value");
    long keys = call.integer(1, invalid);
    if (keys <= 0 || keys > Integer.MAX_VALUE) {
      throw invalid;
    }
    if (keys > (call.count() - 2) / 2) {
      throw new CommandError("ERR wrong number of key-value pairs");
    }
    int end = 2 + 2 * (int) keys;
    SetOptions options = SetOptions.ofMany(call, end);
    for (int i = 2; i < end; i += 2) {
      boolean missing = call.database().lookupWrite(call.arguments(), i) == 0;
      if (missing ? options.onlyIfPresent() : options.onlyIfMissing()) {
        call.reply().integer(0);
        return;
      }
    }
    for (int i = 2; i < end; i += 2) {
      set(call, i, options);
    }
    call.preventPropagation();
    call.reply().integer(1);
  }

  private static void set(DataInvocation call, int key, SetOptions options) {
    Arguments words = call.arguments();
    long kept = options.keepDeadline() ? Database.KEEP_DEADLINE : options.deadlineMs();
    call.strings().set(words, key, key + 1, kept);
    call.dirty(1);
    call.modified(key);
    boolean expireFirst = options.hasDeadline() && call.redisVersion().hasExactStringOptions();
    if (expireFirst) {
      call.event(NotifyClass.GENERIC, "expire", key);
    }
    call.event(NotifyClass.STRING, "set", key);
    if (options.hasDeadline() && !expireFirst) {
      call.event(NotifyClass.GENERIC, "expire", key);
    }
    byte[] name = words.copy(key);
    byte[] value = words.copy(key + 1);
    if (options.hasDeadline()) {
      call.alsoPropagate(SET, name, value, PXAT, Numbers.longBytes(options.deadlineMs()));
    } else if (options.keepDeadline()) {
      call.alsoPropagate(SET, name, value, KEEPTTL);
    } else {
      call.alsoPropagate(SET, name, value);
    }
  }
}
