package io.vigil.core.session;

import io.vigil.core.base.Arguments;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.session.ClientOutput.ReplyMode;

/**
 * Writes the errors for a client's unanswered commands, and decides when to close it. Whoever holds
 * such commands only {@linkplain #add lists} them. All commands of a transaction share the outcome
 * of its EXEC.
 *
 * <p>As the client's {@link Dialog}, it refuses the rest of a transaction or pipeline. After an
 * earlier close, a library would send that rest singly, or the whole pipeline again.
 */
public final class Refusal implements Dialog {
  /** How a command affects the errors of the next ones. */
  public enum Kind {
    MULTI,
    END_OF_TRANSACTION,
    CLIENT_REPLY,
    OTHER;

    public static Kind of(Arguments command) {
      if (command.is(0, "MULTI")) {
        return MULTI;
      }
      if (command.is(0, "EXEC")
          || command.is(0, "DISCARD")
          || command.is(0, "RESET")
          || command.is(0, "QUIT")) {
        return END_OF_TRANSACTION;
      }
      boolean setsReplies =
          command.count() == 3 && command.is(0, "CLIENT") && command.is(1, "REPLY");
      return setsReplies ? CLIENT_REPLY : OTHER;
    }
  }

  private final Session session;
  private final String reason;
  private final String notApplied;
  private ReplyMode mode = ReplyMode.ON;
  private boolean inTransaction;

  /** The commands of the open transaction that have no reply yet, and whether one is its MULTI. */
  private int queued;

  private boolean opens;

  // What is known of the client's pipeline.
  private int errors;
  private long bytes;
  private boolean inDoubt;
  private boolean wasServed;
  private boolean hadGrace;

  /** Null unless it waits for a pause, which stands for the end of the pipeline. */
  private Timer pause;

  public Refusal(Session session, String reason) {
    this(session, reason, "MASTERDOWN The client's command was not applied: " + reason);
  }

  /** {@code notApplied} is the error for a command that has not run. */
  public Refusal(Session session, String reason, String notApplied) {
    this.session = session;
    this.reason = reason;
    this.notApplied = notApplied;
  }

  /** Sets the connection's state before the first unanswered command. */
  public void startFrom(boolean transaction, ReplyMode replies) {
    inTransaction = transaction;
    mode = replies;
  }

  /** Gives the size of the unanswered commands, and whether earlier ones may have been applied. */
  public void describe(long inputBytes, boolean served) {
    bytes = inputBytes;
    wasServed = served;
  }

  /** Refuses the next command. Inside a transaction, the error follows when that ends. */
  public void add(Kind kind, boolean mayHaveRun) {
    boolean replies = mode == ReplyMode.ON || kind == Kind.CLIENT_REPLY;
    mode = replies || mode != ReplyMode.OFF ? ReplyMode.ON : mode;
    queued += replies ? 1 : 0;
    if (kind == Kind.MULTI && !inTransaction) {
      inTransaction = true;
      opens = replies;
    } else if (kind == Kind.END_OF_TRANSACTION || !inTransaction) {
      inTransaction = false;
      inDoubt |= mayHaveRun && queued > 0;
      writeErrors(mayHaveRun ? InDoubt.error(reason) : notApplied);
    }
  }

  private void writeErrors(String error) {
    opens = false;
    for (errors += queued; queued > 0; queued--) {
      session.pushWriter().error(error);
    }
  }

  public boolean isInTransaction() {
    return inTransaction;
  }

  private PipelineGrace.Batch batch() {
    return new PipelineGrace.Batch(errors, bytes, session.input().hasMore());
  }

  /** True if more may follow of a pipeline with a write that may have been applied. */
  private boolean mayContinue() {
    return batch().mayBePart()
        && (inDoubt || (wasServed && batch().isPipelined()))
        && mode == ReplyMode.ON;
  }

  /**
   * Decides whether a node keeps a client whose state is intact, because its pipeline may continue.
   *
   * @param earlier the result for the client's last refusal in this outage, or null
   * @return null if the client is to be closed
   */
  public PipelineGrace keep(PipelineGrace earlier) {
    if (earlier == null && !mayContinue()) {
      return null;
    }
    long nowMs = session.sessions.nowMs();
    PipelineGrace grace = earlier == null ? new PipelineGrace(batch(), nowMs) : earlier;
    PipelineGrace.Verdict verdict = grace.after(batch(), nowMs);
    if (verdict == PipelineGrace.Verdict.CUT) {
      session.sessions.inDoubt().reportUnanswered(session, reason);
    }
    hadGrace = true;
    return verdict == PipelineGrace.Verdict.KEEP ? grace : null;
  }

  /** Closes the client after its transaction and pipeline. A lane's router sees to those itself. */
  public void closeAfterRest() {
    if (session.client() == null && !hadGrace && mayContinue()) {
      awaitPause(session.sessions.nowMs() + PipelineGrace.MAX_FLOW_MS);
    }
    answerAndCloseIfDone();
    if (!session.isClosingAfterReply()) {
      session.input().dialog(this);
      session.input().resume();
    }
    session.pushed();
  }

  private void awaitPause(long deadlineMs) {
    int earlier = errors;
    Runnable check =
        () -> {
          boolean goesOn = errors > earlier || session.input().hasMore();
          if (goesOn && session.sessions.nowMs() < deadlineMs) {
            awaitPause(deadlineMs);
            return;
          }
          // If its errors have not arrived, the pause may only mean lost packets.
          if (goesOn || (!inTransaction && session.connection().hasUnacknowledgedOutput())) {
            session.sessions.inDoubt().reportUnanswered(session, reason);
          }
          pause = null;
          answerAndCloseIfDone();
        };
    pause = session.sessions.timers().schedule(PipelineGrace.PAUSE_MS, check);
  }

  @Override
  public void said(Arguments command) {
    refuseNext(Kind.of(command));
  }

  /** Refuses a command that has arrived after {@link #closeAfterRest}. */
  public void refuseNext(Kind kind) {
    add(kind, false);
    answerAndCloseIfDone();
  }

  /** The MULTI of an unfinished transaction succeeds, so that no later command runs singly. */
  private void answerAndCloseIfDone() {
    boolean isLane = session.client() != null;
    if (opens && !isLane) {
      session.pushWriter().ok();
      queued--;
    }
    writeErrors(notApplied);
    if (isLane || (!inTransaction && pause == null)) {
      close();
    }
  }

  /** Closes the client after the errors so far. An unfinished transaction gets no replies. */
  public void close() {
    session.sessions.inDoubt().linger(session);
    session.dismiss(reason);
  }

  @Override
  public void left() {
    Timer.cancelIfSet(pause);
  }
}
