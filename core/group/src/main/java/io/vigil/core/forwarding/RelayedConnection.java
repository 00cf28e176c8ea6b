package io.vigil.core.forwarding;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.pubsub.Outlet;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.Opening;
import io.vigil.core.relay.Relay;
import io.vigil.core.relay.Wait;
import io.vigil.core.resp.BlockQueue;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.Attachment;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.session.SubscriptionLog;
import io.vigil.core.spec.Identity;

/**
 * The primary's end of a relay's channel: the connection of an ordinary session. Its output leaves
 * with checkpoints, which say how much input it answers and what state that has left.
 */
final class RelayedConnection implements Connection, Attachment, CloseCode.Receiver, Outlet.Remote {
  /** More output than this since the relay's last acknowledgement is not recorded. */
  static final int MAX_RECORDED_BYTES = 1 << 20;

  static final long NO_READS = -1;

  private static final int OWN_BYTES = 400;
  private static final int IDLE_ENTRY_BYTES = 512;

  final long number;
  private final Forwarding node;
  private final RelayLink link;
  private final String remoteAddress;
  private final String localAddress;
  private final OutputBuffer output;
  private final InputPositions inputAt;
  private final OutputPositions outputAt;
  private final Checkpoints unsent = new Checkpoints();
  private final WritePacing pacing = new WritePacing();

  /** Input that the session has not taken yet. */
  private final ByteQueue inbox = new ByteQueue();

  /** Output that has been sent, but is neither acknowledged nor recorded. */
  private final BlockQueue unacknowledged = new BlockQueue(this::output);

  Session session;
  boolean awaitsRecord;
  boolean awaitsSending;
  CloseCode closeCode = CloseCode.OTHER;

  /** The command has answered, although its session is still blocked. */
  boolean finishing;

  /** Where the input starts that has had no effect since the write that awaits its record. */
  long readsFrom = NO_READS;

  private long readRepliesFrom;

  private Replay replay;
  private Identity login;
  private boolean loginChanged;

  // At the latest point between commands.
  private boolean awaitsCommit;
  private ConnectionState state;
  private long stateSince;

  // What the relay has been sent.
  private ConnectionState sentState;
  private long credited;
  private long waitingAt = -1;

  private boolean repeatsCheckpoint;

  // Counts of checkpoints. Those up to the last that was given to the feed leave in its order.
  private long sentCheckpoints;
  private long fedCheckpoints;

  /** As of the last queued checkpoint. */
  private boolean wasSubscribed;

  /** Until its first checkpoint has left: the offset from which its messages are replayed, or 0. */
  private long replayFrom;

  /** What no record has yet; null until it runs a command as a subscriber. */
  private ReplyOrder order;

  private long messagesAtReply = -1;

  /** What the relay had, while the missed replies are written in parts; otherwise null. */
  private Opening resumedAt;

  /** Its open transaction subscribes or unsubscribes. */
  private boolean queuesSubscription;

  // Its last change of subscriptions: where the command ends, and the node's count of messages
  // then.
  private long subscriptionEnd;
  private long messagesAtSubscription = -1;

  /** Its next command is suspended until the relay renews its lease. */
  private boolean awaitsLease;

  /** The link's age until which such a command may start. */
  private long startDeadlineMs = Long.MAX_VALUE;

  private boolean paused;
  private boolean feedScheduled;
  private boolean mustNotBlock;
  private boolean relayHasClosed;
  private boolean closesAfterFlush;
  private boolean active;
  private String closeReason;
  private long ranEnd;

  RelayedConnection(
      Forwarding node, RelayLink link, long number, Opening opening, Resumption from) {
    this.node = node;
    this.link = link;
    this.number = number;
    this.remoteAddress = opening.remoteAddress();
    this.localAddress = opening.localAddress();
    this.output = link.output().newSibling();
    this.inputAt =
        new InputPositions(from.keepFrom(), opening.done(), from.done(), from.replies() != null);
    this.outputAt = new OutputPositions(output, from.received());
    this.credited = opening.keepFrom();
    this.state = opening.state();
    this.wasSubscribed = state.subscriptions() != null;
  }

