package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.BARRIER;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.SENTINEL;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandFlag.TELLS_OF_INPUT;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.env.Connection;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.ClientLine;
import io.vigil.core.session.ClientOutput;
import io.vigil.core.session.ClientPause;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import io.vigil.core.spec.Routing.Node;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** CLIENT: what connections know of themselves and may do to each other. */
public final class ClientCommands {
  private ClientCommands() {}

  /** All commands of this file. */
  public static List<CommandSpec> all() {
    return List.of(CLIENT);
  }

  static CommandSpec.Builder sub(String name, String since, int arity) {
    return command(name)
        .group(CommandGroup.CONNECTION)
        .since(since)
        .arity(arity)
        .flags(NOSCRIPT, LOADING, STALE, SENTINEL)
        .categories(AclCategory.CONNECTION);
  }

  private static CommandSpec.Builder admin(String name, String since, int arity) {
    return sub(name, since, arity).flags(ADMIN);
  }

  // ---- about oneself

  private static final CommandSpec ID =
      sub("id", "5.0.0", 2)
          .routing(Routing.of(Kind.CLIENT_ID).on(Node.PRIMARY_IF_ANY))
          .summary("Returns this connection's client ID.")
          .complexity("O(1)")
          .handler((Invocation in) -> in.reply().integer(in.session().id()));

  private static final CommandSpec INFO =
      sub("info", "6.2.0", 2)
          .tips("nondeterministic_output")
          .summary("Returns this connection's properties and statistics.")
          .complexity("O(1)")
          .handler((Invocation in) -> in.reply().verbatim("txt", line(in, in.session()) + "\n"));

  private static String line(Invocation in, Session session) {
    return ClientLine.of(session, in.services().env().clock().monotonicMs());
  }

  private static final CommandSpec GETNAME =
      sub("getname", "2.6.9", 2)
          .summary("Returns the name of this connection.")
          .complexity("O(1)")
          .handler(ClientCommands::getName);

  private static void getName(Invocation in) {
    if (in.session().name() == null) {
      in.reply().nil();
    } else {
      in.reply().bulk(in.session().name().array());
    }
  }

  private static final CommandSpec SETNAME =
      sub("setname", "2.6.9", 3)
          .routing(Routing.CONNECTION)
          .arguments(arg("connection-name", STRING))
          .summary("Sets the name of this connection.")
          .complexity("O(1)")
          .handler(ClientCommands::setName);

  private static void setName(Invocation in) {
    ConnectionCommands.setName(in, 2);
    in.reply().ok();
  }

  private static final CommandSpec REPLY =
      sub("reply", "3.2.0", 3)
          .routing(Routing.of(Kind.REPLY))
          .flags(BARRIER)
          .arguments(
              oneOf("on_off_skip", flag("on", "ON"), flag("off", "OFF"), flag("skip", "SKIP")))
          .summary("Enables, disables or skips replies on this connection.")
          .complexity("O(1)")
          .handler(ClientCommands::reply);

  private static void reply(Invocation in) {
    Session session = in.session();
    if (in.is(2, "ON")) {
      session.output().replyMode(ClientOutput.ReplyMode.ON);
      in.rereadReply();
      in.reply().ok();
    } else if (in.is(2, "OFF")) {
      session.output().replyMode(ClientOutput.ReplyMode.OFF);
    } else if (in.is(2, "SKIP")) {
      if (session.output().replyMode() != ClientOutput.ReplyMode.OFF) {
        session.output().replyMode(ClientOutput.ReplyMode.SKIP_NEXT);
      }
    } else {
      throw CommandError.SYNTAX;
    }
  }

  /** A switch of this connection: its one argument is ON or OFF. */
  private static CommandSpec.Builder toggle(CommandSpec.Builder command) {
    return command
        .arguments(oneOf("enabled", flag("on", "ON"), flag("off", "OFF")))
        .complexity("O(1)");
  }

  private static boolean isOn(Invocation in) {
    if (!in.is(2, "ON") && !in.is(2, "OFF")) {
      throw CommandError.SYNTAX;
    }
    return in.is(2, "ON");
  }

