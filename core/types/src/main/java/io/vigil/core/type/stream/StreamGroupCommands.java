package io.vigil.core.type.stream;

import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.keyArg;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;
import static io.vigil.core.spec.KeySpec.key;

import io.vigil.core.base.Numbers;
import io.vigil.core.command.common.Help;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.ArgumentSpec;
import io.vigil.core.spec.ArgumentSpec.Type;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.List;

/** XGROUP: groups of a stream and their consumers. */
final class StreamGroupCommands {
  private static final CommandError NO_KEY =
      new CommandError(
          "ERR The XGROUP subcommand requires the key to exist. Note that for CREATE you may want"
              + " to use the MKSTREAM option to create an empty stream automatically.");
  private static final CommandError BUSY =
      new CommandError("BUSYGROUP Consumer Group name already exists");
  private static final CommandError NEGATIVE_READ =
      new CommandError("ERR value for ENTRIESREAD must be positive or -1");

  private static final List<String> HELP_LINES =
      List.of(
          "CREATE <key> <groupname> <id|$> [option]",
          "    Add a consumer group that reads the entries after <id>. Options:",
          "    * MKSTREAM",
          "      A missing key becomes an empty stream instead of an error.",
          "    * ENTRIESREAD entries_read",
          "      How many entries the group counts as read, from which its lag is computed.",
          "CREATECONSUMER <key> <groupname> <consumer>",
          "    Add a consumer to the group.",
          "DELCONSUMER <key> <groupname> <consumer>",
          "    Delete a consumer together with its pending entries.",
          "DESTROY <key> <groupname>",
          "    Delete the group with its consumers and pending entries.",
          "SETID <key> <groupname> <id|$> [ENTRIESREAD entries_read]",
          "    Move the group's last delivered ID, and optionally its count of entries read.");

  private StreamGroupCommands() {}

  /** All declarations of this file. */
  static List<CommandSpec> all() {
    return List.of(XGROUP);
  }

  private static ArgumentSpec idArgument() {
    return oneOf("id", arg("id", Type.STRING), flag("new_id", "$"));
  }

  private static CommandError noGroup(DataInvocation call) {
    return new CommandError(
        "NOGROUP No such consumer group '"
            + Streams.word(call, 3)
            + "' for key name '"
            + Streams.word(call, 2)
            + "'");
  }

  /** The stream, which must be there. */
  private static Stream stream(DataInvocation call) {
    Stream stream = Streams.lookupWrite(call, 2);
    if (stream == null) {
      throw NO_KEY;
    }
    return stream;
  }

  /** The group, which must be there. */
  private static StreamGroup group(DataInvocation call) {
    StreamGroup group = stream(call).group(call.arguments().copy(3));
    if (group == null) {
      throw noGroup(call);
    }
    return group;
  }

  /** The options behind an ID. */
  private record Options(boolean makesStream, long entriesRead) {
    static Options of(DataInvocation call, boolean creates) {
      boolean makesStream = false;
      long entriesRead = StreamGroup.UNKNOWN;
      for (int i = 5; i < call.count(); i++) {
        if (creates && call.is(i, "MKSTREAM")) {
          makesStream = true;
        } else if (call.is(i, "ENTRIESREAD") && i + 1 < call.count()) {
          entriesRead = call.integer(++i);
          if (entriesRead < StreamGroup.UNKNOWN) {
            throw NEGATIVE_READ;
          }
        } else {
          throw call.subcommandSyntax();
        }
      }
      return new Options(makesStream, entriesRead);
    }
  }

  /** Caps ENTRIESREAD at the entries ever added, also for replicas: more means a negative lag. */
  private static long entriesRead(DataInvocation call, Stream stream, Options options) {
    if (options.entriesRead <= stream.entriesAdded()) {
      return options.entriesRead;
    }
    byte[][] capped = new byte[call.count()][];
    for (int i = 0; i < capped.length; i++) {
      boolean isCount = i > 5 && call.is(i - 1, "ENTRIESREAD");
      capped[i] = isCount ? Numbers.longBytes(stream.entriesAdded()) : call.arguments().copy(i);
    }
    call.rewrite(capped);
    return stream.entriesAdded();
  }

  private static final int CREATE_WORDS = 8;
  private static final int SETID_WORDS = 7;

  private static CommandSpec.Builder declare(String name) {
    return command(name).group(CommandGroup.STREAM).categories(AclCategory.STREAM);
  }

