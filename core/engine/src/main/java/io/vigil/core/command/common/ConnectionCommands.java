package io.vigil.core.command.common;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.CommandFlag.ALLOW_BUSY;
import static io.vigil.core.spec.CommandFlag.BARRIER;
import static io.vigil.core.spec.CommandFlag.FAST;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NOT_QUEUED;
import static io.vigil.core.spec.CommandFlag.NO_AUTH;
import static io.vigil.core.spec.CommandFlag.SENTINEL;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandFlag.TELLS_OF_DISK;
import static io.vigil.core.spec.CommandFlag.WHILE_SUBSCRIBED;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.session.ClientOutput;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Session;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Origin;
import io.vigil.core.spec.Routing;
import io.vigil.core.spec.Routing.Kind;
import io.vigil.core.spec.Routing.Node;
import java.util.List;

/**
 * Commands with which a client introduces itself and is greeted: AUTH, HELLO, PING, ECHO, SELECT,
 * RESET, QUIT.
 */
public final class ConnectionCommands {
  private ConnectionCommands() {}

  /** All commands of this file. */
  public static final List<CommandSpec> all() {
    return List.of(AUTH, ECHO, HELLO, PING, QUIT, READONLY, READWRITE, RESET, SELECT);
  }

  private static final CommandError WRONG_PASSWORD =
      new CommandError("WRONGPASS invalid username-password pair or user is disabled.");

