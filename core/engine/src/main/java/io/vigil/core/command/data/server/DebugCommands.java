package io.vigil.core.command.data.server;

import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Numbers;
import io.vigil.core.command.common.Help;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.env.Log;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.KeyspaceSettings;
import io.vigil.core.keyspace.ListLimits;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.OptionalLong;

/**
 * DEBUG: looks inside and levers for tests, refused unless {@code enable-debug-command} allows it.
 * A subcommand that does not exist here is unknown, as any other word.
 */
public final class DebugCommands {
  private static final long MAX_SLEEP_MICROS = 1L << 52;
  private static final long MAX_LARGE_ELEMENT = (1L << 32) - (1L << 20);

  private static final List<String> HELP =
      List.of(
          "AOF-FLUSH-SLEEP <microseconds>",
          "    Sleep before each write to the AOF.",
          "CHANGE-REPL-ID",
          "    Change the replication ID, forcing replicas into a full sync.",
          "CLOSE-CLUSTER-LINK-ON-PACKET-DROP <0|1>",
          "    With 1, close a cluster link when one of its packets is dropped.",
          "CLUSTERLINK KILL <to|from|all> <node-id>",
          "    Close the outbound link to the node, the inbound link, or both.",
          "CONFIG-REWRITE-FORCE-ALL",
          "    As CONFIG REWRITE, with a line for every directive.",
          "DIGEST",
          "    Print a digest of all data.",
          "DIGEST-VALUE <key> [<key> ...]",
          "    Print the digest of the value of each key.",
          "DROP-CLUSTER-PACKET-FILTER <type>",
          "    Drop cluster bus packets of this numeric type. -1 for none, -2 for all.",
          "ERROR <text>",
          "    Return the text as an error reply.",
          "LOADAOF",
          "    Reload the dataset from the AOF.",
          "LOG <text>",
          "    Write the text to the log.",
          "OBJECT <key>",
          "    Show low-level information about the key's value.",
          "PAUSE-CRON <0|1>",
          "    With 1, pause periodic tasks.",
          "POPULATE <count> [<prefix>] [<size>]",
          "    Create <count> strings with keys <prefix>:<number> (key:<number> by default), of",
          "    <size> bytes if given. They are not propagated to replicas.",
          "PROTOCOL <type>",
          "    Reply with a value of the type: string, integer, double, bignum, null,"
              + " array, set,",
          "    map, attrib, push, verbatim, true, false.",
          "QUICKLIST-PACKED-THRESHOLD <size>",
          "    Store list elements of this size in plain nodes. 0 for the default, 1gb.",
          "RELOAD [NOSAVE]",
          "    Save the RDB file, unless NOSAVE is given, and reload the dataset from it.",
          "REPLICATE <command> [<arg> ...]",
          "    Send the command to replicas without running it here.",
          "REPLYBUFFER RESIZING <0|1>",
          "    Accepted for compatibility. It has no effect, because reply buffers are pooled",
          "    and have a fixed size.",
          "SET-ACTIVE-EXPIRE <0|1>",
          "    With 0, expired keys are deleted only when accessed.",
          "SET-DISABLE-DENY-SCRIPTS <0|1>",
          "    With 1, scripts may call commands flagged noscript.",
          "SET-SKIP-CHECKSUM-VALIDATION <0|1>",
          "    With 1, skip checksum validation of RESTORE payloads and RDB files.",
          "SLEEP <seconds>",
          "    Block the server for this many seconds; decimals are allowed.");

  /** What DEBUG asks of the parts of a node that commands do not see. */
  public interface Levers {
    /** Ends the history of the replication stream and begins another. */
    void changeReplicationId();

    /**
     * Writes the configuration file with every directive.
     *
     * @return the error, or null
     */
    String rewriteWholeConfiguration();

    /** Scripts may call commands that are not for scripts, or no more. */
    void openScripts(boolean open);

    /** Values to restore and data files are taken whatever their checksums say, or no more. */
    void skipChecksums(boolean skip);

    /** Stops what is done by the clock, or lets it go on. */
    void pauseClockwork(boolean paused);

    /**
     * Saves, if {@code save}, and loads the data file in place of the data; answers {@code call} in
     * the end.
     */
    void reload(DataInvocation call, boolean save);

