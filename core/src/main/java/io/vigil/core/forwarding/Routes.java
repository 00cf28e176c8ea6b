package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Glob;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Directive;
import io.vigil.core.group.sentinel.SentinelFacade;
import io.vigil.core.link.Credentials;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.Route;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Session;
import io.vigil.core.session.Subscriptions;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Which commands a replica runs itself. ADR 16 lists them. */
final class Routes {
  /** Besides the reads of keys, what READONLY makes local. */
  private static final List<String> ALSO_LOCAL =
      List.of(
          "client|list",
          "client|kill",
          "client|unblock",
          "monitor",
          "acl|log",
          "acl|list",
          "acl|users",
          "acl|getuser",
          "acl|dryrun",
          "time");

  private final CommandTable table;
  private final ConfigRegistry config;
  private Route[] byId;

  Routes(CommandTable table, ConfigRegistry config) {
    this.table = table;
    this.config = config;
  }

  /** The table is complete only after this object has been made. */
  private Route declared(Command command) {
    if (byId == null) {
      byId = table.all().stream().map(Routes::classify).toArray(Route[]::new);
    }
    return byId[command.id()];
  }

  private static Route classify(Command command) {
    return switch (command.fullName()) {
      case "ping", "echo", "quit" -> Route.PROBE;
      case "migrate" -> Route.UNREPEATABLE;
      case "acl|setuser", "acl|deluser", "script|load", "script|flush" -> Route.WRITE;
      case "acl|whoami", "acl|list", "acl|users", "acl|getuser", "acl|dryrun", "acl|log", "time" ->
          Route.EITHER;
      case "monitor", "client|kill", "client|unblock" -> Route.READ;
      case "client|reply", "client|tracking", "client|caching" -> Route.READ;
      case "shards|status", "shards|await" -> Route.READ;
      case "client|pause", "client|unpause" -> Route.LOCAL;
      default -> classify(command.spec());
    };
  }

  private static Route classify(CommandSpec spec) {
    if (spec.has(CommandFlag.READONLY)) {
      return Route.READ;
    }
    if (spec.has(CommandFlag.WRITE)
        || spec.has(CommandFlag.MAY_REPLICATE)
        || spec.has(CommandFlag.RUNS_SCRIPT)
        || spec.has(CommandFlag.RUNS_QUEUE)) {
      return Route.WRITE;
    }
    return switch (spec.group()) {
      case SERVER, CLUSTER, SENTINEL -> Route.LOCAL;
      case CONNECTION -> Route.EITHER;
      default -> Route.READ;
    };
  }

  Route of(Session session, Arguments arguments) {
    Command command = table.find(arguments, 0);
    session.lastCommand(command);
    if (command == null && LocalSlots.isPart(arguments)) {
      Command inner = table.find(arguments, 2);
      return inner == null || inner.spec().has(CommandFlag.READONLY) ? Route.READ : Route.WRITE;
    }
    if (command == null) {
      return Replay.isRefused(arguments) || LocalSlots.isScript(arguments)
          ? Route.READ
          : Route.PROBE;
    }
    CommandSpec spec = command.spec();
    if (session.isSubscribed()
        || session.isMonitor()
        || (session.needsAuthentication() && !logsIn(command, arguments))) {
      return Route.LOCAL;
    }
    Route route = declared(command);
    if (session.isReadOnly() && readsCopy(command, route)) {
      return Route.LOCAL_READ;
    }
    if (route == Route.LOCAL) {
      return ofLocal(session, command, arguments);
    }
    if (spec.has(CommandFlag.BARRIER)) {
      return ofBarrier(session, command, arguments, route);
    }
    return route;
  }

  private static boolean logsIn(Command command, Arguments arguments) {
    return command.fullName().equals("auth")
        || (command.fullName().equals("hello")
            && IntStream.range(2, arguments.count()).anyMatch(i -> arguments.is(i, "AUTH")));
  }

  private static boolean readsCopy(Command command, Route route) {
    return command.spec().has(CommandFlag.READONLY)
        || (route == Route.READ && command.spec().group() == CommandGroup.SCRIPTING)
        || (route != Route.WRITE && ALSO_LOCAL.contains(command.fullName()));
  }

