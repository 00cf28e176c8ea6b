package io.vigil.core.session;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Timers;
import io.vigil.core.resp.ProtocolError;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Identity;
import io.vigil.core.spec.Origin;

/**
 * One client: how its bytes become commands, how it waits, and what goes back to it. Who it is and
 * what it has set, queued and subscribed to is its {@link ClientState}.
 *
 * <p>Bytes are parsed and run in bursts: until they are used up, the client has to wait, {@value
 * #BURST_COMMANDS} commands have run, or they have been answered with {@value #BURST_OUTPUT_BYTES}
 * bytes; the rest then follows at the next turn of the loop, so that one client's pipeline does not
 * keep the others waiting. What is left over stays in the parser.
 */
public final class Session extends ClientState implements ConnectionEvents, OutputBuffer.Bound {
  /** Commands run before others get their turn. */
  public static final int BURST_COMMANDS = 64;

  /** Bytes of replies after which a burst ends. */
  public static final int BURST_OUTPUT_BYTES = 256 * 1024;

  /** Output from which on the limits are looked at. */
  private static final long LIMIT_CHECK_BYTES = 1024;

  /** Pending output at which a client is throttled while memory is under pressure. */
  private static final int THROTTLE_BYTES = 8 * 1024;

  /** The heap per key of a blocking command. */
  private static final int WAITER_BYTES = 256;

  Session previous;
  Session next;

  private final Connection connection;
  private final RequestMemory memory;

  /** That of all who have said nothing yet, until the first byte; so is {@link #inputRoom}. */
  private RequestParser parser;

  /** Null until something is said to the client. */
  private ReplyWriter writer;

  private long lastInteractionMs;
  private InputRoom inputRoom;
  private Command lastCommand;

  private Peer peer;
  private Dialog dialog;

  /** Where the commands come from. */
  private Origin origin = Origin.CLIENT;

  /** Goes on with the stream of our primary or the file; null of every client. */
  private Runnable stream;

  private BlockedReason blocked;
  private Waiter waiter;
  private Timers.Timer blockTimer;
  private Arguments postponed;
  private boolean afterInput;

  /** Of the words of the command that runs or waits. */
  private long runningBytes;

  private ReplyMode replyMode = ReplyMode.ON;
  private boolean continueScheduled;
  private boolean closing;
  private boolean closeAfterReply;
  private String failure;
  private String endAfterCommand;
  private long softLimitSinceMs = -1;

  private boolean throttled;

  /** The command that waits stays in the query buffer instead of being copied. */
  private boolean putBack;

  private int waitingArguments;
  private long sentBytes;
  private long sentMs;

  /** Totals for CLIENT LIST. */
  long receivedBytes;

  long commandCount;

  /** CLIENT REPLY. */
  public enum ReplyMode {
    ON,
    OFF,
    /** The next command's reply is dropped. */
    SKIP_NEXT,
    /** This command's reply is dropped. */
    SKIP
  }

  Session(Sessions sessions, long id, Connection connection, long nowMs) {
    super(sessions, id, nowMs);
    this.connection = connection;
    this.memory = new RequestMemory(this, sessions, connection);
    this.parser = sessions.silentParser();
    this.inputRoom = sessions.silentRoom();
    this.lastInteractionMs = nowMs;
  }

  // ---- bytes in

  @Override
  public void secured() {
    sessions.secured(this);
  }

  @Override
  public void tlsMemoryChanged() {
    sessions.noteMemory(this);
  }

  @Override
  public void received(byte[] buffer, int offset, int length) {
    received(buffer, offset, length, sessions.requestIndex());
  }

  @Override
  public void received(byte[] buffer, int offset, int length, RequestIndex index) {
    if (closing || closeAfterReply) {
      return;
    }
    sessions.countInput(this, length);
    receivedBytes += length;
    if (parser == sessions.silentParser()) {
      beginToListen();
    }
    try {
      parser.feed(buffer, offset, length);
    } catch (OutOfMemoryError ignored) {
      sessions.inputFindsNoRoom(this);
      return;
    }
    inputRoom.used(parser.pendingBytes(), lastInteractionMs);
    runBurst(index);
    retainInput();
    if (parser.pendingBytes() > sessions.limits().queryBufferBytes && !isPrimary() && !closing) {
      sessions.queryBufferExceeded(this, parser.pendingCopy());
    }
    settle();
  }