  boolean isFromNode() {
    return link.isTrusted();
  }

  String relayId() {
    return link.relayId;
  }

  /** Continues the connection in {@code opened}; returns why it cannot, or null. */
  String resume(Session opened, Opening opening, Resumption from) {
    session = opened;
    session.attach(this);
    inbox.restartAt(from.keepFrom());
    unacknowledged.restartAt(from.received());
    writeReplies(from, MissedReplies.FIRST);
    stateSince = state == from.state() ? 0 : from.done();
    subscriptionEnd = stateSince;
    if (from.presumed()) {
      stateSince =
          from.done() + 1; // An AUTH may leave the state as it is, but ends the presumption.
    }
    state = from.state();
    replay = Replay.of(from, 0);
    if (state.subscriptions() != null) {
      replayFrom = from.messagesFrom();
      wasSubscribed = true;
      repeatsCheckpoint = true; // The relay delivers nothing before it.
    }
    String objection = node.restorer.logIn(session, from, link.isTrusted());
    // A proxy sends a password only once, so that login has yet to be recorded.
    login = from.password() == null ? passwordLogin() : null;
    flush();
    objection = objection == null ? node.restore(session, from) : objection;
    if (objection == null && from.hasMoreReplies()) {
      resumedAt = opening;
      node.subscribers.catchUp(
          from.replies(),
          message -> {
            link.feed.order(null);
            writeReplies(from, message);
            flush();
          });
      resumedAt = null;
    }
    return objection;
  }

  private void writeReplies(Resumption from, long beforeMessage) {
    from.writeReplies(beforeMessage, session.pushWriter().output());
    outputAt.advance(false);
    outputAt.markRecorded(outputAt.end());
  }

  // ---- input

  void input(Fields in) throws Malformed {
    inputAt.acknowledge(in.number());
    outputAt.acknowledge(in.number(), in.number());
    unacknowledged.dropTo(Math.max(unacknowledged.start(), outputAt.acknowledged()));
    if (outputAt.owedBytes() < Frame.ACKNOWLEDGED_BYTES) {
      endPacing();
    }
    if (closeReason != null) {
      flush(); // The relay sends more until it hears of the end. The inbox no longer follows that.
      return;
    }
    long known = inbox.end() - in.number();
    if (known < 0 || inbox.size() + in.remaining() - known > Frame.INPUT_WINDOW_BYTES) {
      throw new Malformed("input lies outside the window");
    }
    in.skip(Math.min(known, in.remaining()));
    int length = in.remaining();
    int from = in.skip(length);
    flush();
    if (length == 0) {
      return;
    }
    active = true;
    if (inbox.isEmpty() && mayFeed() && length <= session.readLimit()) {
      inbox.restartAt(inbox.end() + length);
      session.received(in.array(), from, length);
    } else {
      inbox.append(in.array(), from, length);
      feed();
    }
  }

  private boolean mayFeed() {
    return !paused && closeReason == null;
  }

  private void feed() {
    while (mayFeed() && !inbox.isEmpty()) {
      int length = Math.min(inbox.size(), session.readLimit());
      session.received(inbox.array(), inbox.indexOf(inbox.start()), length);
      inbox.dropTo(inbox.start() + length);
    }
    if (node.sessions.budget().isUnderPressure()) {
      inbox.release();
    }
    node.sessions.noteMemory(session);
    flush();
  }