  static final CommandSpec CREATE =
      declare("create")
          .since("5.0.0")
          .arity(-5)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(2).rw().insert())
          .history("7.0.0", "Accepts the option `ENTRIESREAD`.")
          .arguments(
              keyArg("key"),
              arg("groupname", Type.STRING),
              idArgument(),
              flag("mkstream", "MKSTREAM").optional(),
              arg("entries_read", Type.INTEGER).token("ENTRIESREAD").optional())
          .summary("Creates a consumer group for a stream.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> create(call));

  static void create(DataInvocation call) {
    Options options = Options.of(call, true);
    Stream stream = Streams.lookupWrite(call, 2);
    if (stream == null && !options.makesStream) {
      throw NO_KEY;
    }
    call.limitSubcommand(CREATE_WORDS);
    StreamId id;
    if (Streams.word(call, 4).equals("$")) {
      id = stream == null ? StreamId.MIN : stream.lastId();
    } else {
      id = Streams.id(call, 4);
    }
    byte[] name = call.arguments().copy(3);
    if (stream == null) {
      stream = Streams.values(call).create(call.arguments(), 2);
      call.modified(2);
    } else if (stream.group(name) != null) {
      throw BUSY;
    }
    stream.addGroup(name, id, entriesRead(call, stream, options));
    call.reply().ok();
    call.dirty(1);
    call.event(NotifyClass.STREAM, "xgroup-create", 2);
  }

  static final CommandSpec SETID =
      declare("setid")
          .since("5.0.0")
          .arity(-5)
          .flags(CommandFlag.WRITE)
          .keys(key(2).rw().update())
          .history("7.0.0", "Accepts the option `ENTRIESREAD`.")
          .arguments(
              keyArg("key"),
              arg("groupname", Type.STRING),
              idArgument(),
              arg("entries_read", Type.INTEGER).token("ENTRIESREAD").optional())
          .summary("Sets a consumer group's last delivered ID.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> setId(call));

  static void setId(DataInvocation call) {
    Options options = Options.of(call, false);
    StreamGroup group = group(call);
    call.limitSubcommand(SETID_WORDS);
    StreamId id =
        Streams.word(call, 4).equals("$") ? stream(call).lastId() : Streams.idOrEnd(call, 4, 0);
    group.setLastId(id);
    group.setEntriesRead(entriesRead(call, stream(call), options));
    call.reply().ok();
    call.dirty(1);
    call.event(NotifyClass.STREAM, "xgroup-setid", 2);
  }

  static final CommandSpec DESTROY =
      declare("destroy")
          .since("5.0.0")
          .arity(4)
          .flags(CommandFlag.WRITE)
          .keys(key(2).rw().delete())
          .arguments(keyArg("key"), arg("groupname", Type.STRING))
          .summary("Deletes a consumer group and its pending entries list.")
          .complexity("O(N) for its N pending entries")
          .handler((DataInvocation call) -> destroy(call));

  static void destroy(DataInvocation call) {
    Stream stream = stream(call);
    StreamGroup group = stream.group(call.arguments().copy(3));
    if (group == null) {
      call.reply().integer(0);
      return;
    }
    stream.removeGroup(group);
    call.reply().integer(1);
    call.dirty(1);
    call.event(NotifyClass.STREAM, "xgroup-destroy", 2);
    Streams.values(call).signal(call.arguments(), 2);
  }

  static final CommandSpec CREATECONSUMER =
      declare("createconsumer")
          .since("6.2.0")
          .arity(5)
          .flags(CommandFlag.WRITE, CommandFlag.DENYOOM)
          .keys(key(2).rw().insert())
          .arguments(keyArg("key"), arg("groupname", Type.STRING), arg("consumername", Type.STRING))
          .summary("Adds a consumer to a group.")
          .complexity("O(1)")
          .handler((DataInvocation call) -> createConsumer(call));

  static void createConsumer(DataInvocation call) {
    StreamGroup group = group(call);
    byte[] name = call.arguments().copy(4);
    boolean isNew = group.consumer(name) == null;
    if (isNew) {
      Deliveries to = new Deliveries(call, 2, stream(call), group);
      to.consumer(name);
      to.end();
      call.preventPropagation();
    }
    call.reply().integer(isNew ? 1 : 0);
  }

  static final CommandSpec DELCONSUMER =
      declare("delconsumer")
          .since("5.0.0")
          .arity(5)
          .flags(CommandFlag.WRITE)
          .keys(key(2).rw().delete())
          .arguments(keyArg("key"), arg("groupname", Type.STRING), arg("consumername", Type.STRING))
          .summary("Removes a consumer and its pending entries from a group.")
          .complexity("O(N) for its N pending entries")
          .handler((DataInvocation call) -> removeConsumer(call));

  static void removeConsumer(DataInvocation call) {
    StreamGroup group = group(call);
    StreamConsumer consumer = group.consumer(call.arguments().copy(4));
    long pending = 0;
    if (consumer != null) {
      pending = consumer.pendingCount();
      group.removeConsumer(consumer);
      call.dirty(1);
      call.event(NotifyClass.STREAM, "xgroup-delconsumer", 2);
    }
    call.reply().integer(pending);
  }

  static final CommandSpec HELP =
      Help.command(CommandGroup.STREAM, "5.0.0")
          .categories(AclCategory.STREAM)
          .handler(Help.of(HELP_LINES));

  static final CommandSpec XGROUP =
      command("xgroup")
          .routing(Routing.FIRST_GROUP)
          .group(CommandGroup.STREAM)
          .since("5.0.0")
          .arity(-2)
          .summary("Manages consumer groups.")
          .complexity("That of the subcommand")
          .container(CREATE, CREATECONSUMER, DELCONSUMER, DESTROY, HELP, SETID);
}
