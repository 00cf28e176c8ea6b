package io.vigil.core.type.hash;

import static io.vigil.core.command.data.Words.ascii;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.session.FieldSets.FieldSet;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.type.CollectionBuilder;
import java.util.ArrayList;
import java.util.List;

/**
 * HIMPORT: a client names the fields once and then creates hash after hash by values alone.
 *
 * <pre>
 *   HIMPORT PREPARE user name email           the connection knows "user" from now on
 *   HIMPORT SET user:1 user Ann ann@host      as DEL user:1, HSET user:1 name Ann email ann@host
 * </pre>
 */
final class HashImportCommands {
  private static final byte[] DEL = ascii("DEL");
  private static final byte[] HSET = ascii("HSET");
  private static final String ALL_SHARDS = "request_policy:all_shards";

  private static final CommandError TWICE =
      new CommandError("ERR duplicate field name in fieldset");
  private static final CommandError UNKNOWN = new CommandError("ERR no such fieldset");
  private static final CommandError UNEQUAL =
      new CommandError("ERR value count does not match fieldset field count");

  private HashImportCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(HIMPORT);
  }

  static final CommandSpec PREPARE =
      command("prepare")
          .group(CommandGroup.HASH)
          .since("8.10.0")
          .arity(-4)
          .flags(CommandFlag.DENYOOM)
          .categories(AclCategory.HASH)
          .tips(ALL_SHARDS)
          .arguments(arg("fieldset-name", Type.STRING), arg("field", Type.STRING).multiple())
          .summary("Defines a named fieldset for this connection.")
          .complexity("O(N log N) for N fields")
          .handler((DataInvocation call) -> prepare(call));

  static void prepare(DataInvocation call) {
    Arguments words = call.arguments();
    List<ByteString> fields = new ArrayList<>();
    for (int i = 3; i < words.count(); i++) {
      fields.add(ByteString.copyOf(words, i));
    }
    FieldSet set = FieldSet.of(fields);
    if (set == null) {
      throw TWICE;
    }
    call.session().fieldSets().put(ByteString.copyOf(words, 2), set);
    call.reply().ok();
  }

  static final CommandSpec SET =
      command("set")
          .group(CommandGroup.HASH)
          .since("8.10.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .categories(AclCategory.HASH)
          .keys(key(2).ow().update())
          .arguments(
              keyArg("key"),
              arg("fieldset-name", Type.STRING),
              arg("value", Type.STRING).multiple())
          .summary("Creates or replaces a hash from a fieldset and values.")
          .complexity("O(N) for N fields")
          .handler((DataInvocation call) -> set(call));

  static void set(DataInvocation call) {
    Arguments words = call.arguments();
    Database database = call.database();
    long old = call.require(database.lookupWrite(words, 2), HashValues.TYPE);
    FieldSet set = call.session().fieldSets().get(ByteString.copyOf(words, 3));
    if (set == null) {
      throw UNKNOWN;
    }
    if (set.count() != words.count() - 4) {
      throw UNEQUAL;
    }
    byte[] key = words.copy(2);
    CollectionBuilder hash = new HashBuilder(database);
    List<byte[]> effect = new ArrayList<>(List.of(HSET, key));
    for (int i = 0; i < set.count(); i++) {
      byte[] field = set.fields().get(i).array();
      byte[] value = words.copy(4 + set.given().get(i));
      hash.add(field, 0, field.length);
      hash.add(value, 0, value.length);
      effect.add(field);
      effect.add(value);
    }
    if (old != 0) {
      // An index must go through the same steps as those of the replicas.
      if (call.keyspace().hasIndexes()) {
        database.delete(words, 2);
        call.modified(2);
      }
      call.alsoPropagate(DEL, key);
    }
    hash.attach(key, 0, key.length, Database.NO_DEADLINE);
    call.alsoPropagate(effect.toArray(byte[][]::new));
    call.preventPropagation();
    call.changed(2, NotifyClass.HASH, "hset", set.count());
    call.reply().ok();
  }

  static final CommandSpec DISCARD =
      command("discard")
          .group(CommandGroup.HASH)
          .since("8.10.0")
          .arity(3)
          .categories(AclCategory.HASH)
          .tips(ALL_SHARDS)
          .arguments(arg("fieldset-name", Type.STRING))
          .summary("Discards one of this connection's fieldsets.")
          .complexity("O(1)")
          .handler(
              (DataInvocation call) -> {
                ByteString name = ByteString.copyOf(call.arguments(), 2);
                call.reply().integer(call.session().fieldSets().remove(name) ? 1 : 0);
              });

  static final CommandSpec DISCARDALL =
      command("discardall")
          .group(CommandGroup.HASH)
          .since("8.10.0")
          .arity(2)
          .categories(AclCategory.HASH)
          .tips(ALL_SHARDS)
          .summary("Discards all of this connection's fieldsets.")
          .complexity("O(N) for N fieldsets")
          .handler(
              (DataInvocation call) -> call.reply().integer(call.session().fieldSets().clear()));

  static final CommandSpec HIMPORT =
      command("himport")
          .routing(Routing.CONNECTION.on(Routing.Node.PRIMARY))
          .group(CommandGroup.HASH)
          .since("8.10.0")
          .arity(-2)
          .summary("Bulk-loads hashes that share field names.")
          .complexity("That of the subcommand")
          .container(PREPARE, SET, DISCARD, DISCARDALL);
}