  void run(Arguments command) {
    if (!link.holdsLease(session.lastInteractionMs())) {
      awaitsLease = true;
      link.awaitLease(this);
      session.input().suspend(command, true);
      return;
    }
    if (wouldLoseReplies(command) && pacing.delays()) {
      session.input().suspend(command, true);
      return;
    }
    inputAt.commandBegins(
        session.input().consumedBytes(), session.parser().commandLength(), session.inTransaction());
    outputAt.commandBegins();
    link.feed.order(this);
    beginReply();
    link.running.begin(number, inputAt.commandEnd());
    if (awaitsRecord && readsFrom == NO_READS && !session.inTransaction() && replay == null) {
      readsFrom = inputAt.commandStart();
      readRepliesFrom = outputAt.written();
    }
    if (session.inTransaction()) {
      noteState(inputAt.commandStart()); // EXEC may change it, and then go on in a later iteration.
    }
    SubscriptionLog subscriptions = subscriptions();
    if (queuesSubscription) {
      noteSubscription();
      node.subscribers.beginBypass(this);
    }
    boolean silent = session.reply().output() != output;
    if (Relay.isSpool(session, command)) {
      showsSecret(); // It may carry any reply.
      session.reply().bulk(command.array(1), command.offset(1), command.length(1));
    } else if (node.relayed.prepare(this, command, link.isTrusted())) {
      if (replay == null) {
        long replyStart = output.writtenBytes();
        Replay.runOrRefuse(node.core, session, command);
        if (link.cache != null && link.cache.wantsFills()) {
          node.fills.offer(link.cache, this, command, replyStart);
        }
      } else {
        replay = replay.run(node, session, replay.resolve(command));
      }
    }
    link.running.end(session.blockedReason() == BlockedReason.RUNNING);
    trackSubscriptions(subscriptions);
    noteChange();
    awaitsCommit |= silent;
  }

  /** A subscriber's next reply follows the messages so far, also if another primary sends it. */
  private void beginReply() {
    noteChange();
    if (session.isSubscribed() && messagesAtReply != node.subscribers.messageCount()) {
      messagesAtReply = node.subscribers.messageCount();
      order = order == null ? new ReplyOrder() : order;
      // Output that is too long for a record needs no marks.
      order.dropBefore(Math.max(outputAt.acknowledged(), outputAt.written() - MAX_RECORDED_BYTES));
      order.add(outputAt.written(), messagesAtReply);
    }
  }

  private SubscriptionLog subscriptions() {
    return session.isSubscribed() ? session.subscriptions().log() : null;
  }

  /** Call after each command. */
  private void trackSubscriptions(SubscriptionLog before) {
    boolean running = session.blockedReason() == BlockedReason.RUNNING;
    if (!running) {
      node.subscribers.endBypass(this);
    }
    if (subscriptions() != before) {
      noteSubscription();
    }
    queuesSubscription =
        !running
            && session.inTransaction()
            && (queuesSubscription
                || (session.lastCommand() != null
                    && session.lastCommand().fullName().endsWith("subscribe")));
  }

  /** A record has only the last subscriptions, so it cannot place a message between two changes. */
  private void noteSubscription() {
    long messages = node.subscribers.messageCount();
    if (messages != messagesAtSubscription && !inputAt.isAcknowledged(subscriptionEnd)) {
      forbidReplay();
    }
    subscriptionEnd = inputAt.commandEnd();
    messagesAtSubscription = messages;
  }

  /** No other primary could tell its messages, so this command's reply stays out of the records. */
  void forbidReplay() {
    inputAt.markSecret();
    wasSubscribed = true; // The reply must be in one batch with those messages.
  }

  /** True for a write whose record would lack earlier replies that the relay is about to get. */
  private boolean wouldLoseReplies(Arguments command) {
    if (outputAt.owedBytes() < Frame.ACKNOWLEDGED_BYTES
        || mustNotBlock
        || relayHasClosed
        || replay != null
        || session.isSubscribed()
        || session.isMonitor()) {
      return false;
    }
    boolean fits =
        outputAt.owedBytes() <= MAX_RECORDED_BYTES / 4
            && outputAt.unrecordedFrom() >= unacknowledged.start()
            && node.relayed.tableHasSpareRoomFor(unrecordedBytes());
    return !fits && node.relayed.mayWrite(session, command);
  }

  long unrecordedBytes() {
    return outputAt.written() - outputAt.unrecordedFrom();
  }