  private void beginToListen() {
    parser = new RequestParser(sessions.spareArrays());
    inputRoom = new InputRoom();
  }

  @Override
  public boolean expectsMore() {
    return !closing && parser.inLongBulk();
  }

  /** After a burst: clients are closed if what they hold has become too much. */
  private void settle() {
    sessions.noteMemory(this);
    sessions.evict();
    memory.reserveInput();
  }

  @Override
  public int readLimit() {
    return memory.readLimit();
  }

  public RequestMemory memory() {
    return memory;
  }

  boolean isReadingPaused() {
    return continueScheduled || throttled || memory.awaitsInput() || putBack;
  }

  boolean isSubjectToBackpressure() {
    return origin == Origin.CLIENT && type().isClient();
  }

  boolean isThrottled() {
    return throttled;
  }

  void endThrottle() {
    throttled = false;
    continueAtNextTurn();
  }

  /** Roughly what closing this client would free. */
  long footprintBytes() {
    return connection.written().pendingBytes() + sessions.memory().chargedBytes(this);
  }

  long waitOverheadBytes() {
    return blocked == BlockedReason.KEYS ? (long) WAITER_BYTES * waitingArguments : 0;
  }

  /** Time since the client last sent or received anything, as far as calls of this method saw. */
  long stalledMs() {
    long nowMs = sessions.nowMs();
    if (connection.written().consumedBytes() != sentBytes) {
      sentBytes = connection.written().consumedBytes();
      sentMs = nowMs;
    }
    return nowMs - Math.max(sentMs, lastInteractionMs);
  }

  /** Runs what has been read, as far as the client may go on now. */
  private void runBurst(RequestIndex index) {
    if (blocked != null || closing || throttled || memory.awaitsInput()) {
      return;
    }
    CommandRunner runner = sessions.runner();
    Arguments arguments = sessions.arguments();
    lastInteractionMs = runner.beginBurst();
    readLimits();
    int commands = 0;
    OutputBuffer output = pushWriter().output();
    long slack = sessions.budget().slackBytes();
    boolean pressure = slack < 0 && isSubjectToBackpressure();
    long enough =
        pressure
            ? THROTTLE_BYTES
            : output.pendingBytes() + Math.clamp(slack / 16, THROTTLE_BYTES, BURST_OUTPUT_BYTES);
    while (blocked == null && !closing && !closeAfterReply) {
      if (commands == BURST_COMMANDS || output.pendingBytes() >= enough) {
        throttled = pressure && output.pendingBytes() >= enough && parser.pendingBytes() > 0;
        if (throttled) {
          connection.pauseReading();
        } else {
          continueAtNextTurn();
        }
        break;
      }
      RequestParser.Outcome outcome = parser.next(arguments, index);
      if (outcome == RequestParser.Outcome.COMMAND) {
        commands++;
        boolean startsOver = afterInput;
        runOne(runner, arguments);
        if (startsOver) {
          afterInput = false;
        } else if (afterInput) {
          break;
        }
        if (index.startsPipeline()) {
          runner.prepare(this, index);
        }
      } else if (outcome == RequestParser.Outcome.TOO_LARGE) {
        refuseTooLarge();
      } else {
        if (outcome == RequestParser.Outcome.ERROR) {
          protocolError(parser.error());
        }
        break;
      }
    }
    arguments.clear();
    index.clear();
    runner.endBurst(this);
    flush();
  }

  /** Bytes that a buffer of output for this client may hold. */
  @Override
  public long mostPendingBytes() {
    if (closing) {
      return 0;
    }
    if (!isSubjectToBackpressure()) {
      return hardLimitBytes();
    }
    MemoryBudget budget = sessions.budget();
    // The reply to a write, such as a popped element, cannot be produced again: it may overdraw.
    boolean wrote = lastCommand != null && lastCommand.spec().has(CommandFlag.WRITE);
    long room = budget.freeBytes() + (wrote ? 1 : -1) * budget.floorBytes() / 2;
    return Math.min(hardLimitBytes(), connection.written().pendingBytes() + room);
  }

  private void refuseTooLarge() {
    failTransaction();
    reply().error(memory.isRefused() ? sessions.budget().refusal() : "ERR command is too large");
    memory.requestEnded();
  }

