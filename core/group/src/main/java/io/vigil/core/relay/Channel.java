package io.vigil.core.relay;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Glob;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.config.OutputLimits;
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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * One client of a relay. It keeps the client's input until the primary reports it done, and passes
 * output on only up to such a checkpoint. Any primary can therefore continue from the last one.
 *
 * <pre>
 *   input   | open transaction | sent, unanswered | not sent |
 *         start               done               sent       end
 * </pre>
 */
public final class Channel implements Attachment, NearCache.Client {
  static final String ABANDONED = "it has closed, and no primary was reached promptly";

  private static final long NO_DEADLINE = Long.MAX_VALUE;

  private static final long NOT_WAITING = Long.MIN_VALUE;
  private static final int OWN_BYTES = 380;

  /** A pop this old must not start late. A failover takes less, and Sidekiq leaves after 5 s. */
  public static final long LATE_MS = 4_000;

  /** More of one reply is passed on as it comes, and then cannot survive a failover. */
  private static final int MAX_INCOMPLETE_BYTES = 16 << 20;

  /** More than a primary records of the output that the relay has not acknowledged. */
  private static final int SKIPPED_OUTPUT_BYTES = 16 << 20;

  final Session session;
  private final Relay relay;
  private final Attempts attempts;
  private final FlowControl flow;
  private final ByteQueue input = new ByteQueue();

  /** Output since the last checkpoint, less what had to be passed on. */
  private final ByteQueue incomplete = new ByteQueue();

  /** 0 until the channel is opened. */
  long number;

  /** The link on which it is open, or null. */
  Uplink link;

  boolean inBacklog;

  /** Its output window if it was in the middle of a reply at the last tick; otherwise 0. */
  int longReplyWindow;

  /** The epoch of the last primary that has had this client; 0 if none has. */
  public long servedEpoch;

  /** The client has sent a password, which this process does not keep. */
  public boolean hasSentLogin;

  boolean ranLocally;
  ConnectionState state;
  boolean presumed;
  String password;

  private long keepFrom;
  private long done;
  private long sent;
  private long everSent;
  private long taken;
  private long received;
  private long acknowledged;
  private long outputLimit;

  /** Its part of the link's {@link SendWindow}. */
  private long windowBytes;

  /** Up to here the primary has reserved memory for a long request. */
  private long reservedEnd;

  /** Where the last request ends that is not kept; {@link Long#MAX_VALUE} while it arrives. */
  private long streamedEnd;

  /** Where the last command of these routes ends. */
  private long writesEnd;

  private long unrepeatableEnd;
  private long diagnosticsEnd;

  /** Since when the first unanswered command has waited. */
  private long waitingSinceMs = NOT_WAITING;

  /** Null unless the client has left, or been closed, without the reply to a write. */
  Departure departure;

  private ByteString resolvedCommand;
  private long messagesFrom;

  /** See {@link Opening#messagesApart}. */
  private boolean messagesApart;

  /** Its latest link has a feed. */
  private boolean hasFeed;

  /**
   * It has been opened with subscriptions or unanswered commands, and has had no checkpoint since.
   */
  private boolean resuming;

  /** It gets the replayed messages from this offset on. */
  long replayFrom = Long.MAX_VALUE;

  boolean hasDelivery;

  /** Null unless a primary has reported a slow command of it. */
  private Suspicion suspicion;

  /** Its commands may have stopped a primary, so the client must not resend even a read. */
  private boolean harmful;

  /** The client has not paused since a write that has been answered. */
  private boolean followsWrite;

  /** Null unless unanswered commands have been dropped, or are being refused. */
  private Outline outline;

  /** Once it is set, a request that is being streamed is dropped, and refused there. */
  Refusal refusal;

  /** Null unless a node has kept the client after a refusal in this outage. */
  public PipelineGrace grace;

  /** Once the client's input has ended: a primary that is reached later gets none of it. */
  private long startDeadlineMs = NO_DEADLINE;