  private void endPacing() {
    if (pacing.caughtUp()) {
      session.input().resume();
    }
  }

  @Override
  public boolean mayBeServed() {
    if (mustNotBlock || relayHasClosed) {
      return false;
    }
    boolean leased = link.holdsLease(node.nowMs());
    if (!leased) {
      link.awaitLease(this);
    } else if (usesFeed()) {
      link.feed.order(null);
      beginReply();
    }
    return leased;
  }

  void leaseRenewed(long ageMs) {
    if (awaitsLease && ageMs > startDeadlineMs) {
      session.dismiss("it has closed, and its commands have come late");
    } else if (awaitsLease) {
      session.input().resume();
    } else if (session.waiter() != null) {
      session.waiter().retrySoon();
    }
    awaitsLease = false;
  }

  /** The last command that has begun may answer with a password. */
  void showsSecret() {
    inputAt.markSecret();
  }

  void endBurst() {
    Identity now = link.isTrusted() || session.isClosing() ? null : passwordLogin();
    if (now != null && now != login) {
      // The group remembers the login, so that the proxy need not remember the password.
      login = now;
      loginChanged = true;
      awaitsCommit = true;
      node.recorder.add(this);
    }
    flush();
  }

  /** Null unless the client is a user that has a password. */
  private Identity passwordLogin() {
    boolean anonymous = session.needsAuthentication() || session.identity().hasNoPassword();
    return anonymous ? null : session.identity();
  }

  // ---- progress

  /** Moves to the latest point between commands; {@code starting} if a command is about to run. */
  void advance(boolean starting) {
    if (session.isClosing()) {
      return;
    }
    long finished =
        finishing ? inputAt.commandEnd() : inputAt.base + session.input().finishedBytes();
    finished = starting ? inputAt.commandStart() : finished;
    if (finished < inputAt.done() || session.parser().isSkipping()) {
      return; // Its transaction is being queued again, or a request passed over.
    }
    boolean running = !finishing && session.blockedReason() == BlockedReason.RUNNING;
    if (!running || !session.inTransaction()) {
      noteState(finished);
    }
    inputAt.advance(finished, state.has(ConnectionState.IN_TRANSACTION));
    outputAt.advance(running);
  }

  private void noteState(long position) {
    ConnectionState next = position < inputAt.done() ? state : state.updatedFrom(session);
    if (next != state) {
      state = next;
      stateSince = Math.max(stateSince, position);
    }
  }

  /** Encodes the progress for the {@link ReplyTable}, with all output that the relay may lack. */
  void record(ByteQueue out) {
    advance(node.relayed.isStarting(this));
    boolean lost = session.isClosing() || output.isOverflown();
    if (lost) {
      inputAt.skipCommand();
    }
    byte[] encoded = !lost && !inputAt.isAcknowledged(stateSince) ? state.encode(null) : null;
    // The next primary can repeat the reads behind the last write, so long replies are left out.
    boolean endsAtWrite =
        !lost
            && readsFrom != NO_READS
            && stateSince <= readsFrom
            && state.subscriptions() == null
            && outputAt.end() - readRepliesFrom >= Frame.ACKNOWLEDGED_BYTES;
    long end = endsAtWrite ? readRepliesFrom : outputAt.end();
    ReplyTable.progress(
        out,
        number,
        endsAtWrite ? readsFrom : inputAt.done(),
        endsAtWrite ? readsFrom : inputAt.keepFrom(),
        encoded,
        loginChanged ? login.name() : null);
    loginChanged = false;
    long from = outputAt.unrecordedFrom();
    long length = outputAt.unrecordedBytes() - (outputAt.end() - end);
    if (lost
        || inputAt.hasUnacknowledgedSecret()
        || from < unacknowledged.start()
        || end - outputAt.acknowledged() > MAX_RECORDED_BYTES
        || !node.relayed.tableHasRoomFor(length)) {
      // Only a relay that has all of the output can go on. After a loss none has.
      ReplyTable.output(out, 0, lost ? outputAt.written() + 1 : end, 0);
    } else {
      ReplyTable.output(out, outputAt.acknowledged(), from, length);
      if (from < outputAt.sent()) {
        unacknowledged.copyTo(out, from);
      }
      long start = Math.max(from, outputAt.sent());
      out.append(output, start - outputAt.sent(), (int) (end - start));
      if (order != null && !order.isEmpty()) {
        ReplyTable.order(out, relayId(), number, order, node.subscribers.messageCount());
      }
    }
    inputAt.markRecorded();
    outputAt.markRecorded(end);
    unacknowledged.restartAt(outputAt.sent());
  }

