package io.vigil.core.relay;

import io.vigil.core.relay.Outline.Kind;
import io.vigil.core.session.InDoubt;
import io.vigil.core.session.Session;
import java.util.List;

/**
 * The replies that a channel's unanswered commands get when the relay gives them up, in their
 * order. All commands of a transaction share the outcome of its EXEC.
 *
 * @param inDoubt how many may have been applied
 * @param notApplied how many further ones have not
 * @param opens whether the MULTI of an unfinished transaction follows
 * @param queued how many other commands of that transaction follow
 * @param unfinished whether the client is left in a transaction
 */
record Refusal(int inDoubt, int notApplied, boolean opens, int queued, boolean unfinished) {
  /**
   * @param flags of the {@link ConnectionState} before the first command
   * @param doubtEnd the commands that end up to here may have run
   */
  static Refusal of(List<Outline.Entry> commands, int flags, long doubtEnd) {
    boolean unfinished = (flags & ConnectionState.IN_TRANSACTION) != 0;
    boolean silent = (flags & ConnectionState.SILENT) != 0;
    boolean opens = false;
    int inDoubt = 0;
    int notApplied = 0;
    int undecided = 0;
    for (Outline.Entry command : commands) {
      silent &= command.kind() != Kind.CLIENT_REPLY;
      undecided += silent ? 0 : 1;
      if (command.kind() == Kind.MULTI && !unfinished) {
        unfinished = true;
        opens = !silent;
      } else if (command.kind() == Kind.END_OF_TRANSACTION || !unfinished) {
        inDoubt += command.end() <= doubtEnd ? undecided : 0;
        notApplied += command.end() <= doubtEnd ? 0 : undecided;
        undecided = 0;
        unfinished = false;
        opens = false;
      }
      silent &= (flags & ConnectionState.REPLY_OFF) != 0;
    }
    return new Refusal(inDoubt, notApplied, opens, undecided - (opens ? 1 : 0), unfinished);
  }

  /** Writes the errors, except those of an unfinished transaction. */
  void write(Session session, String reason, String notAppliedError) {
    repeat(session, InDoubt.error(reason), inDoubt);
    repeat(session, notAppliedError, notApplied);
  }

  /** Writes the replies of the unfinished transaction. Its MULTI succeeds, except in a lane. */
  void writeUnfinished(Session session, String error) {
    if (opens && session.client() == null) {
      session.pushWriter().ok();
    } else if (opens) {
      session.pushWriter().error(error);
    }
    repeat(session, error, queued);
  }

  private static void repeat(Session session, String error, int count) {
    for (int i = 0; i < count; i++) {
      session.pushWriter().error(error);
    }
  }
}
