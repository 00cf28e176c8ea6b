package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Glob;
import io.vigil.core.config.OutputLimits;
import io.vigil.core.relay.Ending.Stage;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.session.Attachment;
import io.vigil.core.session.PipelineGrace;
import io.vigil.core.session.Refusal;
import io.vigil.core.session.RequestStream;
import io.vigil.core.session.Session;
import io.vigil.core.session.SubscriptionLog;
import java.util.List;

/**
 * One client of a relay. It keeps the client's input until the primary reports it done, and passes
 * output on only up to such a checkpoint. Any primary can therefore continue from the last one.
 */
public final class Channel implements Attachment, NearCache.Client {
  static final String ABANDONED = "it has closed, and no primary was reached promptly";

  private static final int OWN_BYTES = 480;

  /** A pop this old must not start late. A failover takes less, and Sidekiq leaves after 5 s. */
  public static final long LATE_MS = 4_000;

  final Session session;
  final Unanswered unanswered;
  final ReplyBuffer output;
  final Ending ending = new Ending();
  private final Relay relay;
  private final FlowControl flow;
  private final ByteQueue input;

  /** 0 until the channel is opened. */
  long number;

  /** Null unless it is open on a link. */
  Transfer transfer;

  /** The epoch of the last primary that has had this client; 0 if none has. */
  public long servedEpoch;

  /** The client has sent a password, which this process does not keep. */
  public boolean hasSentLogin;

  // See Opening.
  ConnectionState state;
  boolean presumed;
  String password;
  private long messagesFrom;

  boolean ranLocally;
  boolean hasDelivery;
  private boolean active;
  private Hold hold = Hold.NONE;
  private NearCache.Permit permit;

  /** What the client's next command waits for. */
  enum Hold {
    NONE,
    ANSWERS,
    WINDOW
  }

  /** The connection of a channel that is one of a routed client's lanes. */
  public interface Routed {
    /** True if the relay should keep it however long there is no primary. */
    boolean outlastsOutage();

    /** True if a wait or a close would keep the client from shards that serve. */
    boolean delaysOtherShards();

    /** True if the router has given the reply to a MULTI that the shard may not know yet. */
    boolean hasAnsweredMulti();
  }

  Channel(Relay relay, Session session, ConnectionState state, Attempts attempts) {
    this.relay = relay;
    this.session = session;
    this.state = state;
    this.output = new ReplyBuffer(session);
    this.unanswered = new Unanswered(attempts);
    this.input = unanswered.input;
    this.flow = new FlowControl(relay, session, Frame.INPUT_WINDOW_BYTES);
  }

  /** Continues a connection that this process has served itself. */
  void takeOver(byte[] transaction, Wait blocked, long messagesFrom) {
    input.append(transaction, 0, transaction.length);
    unanswered.done = input.end();
    unanswered.resolved = blocked.resolved();
    if (blocked.waitedMs() > 0) {
      unanswered.blockedMs = relay.nowMs() - blocked.waitedMs();
    }
    this.messagesFrom = messagesFrom;
  }

  public Session session() {
    return session;
  }

  public long number() {
    return number;
  }

  public ConnectionState state() {
    return state;
  }

  /** Of a login that no primary has checked yet; otherwise null. */
  public String password() {
    return password;
  }

  @Override
  public NearCache.Permit permit() {
    permit = permit == null ? new NearCache.Permit() : permit;
    return permit;
  }

  public Attempts attempts() {
    return unanswered.attempts;
  }

  /** The input from {@link Opening#keepFrom} on. */
  public ByteQueue input() {
    return input;
  }

  /** See {@link ReplyBuffer#isTorn}. */
  public boolean isTorn() {
    return output.isTorn();
  }

  /** True if it waits for what comes next, and so must not be resumed with a gap. */
  boolean listens() {
    return subscribes() || state.has(ConnectionState.MONITOR) || unanswered.resolved != null;
  }

  boolean subscribes() {
    return state.subscriptions() != null;
  }

  @Override
  public OutputLimits.Limit outputLimit() {
    return transfer != null && subscribes() ? transfer.link.feed.outputLimit : null;
  }

  boolean isAbandoned() {
    return relay.nowMs() > ending.startDeadlineMs;
  }

  @Override
  public boolean isBusy() {
    return unanswered.done < input.end() || output.isInReply();
  }