  /** Once a second: frees what an idle client holds, here and in the table. */
  void tick(boolean mayRecord) {
    if (pacing.givesUp(outputAt.sent(), outputAt.isAtLimit())) {
      session.input().resume();
    }
    if (active) {
      active = false;
      return;
    }
    inbox.release();
    unacknowledged.release();
    unsent.release();
    if (mayRecord && inputAt.releaseRecord()) {
      ReplyTable.Entry entry = node.table.entry(relayId(), number);
      if (entry != null && (entry.state != null || entry.output.heapBytes() > IDLE_ENTRY_BYTES)) {
        ReplyTable.trim(node.recorder.operation(relayId()), number);
      }
    }
  }

  // ---- output

  /** Sends what the reply gate has released; false if it must be called again after a commit. */
  boolean send(long committed) {
    if (closeReason != null && !closesAfterFlush) {
      end();
      return true;
    }
    if (!usesFeed()) {
      queueCheckpoint(false);
    }
    long sentBefore = output.consumedBytes();
    boolean more = sentCheckpoints >= fedCheckpoints;
    while (more && !unsent.isEmpty() && unsent.needs(0) <= committed && link.hasRoom()) {
      more = sendSome(false);
    }
    if (owesCredit()) {
      credited = inbox.start();
      link.begin().number(number).number(credited).number(reservedInputBytes());
      link.send(Frame.CREDIT, 0);
    }
    if (output.isEmpty() && output.consumedBytes() > sentBefore) {
      session.drained();
    }
    BlockedReason reason = session.blockedReason();
    boolean waits = reason == BlockedReason.KEYS || reason == BlockedReason.WAIT;
    if (waits && mustNotBlock) {
      CloseCode.MUST_NOT_BLOCK.declareFor(session);
      session.dismiss(CloseCode.MUST_NOT_BLOCK.text);
    } else if (waits && unsent.isEmpty() && waitingAt != inputAt.done()) {
      ByteString resolved = Wait.resolvedCommandOf(session);
      if (resolved != null && output.isHeld()) {
        return false; // Its IDs may be those of entries that have not committed.
      }
      waitingAt = inputAt.done();
      Wait.encodeResolved(link.begin().number(number), resolved);
      link.send(Frame.WAITING, 0);
    }
    if ((closesAfterFlush && unsent.isEmpty() && output.isEmpty())
        || (relayHasClosed && hasRunAllThatItCan())) {
      end();
      return true;
    }
    return unsent.isEmpty()
        || sentCheckpoints < fedCheckpoints
        || (unsent.needs(0) <= committed && link.hasRoom());
  }

  /**
   * A checkpoint also opens the relay's window, so a little input is credited only if none comes.
   */
  private boolean owesCredit() {
    long taken = inbox.start() - credited;
    return taken >= Frame.INPUT_WINDOW_BYTES / 4
        || (taken >= Frame.MIN_INPUT_WINDOW_BYTES
            && inbox.isEmpty()
            && (inputAt.keepFrom() < inbox.start() || outputAt.isAtLimit()));
  }

  /**
   * The input that takes no further memory, because a long request has reserved it or is dropped.
   */
  private int reservedInputBytes() {
    if (paused) {
      return 0;
    }
    return session.parser().isSkipping() ? Frame.INPUT_WINDOW_BYTES : session.parser().spareBytes();
  }

