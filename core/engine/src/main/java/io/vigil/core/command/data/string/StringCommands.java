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
import io.vigil.core.command.data.ExpiryWord;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.KeyFlag;
import io.vigil.core.spec.KeyPositions;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import java.util.List;

/** The commands that read and set whole strings. */
public final class StringCommands {
  private static final byte[] SET_NAME = ascii("SET");
  private static final byte[] PXAT = ascii("PXAT");
  private static final byte[] DEL_NAME = ascii("DEL");
  private static final byte[] PERSIST_NAME = ascii("PERSIST");
  private static final byte[] PEXPIREAT_NAME = ascii("PEXPIREAT");

  private StringCommands() {}

  /** All declarations of this file. */
  public static List<CommandSpec> all() {
    return List.of(GET, SET, SETNX, SETEX, PSETEX, GETEX, GETDEL, GETSET, MGET, MSET, MSETNX);
  }

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.STRING).categories(AclCategory.STRING);
  }

  static final CommandSpec GET =
      declare("get")
          .since("1.0.0")
          .arity(2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).ro().access())
          .arguments(keyArg("key"))
          .summary("Returns the string at a key.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> get(call));

  static void get(DataInvocation call) {
    writeString(call, call.database().lookupRead(call.arguments(), 1));
  }

  /** Answers with the string in {@code record}, or nil for none. */
  private static void writeString(DataInvocation call, long record) {
    if (record == 0) {
      call.reply().nil();
    } else {
      call.strings().writeBulk(call.requireString(record), call.reply().output());
      call.requireReplyFits();
    }
  }

  private static boolean readsOldValue(Arguments words, int index) {
    return words.constant(index, ValueCondition.values()) != null;
  }

  /** SET reads the old value only with GET or a condition on it. */
  private static boolean findKeyOfSet(Arguments words, int base, KeyPositions result) {
    int flags = KeyFlag.OW.mask() | KeyFlag.UPDATE.mask();
    for (int i = base + 3; i < words.count(); i++) {
      if (words.is(i, "GET") || readsOldValue(words, i)) {
        flags = KeyFlag.RW.mask() | KeyFlag.ACCESS.mask() | KeyFlag.UPDATE.mask();
      }
    }
    result.add(base + 1, flags);
    return true;
  }

  static final CommandSpec SET =
      declare("set")
          .since("1.0.0")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(
              key(1)
                  .rw()
                  .access()
                  .update()
                  .variableFlags()
                  .notes("GET and the conditions on the value read the key"))
          .keyFinder(StringCommands::findKeyOfSet)
          .arguments(
              keyArg("key"),
              arg("value", Type.STRING),
              oneOf(
                      "condition",
                      flag("nx", "NX"),
                      flag("xx", "XX"),
                      arg("ifeq-value", Type.STRING).token("IFEQ").since("8.4.0"),
                      arg("ifne-value", Type.STRING).token("IFNE").since("8.4.0"),
                      arg("ifdeq-digest", Type.STRING).token("IFDEQ").since("8.4.0"),
                      arg("ifdne-digest", Type.STRING).token("IFDNE").since("8.4.0"))
                  .since("2.6.12")
                  .optional(),
              flag("get", "GET").since("6.2.0").optional(),
              oneOf(
                      "expiration",
                      arg("seconds", Type.INTEGER).token("EX").since("2.6.12"),
                      arg("milliseconds", Type.INTEGER).token("PX").since("2.6.12"),
                      arg("unix-time-seconds", Type.UNIX_TIME).token("EXAT").since("6.2.0"),
                      arg("unix-time-milliseconds", Type.UNIX_TIME).token("PXAT").since("6.2.0"),
                      flag("keepttl", "KEEPTTL").since("6.0.0"))
                  .optional())
          .history("2.6.12", "Accepts `EX`, `PX`, `NX` and `XX`.")
          .history("6.0.0", "Accepts `KEEPTTL`.")
          .history("6.2.0", "Accepts `GET`, `EXAT` and `PXAT`.")
          .history("7.0.0", "`NX` and `GET` can be combined.")
          .history("8.4.0", "Accepts `IFEQ`, `IFNE`, `IFDEQ` and `IFDNE`.")
          .summary("Sets a key to a string, with optional conditions and TTL.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> set(call));

  static void set(DataInvocation call) {
    if (call.count() == 3) {
      call.strings().set(call.arguments(), 1, 2, Database.NO_DEADLINE);
      saySet(call, 1);
      call.reply().ok();
      return;
    }
    SetOptions options = SetOptions.ofSet(call);
    if (options.isConditional() && !meetsCondition(call, options)) {
      return;
    }
    if (options.hasDeadline()
        && call.isPassed(options.deadlineMs())
        && call.redisVersion().expiresPastTimesAtOnce()) {
      expireAtOnce(call);
    } else {
      store(call, 1, 2, options);
    }
    if (!options.returnOld()) {
      call.reply().ok();
    }
  }

  /**
   * Looks at the old value as the options ask; answers and returns false when nothing is to be set.
   */
  private static boolean meetsCondition(DataInvocation call, SetOptions options) {
    Database database = call.database();
    Arguments words = call.arguments();
    long old = options.returnOld() ? database.lookupRead(words, 1) : database.lookupWrite(words, 1);
    boolean met = options.areMet(call, old);
    if (options.returnOld()) {
      // Written before the new value is set, since that may move or free the old one.
      writeString(call, old);
    }
    if (!met && !options.returnOld()) {
      call.reply().nil();
    }
    return met;
  }

  private static void store(DataInvocation call, int key, int value, SetOptions options) {
    Arguments words = call.arguments();
    long deadlineMs = options.keepDeadline() ? Database.KEEP_DEADLINE : options.deadlineMs();
    call.strings().set(words, key, value, deadlineMs);
    saySet(call, key);
    if (options.hasDeadline()) {
      if (call.keepsEffects()) { // Otherwise the copies would only be garbage.
        byte[] deadline = Numbers.longBytes(options.deadlineMs());
        call.rewrite(SET_NAME, words.copy(key), words.copy(value), PXAT, deadline);
      }
      call.event(NotifyClass.GENERIC, "expire", key);
    } else if (options.hasWordsForClientsOnly()) {
      call.rewrite(options.wordsForReplicas(words));
    }
  }

  /** Carries out a write to the first key whose expiry time is past. */
  static void expireAtOnce(DataInvocation call) {
    call.expiredAtOnce(1, 0);
    if (call.database().delete(call.arguments(), 1)) {
      call.modified(1);
      call.event(NotifyClass.GENERIC, "del", 1);
      call.dirty(1);
      call.rewrite(DEL_NAME, call.arguments().copy(1));
    }
  }

  private static void saySet(DataInvocation call, int key) {
    call.dirty(1);
    call.modified(key);
    call.event(NotifyClass.STRING, "set", key);
  }

  static final CommandSpec SETNX =
      declare("setnx")
          .since("1.0.0")
          .arity(3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .keys(key(1).ow().insert())
          .arguments(keyArg("key"), arg("value", Type.STRING))
          .summary("Sets a string if the key does not exist.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> setIfMissing(call));

  static void setIfMissing(DataInvocation call) {
    boolean missing = call.database().lookupWrite(call.arguments(), 1) == 0;
    if (missing) {
      call.strings().set(call.arguments(), 1, 2, Database.NO_DEADLINE);
      saySet(call, 1);
    }
    call.reply().integer(missing ? 1 : 0);
  }

  static final CommandSpec SETEX =
      declare("setex")
          .since("2.0.0")
          .arity(4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(1).ow().update())
          .arguments(keyArg("key"), arg("seconds", Type.INTEGER), arg("value", Type.STRING))
          .summary("Sets a string and its TTL in seconds.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> setWithSeconds(call));

  static void setWithSeconds(DataInvocation call) {
    setWithTimeToLive(call, ExpiryWord.EX);
  }

  static final CommandSpec PSETEX =
      declare("psetex")
          .since("2.6.0")
          .arity(4)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(1).ow().update())
          .arguments(keyArg("key"), arg("milliseconds", Type.INTEGER), arg("value", Type.STRING))
          .summary("Sets a string and its TTL in milliseconds.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> setWithMilliseconds(call));

  static void setWithMilliseconds(DataInvocation call) {
    setWithTimeToLive(call, ExpiryWord.PX);
  }

  private static void setWithTimeToLive(DataInvocation call, ExpiryWord unit) {
    long deadlineMs = SetOptions.deadlineMs(call, 2, unit);
    store(call, 1, 3, SetOptions.withDeadline(deadlineMs));
    call.reply().ok();
  }

  static final CommandSpec GETEX =
      declare("getex")
          .since("6.2.0")
          .arity(-2)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().access().update().notes("May set or remove the TTL"))
          .arguments(keyArg("key"), expiration(flag("persist", "PERSIST")))
          .summary("Returns a string, optionally setting or removing its TTL.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> getAndExpire(call));

  static void getAndExpire(DataInvocation call) {
    SetOptions options = SetOptions.ofGetEx(call);
    Database database = call.database();
    Arguments words = call.arguments();
    long record = database.lookupRead(words, 1);
    if (record == 0) {
      call.reply().nil();
      return;
    }
    call.requireString(record);
    options.readDeadline(call);
    writeString(call, record);
    if (options.isAbsolute() && call.isPassed(options.deadlineMs())) {
      database.delete(words, 1);
      call.rewrite(DEL_NAME, words.copy(1));
      call.event(NotifyClass.GENERIC, "del", 1);
      say(call);
    } else if (options.hasDeadline()) {
      database.expiry().setDeadline(words, 1, options.deadlineMs());
      call.rewrite(PEXPIREAT_NAME, words.copy(1), Numbers.longBytes(options.deadlineMs()));
      call.event(NotifyClass.GENERIC, "expire", 1);
      say(call);
    } else if (options.persist() && database.expiry().removeDeadline(words, 1)) {
      call.rewrite(PERSIST_NAME, words.copy(1));
      call.event(NotifyClass.GENERIC, "persist", 1);
      say(call);
    }
  }

  private static void say(DataInvocation call) {
    call.modified(1);
    call.dirty(1);
  }

  static final CommandSpec GETDEL =
      declare("getdel")
          .since("6.2.0")
          .arity(2)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .keys(key(1).rw().access().delete())
          .arguments(keyArg("key"))
          .summary("Returns the string at a key and deletes the key.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> getAndDelete(call));

  static void getAndDelete(DataInvocation call) {
    long record = call.database().lookupRead(call.arguments(), 1);
    writeString(call, record);
    if (record != 0) {
      call.database().delete(call.arguments(), 1);
      call.rewrite(DEL_NAME, call.arguments().copy(1));
      call.event(NotifyClass.GENERIC, "del", 1);
      say(call);
    }
  }

  static final CommandSpec GETSET =
      declare("getset")
          .since("1.0.0")
          .arity(3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .keys(key(1).rw().access().update())
          .arguments(keyArg("key"), arg("value", Type.STRING))
          .deprecated("6.2.0", "`SET ... GET`")
          .summary("Replaces the string at a key and returns the old one.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> getAndSet(call));

  static void getAndSet(DataInvocation call) {
    Arguments words = call.arguments();
    writeString(call, call.database().lookupRead(words, 1));
    call.strings().set(words, 1, 2, Database.NO_DEADLINE);
    saySet(call, 1);
    call.rewrite(SET_NAME, words.copy(1), words.copy(2));
  }

  static final CommandSpec MGET =
      declare("mget")
          .routing(Routing.of(Kind.MGET))
          .since("1.0.0")
          .arity(-2)
          .flags(CommandFlag.READONLY, CommandFlag.FAST)
          .keys(key(1).range(-1, 1, 0).ro().access())
          .arguments(keyArg("key").multiple())
          .tips("request_policy:multi_shard")
          .summary("Returns the strings at several keys.")
          .complexity("O(1) per key")
          .handler((DataInvocation call) -> getMany(call));

  static void getMany(DataInvocation call) {
    Arguments words = call.arguments();
    call.reply().array(words.count() - 1L);
    for (int i = 1; i < words.count(); i++) {
      long record = call.database().lookupRead(words, i);
      if (record == 0 || !call.isString(record)) {
        call.reply().nil();
      } else {
        call.strings().writeBulk(record, call.reply().output());
      }
    }
  }

  static final CommandSpec MSET =
      declare("mset")
          .routing(Routing.of(Kind.MSET))
          .since("1.0.1")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(1).range(-1, 2, 0).ow().update())
          .arguments(block("key_value", keyArg("key"), arg("value", Type.STRING)).multiple())
          .tips("request_policy:multi_shard", "response_policy:all_succeeded")
          .summary("Sets multiple keys atomically.")
          .complexity("O(1) per key")
          .handler((DataInvocation call) -> setMany(call));

  static void setMany(DataInvocation call) {
    requirePairs(call);
    setPairs(call);
    call.reply().ok();
  }

  static final CommandSpec MSETNX =
      declare("msetnx")
          .routing(Routing.ONE_SLOT)
          .since("1.0.1")
          .arity(-3)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(1).range(-1, 2, 0).ow().insert())
          .arguments(block("key_value", keyArg("key"), arg("value", Type.STRING)).multiple())
          .tips("request_policy:multi_shard", "response_policy:agg_min")
          .summary("Sets multiple keys atomically if none of them exists.")
          .complexity("O(1) per key")
          .handler((DataInvocation call) -> setManyIfNoneExists(call));

  static void setManyIfNoneExists(DataInvocation call) {
    requirePairs(call);
    Arguments words = call.arguments();
    for (int i = 1; i < words.count(); i += 2) {
      if (call.database().lookupWrite(words, i) != 0) {
        call.reply().integer(0);
        return;
      }
    }
    setPairs(call);
    call.reply().integer(1);
  }

  private static void requirePairs(DataInvocation call) {
    if (call.count() % 2 == 0) {
      throw CommandError.wrongArity(call.spec().name());
    }
  }

  private static void setPairs(DataInvocation call) {
    Arguments words = call.arguments();
    for (int i = 1; i < words.count(); i += 2) {
      call.strings().set(words, i, i + 1, Database.NO_DEADLINE);
      saySet(call, i);
    }
  }
}