  @Override
  public boolean isForwarded() {
    return number != 0;
  }

  @Override
  public boolean isExemptFromTimeout() {
    return listens()
        || unanswered.isBlocked()
        || (isBusy() && flow.awaitsPrimary(hold == Hold.WINDOW));
  }

  @Override
  public long heapBytes() {
    return OWN_BYTES + unanswered.heapBytes() + output.incomplete.heapBytes() + state.heapBytes();
  }

  public boolean hasUnansweredWrite() {
    return unanswered.hasWrite();
  }

  @Override
  public long transitBytes() {
    return !unanswered.isBlocked() && flow.keepsUp()
        ? Math.min(input.size(), input.end() - unanswered.done)
        : 0;
  }

  /** True if a command that changes data may have reached a primary. */
  boolean hasSentWrite() {
    return unanswered.hasWrite() && unanswered.wasSent();
  }

  /** True if the client could be closed now, and resend its commands without a loss or a repeat. */
  boolean maySafelyResend() {
    return !unanswered.wasSent()
        && !subscribes()
        && (session.client() == null ? !session.input().followsWrite() : isBusy());
  }

  /** True if it has all unanswered commands, and has passed on no part of a reply. */
  boolean isWhole() {
    return !isTorn() && unanswered.isKept();
  }

  // ---- commands

  boolean isWindowFull() {
    long sent = transfer == null ? unanswered.everSent : transfer.sent;
    if (unanswered.isStreaming()) {
      return input.end() - Math.max(sent, unanswered.done) >= RequestStream.WINDOW_BYTES;
    }
    return flow.isWindowFull(input.end() - unanswered.done)
        && !(isBackedUp() && input.end() - sent < FlowControl.MIN_WINDOW_BYTES);
  }

  /**
   * True for a client that sends more than it reads. Its input must go on to the primary, where the
   * replies wait, or neither side could go on.
   */
  private boolean isBackedUp() {
    return transfer != null && flow.isBackedUp();
  }

  void append(Arguments command, RequestParser parser, Route route) {
    unanswered.append(command, parser, route);
    active = true;
  }

  void append(byte[] commands, int offset, int length, int writesLength) {
    unanswered.append(commands, offset, length, writesLength);
    active = true;
  }

  RequestStream stream(Route route) {
    unanswered.outline().limit();
    unanswered.streamedEnd = Long.MAX_VALUE;
    return new RequestStream() {
      @Override
      public void write(byte[] bytes, int offset, int length) {
        if (ending.refusal == null) {
          append(bytes, offset, length, route == Route.WRITE ? length : 0);
        }
      }

      @Override
      public void pace() {
        if (ending.refusal == null && isWindowFull()) {
          hold(Hold.WINDOW, null);
        }
      }

      @Override
      public void end() {
        if (ending.refusal != null) {
          ending.refusal.refuseNext(Refusal.Kind.OTHER);
          return;
        }
        unanswered.outline().add(Refusal.Kind.OTHER, input.end());
        unanswered.streamedEnd = input.end();
      }
    };
  }

  /** Suspends the client, and {@code command} if there is one. */
  void hold(Hold reason, Arguments command) {
    hold = reason;

    // Otherwise reading goes on, so that a blocked client's end is noticed.
    session.input().suspend(command, reason == Hold.WINDOW);
  }

  private void wake() {
    if (hold == Hold.ANSWERS ? !isBusy() : hold == Hold.WINDOW && !isWindowFull()) {
      hold = Hold.NONE;
      session.input().resume();
    }
  }

  boolean hasStrandedDiagnostics() {
    return transfer == null
        && unanswered.areDiagnostics()
        && state.isPlain()
        && isWhole()
        && !session.isClosing();
  }

  /** Returns the unanswered commands to the session, which routes them again. */
  void takeBack() {
    if (!readAgain(session, input, unanswered.done)) {
      relay.close(this, "its commands cannot be read again");
      return;
    }
    relay.remove(this);
    unanswered.forget();
    hold = Hold.NONE;
  }

  /** Puts {@code input} from {@code position} on before all that the session has yet to run. */
  public static boolean readAgain(Session session, ByteQueue input, long position) {
    if (session.input().postponed() != null) {
      input.appendCommand(session.input().postponed(), null);
    }
    int length = (int) (input.end() - position);
    return session.input().readAgain(input.array(), input.indexOf(position), length);
  }

