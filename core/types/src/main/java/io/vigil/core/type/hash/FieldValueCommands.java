package io.vigil.core.type.hash;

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
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.ExpiryWord;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.List;

/** The commands that get or set values of fields of hashes together with their deadlines. */
final class FieldValueCommands {
  private static final byte[] HSET = ascii("HSET");

  private FieldValueCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(HGETEX, HSETEX);
  }

  /** What is to become of deadlines. */
  private sealed interface Expiry {
    /** They are this, in milliseconds since 1970, or {@link Database#NO_DEADLINE}. */
    record At(long deadlineMs) implements Expiry {}

    /** They stay as they are. */
    record Kept() implements Expiry {}

    /** What {@code word} at {@code index} says, with the time behind it if there is one. */
    static Expiry of(DataInvocation call, int index, ExpiryWord word) {
      if (!word.isTimed()) {
        return word == ExpiryWord.KEEPTTL ? new Kept() : new At(Database.NO_DEADLINE);
      }
      if (index + 1 >= call.count()) {
        throw new CommandError("ERR missing expire time");
      }
      return new At(FieldArguments.deadlineMs(call, index + 1, word.unitMs(), word.isAbsolute()));
    }
  }

  /** What stands behind the key of both commands, in any order. */
  private static final class Options implements FieldArguments.Options {
    private final DataInvocation call;
    private final boolean sets;

    /** Null for none. */
    Expiry expiry;

    /** FNX: none of the fields may be there. */
    boolean onlyNew;

    /** FXX: all of them must. */
    boolean onlyOld;

    /** NX: the key must not exist. */
    boolean onlyNewKey;

    /** XX: the key must exist. */
    boolean onlyOldKey;

    /**
     * Nothing has been read yet.
     *
     * @param sets true for HSETEX, false for HGETEX
     */
    Options(DataInvocation call, boolean sets) {
      this.call = call;
      this.sets = sets;
    }

    @Override
    public FieldArguments fields(int index) {
      if (index + 1 >= call.count()) {
        throw call.wrongArity();
      }
      return FieldArguments.counted(call, index + 1, sets ? 2 : 1, "ERR invalid number of fields");
    }

    @Override
    public int other(int index) {
      ExpiryWord untimed = sets ? ExpiryWord.KEEPTTL : ExpiryWord.PERSIST;
      ExpiryWord word = ExpiryWord.of(call, index, untimed);
      if (word == null) {
        return sets ? condition(index) : index;
      }
      if (expiry != null) {
        throw new CommandError(
            "ERR Only one of EX, PX, EXAT, PXAT or " + untimed + " arguments can be specified");
      }
      expiry = Expiry.of(call, index, word);
      return index + (word.isTimed() ? 2 : 1);
    }

    private int condition(int index) {
      if (call.is(index, "NX") || call.is(index, "XX")) {
        onlyNewKey |= call.is(index, "NX");
        onlyOldKey |= call.is(index, "XX");
        if (onlyNewKey && onlyOldKey) {
          throw CommandError.SYNTAX;
        }
        return index + 1;
      }
      boolean isNew = call.is(index, "FNX");
      if (!isNew && !call.is(index, "FXX")) {
        return index;
      }
      if (onlyNew || onlyOld) {
        throw new CommandError("ERR Only one of FXX or FNX arguments can be specified");
      }
      onlyNew = isNew;
      onlyOld = !isNew;
      return index + 1;
    }

    /** True when the fields that are there let the others be set. */
    boolean allow(FieldArguments fields, long record) {
      if (record == 0 ? onlyOldKey : onlyNewKey) {
        return false;
      }
      HashValues hashes = HashValues.of(call.database());
      for (int i = fields.first(); i < fields.end() && (onlyNew || onlyOld); i += fields.step()) {
        boolean there = record != 0 && hashes.get(record, call.arguments(), i) != null;
        if (there == onlyNew) {
          return false;
        }
      }
      return true;
    }
  }

  static final CommandSpec HGETEX =
      command("hgetex")
          .group(CommandGroup.HASH)
          .since("8.0.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.HASH)
          .keys(key(1).rw().access().update())
          .arguments(
              keyArg("key"), expiration(flag("persist", "PERSIST")), FieldArguments.declared())
          .summary("Returns hash field values, optionally changing their TTLs.")
          .complexity("O(N) for N fields")
          .handler((DataInvocation call) -> get(call));

  static void get(DataInvocation call) {
    HashCommands.lookupWrite(call);
    Options options = new Options(call, false);
    FieldArguments fields = FieldArguments.among(call, 2, options);
    Expiry expiry = options.expiry;
    long record = HashCommands.lookupWrite(call, fields);
    if (record != 0 && expiry != null) {
      FieldEffects.requireRoom(call, record, fields);
    }
    FieldEffects effects = new FieldEffects(call);
    call.reply().array(fields.count());
    for (int i = fields.first(); i < fields.end(); i++) {
      Item value =
          record == 0 ? null : HashValues.of(call.database()).get(record, call.arguments(), i);
      if (value == null) {
        call.reply().nil();
        continue;
      }
      value.writeTo(call.reply());
      if (expiry instanceof Expiry.At at) {
        record = expire(call, record, i, at.deadlineMs, effects);
      }
    }
    effects.tell(expiry instanceof Expiry.At at ? at.deadlineMs : 0, record != 0);
  }

  /** Gives a field that is there a deadline, or none. Returns where the record is now. */
  private static long expire(
      DataInvocation call, long record, int field, long deadlineMs, FieldEffects effects) {
    HashValues hashes = HashValues.of(call.database());
    Arguments words = call.arguments();
    if (deadlineMs != Database.NO_DEADLINE && call.isPassed(deadlineMs)) {
      hashes.remove(record, words, field);
      effects.removed(field);
      call.expiredAtOnce(0, 1);
      return hashes.record();
    }
    if (deadlineMs == Database.NO_DEADLINE
        && hashes.deadlineMs(record, words, field) == deadlineMs) {
      return record;
    }
    effects.changed(field);
    return hashes.setDeadline(record, words, field, deadlineMs);
  }

  static final CommandSpec HSETEX =
      command("hsetex")
          .group(CommandGroup.HASH)
          .since("8.0.0")
          .arity(-6)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.FAST)
          .categories(AclCategory.HASH)
          .keys(key(1).rw().update())
          .arguments(
              keyArg("key"),
              oneOf("key-condition", flag("nx", "NX"), flag("xx", "XX")).optional(),
              oneOf("condition", flag("fnx", "FNX"), flag("fxx", "FXX")).optional(),
              expiration(flag("keepttl", "KEEPTTL")),
              block(
                      "fields",
                      arg("numfields", Type.INTEGER),
                      block("data", arg("field", Type.STRING), arg("value", Type.STRING))
                          .multiple())
                  .token("FIELDS"))
          .summary("Sets hash fields, with optional conditions and TTL.")
          .complexity("O(1) per field")
          .handler((DataInvocation call) -> set(call));

  static void set(DataInvocation call) {
    Options options = new Options(call, true);
    FieldArguments fields = FieldArguments.among(call, 2, options);
    long record = HashCommands.lookupWrite(call, fields);
    HashValues hashes = HashValues.of(call.database());
    if (!options.allow(fields, record)) {
      call.reply().integer(0);
      return;
    }
    if (options.expiry != null) {
      FieldEffects.requireRoom(call, record, fields);
    }
    if (options.expiry instanceof Expiry.At at && call.isPassed(at.deadlineMs)) {
      removeAll(call, record, fields);
    } else {
      long hash = record != 0 ? record : hashes.create(call.arguments(), 1);
      setAll(call, hash, fields, options.expiry);
    }
    call.reply().integer(1);
  }

  /** The fields are due at once: they are set and gone again, for whoever hears of events too. */
  private static void removeAll(DataInvocation call, long record, FieldArguments fields) {
    HashValues hashes = HashValues.of(call.database());
    FieldEffects effects = new FieldEffects(call);
    long current = record;
    for (int i = fields.first(); i < fields.end(); i += 2) {
      if (current != 0) {
        hashes.remove(current, call.arguments(), i);
        current = hashes.record();
      }
      effects.removed(i);
      call.expiredAtOnce(0, 1);
    }
    call.event(NotifyClass.HASH, "hset", 1);
    effects.tell(Database.NO_DEADLINE, current != 0);
  }

  private static void setAll(
      DataInvocation call, long record, FieldArguments fields, Expiry expiry) {
    HashValues hashes = HashValues.of(call.database());
    Arguments words = call.arguments();
    List<byte[]> effect = new ArrayList<>(List.of(HSET, words.copy(1)));
    long current = record;
    for (int i = fields.first(); i < fields.end(); i += 2) {
      current =
          expiry instanceof Expiry.Kept
              ? hashes.putKeepingDeadline(
                  current, words, i, words.array(i + 1), words.offset(i + 1), words.length(i + 1))
              : hashes.put(current, words, i, i + 1);
      if (expiry instanceof Expiry.At at) {
        current = hashes.setDeadline(current, words, i, at.deadlineMs);
      }
      effect.add(words.copy(i));
      effect.add(words.copy(i + 1));
    }
    call.preventPropagation();
    call.alsoPropagate(effect.toArray(byte[][]::new));
    // A field that also gets a TTL is counted once, below.
    HashCommands.changed(call, "hset", expiry instanceof Expiry.At ? 0 : fields.count());
    if (expiry instanceof Expiry.At at) {
      FieldEffects effects = new FieldEffects(call);
      for (int i = fields.first(); i < fields.end(); i += 2) {
        effects.changed(i);
      }
      effects.tell(at.deadlineMs, true);
    } else if (expiry instanceof Expiry.Kept) {
      FieldEffects.propagateKept(call, current, fields);
    }
  }
}
