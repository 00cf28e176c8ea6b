package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.link.Credentials;
import io.vigil.core.relay.Greeting;
import io.vigil.core.session.ConnectionReserve;
import io.vigil.core.session.ConnectionReserve.Share;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandTable;
import java.util.List;

/**
 * What a group's node runs above {@code maxclients}: the links of nodes and proxies, and an
 * operator's commands. Applications often have an operator's rights, so nobody may use the data.
 */
public record ReserveRules(CommandTable table) implements ConnectionReserve.Rules {
  /** A user with any of these counts as an operator. */
  private static final List<String> OPERATOR_RIGHTS =
      List.of("config|get", "config|set", "client|list", "client|kill");

  @Override
  public Share shareFor(Session session, Arguments arguments, Share current) {
    if (session.isNodeLink()) {
      return Share.NODE;
    }
    Share loggingIn = current == Share.WAITING ? Share.LOGIN : current;
    if (!session.isRelayed() && arguments.count() == 3 && arguments.is(0, "AUTH")) {
      String user = arguments.text(1, Byte.MAX_VALUE);
      if (user.equals(Credentials.NODE_USER) || user.equals(Greeting.USER)) {
        return user.equals(Greeting.USER) ? Share.PROXY : Share.PROVING;
      }
    }
    Command command = table.find(arguments, 0);
    if (command == null) {
      return current == Share.OPERATOR ? current : null;
    }
    boolean known = !session.needsAuthentication();
    return switch (command.fullName()) {
      case "auth", "hello", "quit", "client|setinfo", "client|setname" -> loggingIn;
      // Other replicas send PING before their password.
      case "ping" -> !known || current == Share.OPERATOR ? loggingIn : null;
      case "replconf", "psync", "sync" ->
          known && session.identity().mayRun("psync") ? Share.NODE : null;
      default ->
          known
                  && isForOperators(command)
                  && OPERATOR_RIGHTS.stream().anyMatch(session.identity()::mayRun)
              ? Share.OPERATOR
              : null;
    };
  }

  private static boolean isForOperators(Command command) {
    return !command.spec().has(CommandFlag.WRITE)
        && !command.fullName().equals("monitor")
        && (command.spec().has(CommandFlag.ADMIN)
            || command.spec().group() == CommandGroup.SERVER
            || command.spec().group() == CommandGroup.SENTINEL
            || command.fullName().matches("client\\|(id|info)|(script|function)\\|kill"));
  }
}
