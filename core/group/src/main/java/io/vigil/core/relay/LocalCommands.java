package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.session.ClientOutput.ReplyMode;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandGroup;

/** Runs a forwarded client's command in this process, and keeps its channel's state up to date. */
final class LocalCommands {
  private LocalCommands() {}

  /** False if only the primary has the state that the command needs. */
  static boolean mayRun(ConnectionState state, Route route) {
    if (route != Route.LOCAL) {
      return state.isPlain();
    }
    return !state.has(ConnectionState.IN_TRANSACTION)
        && (state.subscriptions() == null || state.has(ConnectionState.RESP3));
  }

  static void run(Relay relay, Relay.Site site, Channel channel, Arguments command) {
    Session session = channel.session;
    channel.ranLocally = true;
    if (!channel.presumed && channel.password == null) {
      relay.mirror(channel); // This process may have learned of the user since.
    }
    if (channel.state.has(ConnectionState.SILENT)) {
      session.output().replyMode(ReplyMode.OFF);
      site.runLocally(session, command);
      session.output().replyMode(ReplyMode.ON);
      channel.append(Arguments.of(Relay.REFUSED, "ERR skipped", ""), null, Route.READ);
      return;
    }
    long errors = session.reply().errors();
    site.runLocally(session, command);
    boolean ran = !session.isBlocked() && !session.isClosing();
    if (ran && channel.state.isPlain() && session.reply().errors() == errors) {
      noteLogin(channel, command);
      ConnectionState next = channel.state.updatedFrom(session);
      if (next != channel.state && next.isPlain() && changesState(session)) {
        channel.state = next;
        if (channel.transfer != null) {
          relay.remove(channel); // The next command opens it anew.
        }
      }
    }
  }

  private static boolean changesState(Session session) {
    return session.lastCommand() != null
        && session.lastCommand().spec().group() == CommandGroup.CONNECTION;
  }

  /** This process's users may be outdated, so the primary checks the password again. */
  private static void noteLogin(Channel channel, Arguments command) {
    Command ran = channel.session.lastCommand();
    switch (ran == null ? "" : ran.fullName()) {
      case "auth" -> channel.password = command.text(command.count() - 1);
      case "hello" -> {
        for (int i = 2; i < command.count(); i += command.is(i, "AUTH") ? 3 : 2) {
          channel.password = command.is(i, "AUTH") ? command.text(i + 2) : channel.password;
        }
      }
      case "reset" -> {
        channel.password = null;
        channel.presumed = true;
      }
      default -> {}
    }
    channel.presumed &= channel.password == null;
  }
}