  /** Delivers a message of this process, if it matches a pattern that the client has. */
  public void publish(ByteString channel, ByteString message) {
    for (ByteString pattern :
        SubscriptionLog.names(state.subscriptions(), SubscriptionLog.PATTERN)) {
      if (!isTorn() && Glob.matches(pattern.array(), channel.array())) {
        ReplyWriter writer = session.pushWriter();
        writer.push(4);
        writer.bulk("pmessage");
        List.of(pattern, channel, message).forEach(each -> writer.bulk(each.array()));
        session.pushed();
      }
    }
  }

  // ---- pops at a shutdown; see ConsumerDrain

  /** True if it has held {@code command} back. */
  boolean holdsPop(Arguments command) {
    if (!session.isConsumer() || !ConsumerDrain.isPop(command)) {
      return false;
    }
    if (isBusy()) {
      hold(Hold.ANSWERS, command); // They show whether a transaction is open.
    } else if (state.has(ConnectionState.IN_TRANSACTION)) {
      return false;
    } else {
      session.input().postpone(command);
    }
    return true;
  }

  /** Takes the pop back as soon as it is certain not to run. */
  @Override
  public boolean recallPop() {
    if (!mayAwaitPop()) {
      return false;
    }
    if (transfer == null && !unanswered.wasSent() && mayTakePopBack()) {
      takeBack();
    } else if (ending.isOpen()) {
      finish();
      ending.stage = Stage.RECALLING;
    }
    return isBusy();
  }

  private boolean mayAwaitPop() {
    return isBusy() && (!isWhole() || unanswered.map(ConsumerDrain::isPop).contains(true));
  }

  private boolean mayTakePopBack() {
    return (ending.stage == Stage.RECALLING || relay.sessions.pause().isStopping())
        && state.isPlain()
        && !output.isInReply()
        && !session.isClosing()
        && !session.input().hasEnded()
        && unanswered.map(ConsumerDrain::isPop).indexOf(true) == 0;
  }

  // ---- commands that are given up

  /** The client will not get the replies that are missing now. */
  void abandon() {
    if (ending.departure == null && hasSentWrite()) {
      ending.departure = new Departure(number, unanswered.done, state.libraryName());
    }
  }

  /** Lists the unanswered commands; false if they cannot be given errors. */
  boolean list(Refusal to) {
    to.startFrom(state.has(ConnectionState.IN_TRANSACTION), state.replyMode());
    to.describe(input.end() - unanswered.done, servedEpoch > 0);
    return !isTorn() && unanswered.list(to);
  }

  /** As in Redis, a client that is killed while it blocks is only closed. */
  @Override
  public boolean isInDoubt() {
    return (unanswered.hasWrite() || unanswered.isInDoubt())
        && (!unanswered.isBlocked() || transfer == null);
  }

  @Override
  public boolean listUnanswered(Refusal to) {
    boolean listed = list(to);
    discard();
    return listed;
  }

  /** After errors: with a {@code grace}, its next commands in this outage get errors too. */
  public void keep(PipelineGrace grace) {
    ending.grace = grace;
  }

  /** Goes on behind refused commands, under the number by which the group knows its login. */
  void skipUnanswered() {
    if (transfer != null) {
      transfer.useWindow(0);
    }
    output.skip(unanswered.wasSent());
    unanswered.forget();
    wake();
  }

  /** This node has given the client the recorded replies, and no later command has run. */
  public void answeredUpTo(long position) {
    unanswered.done = position;
    unanswered.everSent = position;
  }

  /** A command has run, even if it had blocked, and its reply is missing. Returns that reason. */
  public String replyLost() {
    unanswered.blockedMs = Unanswered.NOT_BLOCKED;
    return CloseCode.REPLY_LOST.text;
  }

  /** Its shard is gone. Returns its commands to the router, unless a primary may have any. */
  public void withdraw() {
    if (unanswered.everSent == 0) {
      CloseCode.MOVED.declareFor(session);
      relay.close(this, "its shard has left");
    }
  }

  // ---- to the primary