    /** Loads the append-only file in place of the data; answers {@code call} in the end. */
    void loadAppendOnlyFile(DataInvocation call);

    /** The data have changed without the AOF. */
    void bypassedAof();

    /** Waits so long before each write to the append-only file. */
    void delayFileWrites(long micros);

    Bus bus();

    /** Bytes the value in {@code record} takes in an RDB file. */
    long serializedBytes(Database database, long record);
  }

  /** What DEBUG can do to the cluster bus; nothing outside a cluster. */
  public interface Bus {
    /** Passes over messages of the cluster bus of a type, by its number; -1 for none. */
    default void dropMessages(int type) {}

    /** Closes a link over which such a message comes, or no more. */
    default void closeLinksOnDrop(boolean close) {}

    /**
     * Closes the link of the cluster bus from a node, the one to it, or both.
     *
     * @return false where no such node is known
     */
    default boolean closeLinks(String nodeId, boolean from, boolean to) {
      return false;
    }
  }

  private final Levers levers;

  private DebugCommands(Levers levers) {
    this.levers = levers;
  }

  /** All declarations of this file. */
  public static List<CommandSpec> all(Levers levers) {
    return List.of(new DebugCommands(levers).declaration());
  }

  private CommandSpec declaration() {
    return command("debug")
        .routing(Routing.THIS_NODE_ONCE)
        .group(CommandGroup.SERVER)
        .since("1.0.0")
        .arity(-2)
        .flags(
            CommandFlag.ADMIN,
            CommandFlag.NOSCRIPT,
            CommandFlag.LOADING,
            CommandFlag.STALE,
            CommandFlag.PROTECTED)
        .systemCommand()
        .audit(Audit.beforeRun(1))
        .summary("Provides debugging and test hooks.")
        .complexity("That of the subcommand")
        .handler((DataInvocation call) -> run(call));
  }

  private void run(DataInvocation call) {
    String subcommand = call.text(1).toUpperCase(Locale.ROOT) + "/" + (call.count() - 2);
    switch (subcommand) {
      case "HELP/0" -> Help.reply(call, HELP);
      case "SLEEP/1" -> sleep(call);
      case "DIGEST/0" -> call.reply().simple(HexFormat.of().formatHex(call.keyspace().digest()));
      case "OBJECT/1" -> object(call);
      case "PROTOCOL/1" -> protocol(call);
      case "POPULATE/1", "POPULATE/2", "POPULATE/3" -> populate(call);
      case "REPLYBUFFER/2" -> replyBuffer(call);
      case "SET-ACTIVE-EXPIRE/1" -> setActiveExpire(call);
      case "SET-DISABLE-DENY-SCRIPTS/1" -> openScripts(call);
      case "SET-SKIP-CHECKSUM-VALIDATION/1" -> skipChecksums(call);
      case "PAUSE-CRON/1" -> pauseClockwork(call);
      case "CHANGE-REPL-ID/0" -> changeReplicationId(call);
      case "CONFIG-REWRITE-FORCE-ALL/0" -> rewriteWholeConfiguration(call);
      case "QUICKLIST-PACKED-THRESHOLD/1" -> setLargeElement(call);
      case "RELOAD/0" -> levers.reload(call, true);
      case "RELOAD/1" -> reloadAsTold(call);
      case "LOADAOF/0" -> levers.loadAppendOnlyFile(call);
      case "AOF-FLUSH-SLEEP/1" -> delayFileWrites(call);
      case "DROP-CLUSTER-PACKET-FILTER/1" -> dropClusterMessages(call);
      case "CLOSE-CLUSTER-LINK-ON-PACKET-DROP/1" -> closeClusterLinksOnDrop(call);
      case "CLUSTERLINK/3" -> closeClusterLinks(call);
      case "ERROR/1" -> call.reply().error(call.text(2));
      case "LOG/1" -> log(call);
      default -> runOfMany(call);
    }
  }

  private void delayFileWrites(DataInvocation call) {
    levers.delayFileWrites(call.integer(2));
    call.reply().ok();
  }

  private void dropClusterMessages(DataInvocation call) {
    levers.bus().dropMessages((int) call.integer(2));
    call.reply().ok();
  }

  private void closeClusterLinksOnDrop(DataInvocation call) {
    levers.bus().closeLinksOnDrop(!call.is(2, "0"));
    call.reply().ok();
  }