  /** Queues a command; once the transaction cannot succeed, nothing more is kept. */
  public void enqueue(Command command, Arguments arguments) {
    if (!isDirty() && !transaction().failed()) {
      try {
        transaction().add(command, arguments);
      } catch (OutOfMemoryError ignored) {
        sessions.inputFindsNoRoom(this);
      }
    }
  }

  private void runOne(CommandRunner runner, Arguments arguments) {
    if (dialog != null) {
      dialog.said(arguments);
      return;
    }
    if (replyMode == ReplyMode.SKIP_NEXT) {
      replyMode = ReplyMode.SKIP;
    }
    runningBytes = arguments.totalBytes();
    waitingArguments = arguments.count();
    OutputBuffer output = connection.output();
    output.mark();
    boolean wasAsking = isAsking();
    boolean wasAfterInput = afterInput;
    runner.run(this, arguments);
    if (output.isOverflown() && !closing) {
      memory.recoverFromOverflow(output);
    }
    if (memory.willRetry() && !closing) {
      asking(wasAsking);
      holdBack(arguments, true);
      memory.awaitRetry();
      return;
    }
    memory.requestEnded();
    commandCount += blocked == BlockedReason.POSTPONED || afterInput != wasAfterInput ? 0 : 1;
    if (blocked == null) {
      runningBytes = 0;
    }
    if (sessions.misdirected().any()) {
      sessions.misdirected().end(this);
    }
    endSkip();
    if (lastCommand != null && lastCommand.spec().has(CommandFlag.BARRIER)) {
      readLimits();
    }
    if (endAfterCommand != null) {
      closeAfterReply(endAfterCommand);
    }
    checkOutputLimits(true);
  }

  /** CLIENT REPLY SKIP holds until the command has been answered, however long it waits. */
  private void endSkip() {
    if (replyMode == ReplyMode.SKIP && blocked == null) {
      replyMode = ReplyMode.ON;
    }
  }

  private void readLimits() {
    parser.maxBulkBytes(sessions.limits().maxBulkBytes);
    parser.maxCommandBytes(sessions.limits().queryBufferBytes);
    parser.unauthenticated(needsAuthentication());
  }

  private void continueAtNextTurn() {
    if (stream != null) {
      sessions.nextTurn(stream);
    } else if (!continueScheduled && parser.pendingBytes() > 0) {
      continueScheduled = true;
      // What it sends meanwhile may wait in the kernel: read, it would only pile up here.
      connection.pauseReading();
      sessions.nextTurn(this::continueNow);
    }
  }

  void continueNow() {
    continueScheduled = false;
    runBurst(sessions.requestIndex());
    retainInput();
    if (!isReadingPaused()) {
      connection.resumeReading();
    }
    settle();
  }

  private void retainInput() {
    if ((continueScheduled || parser.inMediumBulk())
        && sessions.backpressure().readBytes() >= RequestMemory.RESERVED_FROM_BYTES) {
      parser.retainForNextTurn();
    } else {
      parser.retain();
    }
  }

  private void protocolError(ProtocolError error) {
    sessions.protocolError(this, error, parser.pendingCopy());
    if (error.reply() != null) {
      pushWriter().error(error.reply());
    }
    closeAfterReply("protocol error");
  }

  // ---- waiting

  /**
   * Makes the client wait: no further command of it is parsed until {@link #unblock}.
   *
   * @param timeoutMs when {@link Waiter#timedOut} is called; 0 for never
   */
  public void block(BlockedReason reason, long timeoutMs, Waiter who) {
    blocked = reason;
    waiter = who;
    sessions.countBlocked(reason, 1);
    if (timeoutMs > 0) {
      blockTimer = sessions.timers().schedule(timeoutMs, this::unblockAsTimedOut);
      sessions.countBlockedWithTimeout(1);
    }
  }

  /** Ends the wait as if its time were up. */
  public void unblockAsTimedOut() {
    Waiter who = waiter;
    endWait();
    if (who != null) {
      who.timedOut();
    }
    endSkip();
    flush();
  }

  /** Ends the wait with an error. */
  public void unblockWithError(String text) {
    Waiter who = waiter;
    endWait();
    if (who != null) {
      who.forget();
    }
    reply().error(text);
    endSkip();
    flush();
  }

  /** Ends the wait: the bytes that came meanwhile are run at the next turn of the loop. */
  public void unblock() {
    endWait();
    endSkip();
  }

