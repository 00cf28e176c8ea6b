package io.vigil.core.session;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.resp.ProtocolError;
import io.vigil.core.resp.RequestIndex;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.Origin;

/**
 * A client's query buffer, and the loop that runs or postpones its commands.
 *
 * <p>Bytes are parsed and run in bursts: until they are used up, the client has to wait, {@value
 * #BURST_COMMANDS} commands have run, or they have been answered with {@value #BURST_OUTPUT_BYTES}
 * bytes; the rest then follows at the next turn of the loop, so that one client's pipeline does not
 * keep the others waiting. What is left over stays in the parser.
 */
public final class ClientInput {
  /** Commands run before others get their turn. */
  private static final int BURST_COMMANDS = 64;

  /** The same for a slot import, where each burst costs a write and an ACK per replica. */
  private static final int DIALOG_BURST_COMMANDS = 256;

  /** Bytes of replies after which a burst ends. */
  static final int BURST_OUTPUT_BYTES = 256 * 1024;

  /** Pending output at which a client is throttled while memory is under pressure. */
  private static final int THROTTLE_BYTES = 8 * 1024;

  /** The heap per key of a blocking command. */
  private static final int WAITER_BYTES = 256;

  private final Session session;
  private final Sessions sessions;
  private final Connection connection;
  private final RequestMemory memory;

  /** That of all who have said nothing yet, until the first byte; so is {@link #inputRoom}. */
  private RequestParser parser;

  private InputRoom inputRoom;
  long lastInteractionMs;
  private Dialog dialog;

  /** Goes on with the stream of our primary or the file; null of every client. */
  private Runnable stream;

  private Arguments postponed;
  private boolean afterInput;

  /** Of the words of the command that runs or waits. */
  private long runningBytes;

  private boolean continueScheduled;
  private String endAfterCommand;
  private boolean throttled;

  /** The command that waits stays in the query buffer instead of being copied. */
  private boolean putBack;

  private int waitingArguments;

  /** Takes all further input instead of the parser; null for an ordinary client. */
  private Tap tap;

  private boolean suspendedReading;

  /** Null outside a group, and during the first input. */
  private Pipeline pipeline;

  /** The client has closed its sending side. */
  private boolean ended;

  /** Takes input that is not to be parsed as commands. */
  @FunctionalInterface
  public interface Tap {
    void received(byte[] buffer, int offset, int length);
  }

  /** Totals for CLIENT LIST. */
  long receivedBytes;

  long commandCount;

  ClientInput(Session session, long nowMs) {
    this.session = session;
    this.sessions = session.sessions;
    this.connection = session.connection();
    this.memory = session.memory();
    this.parser = sessions.silentParser();
    this.inputRoom = sessions.silentRoom();
    this.lastInteractionMs = nowMs;
  }

  void received(byte[] buffer, int offset, int length, RequestIndex index) {
    if (session.isClosing() || session.isClosingAfterReply()) {
      return;
    }
    sessions.countInput(session, length);
    if (tap != null) {
      memory.linkReceived(length);
      tap.received(buffer, offset, length);
      return;
    }
    if (session.attachment() != null && isIdle()) {
      pipeline = pipeline == null ? new Pipeline() : pipeline;
      pipeline.inputBegins(session);
    }
    receivedBytes += length;
    if (parser == sessions.silentParser()) {
      beginToListen();
    }
    try {
      parser.feed(buffer, offset, length);
    } catch (OutOfMemoryError ignored) {
      sessions.inputFindsNoRoom(session);
      return;
    }
    inputRoom.used(parser.pendingBytes(), lastInteractionMs);
    runBurst(index);
    retainInput();
    if (parser.pendingBytes() > sessions.settings().clientQueryBufferLimitBytes.get()
        && !session.isPrimary()
        && session.client == null // The limit has been applied to a lane's client.
        && !session.isClosing()) {
      sessions.queryBufferExceeded(session, parser.pendingCopy());
    }
    settle();
  }

  private void beginToListen() {
    parser = new RequestParser(sessions.spareArrays());
    inputRoom = new InputRoom();
  }

  /** After a burst: clients are closed if what they hold has become too much. */
  private void settle() {
    sessions.noteMemory(session);
    sessions.evict();
    if (session.blockedReason() == BlockedReason.POSTPONED
        && session.attachment() != null
        && session.attachment().hasBacklog()) {
      suspendedReading = true;
      connection.pauseReading();
    }
    memory.reserveInput();
    closeIfFinished();
  }

