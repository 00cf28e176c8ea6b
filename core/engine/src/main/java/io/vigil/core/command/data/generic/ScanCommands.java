package io.vigil.core.command.data.generic;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.RedisVersion.Message;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.command.data.KeyFilter;
import io.vigil.core.command.data.ScanArguments;
import io.vigil.core.keyspace.Database;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.List;

/** The commands that walk through the keys of a database. */
public final class ScanCommands {
  private static final int KEYS_PER_STEP = 1000;
  private static final int KEY_OBJECT_BYTES = 32;
  private static final int DEFAULT_COUNT = 10;

  private ScanCommands() {}

  /** All declarations of this file. */
  public static List<CommandSpec> all() {
    return List.of(KEYS, SCAN);
  }

  static final CommandSpec KEYS =
      command("keys")
          .routing(Routing.of(Kind.KEYS))
          .group(CommandGroup.GENERIC)
          .since("1.0.0")
          .arity(2)
          .flags(CommandFlag.READONLY)
          .categories(AclCategory.KEYSPACE, AclCategory.DANGEROUS)
          .arguments(arg("pattern", Type.PATTERN))
          .tips("request_policy:all_shards", "nondeterministic_output_order")
          .summary("Lists all keys that match a pattern.")
          .complexity("O(N) for N keys in the database, each matched against the pattern")
          .handler((DataInvocation call) -> keys(call));

  static void keys(DataInvocation call) {
    byte[] pattern = call.arguments().copy(1);
    boolean all = pattern.length == 1 && pattern[0] == '*';
    ReplyWriter.Deferred count = call.reply().deferred();
    long[] found = {0};
    Database database = call.database();
    if (call.keyspace().isLinearizable()) {
      deleteExpired(database);
    }
    database
        .keys()
        .forEach(
            record -> {
              if ((all || database.keys().matches(record, pattern))
                  && !database.isHidden(record)
                  && database.slotKeys().isServed(record)) {
                call.reply().bulk(database.key(record));
                found[0]++;
              }
            });
    call.reply().setArray(count, found[0]);
  }

  private static void deleteExpired(Database database) {
    List<byte[]> keys = new ArrayList<>();
    long cursor = 0;
    do {
      keys.clear();
      cursor = database.keys().scan(cursor, 1024, keys);
      for (byte[] key : keys) {
        if (database.peek(key, 0, key.length) == 0 && database.slotKeys().isServed(key)) {
          database.lookupWrite(key, 0, key.length);
        }
      }
    } while (cursor != 0);
  }

  static final CommandSpec SCAN =
      command("scan")
          .routing(Routing.of(Kind.SCAN))
          .group(CommandGroup.GENERIC)
          .since("2.8.0")
          .arity(-2)
          .flags(CommandFlag.READONLY, CommandFlag.TOUCHES_ARBITRARY_KEYS)
          .categories(AclCategory.KEYSPACE)
          .arguments(
              arg("cursor", Type.INTEGER),
              arg("pattern", Type.PATTERN).token("MATCH").optional(),
              arg("count", Type.INTEGER).token("COUNT").optional(),
              arg("type", Type.STRING).token("TYPE").since("6.0.0").optional())
          .history("6.0.0", "Accepts `TYPE`.")
          .tips("nondeterministic_output", "request_policy:special")
          .summary("Iterates over the keys of a database with a cursor.")
          .complexity("O(COUNT) per call; a full iteration visits each element")
          .handler((DataInvocation call) -> scan(call));

  static void scan(DataInvocation call) {
    boolean sharded = call.keyspace().isSharded();
    long cursor = sharded ? ScanArguments.parseCursor(call, 1) : ScanArguments.cursor(call, 1);
    Options options = Options.of(call, 2);
    List<byte[]> keys = new ArrayList<>();
    Database database = call.database();
    // COUNT is a hint: a huge one is cut short where the keys would fill the budget.
    long next = cursor;
    long left = options.count;
    long room = call.budget().availableBytes() / 4;
    do {
      int known = keys.size();
      int step = (int) Math.min(left, KEYS_PER_STEP);
      next =
          sharded
              ? database.slotKeys().scanServed(next, step, keys)
              : database.keys().scan(next, step, options.filter.pattern(), keys);
      left -= KEYS_PER_STEP;
      for (byte[] key : keys.subList(known, keys.size())) {
        room -= key.length + KEY_OBJECT_BYTES;
      }
    } while (next != 0
        && left > 0
        && room > 0
        && (!sharded || database.slotKeys().isServedAt(next)));
    keys.removeIf(
        key ->
            (database.expiry().hidesRest() && database.peek(key, 0, key.length) == 0)
                || !options.filter.wants(database, key));
    call.reply().array(2);
    if (sharded) {
      call.reply().bulk(Long.toString(next));
    } else {
      ScanArguments.replyCursor(call, next);
    }
    call.reply().array(keys.size());
    for (byte[] key : keys) {
      call.reply().bulk(key);
    }
  }

  /** The words behind the cursor. */
  private record Options(KeyFilter filter, long count) {
    static Options of(DataInvocation call, int first) {
      byte[] pattern = null;
      long count = DEFAULT_COUNT;
      String type = null;
      for (int i = first; i < call.count(); i += 2) {
        if (call.is(i, "NOVALUES")) {
          throw new CommandError(Message.MISPLACED_NOVALUES.in(call.redisVersion()));
        } else if (i + 1 >= call.count()) {
          throw CommandError.SYNTAX;
        } else if (call.is(i, "COUNT")) {
          count = call.integer(i + 1);
          if (count < 1) {
            throw CommandError.SYNTAX;
          }
        } else if (call.is(i, "MATCH")) {
          byte[] given = call.arguments().copy(i + 1);
          pattern = given.length == 1 && given[0] == '*' ? null : given;
        } else if (call.is(i, "TYPE")) {
          type = call.text(i + 1).toLowerCase(java.util.Locale.ROOT);
        } else {
          throw CommandError.SYNTAX;
        }
      }
      return new Options(new KeyFilter(pattern, type), count);
    }
  }
}