  /** The same before the command has been answered. */
  private void endWait() {
    if (blocked == null) {
      return;
    }
    forgetWait();
    runningBytes = 0;
    continueAtNextTurn();
  }

  private void forgetWait() {
    sessions.countBlocked(blocked, -1);
    if (blocked != BlockedReason.POSTPONED) {
      asking(false); // It held for the command that waited; one that was held back is yet to run.
    }
    blocked = null;
    waiter = null;
    if (blockTimer != null) {
      blockTimer.cancel();
      blockTimer = null;
      sessions.countBlockedWithTimeout(-1);
    }
  }

  /**
   * Holds the client and {@code command} back until clients are no longer paused. The command of a
   * primary stays in its stream.
   */
  public void postpone(Arguments command) {
    sessions.pause().add(this);
    if (stream == null) {
      holdBack(command);
    } else {
      block(BlockedReason.POSTPONED, 0, null);
    }
  }

  /** Holds the client and {@code command}, a write, back until the open snapshot has room. */
  public void delay(Arguments command) {
    sessions.delayedWriters().add(this);
    holdBack(command);
  }

  /** Holds the client and {@code command} back until the data are loaded, or that takes long. */
  public void awaitData(Arguments command) {
    sessions.awaitingData().add(this);
    holdBack(command);
  }

  /** Holds the client and {@code command} back until the core is free. */
  public void hold(Arguments command) {
    sessions.exclusive().add(this);
    holdBack(command);
  }

  /** Puts the present command back, to start over once all that is readable now has been read. */
  public void runAfterInput() {
    afterInput = true;
    replyMode = replyMode == ReplyMode.SKIP ? ReplyMode.SKIP_NEXT : replyMode;
    parser.stepBack();
    continueAtNextTurn();
  }

  /** True when all that was readable when the present command came has been read since. */
  public boolean isAfterInput() {
    return afterInput;
  }

  private void holdBack(Arguments command) {
    holdBack(
        command,
        origin == Origin.CLIENT && command.totalBytes() > RequestMemory.RESERVED_FROM_BYTES);
  }

  private void holdBack(Arguments command, boolean inQueryBuffer) {
    block(BlockedReason.POSTPONED, 0, null);
    if (inQueryBuffer && command == sessions.arguments()) {
      parser.stepBack();
      runningBytes = 0;
      putBack = true;
      connection.pauseReading();
    } else {
      postponed = command.retain();
    }
  }

  /** The command that was held back starts over at the next turn of the loop. */
  void resumePostponed() {
    sessions.nextTurn(this::runPostponed);
  }

  void runPostponed() {
    Arguments command = postponed;
    postponed = null;
    putBack = false;
    endWait();
    if (command == null || closing) {
      return;
    }
    CommandRunner runner = sessions.runner();
    lastInteractionMs = runner.beginBurst();
    afterInput = true;
    runOne(runner, command);
    afterInput = false;
    runner.endBurst(this);
    flush();
    settle();
  }

  public boolean isBlocked() {
    return blocked != null;
  }

  /** Why the client waits, or null. */
  public BlockedReason blockedReason() {
    return blocked;
  }

  // ---- bytes out

  /** Where replies go; they vanish while CLIENT REPLY says so, and always on the primary's link. */
  public ReplyWriter reply() {
    if (peer != null && type() == ClientType.REPLICA) {
      return sessions.misdirected().writer();
    }
    boolean wanted = replyMode == ReplyMode.ON || replyMode == ReplyMode.SKIP_NEXT;
    return wanted && !origin.mustObey() && !closing
        ? pushWriter()
        : sessions.discardingWriter(protocol());
  }

  /** Where pushed messages go, whatever CLIENT REPLY says. */
  public ReplyWriter pushWriter() {
    if (writer == null) {
      writer = sessions.writerTo(connection);
      if (id() != 0) {
        connection.output().bound(this);
        connection.output().budget(closing ? null : sessions.budget());
      }
    }
    return writer;
  }

  /** Asks for what was written to be sent, and cuts a client that has too much of it waiting. */
  public void flush() {
    if (closing) {
      return;
    }
    if (connection.written().isOverflown()) {
      sessions.outputExceeded(this, true);
    } else if (connection.written().pendingBytes() > 0) {
      sessions.counters().writes++;
      connection.flush();
    }
  }

