package io.vigil.core.session;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.config.OutputLimits.Limit;
import io.vigil.core.env.Connection;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandFlag;

/** A client's replies and pushes: CLIENT REPLY and the output buffer limits. */
public final class ClientOutput implements OutputBuffer.Bound {
  /** Output from which on the limits are looked at. */
  private static final long LIMIT_CHECK_BYTES = 1024;

  private final Session session;
  private final Connection connection;

  /** Null until something is said to the client. */
  private ReplyWriter writer;

  private ReplyMode replyMode = ReplyMode.ON;
  private long softLimitSinceMs = -1;
  private long sentBytes;
  private long sentMs;

  /** The length of the output when all of it had last been sent. */
  private long drainedBytes;

  private boolean skipsFlush;

  /** Where the last reply ends whose command must not be resent. */
  long writesEnd;

  /** Where a hold begins that may split a reply, or -1. */
  long unalignedHold = -1;

  /** Where the reply to the last MULTI starts; beyond all output once its EXEC has begun. */
  long multiStart;

  /** Its last errors are sent after the session has closed. */
  boolean outlivesSession;

  /** CLIENT REPLY. */
  public enum ReplyMode {
    ON,
    OFF,
    /** The next command's reply is dropped. */
    SKIP_NEXT,
    /** This command's reply is dropped. */
    SKIP
  }

  ClientOutput(Session session) {
    this.session = session;
    this.connection = session.connection();
  }

  ReplyWriter reply() {
    if (session.peer() != null && session.type() == ClientType.REPLICA) {
      return session.sessions.misdirected().writer();
    }
    boolean wanted = replyMode == ReplyMode.ON || replyMode == ReplyMode.SKIP_NEXT;
    return wanted && !session.origin().mustObey() && !session.isClosing()
        ? pushWriter()
        : session.sessions.discardingWriter(protocol());
  }

  ReplyWriter pushWriter() {
    if (writer == null) {
      writer = session.sessions.writerTo(connection);
      if (session.id() != 0) {
        connection.output().bound(this);
        connection.output().budget(session.isClosing() ? null : session.sessions.budget());
      }
    }
    return writer;
  }

  int protocol() {
    return writer == null ? ReplyWriter.DEFAULT_PROTOCOL : writer.protocol();
  }

  public ReplyMode replyMode() {
    return replyMode;
  }

  public void replyMode(ReplyMode mode) {
    replyMode = mode;
  }

  void beginSkip() {
    if (replyMode == ReplyMode.SKIP_NEXT) {
      replyMode = ReplyMode.SKIP;
    }
  }

  /** The command will start over, so CLIENT REPLY SKIP applies to its next run. */
  void deferSkip() {
    if (replyMode == ReplyMode.SKIP) {
      replyMode = ReplyMode.SKIP_NEXT;
    }
  }

  /** CLIENT REPLY SKIP holds until the command has been answered, however long it waits. */
  void endSkip() {
    if (replyMode == ReplyMode.SKIP && !session.isBlocked()) {
      replyMode = ReplyMode.ON;
    }
  }

  /** The last command is {@link InDoubt} if the client is closed before its reply has left. */
  public void noteWrite() {
    writesEnd = connection.written().writtenBytes();
  }

  /** The client begins or, with EXEC, ends queueing. */
  public void noteQueueing(boolean begins) {
    multiStart = begins ? connection.written().writtenBytes() : Long.MAX_VALUE;
  }

  /** All unsent output is held, whatever has produced it. */
  public void noteUnsentHeld() {
    noteWrite();
    long sent = connection.written().consumedBytes();
    unalignedHold = sent == drainedBytes ? -1 : sent;
  }

  /** Skips the next flush, if output is held then. The caller must see to {@link #flushNow}. */
  public void skipFlushWhileHeld() {
    skipsFlush = true;
  }

  public void flushNow() {
    skipsFlush = false;
    flush();
  }

  void flush() {
    boolean skips = skipsFlush && connection.written().isHeld();
    skipsFlush = false;
    if (session.isClosing()) {
      return;
    }
    if (connection.written().isOverflown()) {
      session.sessions.outputExceeded(session, true);
    } else if (connection.written().pendingBytes() > 0 && !skips) {
      session.sessions.counters().writes += session.client == null ? 1 : 0;
      connection.flush();
    }
  }

