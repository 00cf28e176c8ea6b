package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.relay.Attempts;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.EpochEnd;
import io.vigil.core.relay.Fate;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Route;
import io.vigil.core.relay.Suspicion;
import io.vigil.core.relay.Wait;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.router.Bypass;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.InDoubt;
import io.vigil.core.session.Refusal;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.CommandGroup;
import java.util.Arrays;

/**
 * The unanswered commands of a client of the primary itself, with the offset of each one's effects.
 * If the primary is deposed, the replies up to the last surviving effect are released, and the
 * other commands are read again, to be forwarded. So these clients need no records in the stream.
 *
 * <p>A command whose reply leaves at once is not kept.
 */
final class Journal implements Bypass {
  private static final byte[] PLACEHOLDER = {'\n'};

  final Session session;
  private final OwnClients owner;
  private final ByteQueue input = new ByteQueue();
  private final Checkpoints answered = new Checkpoints();

  /** Where messages start in the output, with their offsets as {@link Checkpoints#needs}. */
  private final Checkpoints messages = new Checkpoints();

  final Attempts attempts;

  /** Null unless it bypasses a router. */
  Client routed;

  /** True while {@link OwnClients} lists it to be swept. */
  boolean listed;

  /** The epoch whose end decides what has survived; 0 while this node serves. */
  long frozenEpoch;

  /** What had committed when this node stopped serving. */
  long frozenCommitted;

  /** The replication id of that epoch. */
  private String frozenId;

  private long frozenOffset;

  /** It was frozen in a command that replies later, and that must not run again. */
  private boolean deferred;

  /** Its next command waits for the earlier ones: memory is short, or it needs the router. */
  private boolean awaitsCommit;

  private Replay replay;

  /** Input up to here only opens a transaction again, and is no progress. */
  private long replayedEnd;

  /** The last checkpoint whose output has been released. */
  private long done;

  private ConnectionState doneState;

  /** As of the last command that has been looked at. */
  private ConnectionState state;

  private boolean stateIsStale;
  private long keepFrom;

  /** Where the last command starts if it may not have finished, or else -1. */
  private long openFrom = -1;

  private long openEndInSession;
  private long openedMs;

  /** That command has written no reply whose release would show that it has committed. */
  private boolean openIsSilent;

  /** That command is an XREAD with {@code $}, which is still kept as it was sent. */
  private boolean unresolved;

  /** Input up to here has a command that was too large to keep. */
  private long gapEnd;

  private long gapBeforeOpen;

  /** Where the last command ends that has stopped this node for a second or more. */
  private long stoppingEnd;

  /** Output up to here has an earlier primary's replies, which cannot be produced again. */
  long recordedEnd;

  /** Why the client is closed before its waiting command, once all replies have been released. */
  private CloseCode closeReason;

  /** {@code replay} is null unless the connection has been resumed. */
  Journal(OwnClients owner, Session session, Replay replay, Attempts attempts) {
    this.attempts = attempts;
    this.owner = owner;
    this.session = session;
    this.state = ConnectionState.INITIAL;
    this.stateIsStale = true;
    this.replay = replay;
  }

  @Override
  public long heapBytes() {
    return input.heapBytes()
        + answered.heapBytes()
        + messages.heapBytes()
        + (routed == null ? 0 : routed.heapBytes());
  }

  @Override
  public long transitBytes() {
    return session.connection().written().isHeld() ? input.end() - done : 0;
  }

  @Override
  public boolean isBusy() {
    return frozenEpoch != 0;
  }

  @Override
  public boolean isQueueing() {
    return frozenEpoch != 0 && state.has(ConnectionState.IN_TRANSACTION);
  }

  @Override
  public boolean isWaiting() {
    return frozenEpoch != 0 && openFrom >= 0;
  }

  @Override
  public boolean isExemptFromTimeout() {
    return isBusy();
  }