  /** After something was pushed to this client from outside its own commands. */
  public void pushed() {
    connection.output().mark();
    checkOutputLimits(true);
    sessions.noteMemory(this);
    flush();
  }

  /** Pushes all of {@code messages}; a client for which they were too many is cut. */
  void pushed(OutputBuffer messages) {
    if (closing) {
      return;
    }
    messages.moveTo(connection.output());
    pushed();
  }

  @Override
  public void drained() {
    if (throttled) {
      endThrottle();
    }
    softLimitSinceMs = -1;
    if (sessions.memory().countsOutput(this)) {
      sessions.noteMemory(this);
    }
    if (peer != null) {
      peer.drained();
    }
  }

  /**
   * Closes the client when its output exceeds the limits; {@code async} is how the log words it.
   */
  void checkOutputLimits(boolean async) {
    if (connection.written().isOverflown() && !closing) {
      sessions.outputExceeded(this, async);
      return;
    }
    long bytes = outputBytes();
    if (bytes < LIMIT_CHECK_BYTES || closing || peer != null && !peer.isLimited()) {
      return;
    }
    if (exceedsLimits(bytes)) {
      sessions.outputExceeded(this, async);
    }
  }

  long hardLimitBytes() {
    ClientType type = type();
    long hard = sessions.limits().output(type).hardBytes();
    if (hard == 0 || peer != null && !peer.isLimited()) {
      return Long.MAX_VALUE;
    }
    return type == ClientType.REPLICA ? Math.max(hard, sessions.limits().backlogBytes) : hard;
  }

  private boolean exceedsLimits(long bytes) {
    // Room for the errors of a burst: a stranger who reads them is not cut.
    if (needsAuthentication() && bytes > OutputBuffer.BLOCK_BYTES) {
      return true;
    }
    if (bytes >= hardLimitBytes()) {
      return true;
    }
    OutputLimits limit = sessions.limits().output(type());
    if (limit.softBytes() == 0 || bytes < limit.softBytes()) {
      softLimitSinceMs = -1;
      return false;
    }
    long nowMs = sessions.nowMs();
    if (softLimitSinceMs < 0) {
      softLimitSinceMs = nowMs;
    }
    return nowMs / 1000 - softLimitSinceMs / 1000 > limit.softSeconds();
  }

  /** Bytes of input that wait, and room for more, as CLIENT LIST shows them at {@code nowMs}. */
  int inputBytes(long nowMs) {
    return Math.max(
        parser.burstBytes(),
        Math.max(parser.heldBytes(), inputRoom.bytes(nowMs - lastInteractionMs)));
  }

  /** True for a replica and for the link to our primary: their traffic is counted apart. */
  boolean isReplicationLink() {
    return peer != null || isPrimary();
  }

  /** Bytes waiting to be sent, shared blocks of the stream included. */
  public long outputBytes() {
    long bytes = connection.written().pendingBytes();
    return peer == null ? bytes : bytes + peer.heldBytes();
  }

  // ---- ending

  /** Closes at once; what was not sent is lost. */
  public void close(String reason) {
    if (closing) {
      return;
    }
    closing = true;
    connection.close(reason);
    sessions.leave(this, reason);
  }

  /**
   * Closes at once since a command of it has failed in a way that no command should, or cannot be
   * run here and must not be left out.
   */
  public void fail(String reason) {
    failure = reason;
    close(reason);
  }

  /** True once {@link #fail} has been called: nothing more of it is run. */
  public boolean hasFailed() {
    return failure != null;
  }

  /** What was said to {@link #fail}; null if it was not called. */
  public String failure() {
    return failure;
  }

  /** Closes once the command that runs now has been answered. */
  public void closeAfterCommand(String reason) {
    endAfterCommand = reason;
  }

  /** Closes when the replies written so far have been sent; nothing more is read. */
  public void closeAfterReply(String reason) {
    if (closing || closeAfterReply) {
      return;
    }
    closeAfterReply = true;
    connection.closeAfterFlush(reason);
  }

  /** Closes after the replies of executed commands; a command that waits is dropped unanswered. */
  public void dismiss(String reason) {
    postponed = null;
    if (blocked == BlockedReason.KEYS || blocked == BlockedReason.WAIT) {
      Waiter who = waiter;
      forgetWait();
      if (who != null) {
        who.forget();
      }
    }
    closeAfterReply(reason);
  }