  void pushed() {
    connection.output().mark();
    checkOutputLimits(true);
    session.sessions.noteMemory(session);
    flush();
  }

  /** Pushes all of {@code messages}; a client for which they were too many is cut. */
  void pushed(OutputBuffer messages) {
    if (session.isClosing()) {
      return;
    }
    messages.moveTo(connection.output());
    pushed();
  }

  // ---- limits

  /** Bytes that a buffer of output for this client may hold. */
  @Override
  public long mostPendingBytes() {
    if (session.isClosing()) {
      return 0;
    }
    if (!session.isSubjectToBackpressure()) {
      return hardLimitBytes();
    }
    MemoryBudget budget = session.sessions.budget();
    // The reply to a write, such as a popped element, cannot be produced again: it may overdraw.
    boolean wrote =
        session.lastCommand() != null && session.lastCommand().spec().has(CommandFlag.WRITE);
    long room = budget.freeBytes() + (wrote ? 1 : -1) * budget.floorBytes() / 2;
    return Math.min(hardLimitBytes(), connection.written().pendingBytes() + room);
  }

  /**
   * Closes the client when its output exceeds the limits; {@code async} is how the log words it.
   */
  void checkOutputLimits(boolean async) {
    if (connection.written().isOverflown() && !session.isClosing()) {
      session.sessions.outputExceeded(session, async);
      return;
    }
    long bytes = outputBytes();
    if (bytes < LIMIT_CHECK_BYTES
        || session.isClosing()
        || session.peer() != null && !session.peer().isLimited()) {
      return;
    }
    if (exceedsLimits(bytes)) {
      session.sessions.outputExceeded(session, async);
    }
  }

  private Limit limit() {
    Limit remote = session.attachment() == null ? null : session.attachment().outputLimit();
    return remote != null ? remote : session.sessions.outputLimit(session.type());
  }

  long hardLimitBytes() {
    ClientType type = session.type();
    long hard = limit().hardBytes();
    if (hard == 0 || session.peer() != null && !session.peer().isLimited()) {
      return Long.MAX_VALUE;
    }
    return type == ClientType.REPLICA
        ? Math.max(hard, session.sessions.settings().replBacklogBytes.get())
        : hard;
  }

  private boolean exceedsLimits(long bytes) {
    // Room for the errors of a burst: a stranger who reads them is not cut.
    if (session.needsAuthentication() && bytes > OutputBuffer.BLOCK_BYTES) {
      return true;
    }
    if (bytes >= hardLimitBytes()) {
      return true;
    }
    Limit limit = limit();
    if (limit.softBytes() == 0 || bytes < limit.softBytes()) {
      softLimitSinceMs = -1;
      return false;
    }
    long nowMs = session.sessions.nowMs();
    if (softLimitSinceMs < 0) {
      softLimitSinceMs = nowMs;
    }
    return nowMs / 1000 - softLimitSinceMs / 1000 > limit.softSeconds();
  }

  long outputBytes() {
    long bytes = connection.written().pendingBytes();
    return session.peer() == null ? bytes : bytes + session.peer().heldBytes();
  }

  /** Time since the client last sent or received anything, as far as calls of this method saw. */
  public long stalledMs() {
    long nowMs = session.sessions.nowMs();
    if (connection.written().consumedBytes() != sentBytes) {
      sentBytes = connection.written().consumedBytes();
      sentMs = nowMs;
    }
    return nowMs - Math.max(sentMs, session.lastInteractionMs());
  }

  void drained() {
    drainedBytes = connection.written().consumedBytes();
    softLimitSinceMs = -1;
  }

  /** Frees at once what the budget counts as free from now on. */
  void releaseBuffers() {
    if (writer != null) {
      OutputBuffer output = connection.output();
      if (!outlivesSession
          && session.isSubjectToBackpressure()
          && output.pendingBytes() > MemoryBudget.SMALL_BYTES) {
        output.discard();
      }
      output.leaveBudget();
    }
  }
}
