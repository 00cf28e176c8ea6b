package io.vigil.core.forwarding;

import io.vigil.core.acl.AccessControl;
import io.vigil.core.acl.LoginWords;
import io.vigil.core.acl.User;
import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Glob;
import io.vigil.core.config.ConfigRegistry;
import io.vigil.core.config.Directive;
import io.vigil.core.group.sentinel.SentinelFacade;
import io.vigil.core.link.Credentials;
import io.vigil.core.relay.Failures;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.Route;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Session;
import io.vigil.core.session.Subscriptions;
import io.vigil.core.spec.ChannelUse;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.CommandTable;
import io.vigil.core.spec.Routing;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Applies a command's {@link Routing} on a replica. */
final class Routes {
  private final CommandTable table;
  private final ConfigRegistry config;
  final LocalReads localReads;

  Routes(CommandTable table, ConfigRegistry config, LocalReads localReads) {
    this.localReads = localReads;
    this.table = table;
    this.config = config;
  }

  Route of(Session session, Arguments arguments) {
    Command command = table.find(arguments, 0);
    session.lastCommand(command);
    if (command == null && LocalSlots.isPart(arguments)) {
      Command inner = table.find(arguments, 2);
      return inner == null || inner.spec().has(CommandFlag.READONLY) ? Route.READ : Route.WRITE;
    }
    if (command == null) {
      boolean asksWhy = Failures.asksWhy(arguments) && !session.needsAuthentication();
      return Replay.isRefused(arguments) || LocalSlots.isScript(arguments) || asksWhy
          ? Route.READ
          : Route.PROBE;
    }
    if (session.isSubscribed()
        || session.isMonitor()
        || (session.needsAuthentication() && LoginWords.passwordIndex(command, arguments) == 0)) {
      return Route.LOCAL;
    }
    Routing routing = command.routing();
    if (routing.kind() == Routing.Kind.RESET) {
      session.resetReadOnly();
    }
    if (session.isReadOnly() && localReads.includes(session, command, arguments)) {
      return asksForHotKeys(session, command) ? Route.DIAGNOSTIC : Route.LOCAL_READ;
    }
    return switch (routing.node()) {
      case PRIMARY ->
          routing.kind() == Routing.Kind.SUBSCRIPTION
                  && subscribesToSentinelEvent(command.spec(), arguments)
              ? Route.LOCAL_READ
              : Route.toPrimary(command);
      case PRIMARY_IF_ANY -> Route.EITHER;
      case PRIMARY_ONCE_USED -> Route.PROBE;
      case PRIMARY_FOR_CLIENTS -> namesLinks(arguments) ? Route.LOCAL : Route.toPrimary(command);
      case BY_DIRECTIVE -> byDirective(session, command, arguments);
      case BY_LIBRARY -> insistsOnPrimary(session) ? Route.READ : Route.LOCAL;
      case BY_VIEW -> wantsOwnView(session, command) ? Route.LOCAL : Route.DIAGNOSTIC;
      case RECEIVER, RECEIVER_ONLY -> Route.LOCAL;
    };
  }

  /** True for an AUTH or HELLO whose password these users do not have. */
  static boolean failsToLogIn(Command command, Arguments arguments, AccessControl users) {
    int password = LoginWords.passwordIndex(command, arguments);
    if (password == 0) {
      return false;
    }
    User user = users.user(password == 1 ? "default" : arguments.text(password - 1));
    return user == null || user.hasNoPassword() || !user.accepts(arguments.text(password));
  }

  private Route byDirective(Session session, Command command, Arguments arguments) {
    if (command.effect() != Routing.Effect.NONE) {
      return areGroupWide(arguments, 2) ? Route.WRITE : Route.LOCAL;
    }
    return areGroupWide(arguments, 1) && !session.isReadOnly() ? Route.EITHER : Route.LOCAL;
  }

  private static boolean subscribesToSentinelEvent(CommandSpec spec, Arguments arguments) {
    return spec.channels() != ChannelUse.NONE
        && spec.keys().isEmpty() // Shard channels are declared like keys.
        && IntStream.range(1, arguments.count())
            .anyMatch(i -> SentinelFacade.isEvent(arguments.text(i, Byte.MAX_VALUE)));
  }

  private static boolean namesLinks(Arguments arguments) {
    for (int i = 2; i + 1 < arguments.count(); i += 2) {
      if (arguments.is(i, "TYPE")) {
        ClientType type = ClientType.named(arguments.text(i + 1));
        if (type != null ? !type.isClient() : arguments.is(i + 1, "PRIMARY")) {
          return true;
        }
      }
    }
    return false;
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
        // Sentinel clients check that the read port is a replica's.
        return !session.isReadOnly() || (session.isOnReadPort() && !pattern.equals("*"));
      }
    }
    return false;
  }

  /** {@code redis-cli --hotkeys} sends READONLY, but only the primary counts every access. */
  private boolean asksForHotKeys(Session reader, Command command) {
    return !reader.isOnReadPort()
        && command.fullName().equals("object|freq")
        && !isListedForOwnView(reader);
  }

  /** Cluster clients and monitoring agents ask every node, and add the replies up. */
  private boolean wantsOwnView(Session session, Command command) {
    Session client = session.client() == null ? session : session.client();
    return session.isReadOnly()
        || session.isClusterClient()
        // An INFO between HOTKEYS START and STOP must not send them to different nodes.
        || (client.collectsMetrics() && !command.fullName().startsWith("hotkeys"))
        || isListedForOwnView(session);
  }

  private boolean isListedForOwnView(Session session) {
    return Stream.of(config.settings().vigilGroupOwnViewFor.get().split(" ", -1))
        .anyMatch(
            pattern ->
                Glob.matches(pattern, session.identity().name())
                    || (session.name() != null
                        && Glob.matches(pattern, session.name().toString())));
  }

  /** The error for a relayed command that the primary must not run, or null. */
  String objection(Command command, Arguments arguments, boolean fromNode) {
    if (!command.spec().has(CommandFlag.ADMIN)) {
      return null;
    }
    String name = command.fullName();
    boolean refused =
        switch (command.routing().node()) {
          case RECEIVER_ONLY -> true;
          case RECEIVER, BY_LIBRARY -> fromNode;
          case BY_DIRECTIVE ->
              fromNode && command.effect() != Routing.Effect.NONE && !areGroupWide(arguments, 2);
          case PRIMARY, PRIMARY_IF_ANY, PRIMARY_ONCE_USED, PRIMARY_FOR_CLIENTS, BY_VIEW -> false;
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
