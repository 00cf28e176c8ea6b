package io.vigil.core.type.hash;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/** The commands that set and show the deadlines of single fields of hashes. */
final class FieldExpiryCommands {
  // What HEXPIRE and its like answer of a field, beside HashValues.NO_FIELD.
  private static final int REFUSED = 0;
  private static final int SET = 1;
  private static final int REMOVED = 2;

  private FieldExpiryCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(
        HEXPIRE, HPEXPIRE, HEXPIREAT, HPEXPIREAT, HPERSIST, HTTL, HPTTL, HEXPIRETIME, HPEXPIRETIME);
  }

  // ---- Setting ----

  private static ArgumentSpec condition() {
    return oneOf(
            "condition", flag("nx", "NX"), flag("xx", "XX"), flag("gt", "GT"), flag("lt", "LT"))
        .optional();
  }

  /** A command that gives fields a deadline, which is told as {@code time} says. */
  private static CommandSpec setter(
      String name, ArgumentSpec time, String summary, long unitMs, boolean absolute) {
    return command(name)
        .group(CommandGroup.HASH)
        .since("7.4.0")
        .arity(-6)
        .flags(CommandFlag.WRITE, CommandFlag.FAST)
        .categories(AclCategory.HASH)
        .keys(key(1).rw().update())
        .arguments(keyArg("key"), time, condition(), FieldArguments.declared())
        .summary(summary)
        .complexity("O(N) for N fields")
        .handler((DataInvocation call) -> expire(call, unitMs, absolute));
  }

  static final CommandSpec HEXPIRE =
      setter(
          "hexpire",
          arg("seconds", Type.INTEGER),
          "Sets the TTL of hash fields in seconds.",
          1000,
          false);

  static final CommandSpec HPEXPIRE =
      setter(
          "hpexpire",
          arg("milliseconds", Type.INTEGER),
          "Sets the TTL of hash fields in milliseconds.",
          1,
          false);

  static final CommandSpec HEXPIREAT =
      setter(
          "hexpireat",
          arg("unix-time-seconds", Type.UNIX_TIME),
          "Sets the expiry time of hash fields as a Unix time in seconds.",
          1000,
          true);

  static final CommandSpec HPEXPIREAT =
      setter(
          "hpexpireat",
          arg("unix-time-milliseconds", Type.UNIX_TIME),
          "Sets the expiry time of hash fields as a Unix time in milliseconds.",
          1,
          true);

  private static void expire(DataInvocation call, long unitMs, boolean absolute) {
    HashCommands.lookupWrite(call);
    long deadlineMs = FieldArguments.deadlineMs(call, 2, unitMs, absolute);
    ExpireOptions options = new ExpireOptions(call);
    FieldArguments fields = FieldArguments.among(call, 3, options);
    Condition condition = options.condition();
    long record = HashCommands.lookupWrite(call, fields);
    HashValues hashes = HashValues.of(call.database());
    if (record != 0) {
      FieldEffects.requireRoom(call, record, fields);
    }
    boolean passed = call.isPassed(deadlineMs);
    FieldEffects effects = new FieldEffects(call);
    call.reply().array(fields.count());
    for (int i = fields.first(); i < fields.end(); i++) {
      long presentMs =
          record == 0 ? HashValues.NO_FIELD : hashes.deadlineMs(record, call.arguments(), i);
      if (presentMs == HashValues.NO_FIELD) {
        call.reply().integer(HashValues.NO_FIELD);
      } else if (!condition.allows(presentMs, deadlineMs)) {
        call.reply().integer(REFUSED);
      } else if (passed) {
        hashes.remove(record, call.arguments(), i);
        record = hashes.record();
        effects.removed(i);
        call.expiredAtOnce(0, 1);
        call.reply().integer(REMOVED);
      } else {
        record = hashes.setDeadline(record, call.arguments(), i, deadlineMs);
        effects.changed(i);
        call.reply().integer(SET);
      }
    }
    effects.tell(deadlineMs, record != 0);
  }

  /** What stands behind the deadline, in any order. */
  private static final class ExpireOptions implements FieldArguments.Options {
    private final DataInvocation call;
    private Condition condition = Condition.ALWAYS;
    private boolean several;

    ExpireOptions(DataInvocation call) {
      this.call = call;
    }

    @Override
    public FieldArguments fields(int index) {
      if (index + 2 >= call.count()) {
        throw new CommandError("ERR FIELDS requires at least numfields and one field argument");
      }
      return FieldArguments.counted(
          call, index + 1, 1, "ERR Parameter `numFields` should be greater than 0");
    }

    @Override
    public int other(int index) {
      Condition found = Condition.of(call, index);
      if (found == Condition.ALWAYS) {
        return index;
      }
      several |= condition != Condition.ALWAYS && condition != found;
      condition = found;
      return index + 1;
    }

    /** To be asked when all options have been read: what is wrong with others is told first. */
    Condition condition() {
      if (several) {
        throw new CommandError("ERR Multiple condition flags specified");
      }
      return condition;
    }
  }

  /** NX, XX, GT and LT, of which there may be one. */
  private enum Condition {
    ALWAYS,
    NX,
    XX,
    GT,
    LT;

    static Condition of(DataInvocation call, int index) {
      for (Condition each : values()) {
        if (each != ALWAYS && call.is(index, each.name())) {
          return each;
        }
      }
      return ALWAYS;
    }

    /** A field without a deadline counts as one that never ends. */
    boolean allows(long presentMs, long wantedMs) {
      boolean present = presentMs != Database.NO_DEADLINE;
      return switch (this) {
        case ALWAYS -> true;
        case NX -> !present;
        case XX -> present;
        case GT -> present && wantedMs > presentMs;
        case LT -> !present || wantedMs < presentMs;
      };
    }
  }

  static final CommandSpec HPERSIST =
      command("hpersist")
          .group(CommandGroup.HASH)
          .since("7.4.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.FAST)
          .categories(AclCategory.HASH)
          .keys(key(1).rw().update())
          .arguments(keyArg("key"), FieldArguments.declared())
          .summary("Removes the TTLs of hash fields.")
          .complexity("O(N) for N fields")
          .handler((DataInvocation call) -> persist(call));

  static void persist(DataInvocation call) {
    HashCommands.lookupWrite(call);
    FieldArguments fields = FieldArguments.of(call);
    long record = HashCommands.lookupWrite(call, fields);
    HashValues hashes = HashValues.of(call.database());
    if (record != 0) {
      FieldEffects.requireRoom(call, record, fields);
    }
    FieldEffects effects = new FieldEffects(call);
    call.reply().array(fields.count());
    for (int i = fields.first(); i < fields.end(); i++) {
      long presentMs =
          record == 0 ? HashValues.NO_FIELD : hashes.deadlineMs(record, call.arguments(), i);
      if (presentMs < 0) {
        call.reply().integer(presentMs);
      } else {
        record = hashes.setDeadline(record, call.arguments(), i, Database.NO_DEADLINE);
        effects.changed(i);
        call.reply().integer(SET);
      }
    }
    effects.tell(Database.NO_DEADLINE, true);
  }

  // ---- Showing ----

  /** A command that tells the deadlines of fields. */
  private static CommandSpec getter(String name, String summary, long unitMs, boolean relative) {
    return command(name)
        .group(CommandGroup.HASH)
        .since("7.4.0")
        .arity(-5)
        .flags(CommandFlag.READONLY, CommandFlag.FAST)
        .categories(AclCategory.HASH)
        .keys(key(1).ro().access())
        .arguments(keyArg("key"), FieldArguments.declared())
        .summary(summary)
        .complexity("O(N) for N fields")
        .handler((DataInvocation call) -> show(call, unitMs, relative));
  }

  static final CommandSpec HTTL =
      getter("httl", "Returns the TTL of hash fields in seconds.", 1000, true);

  static final CommandSpec HPTTL =
      getter("hpttl", "Returns the TTL of hash fields in milliseconds.", 1, true);

  static final CommandSpec HEXPIRETIME =
      getter(
          "hexpiretime",
          "Returns the expiry times of hash fields as Unix times in seconds.",
          1000,
          false);

  static final CommandSpec HPEXPIRETIME =
      getter(
          "hpexpiretime",
          "Returns the expiry times of hash fields as Unix times in milliseconds.",
          1,
          false);

  /** -2 for no field, -1 for no deadline. Seconds are rounded up. */
  private static void show(DataInvocation call, long unitMs, boolean relative) {
    long record = HashCommands.lookup(call);
    FieldArguments fields = FieldArguments.of(call);
    Arguments words = call.arguments();
    long baseMs = relative ? call.nowMs() : 0;
    call.reply().array(fields.count());
    for (int i = fields.first(); i < fields.end(); i++) {
      long deadlineMs =
          record == 0
              ? HashValues.NO_FIELD
              : HashValues.of(call.database()).deadlineMs(record, words, i);
      call.reply()
          .integer(deadlineMs < 0 ? deadlineMs : (deadlineMs - baseMs + unitMs - 1) / unitMs);
    }
  }
}