  /** Why a primary of {@code epoch} must not be sent this channel's input; null if it may. */
  public String objectionToResuming(long epoch, boolean repliesAreKnown) {
    String objection = unanswered.objectionTo(epoch, repliesAreKnown);
    if (isTorn()) {
      return "its primary was lost in the middle of a large reply";
    }
    if (state.has(ConnectionState.INCOMPLETE)) {
      return "its connection has state that cannot be moved";
    }
    return isAbandoned() ? ABANDONED : objection;
  }

  public Opening opening() {
    return new Opening(
        session.id(),
        session.connection().remoteAddress(),
        session.connection().localAddress(),
        state,
        presumed,
        password,
        input.start(),
        unanswered.done,
        output.received,
        waited(),
        messagesFrom);
  }

  private Wait waited() {
    if (unanswered.isBlocked()) {
      return new Wait(Math.max(1, relay.nowMs() - unanswered.blockedMs), unanswered.resolved);
    }
    long ageMs = relay.nowMs() - session.lastInteractionMs();
    return isBusy() && ageMs >= LATE_MS
        ? new Wait(0, null, ageMs, relay.failures.closesIfNotRun(this))
        : Wait.NONE;
  }

  void open(Uplink link) {
    transfer = new Transfer(this, link);
    // Empty entries that have committed with a witness may be lost, and their offsets reused.
    EpochEnd end = link.welcome().epochEnds().get(servedEpoch);
    messagesFrom = end == null ? messagesFrom : Math.min(messagesFrom, end.offset() + 1);
    servedEpoch = link.welcome().epoch();
    ending.grace = null;
    opening().encode(transfer.begin());
    link.send(Frame.OPEN);
    sendFinish();
  }

  private void sendFinish() {
    if (transfer != null && !ending.isOpen()) {
      ByteQueue fields = transfer.begin();
      if (ending.hasInputEnded()) {
        fields.number(transfer.link.ageAt(ending.startDeadlineMs));
      }
      transfer.link.send(Frame.FINISH);
    }
  }

  void linkLost() {
    if (transfer != null && !transfer.resuming) {
      messagesFrom = transfer.link.feed.offset;
    }
    transfer = null;
    output.incomplete.restartAt(output.incomplete.start());
  }

  /**
   * Sends what the primary and the link have room for. A slow reader's output stays on the primary,
   * under its limits. That of a client that sends its whole pipeline before it reads is buffered
   * here at first, where it survives a failover.
   */
  void send() {
    if (transfer == null) {
      return;
    }
    int window = Math.max(relay.outputWindow(), transfer.longReplyWindow);
    // A closed client's replies are dropped here, so that the primary takes the rest of its input.
    boolean hadRoom =
        transfer.send(session.isClosing() || flow.wantsOutput(hold == Hold.WINDOW), window);
    dropWhatCannotBeKept(transfer.sent);
    if (!hadRoom) {
      transfer.link.addToBacklog(transfer);
    } else if (transfer.sent == input.end() && session.isClosing()) {
      relay.remove(this);
    } else if (hold == Hold.WINDOW) {
      wake();
    }
  }

  private void dropWhatCannotBeKept(long sent) {
    long done = unanswered.done;
    if (input.start() < unanswered.streamedEnd) {
      input.dropTo(Math.min(sent, unanswered.streamedEnd));
    } else if (sent - input.start() > FlowControl.MIN_WINDOW_BYTES
        && !flow.mayKeep(input.size())
        && isBackedUp()) {
      unanswered.outline().limit();
      input.dropTo(sent);
    } else if (sent >= done && !flow.mayKeepTransaction(done - input.start())) {
      input.dropTo(done);
    }
  }

  @Override
  public void drained() {
    if (transfer != null && transfer.grantedBytes() < Frame.CHUNK_BYTES) {
      send();
    }
  }

  @Override
  public void finish() {
    boolean wasOpen = ending.isOpen();
    ending.stage = Stage.FINISHING;
    if (wasOpen) {
      sendFinish();
    }
  }

  /** Its commands still run if they reach a primary promptly, as they would on one server. */
  @Override
  public void inputEnded() {
    if (session.hasGivenUp()) {
      abandon();
    }
    if (!ending.hasInputEnded()) {
      ending.startDeadlineMs =
          unanswered.isBlocked() ? unanswered.blockedMs - 1 : relay.startDeadlineMs(session);
      ending.stage = Stage.FINISHING;
      sendFinish();
    }
  }