  void run(Arguments sent) {
    Arguments command = replay == null ? sent : replay.resolve(sent);
    if (frozenEpoch != 0) {
      session.input().suspend(command, false);
      return;
    }
    long end = session.input().consumedBytes();
    if (closeReason != null) {
      closeReason = null; // That command has timed out, or starts over.
    }
    settleBefore(end);
    if (input.end() - done > MemoryBudget.SMALL_BYTES
        && !answered.isEmpty()
        && replay == null
        && owner.isCongested()) {
      awaitsCommit = true;
      session.input().suspend(command, true);
      return;
    }
    boolean replayed = false;
    long waitedMs = 0;
    long busyPeriods = owner.busyPeriods();
    long outputBefore = session.connection().written().writtenBytes();
    try {
      if (replay == null) {
        Replay.runOrRefuse(owner.core, session, command);
      } else {
        replayed = replay.isMuted(end);
        waitedMs = replay.blocked().waitedMs();
        replay = replay.run(owner.node, session, command);
      }
    } catch (RuntimeException | Error fatal) {
      owner.crashed(session, outputBefore);
      throw fatal;
    }
    stateIsStale = state.has(ConnectionState.SILENT) || mayChangeState(session.lastCommand());
    if (session.connection().written().isHeld()
        || session.isBlocked()
        || session.inTransaction()
        || state.has(ConnectionState.SILENT)
        || !input.isEmpty()) {
      keep(command, end, waitedMs);
      openIsSilent =
          state.has(ConnectionState.SILENT)
              && session.connection().written().writtenBytes() == outputBefore;
      replayedEnd = replayed ? input.end() : replayedEnd;
      if (owner.busyPeriods() - busyPeriods >= Suspicion.STOPPED_REPORTS) {
        stoppingEnd = input.end();
        session.output().noteWrite();
      }
    } else {
      attempts.clear();
    }
  }

  /** The client has all messages before {@code offset} of the stream, and gets the next. */
  void beforeMessage(long offset) {
    if (messages.isEmpty() || messages.needs(messages.size() - 1) != offset) {
      if (openFrom >= 0) {
        settleIfFinished(); // Its reply may leave before the message does.
      }
      messages.add(0, 0, session.connection().written().writtenBytes(), offset, 0, null);
      if (!listed) {
        owner.list(this);
      }
    }
  }

  private boolean mayChangeState(Command command) {
    if (command == null || state.has(ConnectionState.IN_TRANSACTION | ConnectionState.TRACKING)) {
      return true;
    }
    CommandGroup group = command.spec().group();
    return group == CommandGroup.CONNECTION
        || group == CommandGroup.TRANSACTIONS
        || group == CommandGroup.PUBSUB
        || group == CommandGroup.SERVER;
  }

  /** Answers a request that never became a command, in its turn. */
  boolean refuses(String error) {
    run(Arguments.of(Relay.REFUSED, error, ""));
    return true;
  }

  /** {@code waitedMs} is for how long the command has blocked on earlier primaries. */
  private void keep(Arguments command, long end, long waitedMs) {
    if (session.peer() != null
        || session.isClosing()
        || session.blockedReason() == BlockedReason.POSTPONED
        || (frozenEpoch != 0 && !session.connection().written().isHeld())) {
      return;
    }
    if (input.isEmpty() && doneState != state) {
      doneState = state;
    }
    if (!listed) {
      owner.list(this);
    }
    openFrom = input.end();
    gapBeforeOpen = gapEnd;
    openEndInSession = end;
    if (session.isBlocked()) {
      openedMs = owner.nowMs() - waitedMs;
    }
    long bytes = command.totalBytes();
    if (bytes <= MemoryBudget.SMALL_BYTES || owner.hasRoomFor(bytes + input.size())) {
      input.appendCommand(command, session.parser());
      unresolved = session.waiter() != null && session.waiter().resolvedCommand() != null;
      resolveOpen();
    } else {
      input.append(PLACEHOLDER, 0, PLACEHOLDER.length);
      gapEnd = input.end();
    }
  }

  /**
   * Keeps the IDs that it waits for, once they have committed. It may be served by an entry that
   * does not survive, and must then wait from the same place again.
   */
  private void resolveOpen() {
    if (unresolved && !(session.isBlocked() && session.connection().written().isHeld())) {
      unresolved = false;
      ByteString resolved = openFrom < 0 ? null : Wait.resolvedCommandOf(session);
      if (resolved != null) {
        input.truncate(openFrom);
        input.append(resolved.array(), 0, resolved.length());
      }
    }
  }

  private void dropOpen() {
    input.truncate(openFrom);
    gapEnd = gapBeforeOpen;
    stoppingEnd = stoppingEnd > openFrom ? 0 : stoppingEnd;
    openFrom = -1;
  }

  /** Call when the command that ends at {@code end} of the session's input is about to run. */
  private void settleBefore(long end) {
    if (openFrom >= 0 || stateIsStale) {
      if (openFrom >= 0 && end == openEndInSession) {
        dropOpen(); // It starts over.
      }
      settle();
    }
  }