  /** A throttled session waits for its output to be read, which nobody will do. */
  private boolean hasRunAllThatItCan() {
    return closesAfterFlush || session.input().isThrottled() || (!paused && inbox.isEmpty());
  }

  @Override
  public MessageFeed outlet() {
    return link.feed;
  }

  private boolean usesFeed() {
    return wasSubscribed || (session != null && session.isSubscribed());
  }

  private void noteChange() {
    if (usesFeed()) {
      link.feed.noteChange(this);
    }
  }

  /** True once so many checkpoints have left, or no more will. */
  boolean hasSent(long checkpoints) {
    return sentCheckpoints >= checkpoints || session.isClosing();
  }

  /** The feed has sent some. What waits for that, such as the end after QUIT, follows at once. */
  void checkpointsSent(long committed) {
    if (output.isEmpty() && !session.isClosing()) {
      session.drained();
    }
    if (session.isClosing()) {
      link.endClosedChannels(committed); // Later messages must not reach it.
    } else if (!send(committed)) {
      flush();
    }
  }

  void queueCheckpoint(boolean starting) {
    if (resumedAt != null) {
      // Its commands count as answered only with the last part of their replies.
      queue(resumedAt.done(), resumedAt.keepFrom(), 0);
      return;
    }
    advance(starting);
    if (inputAt.hasUnqueued() || outputAt.hasUnqueued() || repeatsCheckpoint) {
      repeatsCheckpoint = false;
      queue(inputAt.done(), inputAt.keepFrom(), awaitsCommit ? node.offset() : 0);
      wasSubscribed = state.subscriptions() != null;
      inputAt.markQueued();
      outputAt.markQueued();
      awaitsCommit &= session.isBlocked();
    }
  }

  private void queue(long done, long keepFrom, long neededOffset) {
    unsent.add(done, keepFrom, outputAt.end(), neededOffset, 0, state);
    if (usesFeed()) {
      fedCheckpoints = sentCheckpoints + unsent.size();
      link.feed.addCheckpoint(this, fedCheckpoints);
    }
  }

  /**
   * Sends the next frame towards the oldest checkpoint; false if there can be none now. The feed
   * cannot wait for one client's window, so the relay limits a subscriber's output instead.
   */
  boolean sendSome(boolean inFeed) {
    long left = unsent.output(0) - outputAt.sent();
    int length = outputAt.frameBytes(unsent.output(0), inFeed);
    if (left > output.sendableBytes() || (length == 0 && left > 0)) {
      return false;
    }
    ByteQueue fields = link.begin().number(number);
    Frame frame = Frame.OUTPUT;
    if (length == left) {
      ConnectionState reached = unsent.state(0);
      frame = Frame.CHECKPOINT;
      if (inFeed) {
        frame = Frame.SUBSCRIBER_CHECKPOINT;
        fields.number(replayFrom);
        replayFrom = 0;
      }
      fields.number(unsent.done(0)).number(unsent.done(0) - unsent.keepFrom(0));
      fields.bytes(reached == sentState ? null : reached.encode(sentState));
      sentState = reached;
      sentCheckpoints++;
      unsent.removeFirst();
    }
    link.send(frame, length);
    long end = outputAt.sent() + length;
    // A write waits for the acknowledgement of all but the last bytes, so those are always kept.
    long keptFrom =
        outputAt.mayRecord(end) && mayKeep(length)
            ? outputAt.unrecordedFrom()
            : Math.max(outputAt.unrecordedFrom(), end - Frame.ACKNOWLEDGED_BYTES);
    int skipped = Arithmetic.clamp(keptFrom - outputAt.sent(), 0, length);
    unacknowledged.dropTo(Math.min(end, Math.max(keptFrom, unacknowledged.start())));
    unacknowledged.append(output, skipped, length - skipped);
    output.moveTo(link.output(), length);
    return true;
  }