  private void closeClusterLinks(DataInvocation call) {
    if (!call.is(2, "KILL")) {
      throw call.subcommandSyntax();
    }
    if (!call.services().role().isClustered()) {
      throw new CommandError("ERR Debug option only available for cluster mode enabled setup!");
    }
    boolean all = call.is(3, "ALL");
    boolean from = all || call.is(3, "FROM");
    boolean to = all || call.is(3, "TO");
    if (!levers.bus().closeLinks(call.text(4), from, to)) {
      throw new CommandError("ERR Unknown node " + call.text(4));
    }
    if (!from && !to) {
      throw new CommandError("ERR Unknown direction " + call.text(3));
    }
    call.reply().ok();
  }

  /** Subcommands that take any number of words. */
  private static void runOfMany(DataInvocation call) {
    if (call.count() > 2 && call.is(1, "DIGEST-VALUE")) {
      digestOfValues(call);
    } else if (call.count() > 2 && call.is(1, "REPLICATE")) {
      byte[][] words = new byte[call.count() - 2][];
      for (int i = 0; i < words.length; i++) {
        words[i] = call.arguments().copy(i + 2);
      }
      call.alsoPropagate(words);
      call.reply().ok();
    } else {
      throw call.subcommandSyntax();
    }
  }

  private void skipChecksums(DataInvocation call) {
    levers.skipChecksums(!call.is(2, "0"));
    call.reply().ok();
  }

  private void pauseClockwork(DataInvocation call) {
    levers.pauseClockwork(!call.is(2, "0"));
    call.reply().ok();
  }

  private void openScripts(DataInvocation call) {
    levers.openScripts(!call.is(2, "0"));
    call.reply().ok();
  }

  private static void replyBuffer(DataInvocation call) {
    if (!call.is(2, "RESIZING")) {
      throw call.subcommandSyntax();
    }
    call.integer(3);
    call.reply().ok();
  }

  private void reloadAsTold(DataInvocation call) {
    if (!call.is(2, "NOSAVE")) {
      throw new CommandError("ERR DEBUG RELOAD only supports the NOSAVE option.");
    }
    levers.reload(call, false);
  }

  private static void sleep(DataInvocation call) {
    Arguments words = call.arguments();
    double seconds = Numbers.parseDouble(words.array(2), words.offset(2), words.length(2));
    long micros = seconds > 0 ? (long) Math.min(seconds * 1e6, MAX_SLEEP_MICROS) : 0;
    call.services().env().host().stall(micros);
    call.reply().ok();
  }

  private static void digestOfValues(DataInvocation call) {
    call.reply().array(call.count() - 2L);
    for (int i = 2; i < call.count(); i++) {
      long record = call.database().peek(call.arguments(), i);
      byte[] digest =
          record == 0 ? new byte[20] : call.keyspace().digestOfValue(call.database(), record);
      call.reply().simple(HexFormat.of().formatHex(digest));
    }
  }

  private void object(DataInvocation call) {
    Database database = call.database();
    Arguments words = call.arguments();
    long record = database.peekStored(words.array(2), words.offset(2), words.length(2));
    if (record == 0) {
      throw CommandError.NO_SUCH_KEY;
    }
    call.reply()
        .simple(
            "Value at:0x"
                + Long.toHexString(record)
                + " refcount:"
                + call.referenceCount(record)
                + " encoding:"
                + database.encodingName(record)
                + " serializedlength:"
                + levers.serializedBytes(database, record)
                + " lru:"
                + database.usage().accessClock(record)
                + " lru_seconds_idle:"
                + database.usage().idleSeconds(record)
                + typeFields(database, record));
  }

  private static String typeFields(Database database, long record) {
    ValueType type = database.type(record);
    return type == ValueType.STRING ? "" : database.collections(type).debugFields(record);
  }

  private static void setLargeElement(DataInvocation call) {
    OptionalLong bytes = Numbers.parseBytes(call.text(2));
    if (bytes.isEmpty() || bytes.getAsLong() < 0 || bytes.getAsLong() > MAX_LARGE_ELEMENT) {
      throw new CommandError(
          "ERR argument must be a memory value bigger than 1 and smaller than 4gb");
    }
    long chosen = bytes.getAsLong() == 0 ? ListLimits.DEFAULT.largeBytes() : bytes.getAsLong();
    KeyspaceSettings settings = call.keyspace().settings();
    settings.lists = settings.lists.withLargeBytes(chosen);
    call.reply().ok();
  }

