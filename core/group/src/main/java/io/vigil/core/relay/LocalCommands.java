package io.vigil.core.relay;

import io.vigil.core.acl.LoginWords;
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
    int password = LoginWords.passwordIndex(ran, command);
    if (password > 0) {
      channel.password = command.text(password);
    } else if (ran != null && ran.fullName().equals("reset")) {
      channel.password = null;
      channel.presumed = true;
    }
    channel.presumed &= channel.password == null;
  }
}