  private static final CommandSpec NO_EVICT =
      toggle(admin("no-evict", "7.0.0", 3))
          .routing(Routing.CONNECTION)
          .audit(Audit.NEVER)
          .summary("Sets whether this connection is exempt from client eviction.")
          .handler(ClientCommands::noEvict);

  private static void noEvict(Invocation in) {
    in.session().noEvict(isOn(in));
    in.reply().ok();
  }

  private static final CommandSpec NO_TOUCH =
      toggle(sub("no-touch", "7.2.0", 3))
          .routing(Routing.CONNECTION)
          .summary("Sets whether this connection's commands update LRU and LFU metadata.")
          .handler(ClientCommands::noTouch);

  private static void noTouch(Invocation in) {
    in.session().noTouch(isOn(in));
    in.reply().ok();
  }

  private static final CommandSpec IMPORT_SOURCE =
      toggle(sub("import-source", "8.1.0", 3))
          .routing(Routing.CONNECTION)
          .summary("Marks this connection as the source of a data import.")
          .handler(ClientCommands::importSource);

  private static void importSource(Invocation in) {
    if (!in.is(2, "OFF") && !in.services().role().isImporting()) {
      throw new CommandError("ERR Server is not in import mode");
    }
    in.session().importSource(isOn(in));
    in.reply().ok();
  }

  /** Of what Valkey's clients claim, only redirect means something; the rest is for later. */
  private static final CommandSpec CAPA =
      sub("capa", "8.0.0", -3)
          .routing(Routing.CONNECTION)
          .arguments(arg("capability", STRING).multiple())
          .summary("Declares client capabilities, such as support for redirects.")
          .complexity("O(1)")
          .handler(ClientCommands::capabilities);

  private static void capabilities(Invocation in) {
    for (int i = 2; i < in.count(); i++) {
      if (in.is(i, "REDIRECT")) {
        in.session().canBeRedirected(true);
      }
    }
    in.reply().ok();
  }

  private static final CommandSpec SETINFO =
      sub("setinfo", "7.2.0", 4)
          .routing(Routing.CONNECTION)
          .tips("request_policy:all_nodes", "response_policy:all_succeeded")
          .arguments(
              oneOf(
                  "attr",
                  arg("libname", STRING).token("LIB-NAME"),
                  arg("libver", STRING).token("LIB-VER")))
          .summary("Sets this connection's client library name or version.")
          .complexity("O(1)")
          .handler(ClientCommands::setInfo);

  private static void setInfo(Invocation in) {
    if (in.is(2, "LIB-NAME")) {
      in.session().libraryName(ConnectionCommands.labelAt(in, 3, "lib-name"));
    } else if (in.is(2, "LIB-VER")) {
      in.session().libraryVersion(ConnectionCommands.labelAt(in, 3, "lib-ver"));
    } else {
      throw new CommandError("ERR Unrecognized option '" + in.text(2) + "'");
    }
    in.reply().ok();
  }

  // ---- about others

  private static final CommandSpec LIST =
      admin("list", "2.4.0", -2)
          .routing(Routing.FIRST_GROUP.on(Node.PRIMARY_IF_ANY).localIfReadOnly())
          .flags(TELLS_OF_INPUT, CommandFlag.SPANS_GROUP)
          .tips("nondeterministic_output")
          .history("2.8.12", "Returns the `id` of each client.")
          .history("5.0.0", "Takes `TYPE`.")
          .history("6.0.0", "Returns the `user`.")
          .history("6.2.0", "Returns `argv-mem`, `tot-mem`, `laddr` and `redir`, and takes `ID`.")
          .history("7.0.0", "Returns `resp`, `multi-mem`, `rbs` and `rbp`.")
          .history("7.0.3", "Returns `ssub`.")
          .history("7.2.0", "Returns `lib-name` and `lib-ver`.")
          .arguments(
              oneOf(
                      "normal_master_replica_pubsub",
                      flag("normal", "NORMAL"),
                      flag("master", "MASTER"),
                      flag("replica", "REPLICA"),
                      flag("pubsub", "PUBSUB"))
                  .token("TYPE")
                  .since("5.0.0")
                  .optional(),
              block("id", arg("client-id", INTEGER).multiple())
                  .token("ID")
                  .since("6.2.0")
                  .optional(),
              ClientFilter.NEWER_WORDS)
          .audit(Audit.NEVER)
          .summary("Lists client connections.")
          .complexity("O(N) for N connections")
          .handler(ClientCommands::list);