  private void populate(DataInvocation call) {
    long keys = positive(call, 2);
    String prefix = call.count() > 3 ? call.text(3) : "key";
    long size = call.count() > 4 ? positive(call, 4) : 0;
    call.requireStringSize(size);
    for (long i = 0; i < keys; i++) {
      byte[] key = (prefix + ":" + i).getBytes(StandardCharsets.ISO_8859_1);
      if (call.database().lookupWrite(key, 0, key.length) != 0) {
        continue;
      }
      byte[] value = ("value:" + i).getBytes(StandardCharsets.ISO_8859_1);
      if (size != 0) {
        value = Arrays.copyOf(value, (int) size);
      }
      call.strings().setText(key, 0, key.length, value, 0, value.length, Database.NO_DEADLINE);
      call.modified(key);
    }
    levers.bypassedAof();
    call.preventPropagation();
    call.reply().ok();
  }

  private static long positive(DataInvocation call, int index) {
    long value = call.integer(index, CommandError.OUT_OF_RANGE);
    if (value < 0) {
      throw CommandError.OUT_OF_RANGE;
    }
    return value;
  }

  private static void setActiveExpire(DataInvocation call) {
    call.keyspace().settings().activeExpiry = !call.text(2).equals("0");
    call.reply().ok();
  }

  private void changeReplicationId(DataInvocation call) {
    call.services().log().notice("Changing replication IDs after receiving change-repl-id");
    levers.changeReplicationId();
    call.reply().ok();
  }

  private void rewriteWholeConfiguration(DataInvocation call) {
    String error = levers.rewriteWholeConfiguration();
    if (error == null) {
      call.reply().ok();
    } else {
      call.reply().error("ERR CONFIG-REWRITE-FORCE-ALL failed: " + error);
    }
  }

  private static void log(DataInvocation call) {
    call.services().log().log(Log.Level.WARNING, "DEBUG LOG: " + call.text(2));
    call.reply().ok();
  }

  private static void protocol(DataInvocation call) {
    ReplyWriter reply = call.reply();
    switch (call.text(2).toLowerCase(Locale.ROOT)) {
      case "string" -> reply.bulk("Hello World");
      case "integer" -> reply.integer(12345);
      case "double" -> call.replyDouble(3.141);
      case "bignum" -> reply.bigNumber("1234567999999999999999999999999999999");
      case "null" -> reply.nil();
      case "array" -> {
        reply.array(3);
        countToTwo(reply);
      }
      case "set" -> {
        reply.set(3);
        countToTwo(reply);
      }
      case "map" -> {
        reply.map(3);
        for (int i = 0; i < 3; i++) {
          reply.integer(i);
          reply.bool(i == 1);
        }
      }
      case "attrib" -> attribute(reply);
      case "push" -> push(reply);
      case "true" -> reply.bool(true);
      case "false" -> reply.bool(false);
      case "verbatim" -> reply.verbatim("txt", "This is a verbatim\nstring");
      default ->
          throw new CommandError(
              "ERR Wrong protocol type name. Please use one of the following:"
                  + " string|integer|double|bignum|null|array|set|map|attrib|push|verbatim"
                  + "|true|false");
    }
  }

  private static void countToTwo(ReplyWriter reply) {
    for (int i = 0; i < 3; i++) {
      reply.integer(i);
    }
  }

  /** An attribute is no reply by itself: one follows it. */
  private static void attribute(ReplyWriter reply) {
    if (reply.protocol() >= 3) {
      reply.attribute(1);
      reply.bulk("key-popularity");
      reply.array(2);
      reply.bulk("key:123");
      reply.integer(90);
    }
    reply.bulk("Some real reply following the attribute");
  }

  /** Neither is a push. */
  private static void push(ReplyWriter reply) {
    if (reply.protocol() < 3) {
      throw new CommandError("ERR RESP2 is not supported by this command");
    }
    reply.push(2);
    reply.bulk("server-cpu-usage");
    reply.integer(42);
    reply.bulk("Some real reply following the push reply");
  }
}