  @Override
  public void discard() {
    relay.remove(this);
    input.restartAt(input.end());
    output.incomplete.restartAt(output.end());
    releaseBuffers();
  }

  @Override
  public void left() {
    inputEnded();
    if (number != 0 && (transfer != null || unanswered.everSent < input.end())) {
      send();
    } else {
      relay.remove(this);
    }
  }

  /** Frees the buffers of an idle client, and closes one that neither reads nor can go on. */
  void tick() {
    if (transfer != null) {
      transfer.acknowledge();
      if (ranLocally) {
        ranLocally = false;
        transfer.begin();
        transfer.link.send(Frame.ACTIVE);
      }
    }
    input.trim();
    if (!active) {
      releaseBuffers();
    }
    relay.sessions.noteMemory(session);
    active = false;
    if (hold == Hold.WINDOW) {
      flow.evictIfStalled();
      send();
      wake();
    }
  }

  private void releaseBuffers() {
    input.release();
    output.incomplete.release();
  }

  // ---- from the primary

  void received(Frame frame, Fields in) throws Malformed {
    switch (frame) {
      case OUTPUT -> {
        if (output.keep(in, relay.budget())) {
          relay.sessions.noteMemory(session);
        } else {
          output.passOn(in, session);
        }
      }
      case CHECKPOINT -> checkpoint(false, 0, in);
      case SUBSCRIBER_CHECKPOINT -> checkpoint(true, in.number(), in);
      case RUNNING -> unanswered.runs(in.number(), relay.epoch(), in.flag());
      case CREDIT -> transfer.credit(in.number(), in.number());
      case WAITING -> unanswered.blocks(Wait.decodeResolved(in), relay.nowMs());
      case SETTLED -> {
        unanswered.settled(in.number());
        return; // The link ends, and what is sent now would count as run.
      }
      case CLOSED -> closed(in.text(), in.number(), in);
      default -> throw new Malformed("unexpected " + frame);
    }
    send();
  }

  /** No input after {@code ranEnd} has run. */
  private void closed(String reason, long ranEnd, Fields in) throws Malformed {
    CloseCode code = CloseCode.decode(in, reason);
    long done = unanswered.done;
    if (code == CloseCode.REPLY_LOST) {
      relay.reopen(this, replyLost());
    } else if (code == CloseCode.MUST_NOT_BLOCK && ranEnd <= done && mayTakePopBack()) {
      unanswered.everSent = done;
      ending.stage = Stage.OPEN;
      takeBack();
    } else {
      boolean moved = code == CloseCode.MOVED && !output.isInReply();
      if (moved) {
        CloseCode.MOVED.declareFor(session);
      }
      unanswered.everSent = Math.min(unanswered.everSent, moved ? done : ranEnd);
      relay.close(this, reason);
    }
  }

  private void checkpoint(boolean ofSubscriber, long nowMessagesFrom, Fields in) throws Malformed {
    long done = in.number();
    long keepFrom = done - in.number();
    if (done < unanswered.done || done > input.end() || keepFrom < unanswered.keepFrom) {
      throw new Malformed("a checkpoint lies outside the input");
    }
    byte[] encoded = in.bytesOrNull();
    if (encoded != null) {
      state = ConnectionState.decode(encoded, state); // A malformed one leaves all as it was.
      relay.mirror(this);
    }
    messagesFrom = nowMessagesFrom;
    presumed = false;
    password = null;
    boolean answersWrite = done > unanswered.done && unanswered.hasWrite();
    if (done > unanswered.done) {
      unanswered.answered(done, relay.epoch());
    }
    unanswered.keepFrom = keepFrom;
    input.dropTo(keepFrom);
    transfer.checkpoint();
    if (ofSubscriber) {
      transfer.link.feed.update(transfer, nowMessagesFrom);
    }
    if (ending.stage == Stage.RECALLING && !mayAwaitPop()) {
      ending.stage = Stage.OPEN;
      transfer.begin().number(1);
      transfer.link.send(Frame.ACTIVE);
    }
    if (relay.budget().isUnderPressure()) {
      releaseBuffers();
    }
    output.received = output.end() + in.remaining();
    output.passOn(in, session);
    if (answersWrite) {
      session.output().noteWrite();
    }
    wake();
    session.input().closeIfFinished();
  }
}