  @Override
  public void closed(String reason) {
    if (!closing) {
      closing = true;
      sessions.leave(this, reason);
    }
  }

  /** Lets go of everything that knows this client. */
  void release(String reason) {
    releaseBuffers();
    if (blocked == BlockedReason.POSTPONED) {
      sessions.pause().remove(this);
      sessions.delayedWriters().remove(this);
      sessions.awaitingData().remove(this);
      sessions.exclusive().remove(this);
    }
    Waiter who = waiter;
    if (blocked != null) {
      forgetWait();
    }
    if (who != null) {
      who.forget();
    }
    endTransaction();
    if (peer != null) {
      peer.closed(reason);
    }
    if (dialog != null) {
      dialog.left();
    }
  }

  /** Frees at once what the budget counts as free from now on. */
  private void releaseBuffers() {
    sessions.backpressure().remove(this);
    postponed = null;
    if (stream == null) {
      parser = sessions.silentParser();
    }
    if (writer != null) {
      OutputBuffer output = connection.output();
      if (isSubjectToBackpressure() && output.pendingBytes() > MemoryBudget.SMALL_BYTES) {
        output.discard();
      }
      output.leaveBudget();
    }
  }

  public boolean isClosing() {
    return closing;
  }

  public boolean isClosingAfterReply() {
    return closeAfterReply;
  }

  // ---- who it is

  public Connection connection() {
    return connection;
  }

  /** Protocol version, 2 or 3. */
  public int protocol() {
    return writer == null ? ReplyWriter.DEFAULT_PROTOCOL : writer.protocol();
  }

  public void protocol(int version) {
    pushWriter().protocol(version);
  }

  public ReplyMode replyMode() {
    return replyMode;
  }

  public void replyMode(ReplyMode mode) {
    replyMode = mode;
  }

  /** The last command looked up for this client, or null. */
  public Command lastCommand() {
    return lastCommand;
  }

  public void lastCommand(Command command) {
    // Most often it is the same, and a reference costs more to store than to compare.
    if (lastCommand != command) {
      lastCommand = command;
    }
  }

  /** Bytes of the words of the command that runs, waits or is held back. */
  long argumentBytes() {
    return postponed == null ? runningBytes : postponed.totalBytes();
  }

  /** What becomes of its bytes; of a client that is yet to say something one that has none. */
  public RequestParser parser() {
    return parser;
  }

  /** Monotonic milliseconds of the last burst. */
  public long lastInteractionMs() {
    return lastInteractionMs;
  }

  public ClientType type() {
    if (isPrimary()) {
      return ClientType.PRIMARY;
    }
    if (peer != null) {
      return peer.type();
    }
    return isSubscribed() ? ClientType.PUBSUB : ClientType.NORMAL;
  }

  /** What this connection is beyond a client, or null. */
  public Peer peer() {
    return peer;
  }

  public void peer(Peer value) {
    peer = value;
  }

  /** From now on, what the client says is for {@code value}, and no command. */
  public void dialog(Dialog value) {
    dialog = value;
  }

  public boolean hasDialog() {
    return dialog != null;
  }

  /** True for the link to our primary. */
  public boolean isPrimary() {
    return origin == Origin.PRIMARY_LINK;
  }

  /**
   * From now on this is a node whose slots come here. What it says is for {@code receiver}, which
   * runs what is a command; nothing is answered.
   */
  public void becomeSlotSource(Dialog receiver) {
    origin = Origin.SLOT_SOURCE;
    dialog = receiver;
  }

  /**
   * Makes this the link to our primary. Its commands are run by who reads the stream, whom {@code
   * goOn} tells that they may run again after they have been held back.
   */
  public void becomePrimary(Runnable goOn) {
    becomeSource(Origin.PRIMARY_LINK, goOn);
    parser.fromPrimary(true);
  }

  /** Makes this the source of a file's commands, which are run by who reads the file. */
  public void becomeFile(Runnable goOn) {
    becomeSource(Origin.LOADING, goOn);
    parser.maxBulkBytes(Long.MAX_VALUE);
  }

  private void becomeSource(Origin source, Runnable goOn) {
    beginToListen();
    origin = source;
    stream = goOn;
    authenticated(Identity.ANYTHING);
  }

  /** Where the commands come from. */
  public Origin origin() {
    return origin;
  }
}