  /** Runs what has been read, as far as the client may go on now. */
  private void runBurst(RequestIndex index) {
    if (session.isBlocked() || session.isClosing() || throttled || memory.awaitsInput()) {
      return;
    }
    CommandRunner runner = sessions.runner();
    Arguments arguments = sessions.arguments();
    lastInteractionMs = runner.beginBurst();
    readLimits();
    int commands = 0;
    long endOfWork = sessions.costlyNanos + Sessions.COSTLY_BURST_NANOS;
    OutputBuffer output = session.pushWriter().output();
    long slack = sessions.budget().slackBytes();
    boolean pressure = slack < 0 && session.isSubjectToBackpressure();
    long enough =
        pressure
            ? THROTTLE_BYTES
            : output.pendingBytes()
                + Arithmetic.clamp(slack / 16, THROTTLE_BYTES, BURST_OUTPUT_BYTES);
    while (!session.isBlocked() && !session.isClosing() && !session.isClosingAfterReply()) {
      if (commands >= (dialog == null ? BURST_COMMANDS : DIALOG_BURST_COMMANDS)
          || output.pendingBytes() >= enough
          || sessions.costlyNanos > endOfWork) {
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
          runner.prepare(session, index);
        }
      } else if (outcome == RequestParser.Outcome.TOO_LARGE) {
        endUnkeptRequest();
      } else {
        if (outcome == RequestParser.Outcome.ERROR) {
          protocolError(parser.error());
        }
        break;
      }
    }
    arguments.clear();
    index.clear();
    runner.endBurst(session);
    session.flush();
  }

  private void runOne(CommandRunner runner, Arguments arguments) {
    if (dialog != null) {
      dialog.said(arguments);
      return;
    }
    session.output().beginSkip();
    runningBytes = arguments.totalBytes();
    waitingArguments = arguments.count();
    OutputBuffer output = connection.output();
    output.mark();
    boolean wasAsking = session.isAsking();
    boolean wasAfterInput = afterInput;
    runner.run(session, arguments);
    if (output.isOverflown() && !session.isClosing()) {
      memory.recoverFromOverflow(output);
    }
    if (memory.willRetry() && !session.isClosing()) {
      session.asking(wasAsking);
      holdBack(arguments, true);
      memory.awaitRetry();
      return;
    }
    memory.requestEnded();
    commandCount += postponed != null || putBack || afterInput != wasAfterInput ? 0 : 1;
    if (!session.isBlocked()) {
      runningBytes = 0;
    }
    if (sessions.misdirected().any()) {
      sessions.misdirected().end(session);
    }
    session.output().endSkip();
    if (session.lastCommand() != null && session.lastCommand().spec().has(CommandFlag.BARRIER)) {
      readLimits();
    }
    if (session.blockedReason() != BlockedReason.WORK) {
      commandAnswered();
    }
    session.output().checkOutputLimits(true);
  }

  /**
   * Carries out {@link #closeAfterCommand}. A command that has waited for work calls this itself.
   */
  public void commandAnswered() {
    if (endAfterCommand != null) {
      session.closeAfterReply(endAfterCommand);
    }
  }

  private void endUnkeptRequest() {
    if (memory.isStreaming()) {
      memory.endStream();
      return;
    }
    String error = memory.isRefused() ? sessions.budget().refusal() : "ERR command is too large";
    if (!sessions.runner().refuses(session, error, false)) {
      session.failTransaction();
      session.reply().error(error);
    }
    memory.requestEnded();
  }

  private void protocolError(ProtocolError error) {
    sessions.protocolError(session, error, parser.pendingCopy());
    if (memory.isStreaming()) {
      session.dismiss("protocol error"); // The half that has been forwarded gets no answer.
      return;
    }
    if (sessions.runner().refuses(session, error.reply(), true)) {
      return;
    }
    if (error.reply() != null) {
      session.pushWriter().error(error.reply());
    }
    session.closeAfterReply("protocol error");
  }

  private void readLimits() {
    parser.maxBulkBytes(sessions.settings().protoMaxBulkBytes.get());
    parser.maxCommandBytes(sessions.settings().clientQueryBufferLimitBytes.get());
    parser.unauthenticated(session.needsAuthentication());
  }

  private void continueAtNextTurn() {
    if (ended) {
      sessions.nextTurn(this::closeIfFinished);
    }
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
    // The rest of a relayed request is in the next frame.
    boolean spansFrames = session.isRelayed() && !session.isBlocked() && parser.partialWords() > 0;
    if ((continueScheduled || spansFrames || parser.inMediumBulk())
        && sessions.backpressure().readBytes() >= RequestMemory.RESERVED_FROM_BYTES) {
      parser.retainForNextTurn();
    } else {
      parser.retain();
    }
  }

  public boolean isReadingPaused() {
    return continueScheduled || throttled || memory.awaitsInput() || putBack || suspendedReading;
  }

  public boolean isThrottled() {
    return throttled;
  }

  void endThrottle() {
    throttled = false;
    continueAtNextTurn();
  }

  // ---- the end of the input

  /**
   * Redis replies before it reads the end of the input. Replies that wait for replicas or for
   * another node come later, so the connection stays open for them.
   *
   * @return false if the client is owed nothing
   */
  boolean end() {
    Attachment attachment = session.attachment();
    OutputBuffer output = connection.written();
    ended =
        session.peer() == null
            && !memory.isStreaming()
            && !session.isClosing()
            && (attachment == null ? output.isHeld() : !output.isEmpty() || hasRepliesToCome());
    if (ended && attachment != null) {
      attachment.inputEnded();
    }
    closeIfFinished();
    return ended;
  }

  public boolean hasEnded() {
    return ended;
  }

  /** Closes a client whose input has ended, after its last reply. */
  public void closeIfFinished() {
    if (ended && !hasRepliesToCome()) {
      session.dismiss("Client closed connection");
    }
  }

  /** As in Redis, a command that waits for keys, replicas or the end of a pause is dropped. */
  private boolean hasRepliesToCome() {
    Attachment attachment = session.attachment();
    if (attachment == null || attachment.isBusy()) {
      return attachment != null;
    }
    return switch (session.blockedReason()) {
      case null -> isReadingPaused();
      case POSTPONED -> attachment.isForwarded() || !sessions.pause().isActive();
      case RUNNING, WORK -> true;
      case KEYS, WAIT, SHUTDOWN -> false;
    };
  }

  // ---- postponed commands

  /**
   * Holds the client and {@code command} back until clients are no longer paused. The command of a
   * primary stays in its stream.
   */
  public void postpone(Arguments command) {
    sessions.pause().add(session);
    if (stream == null) {
      holdBack(command);
    } else {
      session.block(BlockedReason.POSTPONED, 0, null);
    }
  }

  /** True if the command that has been postponed is a blocking one, and a shutdown holds it. */
  public boolean isStopped() {
    return sessions.pause().hasStopped(session);
  }

  /** Holds the client and {@code command}, a write, back until the open snapshot has room. */
  public void delay(Arguments command) {
    sessions.delayedWriters().add(session);
    holdBack(command);
  }

  /** Holds the client and {@code command} back until the data are loaded, or that takes long. */
  public void awaitData(Arguments command) {
    sessions.awaitingData().add(session);
    holdBack(command);
  }

  /** Holds the client and {@code command} back until the core is free. */
  public void hold(Arguments command) {
    sessions.exclusive().add(session);
    holdBack(command);
  }

  /**
   * Holds the client back. The result runs {@code command} again, outside any other command, unless
   * the client has left or a failover has taken the command over.
   */
  public Runnable suspend(Arguments command) {
    holdBack(command, false);
    Arguments kept = postponed;
    return () -> {
      if (postponed == kept) {
        runPostponed();
      }
    };
  }

  /** Puts the present command back, to start over once all that is readable now has been read. */
  public void runAfterInput() {
    afterInput = true;
    session.output().deferSkip();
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
        session.origin() == Origin.CLIENT
            && command.totalBytes() > RequestMemory.RESERVED_FROM_BYTES);
  }

  private void holdBack(Arguments command, boolean inQueryBuffer) {
    session.block(BlockedReason.POSTPONED, 0, null);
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

  /** The same with the commands that follow it. */
  void resumeAll() {
    sessions.nextTurn(
        () -> {
          runPostponed();
          continueNow();
        });
  }

  void runPostponed() {
    if (session.isBlocked() && session.blockedReason() != BlockedReason.POSTPONED) {
      return; // The command has been read again since, and waits for something else.
    }
    endSuspension();
    Arguments command = postponed;
    postponed = null;
    putBack = false;
    session.endWait();
    if (command == null || session.isClosing()) {
      return;
    }
    CommandRunner runner = sessions.runner();
    lastInteractionMs = runner.beginBurst();
    afterInput = true;
    runOne(runner, command);
    afterInput = false;
    runner.endBurst(session);
    session.flush();
    settle();
  }

  /** The blocked command has ended; buffered input runs in the next event-loop iteration. */
  void unblocked() {
    runningBytes = 0;
    continueAtNextTurn();
  }

  void dropPostponed() {
    postponed = null;
  }

  // ---- forwarding

  /** Holds the client back until {@link #resume}, and with it {@code command} unless it is null. */
  public void suspend(Arguments command, boolean stopReading) {
    if (command == null) {
      session.block(BlockedReason.POSTPONED, 0, null);
    } else {
      holdBack(command);
    }
    if (stopReading) {
      suspendedReading = true;
      connection.pauseReading();
    }
  }

  public void resume() {
    resumePostponed();
  }

  private void endSuspension() {
    if (suspendedReading) {
      suspendedReading = false;
      if (!isReadingPaused()) {
        connection.resumeReading();
      }
    }
  }

  /** The client has run a command on another node. */
  public void noteInteraction() {
    lastInteractionMs = sessions.nowMs();
  }

  /** Replaces the {@link #postponed} command with the request that it was unwrapped from. */
  public void postponeInstead(Arguments request) {
    postponed = request.retain();
  }

  /** The command that is held back outside the query buffer, or null. */
  public Arguments postponed() {
    return postponed;
  }

  /**
   * Puts commands before the pending input, in place of the {@link #postponed} one. Call outside
   * this client's bursts. False if that is impossible now.
   */
  public boolean readAgain(byte[] bytes, int offset, int length) {
    boolean heldBack = session.blockedReason() == BlockedReason.POSTPONED;
    if (length > 0) {
      if (parser.isSkipping() || (session.isBlocked() && !heldBack)) {
        return false;
      }
      if (parser == sessions.silentParser()) {
        beginToListen();
      }
      parser = parser.after(bytes, offset, length);
      afterInput = false;
    }
    if (heldBack) {
      session.leaveWaitingLines();
      sessions.backpressure().remove(session);
      postponed = null;
      putBack = false;
      endSuspension();
      session.endWait();
    }
    continueAtNextTurn();
    return true;
  }

  /** The input that the parser has handed out. It goes back with a command that starts over. */
  public long consumedBytes() {
    return receivedBytes - parser.pendingBytes();
  }

  /** The same without a command that waits. */
  public long finishedBytes() {
    return consumedBytes() - (session.isBlocked() && !putBack ? parser.commandLength() : 0);
  }

  /** Drops the pending input, and gives all further input to {@code value}. */
  public void divert(Tap value) {
    tap = value;
    parser = sessions.silentParser();
  }

  /** The commands that have been read still run. */
  public void ignoreFurtherInput() {
    tap = (buffer, offset, length) -> {};
  }

  // ---- state

  /** The caller feeds the parser from now on, and {@code resume} continues it after a wait. */
  void readFromStream(Runnable resume) {
    beginToListen();
    stream = resume;
  }

  void releaseBuffers() {
    postponed = null;
    if (stream == null) {
      parser = sessions.silentParser();
    }
  }

  /** Drops the half-read request of a dialog, which learns what it was. */
  void skipInDialog() {
    Arguments outline = parser.outline();
    if (parser.skipRequest()) {
      dialog.tooLarge(outline);
    }
  }

  void endDialog() {
    if (dialog != null) {
      dialog.left();
    }
  }

  RequestParser parser() {
    return parser;
  }

  long lastInteractionMs() {
    return lastInteractionMs;
  }

  /** Closes once the command that runs now has been answered. */
  public void closeAfterCommand(String reason) {
    endAfterCommand = reason;
  }

  /** From now on, what the client says is for {@code value}, and no command. */
  public void dialog(Dialog value) {
    dialog = value;
  }

  /** True if some of a further command has been read. */
  public boolean hasMore() {
    return postponed != null || parser.pendingBytes() > 0 || parser.isSkipping();
  }

  /** True if a library that resends whole pipelines would repeat an answered write. */
  public boolean followsWrite() {
    return !isIdle()
        && session.output().writesEnd > (pipeline == null ? 0 : pipeline.outputStart(this));
  }

  private boolean isIdle() {
    return !hasMore()
        && !session.isBlocked()
        && !connection.written().isHeld()
        && (session.attachment() == null || !session.attachment().isBusy());
  }

  /** True if no further input will be parsed. */
  public boolean isDiverted() {
    return tap != null;
  }

  public boolean hasDialog() {
    return dialog != null;
  }

  long waitOverheadBytes() {
    return session.blockedReason() == BlockedReason.KEYS
        ? (long) WAITER_BYTES * waitingArguments
        : 0;
  }

  /** Bytes of input that wait, and room for more, as CLIENT LIST shows them at {@code nowMs}. */
  int inputBytes(long nowMs) {
    return Math.max(
        parser.burstBytes(),
        Math.max(parser.heldBytes(), inputRoom.bytes(nowMs - lastInteractionMs)));
  }

  /** Bytes of the words of the command that runs, waits or is held back. */
  long argumentBytes() {
    return postponed == null ? runningBytes : postponed.totalBytes();
  }
}
