package io.vigil.core.command.data.generic;

import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Arguments;
import io.vigil.core.command.common.Help;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;

/** OBJECT: what lies behind a value. */
public final class ObjectCommands {
  private static final String[] HELP_LINES = {
    "ENCODING <key>",
    "    Show the name of the value's encoding,",
    "    such as int, listpack or hashtable.",
    "FREQ <key>",
    "    Show the key's LFU counter, which grows logarithmically with use.",
    "    Needs an LFU maxmemory-policy.",
    "IDLETIME <key>",
    "    Show roughly how many seconds ago the key was last used.",
    "    Not available under an LFU maxmemory-policy.",
    "REFCOUNT <key>",
    "    Show the value's reference count.",
    "    Provided for compatibility."
  };

  private ObjectCommands() {}

  /** All declarations of this file. */
  public static List<CommandSpec> all() {
    return List.of(OBJECT);
  }

  private static CommandSpec.Builder inspection(String name) {
    return command(name)
        .group(CommandGroup.GENERIC)
        .arity(3)
        .flags(CommandFlag.READONLY)
        .categories(AclCategory.KEYSPACE)
        .keys(key(2).ro())
        .arguments(keyArg("key"))
        .tips("nondeterministic_output")
        .complexity("O(1)");
  }

  static final CommandSpec OBJECT_ENCODING =
      inspection("encoding")
          .since("2.2.3")
          .summary("Returns the encoding of a key's value.")
          .handler((DataInvocation call) -> encoding(call));

  static void encoding(DataInvocation call) {
    long record = lookup(call);
    if (record != 0) {
      call.reply().bulk(call.database().encodingName(record));
    }
  }

  /** The record at the key, without touching it; answers nil for none. */
  private static long lookup(DataInvocation call) {
    Arguments words = call.arguments();
    long record = call.database().lookupUntold(words.array(2), words.offset(2), words.length(2));
    if (record == 0) {
      call.reply().nil();
    }
    return record;
  }

  static final CommandSpec OBJECT_FREQ =
      inspection("freq")
          .since("4.0.0")
          .summary("Returns a key's logarithmic LFU counter.")
          .handler((DataInvocation call) -> frequency(call));

  static void frequency(DataInvocation call) {
    long record = lookup(call);
    if (record == 0) {
      return;
    }
    if (!call.countsFrequency()) {
      throw new CommandError(
          "ERR An LFU maxmemory policy is not selected, access frequency not tracked. Please note"
              + " that when switching between policies at runtime LRU and LFU data will take some"
              + " time to adjust.");
    }
    call.reply().integer(call.database().usage().frequency(record));
  }

  static final CommandSpec OBJECT_IDLETIME =
      inspection("idletime")
          .since("2.2.3")
          .summary("Returns the seconds since a key was last used.")
          .handler((DataInvocation call) -> idleTime(call));

  static void idleTime(DataInvocation call) {
    long record = lookup(call);
    if (record == 0) {
      return;
    }
    if (call.countsFrequency()) {
      throw new CommandError(
          "ERR An LFU maxmemory policy is selected, idle time not tracked. Please note that when"
              + " switching between policies at runtime LRU and LFU data will take some time to"
              + " adjust.");
    }
    call.reply().integer(call.database().usage().idleSeconds(record));
  }

  static final CommandSpec OBJECT_REFCOUNT =
      inspection("refcount")
          .since("2.2.3")
          .summary("Returns the number of references to the value at a key.")
          .handler((DataInvocation call) -> referenceCount(call));

  static void referenceCount(DataInvocation call) {
    long record = lookup(call);
    if (record != 0) {
      call.reply().integer(call.referenceCount(record));
    }
  }

  static final CommandSpec OBJECT_HELP =
      Help.command(CommandGroup.GENERIC, "6.2.0")
          .categories(AclCategory.KEYSPACE)
          .handler(Help.of(List.of(HELP_LINES)));

  static final CommandSpec OBJECT =
      command("object")
          .routing(Routing.FIRST_GROUP)
          .group(CommandGroup.GENERIC)
          .since("2.2.3")
          .arity(-2)
          .summary("Inspects a key's internal metadata.")
          .complexity("That of the subcommand")
          .container(OBJECT_ENCODING, OBJECT_FREQ, OBJECT_HELP, OBJECT_IDLETIME, OBJECT_REFCOUNT);
}