  private boolean mayKeep(int length) {
    return unacknowledged.size() + length <= IDLE_ENTRY_BYTES
        || !node.sessions.budget().isUnderPressure();
  }

  // ---- closing

  /** The relay shuts down, or the client's input has ended. */
  void mustNotBlock(long deadlineMs) {
    startDeadlineMs = deadlineMs;
    mustNotBlock = true;
    endPacing();
    flush();
  }

  /** The relay's recall came too late for a pop, whose client now goes on. */
  void mayBlockAgain() {
    mustNotBlock = false;
  }

  /** The client has gone; what it has sent still runs. */
  void relayHasClosed() {
    relayHasClosed = true;
    endPacing();
    flush();
  }

  /** True if the table has all of its effects, and no command may still have one. */
  boolean isSettled() {
    BlockedReason reason = session.blockedReason();
    return !awaitsRecord && reason != BlockedReason.RUNNING && reason != BlockedReason.WORK;
  }

  @Override
  public void closes(CloseCode code) {
    closeCode = code;
  }

  /** The relay applies {@code timeout}, since only it sees the client read. */
  @Override
  public boolean isExemptFromTimeout() {
    return true;
  }

  /** Once its session has been closed: where the input ends that may have had an effect. */
  long ranEnd() {
    return Math.max(ranEnd, inputAt.done());
  }

  /** If the replies are {@code delivered}, their checkpoints cover each command that has ended. */
  private void noteRanEnd(boolean delivered) {
    BlockedReason reason = session == null ? null : session.blockedReason();
    if (reason == BlockedReason.RUNNING || reason == BlockedReason.WORK) {
      ranEnd = inputAt.commandEnd();
    } else if (session != null && !delivered) {
      ranEnd = inputAt.base + session.input().finishedBytes();
    }
  }

  private void end() {
    link.ended(this, relayHasClosed ? null : closeReason);
    drop(closeReason == null ? "the relayed client has closed" : closeReason);
  }

  /** Ends the session without a word to the relay, which may resume the connection elsewhere. */
  void drop(String reason) {
    node.subscribers.endBypass(this);
    closeReason = reason;
    closesAfterFlush = false;
    session.closed(reason);
    output.discard();
  }

  @Override
  public void close(String reason) {
    noteRanEnd(false);
    closeReason = reason;
    closeCode = CloseCode.OTHER; // The codes promise that all earlier replies have been sent.
    closesAfterFlush = false;
    link.addEnding(this);
  }

  @Override
  public void closeAfterFlush(String reason) {
    if (closeReason == null) {
      closeReason = reason;
      noteRanEnd(true);
      closesAfterFlush = true;
      flush();
    }
  }

  // ---- the rest of a connection

  @Override
  public OutputBuffer output() {
    return output;
  }

  @Override
  public void flush() {
    noteChange();
    if (!awaitsSending) {
      awaitsSending = true;
      link.addSender(this);
    }
  }

  @Override
  public void pauseReading() {
    paused = true;
  }

  @Override
  public void resumeReading() {
    paused = false;
    if (!feedScheduled && (!inbox.isEmpty() || relayHasClosed)) {
      feedScheduled = true;
      node.env
          .timers()
          .schedule(
              0,
              () -> {
                feedScheduled = false;
                feed();
              });
    }
  }

  @Override
  public String remoteAddress() {
    return remoteAddress;
  }

  @Override
  public String localAddress() {
    return localAddress;
  }

  @Override
  public Connection carrier() {
    return link.connection();
  }

  @Override
  public boolean isUnixSocket() {
    return remoteAddress.startsWith("/");
  }

  @Override
  public int descriptor() {
    return link.connection().descriptor();
  }

  @Override
  public void keepAlive(int seconds) {}

  @Override
  public long heapBytes() {
    long buffers = inbox.heapBytes() + unacknowledged.heapBytes() + unsent.heapBytes();
    buffers += order == null ? 0 : order.heapBytes();
    return OWN_BYTES + buffers + (replay == null ? 0 : replay.heapBytes());
  }
}
