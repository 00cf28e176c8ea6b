package io.vigil.core.script;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import io.vigil.core.spec.CommandError;
import java.util.HashMap;
import java.util.Map;

/** Which clients want to see their scripts run line by line: SCRIPT DEBUG. */
final class Debugger {
  /** On which data a script runs that is debugged. */
  enum Mode {
    /** On a copy, while others go on. */
    COPY,
    /** On the real ones, while others wait. */
    SYNC
  }

  private final Scripting scripting;

  /** By the ID of the client. */
  private final Map<Long, Mode> modes = new HashMap<>();

  private DataCopies copies;

  Debugger(Scripting scripting) {
    this.scripting = scripting;
  }

  /** Lets the clients of {@code sessions} ask for it; once, and not for the scripts of a copy. */
  void open(Sessions sessions, DataCopies value) {
    copies = value;
    sessions.onDeparture(client -> modes.remove(client.id()));
  }

  /** What becomes of the next script of a client; null for nothing special. */
  void mode(Session client, Mode mode) {
    if (mode == null) {
      modes.remove(client.id());
    } else {
      modes.put(client.id(), mode);
    }
  }

  boolean watches(Session client) {
    return !modes.isEmpty() && modes.containsKey(client.id());
  }

  /** Runs the script of an EVAL under the debugger. */
  void eval(DataInvocation in, boolean readOnly) {
    try {
      if (in.session().inTransaction() || !in.mayGoOnLater()) {
        throw new CommandError("ERR A script cannot be debugged inside a transaction");
      }
      EvalCommands.keyCount(in);
      scripting.loadWatched(in.arguments().copy(1), line -> false);
      if (modes.get(in.session().id()) == Mode.COPY) {
        copies.onCopy(
            in, (onCopy, scripts, drop) -> scripts.debugger().start(onCopy, readOnly, true, drop));
      } else {
        start(in, readOnly, false, () -> {});
      }
    } catch (CommandError error) {
      in.reply().array(1);
      in.reply().simple(DebugSession.END);
      in.session().input().closeAfterCommand("debugged");
      throw error;
    }
  }

  private void start(DataInvocation in, boolean readOnly, boolean onCopy, Runnable atEnd) {
    byte[] source = in.arguments().copy(1);
    DebugSession session = new DebugSession(in, source, onCopy, scripting.debugPatienceMs(), atEnd);
    scripting.debug(in, source, readOnly, session);
  }
}
