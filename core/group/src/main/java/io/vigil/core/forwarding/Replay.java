package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Wait;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.ClientOutput.ReplyMode;
import io.vigil.core.session.CommandRunner;
import io.vigil.core.session.Session;
import java.util.List;

/**
 * The first commands of a resumed connection. Its open transaction is queued again without replies,
 * and a blocking command waits only for the rest of its time, and for what it has waited for.
 */
final class Replay {
  /** How a relay's errors start. Anybody can send one, and must not fill INFO errorstats. */
  private static final List<String> CODES = List.of("", "ERR ", "OOM ");

  private final ConnectionState state;
  private final Wait blocked;

  /** Where the transaction ends in the session's input. */
  private final long mutedUntil;

  private Replay(Resumption from, long inputStart) {
    this.state = from.state();
    this.blocked = from.blocked();
    this.mutedUntil = inputStart + from.done() - from.keepFrom();
  }

  /** Null if the commands need no care. They begin at {@code inputStart} of the session's input. */
  static Replay of(Resumption from, long inputStart) {
    return from.done() > from.keepFrom() || from.blocked().totalMs() > 0
        ? new Replay(from, inputStart)
        : null;
  }

  long heapBytes() {
    long resolved = blocked.resolved() == null ? 0 : blocked.resolved().length();
    return state.heapBytes() + state.nameBytes() + resolved;
  }

  Wait blocked() {
    return blocked;
  }

  /** True until the transaction is as it was. */
  boolean isQueueing(Session session) {
    return session.input().finishedBytes() < mutedUntil;
  }

  /** True if the command that ends here in the session's input is part of that transaction. */
  boolean isMuted(long end) {
    return end <= mutedUntil;
  }

  /** Runs a command; returns this object, or null once it is no longer needed. */
  Replay run(Forwarding node, Session session, Arguments command) {
    long end = session.input().finishedBytes();
    if (!isMuted(end)) {
      session.alreadyWaitedMs(blocked.totalMs());
      node.latePops.resumed = blocked;
      runOrRefuse(node.core, session, command);
      node.latePops.resumed = Wait.NONE;
      session.alreadyWaitedMs(0);
      if (blocked.waitedMs() > 0
          && session.waiter() != null
          && session.waiter().resolvedCommand() != null) {
        session.dismiss("it may have missed entries since its command began");
      }
      return session.blockedReason() == BlockedReason.POSTPONED ? this : null;
    }
    session.output().replyMode(ReplyMode.OFF);
    runOrRefuse(node.core, session, command);
    session.output().replyMode(end == mutedUntil ? state.replyMode() : ReplyMode.ON);
    if (!session.inTransaction() && !session.isBlocked()) {
      session.close("its transaction cannot be opened again"); // The rest must not run alone.
    } else if (state.has(ConnectionState.TRANSACTION_FAILED)) {
      session.failTransaction();
    }
    return this;
  }

  /** What to run in place of {@code command}. Anybody can be a relay, so only XREAD is replaced. */
  Arguments resolve(Arguments command) {
    if (blocked.resolved() == null || !command.is(0, "XREAD")) {
      return command;
    }
    RequestParser parser = new RequestParser();
    parser.feed(blocked.resolved().array(), 0, blocked.resolved().length());
    Arguments resolved = new Arguments();
    boolean valid =
        parser.next(resolved) == RequestParser.Outcome.COMMAND && resolved.is(0, "XREAD");
    return valid ? resolved : command;
  }

  /** Runs a command, or answers a request that a relay has {@linkplain Relay#REFUSED refused}. */
  static void runOrRefuse(CommandRunner core, Session session, Arguments command) {
    if (!isRefused(command)) {
      core.run(session, command);
    } else if (command.length(2) == 0) {
      refuse(session, command.text(1));
    } else {
      if (command.length(1) > 0) {
        session.pushWriter().error(command.text(1));
      }
      session.closeAfterReply("protocol error");
    }
  }

  static boolean isRefused(Arguments command) {
    return command.length(0) == Relay.REFUSED.length()
        && command.count() == 3
        && command.text(0).equals(Relay.REFUSED)
        && (CODES.contains(command.text(1, "ERR ".length()))
            || command.text(1, Byte.MAX_VALUE).equals(LocalSlots.CROSS_SLOT));
  }

  static void refuse(Session session, String error) {
    session.failTransaction();
    session.reply().error(error);
  }
}