  private Route ofLocal(Session session, Command command, Arguments arguments) {
    return switch (command.fullName()) {
      case "config|set" -> areGroupWide(arguments, 2) ? Route.WRITE : Route.LOCAL;
      case "config|get" ->
          areGroupWide(arguments, 1) && !session.isReadOnly() ? Route.EITHER : Route.LOCAL;
      case "info", "role" -> insistsOnPrimary(session) ? Route.READ : Route.LOCAL;
      default -> Route.LOCAL;
    };
  }

  private static Route ofBarrier(
      Session session, Command command, Arguments arguments, Route route) {
    switch (command.fullName()) {
      case "subscribe", "psubscribe" -> {
        for (int i = 1; i < arguments.count(); i++) {
          if (SentinelFacade.isEvent(arguments.text(i, Byte.MAX_VALUE))) {
            return Route.LOCAL_READ;
          }
        }
      }
      case "client|kill" -> {
        for (int i = 2; i + 1 < arguments.count(); i += 2) {
          ClientType type =
              arguments.is(i, "TYPE") ? ClientType.named(arguments.text(i + 1)) : null;
          if (type != null
              ? !type.isClient()
              : arguments.is(i, "TYPE") && arguments.is(i + 1, "PRIMARY")) {
            return Route.LOCAL;
          }
        }
      }
      case "reset" -> session.readOnly(false);
      default -> {}
    }
    return route;
  }

  private boolean areGroupWide(Arguments arguments, int step) {
    for (int i = 2; i < arguments.count(); i += step) {
      Directive directive = config.directive(arguments.text(i));
      if (directive == null || !directive.isGroupWide()) {
        return false;
      }
    }
    return arguments.count() > 2;
  }

  /** True for a client library that would refuse a replica. */
  private boolean insistsOnPrimary(Session session) {
    String library = session.libraryName() == null ? "" : session.libraryName().toString();
    for (String pattern : config.settings().vigilGroupPrimaryFor.get().split(" ", -1)) {
      // As a glob, * would not match a client without a name.
      if (pattern.equals("*") || (!pattern.isEmpty() && Glob.matches(pattern, library))) {
        return !session.isReadOnly();
      }
    }
    return false;
  }

  /** The error for a relayed command that the primary must not run, or null. */
  String objection(Command command, Arguments arguments, boolean fromNode) {
    if (!command.spec().has(CommandFlag.ADMIN) || declared(command) != Route.LOCAL) {
      return null;
    }
    String name = command.fullName();
    boolean refused =
        switch (name) {
          case "sync", "psync", "replconf", "shutdown" -> true;
          case "config|set" -> fromNode && !areGroupWide(arguments, 2);
          case "config|get" -> false;
          default -> fromNode;
        };
    return refused
        ? "ERR '" + name + "' concerns a single node: send it to that node, outside MULTI"
        : null;
  }

  /** True for the command with which another node or a proxy logs in, perhaps after a PING. */
  static boolean opensLink(Arguments arguments) {
    return arguments.count() == 3
        && arguments.is(0, "AUTH")
        && List.of(Credentials.NODE_USER, Greeting.USER)
            .contains(arguments.text(1, Byte.MAX_VALUE));
  }

  /** True for a client that receives this node's Sentinel events, and must go on doing so. */
  static boolean hearsSentinelEvents(Session session) {
    return session.isSubscribed()
        && (session.subscriptions().channels().stream().anyMatch(Routes::isSentinelChannel)
            || session.subscriptions().patterns().stream().anyMatch(Routes::isSentinelChannel));
  }

  /** True if it also has subscriptions that no Sentinel event is known by. */
  static boolean hearsOtherMessages(Session session) {
    Subscriptions all = session.subscriptions();
    return !all.shardChannels().isEmpty()
        || !Stream.concat(all.channels().stream(), all.patterns().stream())
            .map(ByteString::toString)
            .allMatch(
                name ->
                    SentinelFacade.isEvent(name) || name.startsWith("+") || name.startsWith("-"));
  }

  private static boolean isSentinelChannel(ByteString name) {
    return SentinelFacade.isEvent(name.toString());
  }
}