  private Hold hold = Hold.NONE;
  private boolean finishing;

  /** It is finishing only to recall a pop, and goes on if the primary serves that pop first. */
  private boolean recalling;

  private boolean active;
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

    /** True if its wait would keep the client from shards that serve. */
    boolean delaysOtherShards();
  }

  Channel(Relay relay, Session session, ConnectionState state, Attempts attempts) {
    this.relay = relay;
    this.attempts = attempts;
    this.session = session;
    this.state = state;
    this.flow = new FlowControl(relay, session, Frame.INPUT_WINDOW_BYTES);
  }

  /** Continues a connection that this process has served itself. */
  void takeOver(byte[] transaction, Wait blocked, long messagesFrom) {
    input.append(transaction, 0, transaction.length);
    done = input.end();
    waitingSinceMs = blocked.waitedMs() > 0 ? relay.nowMs() - blocked.waitedMs() : NOT_WAITING;
    resolvedCommand = blocked.resolved();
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
    return attempts;
  }

  /** The input from {@link Opening#keepFrom} on. */
  public ByteQueue input() {
    return input;
  }

  /** True if some of a reply has been passed on, and the rest is missing. */
  public boolean isTorn() {
    return incomplete.start() > received;
  }

  /** True if only the present primary has some of the unanswered commands. */
  boolean hasDroppedInput() {
    return input.start() > keepFrom;
  }

  /** True if it waits for what comes next, and so must not be resumed with a gap. */
  boolean listens() {
    return state.subscriptions() != null
        || state.has(ConnectionState.MONITOR)
        || resolvedCommand != null;
  }

  boolean subscribes() {
    return state.subscriptions() != null;
  }

  /** True if a primary without a feed would take its messages to be among its recorded replies. */
  boolean needsFeed() {
    return hasFeed && subscribes() && state.has(ConnectionState.RESP3) && hasSentWrite();
  }

  @Override
  public OutputLimits.Limit outputLimit() {
    return link != null && subscribes() ? link.feed.outputLimit : null;
  }

  boolean isAbandoned() {
    return startDeadlineMs != NO_DEADLINE && relay.nowMs() > startDeadlineMs;
  }

  @Override
  public boolean isBusy() {
    return done < input.end() || isInReply();
  }

  boolean isInReply() {
    return incomplete.end() > received;
  }

  @Override
  public boolean isForwarded() {
    return number != 0;
  }

  @Override
  public boolean isExemptFromTimeout() {
    return listens()
        || waitingSinceMs != NOT_WAITING
        || (isBusy() && flow.awaitsPrimary(hold == Hold.WINDOW));
  }

  @Override
  public long heapBytes() {
    long resolved = resolvedCommand == null ? 0 : resolvedCommand.length();
    long buffers =
        input.heapBytes() + incomplete.heapBytes() + (outline == null ? 0 : outline.heapBytes());
    return OWN_BYTES + buffers + state.heapBytes() + resolved;
  }

  public boolean hasUnansweredWrite() {
    return writesEnd > done;
  }

  @Override
  public long transitBytes() {
    return waitingSinceMs == NOT_WAITING && flow.keepsUp()
        ? Math.min(input.size(), input.end() - done)
        : 0;
  }

  /** True if a command that changes data may have reached a primary. */
  boolean hasSentWrite() {
    return writesEnd > done && hasSentCommand();
  }

  boolean hasSentCommand() {
    return everSent > done;
  }

  boolean hasStoppedPrimary() {
    return suspicion != null && suspicion.forbids(done, 0);
  }

  /** True if the client must not resend its unanswered commands. */
  boolean hasUnknownOutcome() {
    return doubtEnd() > done;
  }

  /** True if a library that resends whole pipelines would repeat an answered write. */
  boolean followsWrite() {
    return followsWrite && session.client() == null;
  }

  /**
   * True if the client could be closed now, and resend its commands, without a loss or a repeat.
   */
  boolean maySafelyResend() {
    return !hasSentCommand()
        && !followsWrite()
        && !subscribes()
        && (session.client() == null || isBusy());
  }

  private long doubtEnd() {
    return harmful || hasStoppedPrimary() ? everSent : Math.min(everSent, writesEnd);
  }

  /** True if it has all unanswered commands, and has passed on no part of a reply. */
  boolean isWhole() {
    return !isTorn() && !hasDroppedInput() && !isStreaming();
  }

  boolean isStreaming() {
    return streamedEnd == Long.MAX_VALUE;
  }

  /** True once the client's input has ended, or this process shuts down. */
  boolean isFinishing() {
    return finishing;
  }

  // ---- commands

  boolean isWindowFull() {
    if (isStreaming()) {
      return input.end() - Math.max(sent, done) >= RequestStream.WINDOW_BYTES;
    }
    return flow.isWindowFull(input.end() - done)
        && !(isBackedUp() && input.end() - sent < FlowControl.MIN_WINDOW_BYTES);
  }

  /**
   * True for a client that sends more than it reads. Its input must go on to the primary, where the
   * replies wait, or neither side could go on.
   */
  private boolean isBackedUp() {
    return link != null && flow.isBackedUp();
  }

  void append(Arguments command, RequestParser parser, Route route) {
    input.appendCommand(command, parser);
    active = true;
    if (route == Route.WRITE || route == Route.UNREPEATABLE) {
      writesEnd = input.end();
      unrepeatableEnd = route == Route.UNREPEATABLE ? writesEnd : unrepeatableEnd;
    } else if (route == Route.DIAGNOSTIC) {
      diagnosticsEnd = input.end();
    }
  }

  void append(byte[] commands, int offset, int length, int writesLength) {
    writesEnd = writesLength > 0 ? input.end() + writesLength : writesEnd;
    input.append(commands, offset, length);
    active = true;
  }

  RequestStream stream(Route route) {
    outline().limit();
    streamedEnd = Long.MAX_VALUE;
    return new RequestStream() {
      @Override
      public void write(byte[] bytes, int offset, int length) {
        if (refusal == null) {
          append(bytes, offset, length, route == Route.WRITE ? length : 0);
        }
      }

      @Override
      public void pace() {
        if (refusal == null && isWindowFull()) {
          hold(Hold.WINDOW, null);
        }
      }

      @Override
      public void end() {
        if (refusal != null) {
          refusal.refuseNext(Refusal.Kind.OTHER);
          return;
        }
        outline().add(Refusal.Kind.OTHER, input.end());
        streamedEnd = input.end();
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

  /** True if there are unanswered commands, and all are {@link Route#DIAGNOSTIC}. */
  boolean awaitsDiagnostics() {
    return diagnosticsEnd > done && diagnosticsEnd == input.end();
  }

  boolean hasStrandedDiagnostics() {
    return link == null
        && awaitsDiagnostics()
        && state.isPlain()
        && !isTorn()
        && !hasDroppedInput()
        && !session.isClosing();
  }

  /** Returns the unanswered commands to the session, which routes them again. */
  void takeBack() {
    if (!readAgain(session, input, done)) {
      relay.close(this, "its commands cannot be read again");
      return;
    }
    relay.remove(this);
    forgetUnanswered();
    hold = Hold.NONE;
  }

  /** During a shutdown: true if it has held {@code command} back; see {@link ConsumerDrain}. */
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
    if (link == null && !hasSentCommand() && mayTakePopBack()) {
      takeBack();
    } else if (!finishing) {
      finish();
      recalling = true;
    }
    return isBusy();
  }

  private boolean mayAwaitPop() {
    return isBusy() && (!isWhole() || firstUnansweredPop() >= 0);
  }

  private void endRecall() {
    recalling = false;
    finishing = false;
    if (link != null) {
      link.begin().number(number).number(1);
      link.send(Frame.ACTIVE);
    }
  }

  private boolean mayTakePopBack() {
    return (recalling || relay.sessions.pause().isStopping())
        && state.isPlain()
        && isWhole()
        && !isInReply()
        && !session.isClosing()
        && !session.input().hasEnded()
        && firstUnansweredPop() == 0;
  }

  /** Its index among the unanswered commands, or -1. Requires {@link #isWhole}. */
  private int firstUnansweredPop() {
    List<Boolean> pops = new ArrayList<>();
    forEachUnanswered(command -> pops.add(ConsumerDrain.isPop(command)));
    return pops.indexOf(true);
  }

  /** Puts {@code input} from {@code position} on before all that the session has yet to run. */
  public static boolean readAgain(Session session, ByteQueue input, long position) {
    if (session.input().postponed() != null) {
      input.appendCommand(session.input().postponed(), null);
    }
    int length = (int) (input.end() - position);
    return session.input().readAgain(input.array(), input.indexOf(position), length);
  }

  /** Requires {@link #isWhole}. */
  void forEachUnanswered(Consumer<Arguments> visitor) {
    Outline.parse(input, done, (command, end) -> visitor.accept(command));
  }

  Worker worker() {
    return isWhole() ? Worker.of(state, input) : Worker.NONE;
  }

  /** The client will not get the replies that are missing now. */
  void abandon() {
    if (departure == null && hasSentWrite()) {
      departure = new Departure(number, done, state.libraryName());
    }
  }

  private Outline outline() {
    outline = outline == null ? new Outline() : outline;
    if (!isStreaming()) {
      outline.extend(input, done);
    }
    return outline;
  }

  /** Lists the unanswered commands; false if they cannot be given errors. */
  boolean list(Refusal to) {
    to.startFrom(state.has(ConnectionState.IN_TRANSACTION), state.replyMode());
    to.describe(input.end() - done, servedEpoch > 0);
    return !isTorn() && outline().list(to, done, doubtEnd());
  }

  /** As in Redis, a client that is killed while it blocks is only closed. */
  @Override
  public boolean isInDoubt() {
    return (hasUnansweredWrite() || hasUnknownOutcome())
        && (waitingSinceMs == NOT_WAITING || link == null);
  }

  @Override
  public boolean listUnanswered(Refusal to) {
    boolean listed = list(to);
    discard();
    return listed;
  }

  /**
   * Goes on behind the refused commands. The channel keeps its number, under which the group knows
   * its login, and skips any output that was recorded for them.
   */
  void skipUnanswered() {
    if (link != null) {
      useWindow(0);
    }
    received += hasSentCommand() ? SKIPPED_OUTPUT_BYTES : 0;
    incomplete.restartAt(received);
    forgetUnanswered();
    wake();
  }

  /** This node has given the client the recorded replies, and no later command has run. */
  public void answeredUpTo(long position) {
    done = position;
    everSent = position;
  }

  private void forgetUnanswered() {
    done = input.end();
    keepFrom = done;
    input.restartAt(done);
    attempts.clear();
    waitingSinceMs = NOT_WAITING;
    resolvedCommand = null;
    outline = null;
    harmful = false;
    followsWrite = false;
  }

  /** Its shard is gone. Returns its commands to the router, unless a primary may have any. */
  public void withdraw() {
    if (everSent == 0) {
      NotRun.MOVED.declareFor(session);
      relay.close(this, "its shard has left");
    }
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

  // ---- to the primary

  /** Why a primary of {@code epoch} must not be sent this channel's input; null if it may. */
  public String objectionToResuming(long epoch, boolean repliesAreKnown) {
    harmful = attempts.objectionTo(epoch) != null;
    if (suspicion != null && suspicion.forbids(done, epoch)) {
      return Suspicion.OBJECTION;
    }
    if (needsFeed() && !messagesApart) {
      return "primaries of two releases may have recorded its replies";
    }
    if (isTorn()) {
      return "its primary was lost in the middle of a large reply";
    }
    if (state.has(ConnectionState.INCOMPLETE)) {
      return "its connection has state that cannot be moved";
    }
    if (hasDroppedInput()) {
      return "its primary was lost in the middle of a large pipeline";
    }
    if (isAbandoned()) {
      return ABANDONED;
    }
    if (everSent > done && (unrepeatableEnd > done || (!repliesAreKnown && hasSentWrite()))) {
      return "the outcome of its command is unknown";
    }
    return attempts.objectionTo(epoch);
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
        done,
        received,
        waited(),
        messagesFrom,
        messagesApart);
  }

  private Wait waited() {
    if (waitingSinceMs != NOT_WAITING) {
      return new Wait(Math.max(1, relay.nowMs() - waitingSinceMs), resolvedCommand);
    }
    // A worker that is still connected still wants its job, and could not take the error.
    long ageMs = relay.nowMs() - session.lastInteractionMs();
    boolean isLate = isBusy() && ageMs >= LATE_MS && worker() == Worker.NONE;
    return isLate ? new Wait(0, null, ageMs) : Wait.NONE;
  }

  void open(Uplink on) {
    link = on;
    hasFeed = on.hasFeed();
    resuming = subscribes() || everSent > done;
    messagesApart = everSent > done ? messagesApart : hasFeed;
    replayFrom = Long.MAX_VALUE;
    // Empty entries that have committed with a witness may be lost, and their offsets reused.
    EpochEnd end = on.welcome().epochEnds().get(servedEpoch);
    messagesFrom = end == null ? messagesFrom : Math.min(messagesFrom, end.offset() + 1);
    servedEpoch = relay.epoch();
    grace = null;
    sent = input.start();
    taken = sent;
    windowBytes = 0;
    reservedEnd = 0;
    outputLimit = received;
    opening().encode(link.begin().number(number));
    link.send(Frame.OPEN);
    if (finishing) {
      sendFinish();
    }
  }

  private void sendFinish() {
    ByteQueue fields = link.begin().number(number);
    if (startDeadlineMs != NO_DEADLINE) {
      fields.number(link.ageAt(startDeadlineMs));
    }
    link.send(Frame.FINISH);
  }

  void linkLost() {
    if (link != null && hasFeed && !resuming) {
      messagesFrom = link.feed.offset;
    }
    link = null;
    inBacklog = false;
    incomplete.restartAt(incomplete.start());
  }

  /** Sends what the primary and the link have room for. */
  void send() {
    if (link == null) {
      return;
    }
    boolean granted = grantOutput();
    long limit =
        Math.min(input.end(), Math.max(reservedEnd, taken + link.window.bytesFor(windowBytes)));
    while (sent < limit && link.hasRoom()) {
      sendInput((int) Math.min(limit - sent, Frame.CHUNK_BYTES));
      granted = false;
    }
    if (granted) {
      sendInput(0);
    }
    useWindow(Math.max(0, sent - taken));
    if (input.start() < streamedEnd) {
      input.dropTo(Math.min(sent, streamedEnd));
    } else if (sent - input.start() > FlowControl.MIN_WINDOW_BYTES
        && !flow.mayKeep(input.size())
        && isBackedUp()) {
      outline().limit();
      input.dropTo(sent);
    } else if (sent >= done && !flow.mayKeepTransaction(done - input.start())) {
      input.dropTo(done);
    }
    if (sent < limit) {
      relay.addToBacklog(this);
    } else if (sent == input.end() && session.isClosing()) {
      relay.remove(this);
    } else if (hold == Hold.WINDOW) {
      wake();
    }
  }

  void useWindow(long bytes) {
    link.window.use(bytes - windowBytes);
    windowBytes = bytes;
  }

  private void sendInput(int length) {
    Invariant.check(input.start() <= sent && sent + length <= input.end(), "unkept input is sent");
    Invariant.check(keepFrom <= done && done <= input.end(), "unread input has been answered");
    Invariant.check(acknowledged <= received, "received output has been taken back");
    if (length > 0 && sent + length > done) {
      attempts.add(relay.epoch());
    }
    link.begin().number(number).number(done).number(received).number(outputLimit).number(sent);
    link.send(Frame.INPUT, input.array(), input.indexOf(sent), length);
    acknowledged = received;
    sent += length;
    everSent = Math.max(everSent, sent);
  }

  /**
   * A slow reader's output stays on the primary, under its limits. That of a client that sends its
   * whole pipeline before it reads is buffered here at first, where it survives a failover.
   *
   * @return true if the primary should learn of it even without input
   */
  private boolean grantOutput() {
    int window = Math.max(relay.outputWindow(), longReplyWindow);
    // A closed client's replies are dropped here, so that the primary takes the rest of its input.
    boolean urgent =
        outputLimit - incomplete.end() < window / 2
            && (session.isClosing() || flow.wantsOutput(hold == Hold.WINDOW));
    if (urgent) {
      outputLimit = incomplete.end() + window;
    }
    return urgent || received - acknowledged >= Frame.ACKNOWLEDGED_BYTES;
  }

  @Override
  public void drained() {
    if (outputLimit - incomplete.end() < Frame.CHUNK_BYTES) {
      send();
    }
  }

  @Override
  public void finish() {
    recalling = false;
    if (!finishing) {
      finishing = true;
      if (link != null) {
        sendFinish();
      }
    }
  }

  /** Its commands still run if they reach a primary promptly, as they would on one server. */
  @Override
  public void inputEnded() {
    if (session.hasGivenUp()) {
      abandon();
    }
    if (startDeadlineMs == NO_DEADLINE) {
      startDeadlineMs =
          waitingSinceMs == NOT_WAITING ? relay.startDeadlineMs(session) : waitingSinceMs - 1;
      recalling = false;
      finishing = true;
      if (link != null) {
        sendFinish();
      }
    }
  }

  @Override
  public void discard() {
    relay.remove(this);
    input.restartAt(input.end());
    incomplete.restartAt(incomplete.end());
  }

  @Override
  public void left() {
    inputEnded();
    if (number != 0 && (link != null || everSent < input.end())) {
      send();
    } else {
      relay.remove(this);
    }
  }

  /** Frees the buffers of an idle client, and closes one that neither reads nor can go on. */
  void tick() {
    if (link != null && acknowledged < received) {
      sendInput(0);
    }
    if (link != null && (ranLocally || needsKeepAlive())) {
      ranLocally = false;
      link.begin().number(number);
      link.send(Frame.ACTIVE);
    }
    if (!active) {
      input.release();
      incomplete.release();
      relay.sessions.noteMemory(session);
    }
    active = false;
    if (hold == Hold.WINDOW) {
      flow.evictIfStalled();
      send();
      wake();
    }
  }

  /** An older primary applies {@code timeout} itself, without seeing what the client does. */
  private boolean needsKeepAlive() {
    return link.welcome().revision() < Frame.TIMEOUT_REVISION
        && (session.client() != null || !session.connection().written().isEmpty());
  }

  // ---- from the primary

  void received(Frame frame, Fields in) throws Malformed {
    switch (frame) {
      case OUTPUT -> output(in);
      case CHECKPOINT -> checkpoint(false, 0, in);
      case SUBSCRIBER_CHECKPOINT -> checkpoint(true, in.number(), in);
      case RUNNING -> {
        suspicion = suspicion == null ? new Suspicion() : suspicion;
        suspicion.report(in.number(), relay.epoch(), in.flag());
      }
      case CREDIT -> {
        taken = Math.max(taken, in.number());
        reservedEnd = taken + Math.min(in.numberOr(0), Frame.INPUT_WINDOW_BYTES);
      }
      case WAITING -> {
        suspicion = null;
        attempts.clear();
        waitingSinceMs = waitingSinceMs == NOT_WAITING ? relay.nowMs() : waitingSinceMs;
        ByteString resolved = Wait.decodeResolved(in);
        resolvedCommand = resolved == null ? resolvedCommand : resolved;
      }
      case SETTLED ->
          everSent = in.number() <= done && relay.failures.onlyBlocks(this) ? done : everSent;
      case CLOSED -> closed(in.text(), in.numberOr(finishing ? done : everSent));
      default -> throw new Malformed("unexpected " + frame);
    }
    send();
  }

  /** No input after {@code ranEnd} has run. Release 0.7.0 does not say where that is. */
  private void closed(String reason, long ranEnd) {
    if (reason.equals(Relay.REPLY_LOST)) {
      relay.reopen(this, reason);
      return;
    }
    if (reason.equals(Relay.MUST_NOT_BLOCK) && ranEnd <= done && mayTakePopBack()) {
      everSent = done;
      recalling = false;
      finishing = false;
      takeBack();
      return;
    }
    boolean moved = reason.equals(NotRun.MOVED.text) && incomplete.end() == received;
    if (moved) {
      NotRun.MOVED.declareFor(session);
    }
    everSent = Math.min(everSent, moved ? done : ranEnd);
    relay.close(this, reason);
  }

  private void output(Fields in) throws Malformed {
    int length = in.remaining();
    long total = (long) incomplete.size() + length;
    if (total <= MAX_INCOMPLETE_BYTES && !isTorn()) {
      relay.budget().growFor(3 * total);
    }
    boolean fits =
        total <= MemoryBudget.SMALL_BYTES
            || (total <= MAX_INCOMPLETE_BYTES && relay.budget().mayKeepCopy(total));
    if (fits && !isTorn()) {
      incomplete.append(in.array(), in.skip(length), length);
      relay.sessions.noteMemory(session);
    } else {
      passOn(in);
    }
  }

  private void passOn(Fields in) throws Malformed {
    int length = in.remaining();
    long end = incomplete.end() + length;
    if (end > incomplete.start() && !session.isClosing()) {
      OutputBuffer output = session.pushWriter().output();
      output.write(incomplete.array(), incomplete.indexOf(incomplete.start()), incomplete.size());
      output.write(in.array(), in.skip(length), length);
      incomplete.restartAt(end);
      session.pushed();
    }
    incomplete.restartAt(end);
  }

  private void checkpoint(boolean ofSubscriber, long nowMessagesFrom, Fields in) throws Malformed {
    long nowDone = in.number();
    long nowKeepFrom = nowDone - in.number();
    if (nowDone < done || nowDone > input.end() || nowKeepFrom < keepFrom) {
      throw new Malformed("a checkpoint lies outside the input");
    }
    byte[] encoded = in.bytesOrNull();
    if (encoded != null) {
      state = ConnectionState.decode(encoded, state); // A malformed one leaves all as it was.
      relay.mirror(this);
    }
    keepFrom = nowKeepFrom;
    messagesFrom = nowMessagesFrom;
    messagesApart = hasFeed;
    resuming = false;
    if (ofSubscriber && !hasFeed) {
      relay.delivered(nowMessagesFrom);
    } else if (ofSubscriber && link != null) {
      link.feed.update(this, nowMessagesFrom);
    }
    presumed = false;
    password = null;
    boolean answersWrite = nowDone > done && hasUnansweredWrite();
    if (nowDone > done) {
      done = nowDone;
      if (outline != null && outline.dropTo(done)) {
        outline = null;
      }
      attempts.clear();
      if (everSent > done) {
        attempts.add(relay.epoch());
      }
      waitingSinceMs = NOT_WAITING;
      resolvedCommand = null;
    }
    if (recalling && !mayAwaitPop()) {
      endRecall();
    }
    input.dropTo(keepFrom);
    sent = Math.max(sent, keepFrom);
    taken = Math.max(taken, keepFrom);
    if (relay.budget().isUnderPressure()) {
      input.release();
      incomplete.release();
    }
    received = incomplete.end() + in.remaining();
    passOn(in);
    followsWrite = (followsWrite || answersWrite) && (isBusy() || session.input().hasMore());
    if (answersWrite) {
      session.output().noteWrite();
    }
    wake();
    session.input().closeIfFinished();
  }
}