  private static void list(Invocation in) {
    StringBuilder lines = new StringBuilder();
    for (Session each : ClientFilter.ofList(in).select()) {
      lines.append(line(in, each)).append('\n');
    }
    in.reply().verbatim("txt", lines.toString());
  }

  private static final CommandSpec KILL =
      admin("kill", "2.4.0", -3)
          .routing(Routing.FIRST_GROUP.on(Node.PRIMARY_FOR_CLIENTS).localIfReadOnly())
          .flags(BARRIER, CommandFlag.SPANS_GROUP)
          .history("2.8.12", "Accepts filters.")
          .history("2.8.12", "Takes `ID`.")
          .history("3.2.0", "Accepts `master` as a `TYPE`.")
          .history("5.0.0", "Accepts `replica` as a `TYPE`; `slave` still works.")
          .history("6.2.0", "Takes `LADDR`.")
          .arguments(
              oneOf(
                  "filter",
                  arg("ip:port", STRING).deprecatedSince("2.8.12"),
                  oneOf(
                          "new-format",
                          arg("client-id", INTEGER).token("ID").since("2.8.12").optional(),
                          oneOf(
                                  "normal_master_slave_pubsub",
                                  flag("normal", "NORMAL"),
                                  flag("master", "MASTER").since("3.2.0"),
                                  flag("slave", "SLAVE"),
                                  flag("replica", "REPLICA").since("5.0.0"),
                                  flag("pubsub", "PUBSUB"))
                              .token("TYPE")
                              .since("2.8.12")
                              .optional(),
                          arg("username", STRING).token("USER").optional(),
                          arg("ip:port", STRING).token("ADDR").optional(),
                          arg("ip:port", STRING).token("LADDR").since("6.2.0").optional(),
                          oneOf("skipme", flag("yes", "YES"), flag("no", "NO"))
                              .token("SKIPME")
                              .optional(),
                          ClientFilter.NEWER_WORDS)
                      .multiple()))
          .summary("Closes connections.")
          .complexity("O(N) for N connections")
          .handler(ClientCommands::kill);

  private static void kill(Invocation in) {
    boolean byAddress = in.count() == 3;
    ClientFilter filter = byAddress ? ClientFilter.ofAddress(in) : ClientFilter.ofKill(in);
    Set<Session> meant = new LinkedHashSet<>(filter.select());
    if (byAddress && meant.isEmpty()) {
      throw new CommandError("ERR No such client");
    }
    Session self = in.session();
    spareCarriers(meant, self);
    in.services().sessions().revokeLogins(user -> true);
    for (Session each : meant) {
      if (each != self) {
        each.close("client kill");
      }
    }
    if (byAddress) {
      in.reply().ok();
    } else {
      in.reply().integer(meant.size());
    }
    if (meant.contains(self)) {
      self.closeAfterReply("client kill");
    }
  }

  /** A relay that lost its link would resume the killed clients, and send CLIENT KILL again. */
  private static void spareCarriers(Set<Session> meant, Session self) {
    Set<Connection> carriers = new LinkedHashSet<>();
    carriers.add(self.connection().carrier());
    meant.forEach(each -> carriers.add(each.connection().carrier()));
    meant.removeIf(each -> carriers.contains(each.connection()));
  }

  private static final CommandSpec UNBLOCK =
      admin("unblock", "5.0.0", -3)
          .routing(Routing.of(Kind.INTERRUPT).localIfReadOnly())
          .arguments(
              arg("client-id", INTEGER),
              oneOf("timeout_error", flag("timeout", "TIMEOUT"), flag("error", "ERROR")).optional())
          .audit(Audit.NEVER)
          .summary("Unblocks a client that is in a blocking command.")
          .complexity("O(N) for N connections")
          .handler(ClientCommands::unblock);