  public static final CommandSpec AUTH =
      command("auth")
          .routing(Routing.of(Kind.LOGIN).on(Node.PRIMARY_IF_ANY))
          .group(CommandGroup.CONNECTION)
          .since("1.0.0")
          .arity(-2)
          .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, SENTINEL, ALLOW_BUSY, BARRIER)
          .categories(AclCategory.CONNECTION)
          .history("6.0.0", "Accepts a user name before the password.")
          .arguments(arg("username", STRING).since("6.0.0").optional(), arg("password", STRING))
          .summary("Authenticates with a password and an optional user name.")
          .complexity("O(N) for a user with N passwords")
          .handler(ConnectionCommands::auth);

  private static void auth(Invocation in) {
    if (in.count() > 3) {
      throw CommandError.SYNTAX;
    }
    in.redact(1);
    AccessControl access = in.services().access();
    if (in.count() == 2
        && access.defaultUser().hasNoPassword()
        && !access.logsInOtherwise(in.session(), "default", in.text(1))) {
      throw new CommandError(
          "ERR AUTH <password> called without any password configured for the default user. Are"
              + " you sure your configuration is correct?");
    }
    if (in.count() == 3) {
      in.redact(2);
    }
    authenticate(in, in.count() == 3 ? in.text(1) : "default", in.count() - 1);
    in.reply().ok();
  }

  private static void authenticate(Invocation in, String user, int passwordAt) {
    AccessControl access = in.services().access();
    if (!access.authenticate(in.session(), user, in.text(passwordAt), in.text(0))) {
      throw WRONG_PASSWORD;
    }
  }

  public static final CommandSpec HELLO =
      command("hello")
          .routing(Routing.of(Kind.LOGIN).on(Node.PRIMARY_IF_ANY))
          .group(CommandGroup.CONNECTION)
          .since("6.0.0")
          .arity(-1)
          .flags(NOSCRIPT, LOADING, STALE, FAST, NO_AUTH, SENTINEL, ALLOW_BUSY, BARRIER)
          .categories(AclCategory.CONNECTION)
          .history("6.2.0", "The protocol version is optional.")
          .arguments(
              block(
                      "arguments",
                      arg("protover", INTEGER),
                      block("username_password", arg("username", STRING), arg("password", STRING))
                          .token("AUTH")
                          .optional(),
                      arg("clientname", STRING).token("SETNAME").optional())
                  .optional())
          .summary("Negotiates the protocol version and returns server properties.")
          .complexity("O(1)")
          .handler(ConnectionCommands::hello);

  private static void hello(Invocation in) {
    long version = 0;
    if (in.count() >= 2) {
      version =
          in.integer(1, new CommandError("ERR Protocol version is not an integer or out of range"));
      if (version < 2 || version > 3) {
        throw new CommandError("NOPROTO unsupported protocol version");
      }
    }
    helloOptions(in);
    if (in.mustLogIn()) {
      throw new CommandError(
          "NOAUTH HELLO must be called with the client already authenticated, otherwise the HELLO"
              + " AUTH <user> <pass> option can be used to authenticate the client and select the"
              + " RESP protocol version at the same time");
    }
    if (version != 0) {
      in.session().protocol((int) version);
    }
    in.rereadReply();
    greet(in);
  }

  /** Applies AUTH and SETNAME only once all options are known to be valid. */
  private static void helloOptions(Invocation in) {
    int userAt = 0;
    int nameAt = 0;
    int at = 2;
    while (at < in.count()) {
      int more = in.count() - 1 - at;
      if (in.is(at, "AUTH") && more >= 2) {
        in.redact(at + 1);
        in.redact(at + 2);
        userAt = at + 1;
        at += 3;
      } else if (in.is(at, "SETNAME") && more >= 1) {
        nameAt = at + 1;
        labelAt(in, nameAt, "Client names");
        at += 2;
      } else {
        throw new CommandError("ERR Syntax error in HELLO option '" + in.text(at) + "'");
      }
    }
    if (userAt != 0) {
      authenticate(in, in.text(userAt), userAt + 1);
    }
    if (nameAt != 0 && !in.mustLogIn()) {
      setName(in, nameAt);
    }
  }

  private static void greet(Invocation in) {
    ReplyWriter reply = in.reply();
    String mode = in.session().isClusterClient() ? "cluster" : in.services().role().mode();
    boolean sentinel = mode.equals("sentinel");
    String zone = in.services().sessions().settings().availabilityZone.get();
    reply.map((sentinel ? 6 : 7) + (zone.isEmpty() ? 0 : 1));
    reply.field("server", "redis");
    reply.field("version", in.redisVersion().text());
    reply.field("proto", in.session().protocol());
    reply.field("id", in.session().id());
    reply.field("mode", mode);
    if (!sentinel) {
      reply.field(
          "role", in.services().role().forwards() ? "master" : in.services().role().roleName());
    }
    reply.bulk("modules");
    if (!sentinel && in.redisVersion().greetsWithModules()) {
      ModuleCommands.list(reply);
    } else {
      reply.emptyArray();
    }
    if (!zone.isEmpty()) {
      reply.field("availability_zone", zone);
    }
  }

  /** Gives the client the name in word {@code index}; an empty one takes it away. */
  static void setName(Invocation in, int index) {
    in.session().name(labelAt(in, index, "Client names"));
  }

  /**
   * The word at {@code index} if it fits into a line of CLIENT LIST, null if it is empty.
   *
   * @param what how the error calls it
   */
  static ByteString labelAt(Invocation in, int index, String what) {
    int length = in.arguments().length(index);
    for (int i = 0; i < length; i++) {
      int letter = in.arguments().byteAt(index, i);
      if (letter < '!' || letter > '~') {
        throw new CommandError(
            "ERR " + what + " cannot contain spaces, newlines or special characters.");
      }
    }
    return length == 0 ? null : ByteString.copyOf(in.arguments(), index);
  }

  public static final CommandSpec PING =
      command("ping")
          .routing(Routing.of(Kind.ANY).on(Node.PRIMARY_ONCE_USED))
          .group(CommandGroup.CONNECTION)
          .since("1.0.0")
          .arity(-1)
          .flags(FAST, SENTINEL, WHILE_SUBSCRIBED, TELLS_OF_DISK)
          .categories(AclCategory.CONNECTION)
          .tips("request_policy:all_shards", "response_policy:all_succeeded")
          .arguments(arg("message", STRING).optional())
          .summary("Returns PONG or the given message, to test the connection.")
          .complexity("O(1)")
          .handler(ConnectionCommands::ping);

  private static void ping(Invocation in) {
    ReplyWriter reply = in.reply();
    if (in.count() > 2) {
      throw new CommandError("ERR wrong number of arguments for 'ping' command");
    }
    if (in.count() == 2 && in.origin() == Origin.PRIMARY_LINK) {
      in.services().role().primaryNoted(in.text(1));
      if (SharedRecord.isCarriedBy(in.arguments())) {
        in.redact(1); // It may hold password hashes.
      }
    }
    boolean inArray = in.session().isSubscribed() && in.session().protocol() == 2;
    if (inArray) {
      reply.array(2);
      reply.bulk("pong");
    }
    if (in.count() == 2) {
      echo(in);
    } else if (inArray) {
      reply.bulk("");
    } else {
      reply.simple("PONG");
    }
  }

  public static final CommandSpec ECHO =
      command("echo")
          .routing(Routing.of(Kind.ANY).on(Node.PRIMARY_ONCE_USED))
          .group(CommandGroup.CONNECTION)
          .since("1.0.0")
          .arity(2)
          .flags(LOADING, STALE, FAST)
          .categories(AclCategory.CONNECTION)
          .arguments(arg("message", STRING))
          .summary("Returns its argument.")
          .complexity("O(1)")
          .handler(ConnectionCommands::echo);

  private static void echo(Invocation in) {
    in.reply().bulk(in.arguments().array(1), in.arguments().offset(1), in.arguments().length(1));
  }

  public static final CommandSpec SELECT =
      command("select")
          .routing(Routing.CONNECTION)
          .group(CommandGroup.CONNECTION)
          .since("1.0.0")
          .arity(2)
          .flags(LOADING, STALE, FAST, BARRIER)
          .categories(AclCategory.CONNECTION)
          .arguments(arg("index", INTEGER))
          .summary("Changes the database of this connection.")
          .complexity("O(1)")
          .handler(ConnectionCommands::select);

  private static void select(Invocation in) {
    int index = in.integer32(1);
    if (index != 0) {
      in.refuseInCluster("ERR SELECT is not allowed in cluster mode");
    }
    if (index < 0 || index >= in.services().role().databases()) {
      throw new CommandError("ERR DB index is out of range");
    }
    in.session().database(index);
    in.reply().ok();
  }

  public static final CommandSpec READONLY =
      ofCluster("readonly")
          .summary("Allows this connection to read from a replica without redirection.")
          .handler((Invocation in) -> readOnly(in, true));

  public static final CommandSpec READWRITE =
      ofCluster("readwrite")
          .summary("Turns off READONLY mode for this connection.")
          .handler((Invocation in) -> readOnly(in, false));

  private static CommandSpec.Builder ofCluster(String name) {
    return command(name)
        .routing(Routing.CONNECTION.on(Node.RECEIVER))
        .group(CommandGroup.CLUSTER)
        .since("3.0.0")
        .arity(1)
        .flags(LOADING, STALE, FAST)
        .categories(AclCategory.CONNECTION)
        .complexity("O(1)");
  }

  /** Only clients that would be redirected or forwarded have a use for it without a cluster. */
  private static void readOnly(Invocation in, boolean value) {
    ServerRole role = in.services().role();
    if (!role.isClustered() && !role.forwards() && !in.session().canBeRedirected()) {
      throw new CommandError("ERR This instance has cluster support disabled");
    }
    in.session().readOnly(value);
    in.reply().ok();
  }

  public static final CommandSpec RESET =
      command("reset")
          .routing(Routing.of(Kind.RESET).on(Node.PRIMARY_IF_ANY))
          .group(CommandGroup.CONNECTION)
          .since("6.2.0")
          .arity(1)
          .flags(
              NOSCRIPT,
              LOADING,
              STALE,
              FAST,
              NO_AUTH,
              ALLOW_BUSY,
              BARRIER,
              NOT_QUEUED,
              WHILE_SUBSCRIBED)
          .categories(AclCategory.CONNECTION)
          .summary("Resets the connection to its initial state.")
          .complexity("O(1)")
          .handler(ConnectionCommands::reset);

  private static void reset(Invocation in) {
    Session session = in.session();
    if (session.peer() != null || session.type() == ClientType.PRIMARY) {
      throw new CommandError("ERR can only reset normal client connections");
    }
    in.services().monitors().remove(session);
    session.monitor(false);
    session.database(0);
    session.protocol(2);
    session.becomeDefault();
    session.endTransaction();
    session.forgetFieldSets();
    in.services().tracking().disable(session);
    in.services().pubSub().forget(session);
    session.name(null);
    session.noTouch(false);
    session.noEvict(false);
    session.importSource(false);
    session.resetReadOnly();
    session.output().replyMode(ClientOutput.ReplyMode.ON);
    in.rereadReply();
    in.reply().simple("RESET");
  }

  public static final CommandSpec QUIT =
      command("quit")
          .routing(Routing.of(Kind.QUIT).on(Node.PRIMARY_ONCE_USED))
          .group(CommandGroup.CONNECTION)
          .since("1.0.0")
          .arity(-1)
          .flags(
              NOSCRIPT,
              LOADING,
              STALE,
              FAST,
              NO_AUTH,
              ALLOW_BUSY,
              BARRIER,
              NOT_QUEUED,
              WHILE_SUBSCRIBED)
          .categories(AclCategory.CONNECTION)
          .summary("Closes the connection.")
          .complexity("O(1)")
          .handler(ConnectionCommands::quit);

  private static void quit(Invocation in) {
    in.reply().ok();
    in.session().closeAfterReply("quit");
  }
}