  /** Takes account of the last command, which has finished. */
  private void settle() {
    if (stateIsStale) {
      stateIsStale = false;
      state = state.updatedFrom(session);
    }
    if (openFrom >= 0) {
      openFrom = -1;
      keepFrom = state.has(ConnectionState.IN_TRANSACTION) ? keepFrom : input.end();
      answered.add(
          input.end(),
          keepFrom,
          session.connection().written().writtenBytes(),
          openIsSilent ? owner.offset() : 0,
          session.effectOffset(),
          state);
    }
  }

  /** The same between bursts, when the last command may still wait or be about to start over. */
  private void settleIfFinished() {
    if (openFrom < 0
        || (!session.isClosing() && session.input().finishedBytes() >= openEndInSession)) {
      settle();
    }
  }

  /** Forgets the commands whose replies have been released. */
  private void trim(long committed) {
    OutputBuffer output = session.connection().written();
    long released = output.consumedBytes() + output.sendableBytes();
    // Output behind a silent command leaves only once that command has committed.
    while (!answered.isEmpty()
        && (answered.output(0) < released
            || (answered.output(0) == released && answered.needs(0) <= committed))) {
      pass();
    }
    dropMessagesBefore(released);
  }

  private void dropMessagesBefore(long outputPosition) {
    while (!messages.isEmpty() && messages.output(0) < outputPosition) {
      messages.removeFirst();
    }
  }

  private void pass() {
    done = answered.done(0);
    if (done > replayedEnd) {
      attempts.clear();
    }
    if (doneState != answered.state(0)) {
      doneState = answered.state(0);
    }
    input.dropTo(answered.keepFrom(0));
    answered.removeFirst();
  }

  /** Between commands: true if no finished command is left. */
  boolean sweep(long committed) {
    resolveOpen();
    settleIfFinished();
    trim(committed);
    if (awaitsCommit && (routed == null ? answered.isEmpty() && frozenEpoch == 0 : isSettled())) {
      awaitsCommit = false;
      session.input().resume();
    }
    if (closeReason != null) {
      CloseCode reason = closeReason;
      closeReason = null;
      if (session.isBlocked()) {
        Forwarding.closeBeforeCommand(session, reason);
      }
    }
    return session.isClosing()
        || (answered.isEmpty()
            && messages.isEmpty()
            && !unresolved
            && closeReason == null
            && !awaitsCommit);
  }

  /** True if an earlier command is still in doubt; a later sweep then closes the client. */
  boolean defersClosing(CloseCode reason) {
    if (isSettled()) {
      return false;
    }
    closeReason = reason;
    if (!listed) {
      owner.list(this);
    }
    return true;
  }

  private boolean isSettled() {
    return frozenEpoch == 0 && answered.isEmpty() && !session.connection().written().isHeld();
  }

  /** Frees the buffers of an idle client. */
  void release() {
    input.release();
    answered.release();
    messages.release();
  }

  // ---- for a router

  @Override
  public Client routed() {
    return routed;
  }

  @Override
  public boolean end(Arguments next) {
    if (frozenEpoch == 0) {
      settleBefore(next == null ? -1 : session.input().consumedBytes());
    }
    if (isSettled()) {
      session.attach(routed);
      return true;
    }
    awaitsCommit = true;
    if (!listed) {
      owner.list(this);
    }
    session.input().suspend(next, false);
    return false;
  }

  @Override
  public boolean mayStream() {
    return routed != null;
  }

  @Override
  public boolean hasBacklog() {
    return routed != null && awaitsCommit && routed.hasBacklog();
  }

  // ---- when this node stops serving

  /** Stops the client's commands; returns why it cannot be continued, or null. */
  String freeze(long epoch, String replicationId, long committed) {
    frozenEpoch = epoch;
    frozenId = replicationId;
    frozenCommitted = committed;
    frozenOffset = owner.offset();
    BlockedReason reason = session.blockedReason();
    if (reason == BlockedReason.RUNNING
        || (session.inTransaction() && owner.isInExec())
        || (replay != null && replay.isQueueing(session))
        || session.hasFieldSets()
        || session.input().hasDialog()) {
      return "its connection has state that cannot be moved";
    }
    settleIfFinished();
    deferred = reason == BlockedReason.WORK && Route.toPrimary(session.lastCommand()) != Route.READ;
    boolean waits =
        reason == BlockedReason.KEYS
            || reason == BlockedReason.WAIT
            || (reason == BlockedReason.WORK && !deferred && openFrom >= 0);
    if (openFrom >= 0 && !waits) {
      dropOpen(); // It is still in the session's own input, or concerns only this node.
    }
    if (waits) {
      resolveOpen();
      session.cancelWait();
    }
    if (input.isEmpty()) {
      doneState = state;
    }
    trim(committed);
    if (!answered.isEmpty()) {
      attempts.add(epoch);
    } else if (waits) {
      attempts.clear();
    }
    return null;
  }