  private static void unblock(Invocation in) {
    in.limitSubcommand(4);
    boolean withError = in.count() == 4 && in.is(3, "ERROR");
    if (in.count() == 4 && !withError && !in.is(3, "TIMEOUT")) {
      throw new CommandError("ERR CLIENT UNBLOCK reason should be TIMEOUT or ERROR");
    }
    Session target = in.services().sessions().byId(in.integer(2));
    BlockedReason reason = target == null ? null : target.blockedReason();
    if (reason != BlockedReason.KEYS && reason != BlockedReason.WAIT) {
      in.reply().integer(0);
      return;
    }
    if (withError) {
      target.unblockWithError("UNBLOCKED client unblocked via CLIENT UNBLOCK");
    } else {
      target.unblockAsTimedOut();
    }
    if (withError || in.redisVersion().countsEveryUnblockAsFailure()) {
      in.services().sessions().cutShort(target.lastCommand());
    }
    in.reply().integer(1);
  }

  private static final CommandSpec PAUSE =
      admin("pause", "2.9.50", -3)
          .routing(Routing.THIS_NODE)
          .flags(BARRIER)
          .history("6.2.0", "Accepts a mode; `WRITE` pauses only writes.")
          .arguments(
              arg("timeout", INTEGER),
              oneOf("mode", flag("write", "WRITE"), flag("all", "ALL")).since("6.2.0").optional())
          .summary("Pauses all client commands, or only writes, until a timeout.")
          .complexity("O(1)")
          .handler(ClientCommands::pause);

  private static void pause(Invocation in) {
    in.limitSubcommand(4);
    ClientPause.Mode mode = ClientPause.Mode.ALL;
    if (in.count() == 4 && in.is(3, "WRITE")) {
      mode = ClientPause.Mode.WRITE;
    } else if (in.count() == 4 && !in.is(3, "ALL")) {
      throw new CommandError("ERR CLIENT PAUSE mode must be WRITE or ALL");
    }
    long timeoutMs =
        in.integer(2, new CommandError("ERR timeout is not an integer or out of range"));
    if (timeoutMs < 0) {
      throw new CommandError("ERR timeout is negative");
    }
    Sessions sessions = in.services().sessions();
    ClientPause pause = sessions.pause();
    if (timeoutMs > Long.MAX_VALUE - in.nowMs()) {
      // An end beyond what a 64 bit clock can hold has, in Redis, passed already.
      in.reply().ok();
    } else if (mode == ClientPause.Mode.WRITE && in.mayBlock() && sessions.hasConsumersToDrain()) {
      Deferred later = in.defer();
      pause.drainConsumers(
          () -> {
            pause.pause(ClientPause.Purpose.CLIENT_COMMAND, ClientPause.Mode.WRITE, timeoutMs);
            later.complete(reply -> reply.ok());
          });
    } else {
      pause.pause(ClientPause.Purpose.CLIENT_COMMAND, mode, timeoutMs);
      in.reply().ok();
    }
  }

  private static final CommandSpec UNPAUSE =
      admin("unpause", "6.2.0", 2)
          .routing(Routing.THIS_NODE)
          .summary("Resumes paused clients.")
          .complexity("O(N) for N paused clients")
          .handler(ClientCommands::unpause);

  private static void unpause(Invocation in) {
    Sessions sessions = in.services().sessions();
    sessions.pause().resume(ClientPause.Purpose.CLIENT_COMMAND);
    in.reply().ok();
  }