  /** Lists the commands whose replies are held; false if the client must be closed at once. */
  boolean list(Refusal refusal) {
    refusal.describe(gapEnd > done ? Long.MAX_VALUE : input.end() - done, true);
    return session.client() == null
        && session.connection().written().isHeld()
        && !deferred
        && !isQueueing()
        && InDoubt.listHeld(session, refusal);
  }

  /** The connection's state if it is plain, and the same whatever has survived; otherwise null. */
  ConnectionState certainState() {
    return state.isPlain() && state.equals(doneState) ? state : null;
  }

  /** Of the commands whose effects may or may not survive. */
  Fate fate() {
    long ranEnd = answered.isEmpty() ? done : answered.done(answered.size() - 1);
    return gapEnd > input.start() ? Fate.WRITE : Fate.ofWrites(input, ranEnd);
  }

  /** True if a command that has stopped this node is unanswered. */
  boolean hasStoppingCommand() {
    return stoppingEnd > done;
  }

  /** True if an effect may or may not survive. */
  boolean hasUncommittedEffect() {
    return hasEffectAfter(frozenCommitted);
  }

  /** True if {@code end} tells for every effect whether it has survived. */
  boolean isDecidedBy(EpochEnd end) {
    return end.isExactFor(frozenId) || !hasEffectAfter(end.offset());
  }

  private boolean hasEffectAfter(long offset) {
    for (int i = answered.size() - 1; i >= 0; i--) {
      if (answered.effect(i) > offset) {
        return true;
      }
    }
    return false;
  }

  /**
   * Takes the session back to its last effect up to {@code survivingOffset}.
   *
   * @return where it continues, or null if the commands after that cannot be read again. Their
   *     replies stay held if the client must not resend them either.
   */
  Resumption rewind(long survivingOffset) {
    int survivors = 0;
    for (int i = 0; i < answered.size(); i++) {
      survivors =
          answered.effect(i) != 0 && answered.effect(i) <= survivingOffset ? i + 1 : survivors;
    }
    OutputBuffer output = session.connection().output();
    long kept = output.consumedBytes() + output.sendableBytes();
    for (int i = 0; i < survivors; i++) {
      kept = Math.max(kept, answered.output(0));
      pass();
    }
    // That command's reply may have been written since, behind all others.
    boolean cutsDeferred = deferred && !(answered.isEmpty() && messages.isEmpty());
    boolean inDoubt =
        cutsDeferred
            || kept < recordedEnd
            || (gapEnd > done && !answered.isEmpty()) // A library may resend its whole pipeline.
            || (hasStoppingCommand() && survivingOffset != OwnClients.SAME_EPOCH);
    if (inDoubt) {
      output.holdFrom(kept);
    } else {
      output.releaseUpTo(deferred ? output.writtenBytes() : kept);
    }
    session.output().noteWrite();
    if (inDoubt || gapEnd > input.start()) {
      return null;
    }
    dropMessagesBefore(kept);
    long messagesFrom = Arithmetic.clamp(survivingOffset, frozenCommitted, frozenOffset);
    if (!messages.isEmpty()) {
      messagesFrom = Math.min(messagesFrom, messages.needs(0));
    }
    return new Resumption(
        doneState, false, null, null, input.start(), done, 0, null, blocked(), messagesFrom);
  }

  private Wait blocked() {
    if (openFrom == done) {
      return new Wait(Math.max(1, owner.nowMs() - openedMs), null);
    }
    return replay == null ? Wait.NONE : replay.blocked();
  }

  /** After {@link #rewind}: the open transaction, followed by the unanswered commands. */
  ByteQueue input() {
    return input;
  }

  byte[] transaction() {
    int from = input.indexOf(input.start());
    return Arrays.copyOfRange(input.array(), from, input.indexOf(done));
  }
}