  private static final CommandSpec HELP =
      Help.command(CommandGroup.CONNECTION, "5.0.0")
          .flags(CommandFlag.SENTINEL)
          .categories(AclCategory.CONNECTION)
          .handler(
              Help.of(
                  List.of(
                      "CACHING (YES|NO)",
                      "    In OPTIN or OPTOUT mode, choose whether the next command's keys are"
                          + " tracked.",
                      "GETREDIR",
                      "    Show which client gets this connection's invalidations: 0 for itself, -1"
                          + " if tracking is off.",
                      "GETNAME",
                      "    Show the name given with SETNAME.",
                      "ID",
                      "    Show this connection's client ID.",
                      "INFO",
                      "    Show this connection's line of CLIENT LIST.",
                      "KILL <ip:port>",
                      "    Close the connection of the client at this address.",
                      "KILL <option> <value> [<option> <value> [...]]",
                      "    Close the connections that match all of these filters:",
                      "    * ADDR (<ip:port>|<unixsocket>:0)",
                      "      The client's address.",
                      "    * LADDR (<ip:port>|<unixsocket>:0)",
                      "      The server address that the client connected to.",
                      "    * TYPE (NORMAL|MASTER|REPLICA|PUBSUB)",
                      "      The kind of client.",
                      "    * USER <username>",
                      "      The user that the client is authenticated as.",
                      "    * SKIPME (YES|NO)",
                      "      Whether to spare the calling connection. YES by default.",
                      "    * ID <client-id> [<client-id> ...]",
                      "      Any of these client IDs.",
                      "    * MAXAGE <seconds>, IDLE <seconds>",
                      "      The minimum age or idle time.",
                      "    * NAME, LIB-NAME, LIB-VER, FLAGS, DB, IP <value>",
                      "      The value of that field in CLIENT LIST.",
                      "    * NOT-<option> <value>",
                      "      The opposite of that filter.",
                      "LIST [options ...]",
                      "    Describe each connection on one line. Filters:",
                      "    * TYPE (NORMAL|MASTER|REPLICA|PUBSUB)",
                      "      The kind of client.",
                      "    * All other options of KILL (SKIPME: default no).",
                      "UNPAUSE",
                      "    End a CLIENT PAUSE early.",
                      "PAUSE <timeout> [WRITE|ALL]",
                      "    Delay write commands, or all commands (the default), for <timeout> ms.",
                      "REPLY (ON|OFF|SKIP)",
                      "    Turn this connection's replies on or off, or omit the next one.",
                      "SETINFO (LIB-NAME|LIB-VER) <value>",
                      "    Set the client library name or version of the current connection.",
                      "SETNAME <name>",
                      "    Label this connection in CLIENT LIST.",
                      "UNBLOCK <clientid> [TIMEOUT|ERROR]",
                      "    End a client's blocking command, as if it had timed out or with an"
                          + " error.",
                      "TRACKING (ON|OFF) [REDIRECT <id>] [BCAST] [PREFIX <prefix> [...]]",
                      "         [OPTIN] [OPTOUT] [NOLOOP]",
                      "    Turn invalidation messages for client-side caching on or off.",
                      "TRACKINGINFO",
                      "    Show this connection's tracking flags, redirection and prefixes.",
                      "NO-EVICT (ON|OFF)",
                      "    Exempt this connection from maxmemory-clients.",
                      "NO-TOUCH (ON|OFF)",
                      "    Do not update LRU/LFU metadata for commands of the current connection.",
                      "IMPORT-SOURCE (ON|OFF)",
                      "    In import-mode, let this connection access keys whose TTL has"
                          + " passed.")));

  private static final List<CommandSpec> SUBCOMMANDS =
      List.of(
          TrackingCommands.CACHING,
          GETNAME,
          TrackingCommands.GETREDIR,
          HELP,
          ID,
          IMPORT_SOURCE,
          INFO,
          KILL,
          LIST,
          NO_EVICT,
          NO_TOUCH,
          CAPA,
          PAUSE,
          REPLY,
          SETINFO,
          SETNAME,
          TrackingCommands.TRACKING,
          TrackingCommands.TRACKINGINFO,
          UNBLOCK,
          UNPAUSE);

  public static final CommandSpec CLIENT = client(SUBCOMMANDS);

  /** CLIENT of a Sentinel, without the subcommands that concern data. */
  public static CommandSpec ofSentinel() {
    return client(
        SUBCOMMANDS.stream()
            .filter(each -> !List.of(NO_TOUCH, CAPA, IMPORT_SOURCE).contains(each))
            .toList());
  }

  private static CommandSpec client(List<CommandSpec> subcommands) {
    return command("client")
        .routing(Routing.of(Kind.ANY).on(Node.PRIMARY_IF_ANY))
        .group(CommandGroup.CONNECTION)
        .since("2.4.0")
        .arity(-2)
        .flags(SENTINEL)
        .summary("Inspects and manages client connections.")
        .complexity("That of the subcommand")
        .container(subcommands.toArray(CommandSpec[]::new));
  }
}
