package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.config.OutputLimits;
import io.vigil.core.relay.Attempts;
import io.vigil.core.relay.Channel;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.ConsumerDrain;
import io.vigil.core.relay.Drain;
import io.vigil.core.relay.FlowControl;
import io.vigil.core.relay.NearCache;
import io.vigil.core.relay.Relay;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Refusal;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Routing.Kind;
import java.util.List;

/**
 * One client of a router: moves its requests and replies along, as far as flow control allows.
 *
 * <pre>
 *   session -> Intake -> RequestQueue -> Dispatch -> Lanes -> ReplyOrder -> session
 * </pre>
 */
final class RoutedClient implements Bypass.Client, NearCache.Client {

  private static final int OWN_BYTES = 500;
  private static final int REQUEST_BYTES = 130;
  private static final String QUIT = "quit";

  final Router router;
  final Session session;
  final RequestQueue queue;
  final ReplyOrder replies;
  final Lanes lanes;
  final Subscriber subscriber;
  final Dispatch dispatch;
  final Intake intake;
  final Batching batching;
  final FlowControl flow;

  boolean isReady;
  boolean isDue;

  /** Its node's shard has been drained, and finishes the commands that it has read. */
  boolean isDraining;

  boolean retries;

  /** Earlier commands of this burst may have run in its own session. */
  boolean hasLeftBypass;

  /** The request that is arriving, if it is too large to keep; otherwise null. */
  StreamedRequest streamed;

  private String endReason;
  private NearCache.Permit permit;

  /** It can neither write on nor be expected to read, so its replies must go somewhere. */
  private boolean overflows;

  RoutedClient(Router router, Session session) {
    this.router = router;
    this.session = session;
    flow = new FlowControl(router.home.relay(), session, ReplyOrder.WINDOW_BYTES);
    queue = new RequestQueue(session);
    replies =
        new ReplyOrder(session, router.sessions, queue, this::passed, this::closeAfterReplies);
    lanes = new Lanes(this);
    subscriber = new Subscriber(this);
    dispatch = new Dispatch(this);
    intake = new Intake(this);
    batching = new Batching(this);
  }

  boolean hasRoom() {
    if (streamed != null) {
      return endReason == null && !streamed.isFull();
    }
    if (queue.head == null || endReason != null) {
      return endReason == null;
    }
    long bytes = queue.input.end() - queue.head.start + (long) REQUEST_BYTES * queue.requests;
    return (!dispatch.isStuck() && !flow.isWindowFull(bytes))
        || (replies.spool == null
            && flow.isBackedUp()
            && flow.mayKeep(bytes)
            && !budget().isUnderPressure());
  }

  @Override
  public NearCache.Permit permit() {
    permit = permit == null ? new NearCache.Permit() : permit;
    return permit;
  }

  boolean watches(Lane lane) {
    return intake.watch != null && intake.watch.isOn(lane);
  }

  /** Sends what can be sent. Call outside every burst, and not while output is being released. */
  void step() {
    batching.endBurst();
    if (session.attachment() != this || session.isClosing()) {
      return;
    }
    dispatch.run();
    for (int i = 0; i < lanes.all.size(); i++) {
      lanes.all.get(i).feed();
    }
    if (replies.spool != null) {
      replies.spool.feed();
    }
    if (endReason != null) {
      finish(); // A blocked command must not keep a client open that is missing its pushes.
    } else if (session.input().hasEnded()) {
      endInput();
    }
    collect();
  }

  /** Its lanes learn of it once they have all that they will get. */
  private void endInput() {
    boolean isRead = !intake.isSuspended() && !session.input().isReadingPaused();
    if ((isRead && !dispatch.isStuck()) || (intake.isSuspended() && dispatch.mayBeBlocked())) {
      List.copyOf(lanes.all).stream().filter(lane -> lane.inFlight > 0).forEach(Lane::endInput);
    } else if (dispatch.mayBeBlocked() && dispatch.isStuck()) {
      List.copyOf(lanes.all).stream().filter(Lane::isBlocked).forEach(Lane::endInput);
    }
  }

  void wake() {
    router.collectLater(this);
  }

  void wakeSoon() {
    router.stepSoon(this);
  }

  // ---- replies

  /** Passes on what the lanes have released. It runs no command. */
  void collect() {
    if (session.attachment() != this || session.isClosing()) {
      return;
    }
    int inFlight = dispatch.inFlight;
    reviewFlow();
    boolean progress = true;
    while (progress && !session.isClosing()) {
      progress = replies.deliver();
      for (int i = 0; i < lanes.all.size(); i++) {
        Lane lane = lanes.all.get(i);
        progress |= read(lane);
        if (lane.hasEnded() && lanes.all.contains(lane)) {
          lanes.ended(lane);
          progress = true;
        }
      }
    }
    if (replies.wrote) {
      replies.wrote = false;
      session.pushed();
    }
    if (session.isClosing()) {
      return;
    }
    if (endReason == null) {
      lanes.checkCounts();
    } else if (replies.spool == null
        && (queue.head == null || queue.head.lost || dispatch.inFlight == 0)) {
      end();
      return;
    }
    boolean hasWork = dispatch.isStuck() && dispatch.inFlight != inFlight;
    for (int i = 0; i < lanes.all.size(); i++) {
      hasWork |= lanes.all.get(i).canFeed();
    }
    if (hasWork || (replies.spool != null && replies.spool.canFeed())) {
      wakeSoon();
    }
    intake.review();
    session.input().closeIfFinished();
  }

  private void end() {
    if (session.input().hasMore() && (replies.hasAnsweredWrite || isInDoubt()) && mayRefuseMore()) {
      refuseAndClose();
      return;
    }
    if (isInDoubt()) {
      session.close(endReason);
      return;
    }
    lanes.closeIf(lane -> true);
    if (!session.isClosingAfterReply() && !session.connection().written().isEmpty()) {
      router.sessions.inDoubt().linger(session);
    }
    router.home.relay().close(session, endReason);
  }

  /** True if its further commands can be given one error each. */
  private boolean mayRefuseMore() {
    return !endReason.equals(QUIT)
        && intake.transaction == null
        && streamed == null
        && !session.isSubscribed()
        && !session.isClosingAfterReply()
        && !lanes.state.has(ConnectionState.SILENT)
        && !isFinishing();
  }

  /** True once its input has ended, or this process shuts down. Its close is then no surprise. */
  private boolean isFinishing() {
    return session.input().hasEnded() || session.input().isDiverted();
  }

  private void refuseAndClose() {
    Refusal refusal = new Refusal(session, endReason);
    refusal.describe(0, true);
    boolean listed = listUnanswered(refusal);
    left();
    session.attach(null);
    if (listed) {
      refusal.closeAfterRest();
    } else {
      router.sessions.inDoubt().reportUnanswered(session, endReason);
      session.close(endReason);
    }
  }

  private void reviewFlow() {
    if (replies.spool != null && !replies.spool.read()) {
      router.home.relay().close(session, "the primary that held its unread replies has lost them");
      session.close("its replies are lost");
    } else if (replies.spool != null && replies.spool.isEmpty()) {
      replies.spool.close();
      replies.spool = null;
    }
    overflows =
        intake.isSuspended()
            && endReason == null
            && !session.isClosing()
            && (replies.spool != null || flow.isBackedUp())
            && (!hasRoom() || flow.hasBacklog());
    if (overflows && replies.spool == null && !session.isSubscribed()) {
      replies.spool = Spool.open(this);
    }
  }

  private boolean read(Lane lane) {
    OutputBuffer output = lane.output();
    boolean progress = false;
    while (!lane.aborted && output.sendableBytes() > 0 && mayRead(lane)) {
      if (passesMessages(lane)) {
        progress = true;
        continue;
      }
      byte[] bytes = output.headArray();
      int from = output.headOffset();
      int end = from + (int) Math.min(output.headLength(), output.sendableBytes());
      Request plain = lane.awaited.peek() instanceof Request request ? request : null;
      if (lane.scanner.isBetweenValues()) {
        lane.gathers = lane.listens || bytes[from] == '>' || isInspected(plain, bytes[from]);
      }
      int length = scan(lane, lane.gathers ? null : plain, bytes, from, end) - from;
      if (lane.gathers) {
        replies.append(lane.gathered, bytes, from, length);
      } else {
        replies.write(plain, bytes, from, length);
      }
      output.consume(length);
      progress = true;
      if (lane.scanner.isBetweenValues() && !session.isClosing()) {
        valueEnded(lane);
      }
    }
    if (progress && output.isEmpty() && !lane.session.isClosing()) {
      lane.session.drained();
    }
    return progress;
  }

  /** Passes on messages that need not wait for a reply, without copying those that are shared. */
  private boolean passesMessages(Lane lane) {
    if (!lane.listens
        || replies.spool != null
        || !lane.scanner.isBetweenValues()
        || replies.precedingRequest(lane) != null) {
      return false;
    }
    OutputBuffer output = lane.output();
    boolean onlyMessages =
        lane.awaited.isEmpty()
            && !(lane.session.attachment() instanceof Channel channel && channel.isTorn());
    if (!onlyMessages && !output.isHeadShared()) {
      return false;
    }
    replies.wrote = true;
    output.moveSharingTo(
        session.pushWriter().output(), onlyMessages ? output.sendableBytes() : output.headLength());
    return true;
  }

  /** Finds the end of one value, or of as many of a batch's replies as follow each other. */
  private static int scan(Lane lane, Request request, byte[] bytes, int from, int end) {
    int at = lane.scanner.scan(bytes, from, end);
    while (request != null
        && request.replies + 1 < request.commands
        && at < end
        && bytes[at] != '>') {
      request.replies++;
      at = lane.scanner.scan(bytes, at, end);
    }
    return at;
  }

  private static boolean isInspected(Request request, byte type) {
    return request == null
        || request.replacement != null
        || (type == '-' && (request.transaction != null || request.watch != null || request.muted));
  }

  /** What is not read stays with the shard, under its limits. */
  private boolean mayRead(Lane lane) {
    if (!takesOutput()) {
      return false;
    }
    Request next =
        replies.keptBytes < ReplyOrder.WINDOW_BYTES || lane.awaited.isEmpty()
            ? null
            : awaitedBy(lane);
    return next == null || next == queue.head || dispatch.isRewinding() || endReason != null;
  }

  private static Request awaitedBy(Lane lane) {
    return lane.awaited.element().request();
  }

  private boolean takesOutput() {
    if (replies.spool != null) {
      return overflows && replies.spool.hasRoom();
    }
    return flow.wantsOutput(intake.isSuspended() || dispatch.isStuck())
        || (overflows && !budget().isUnderPressure())
        || session.isSubscribed(); // Its own output limit applies.
  }

  private void valueEnded(Lane lane) {
    byte[] value = null;
    if (lane.gathers) {
      value = lane.gathered.copy();
      lane.gathered.restartAt(0);
      if (lane.awaited.isEmpty() || (lane.listens ? Replies.isMessage(value) : value[0] == '>')) {
        replies.push(lane, value);
        return;
      }
    }
    Exchange exchange = lane.awaited.element();
    Request request = exchange.request();
    if (request != null) {
      // One that was sent again can be answered after later ones, which a push must still follow.
      if (lane.answered == null || request.start > lane.answered.start) {
        lane.answered = request;
      }
      lane.hasServed = true;
      if (request.replies + 1 < request.commands) {
        request.replies++;
        return;
      }
    }
    if (!(exchange instanceof Exchange.Part part)) {
      lane.awaited.remove();
      lane.settle();
      replies.answered(request, value);
      if (lane.listens) {
        subscriber.tidy();
      }
      return;
    }
    if (part.endsWith(value, lane)) {
      lane.awaited.remove();
      if (request != null) {
        lane.settle();
      }
    }
    part.answered(value);
  }

  private void passed(Request request) {
    Invariant.check(
        queue.head != null || (queue.requests == 0 && replies.keptBytes == 0),
        "something is kept for no request");
    Transaction open = queue.head == null ? intake.transaction : queue.head.transaction;
    long answeredEnd = queue.head == null ? queue.input.end() : queue.head.start;
    queue.input.dropTo(open == null ? answeredEnd : open.keepFrom(answeredEnd));
    if (queue.head == null && budget().isUnderPressure()) {
      queue.input.release();
      lanes.all.forEach(Lane::release);
    }
    if (request.kind == Kind.QUIT) {
      closeAfterReplies(QUIT);
    }
  }

  /** Closes it after the replies that can still be given in order. */
  void closeAfterReplies(String reason) {
    endReason = endReason == null ? reason : endReason;
    if (session.attachment() instanceof Bypass) {
      router.home.relay().close(session, endReason);
    }
    wakeSoon();
  }

  boolean isEnding() {
    return endReason != null;
  }

  // ---- without lanes

  /** False unless nothing is under way, and its own session can hold all of its state. */
  boolean beginBypass() {
    if (isBusy()
        || isEnding()
        || streamed != null
        || subscriber.isActive()
        || session.isReadOnly()
        || session.input().hasEnded()
        || !router.home.routes(session)
        || !lanes.areDispensable()) {
      return false;
    }
    lanes.closeIf(lane -> true);
    lanes.noteServedBy(router.homeBackend);
    router.home.relay().mirror(session, lanes.state);
    router.home.bypass(session, this);
    return true;
  }

  boolean endBypass(Bypass bypass, Arguments next) {
    hasLeftBypass = bypass.end(next);
    return hasLeftBypass;
  }

  @Override
  public void routeAgain(Attempts attempts) {
    Relay relay = router.home.relay();
    if (session.input().hasEnded() && router.nowMs() > relay.startDeadlineMs(session)) {
      relay.close(session, "it may have repeated its commands elsewhere");
    } else if (!session.isClosing()
        && lanes.to(router.homeBackend).session.attachment() instanceof Channel channel) {
      channel.attempts().continueFrom(attempts);
    }
  }

  // ---- the router's calls

  /** As in a group, a client that may have seen the lost writes is closed, even between lanes. */
  void shardLostWrites(Backend backend) {
    if (lanes.wasServedBy(backend)) {
      closeAfterReplies(Relay.DATA_LOST);
      for (Lane lane : lanes.all) {
        if (lane.backend == backend && lane.session.attachment() instanceof Channel channel) {
          backend.relay.close(channel, Relay.DATA_LOST);
        }
      }
      wakeSoon();
    }
  }

  /** Call when the directory has changed, and now and then. */
  void review() {
    for (Lane lane : List.copyOf(lanes.all)) {
      if (lane.backend.hasLeft && lane.inFlight == 0 && lane.output().isEmpty()) {
        lanes.close(lane, "its shard has left");
      } else if (lane.backend.hasLeft && lane.session.attachment() instanceof Channel channel) {
        channel.withdraw();
      }
    }
    subscriber.skipAbsentShards();
    if (queue.head != null && queue.head.fanout instanceof StateChange change) {
      change.skipAbsentShards();
    } else if (endReason == null && intake.isSettled()) {
      lanes.complete();
    }
    if (isBusy() || lanes.all.stream().anyMatch(Lane::canFeed)) {
      wakeSoon();
    }
  }

  /** Frees the buffers of an idle client, and closes one that neither reads nor can go on. */
  void tick() {
    queue.input.trim();
    if (queue.head == null) {
      queue.input.release();
      lanes.all.forEach(Lane::release);
    }
    if (intake.isSuspended()) {
      flow.evictIfStalled();
    }
  }

  boolean awaitsShutdown() {
    return lanes.all.stream()
        .anyMatch(lane -> lane.session.blockedReason() == BlockedReason.SHUTDOWN);
  }

  private MemoryBudget budget() {
    return router.sessions.budget();
  }

  // ---- the session's calls

  @Override
  public long heapBytes() {
    int queued = intake.transaction == null ? 0 : intake.transaction.keptRequests();
    long queueBytes = queue.input.heapBytes() + (long) REQUEST_BYTES * (queue.requests + queued);
    return OWN_BYTES
        + queueBytes
        + replies.keptBytes
        + lanes.heapBytes()
        + (streamed == null ? 0 : streamed.heapBytes())
        + (replies.spool == null ? 0 : replies.spool.heapBytes());
  }

  @Override
  public long transitBytes() {
    return queue.head == null || streamed != null || dispatch.mayBeBlocked() || !flow.keepsUp()
        ? 0
        : queue.input.end() - queue.head.start;
  }

  @Override
  public boolean isExemptFromTimeout() {
    return subscriber.isActive()
        || (isBusy() && (dispatch.mayBeBlocked() || flow.awaitsPrimary(intake.isSuspended())));
  }

  @Override
  public OutputLimits.Limit outputLimit() {
    Lane lane = session.isSubscribed() ? lanes.find(subscriber.lead(), true) : null;
    return lane != null && lane.session.attachment() instanceof Channel channel
        ? channel.outputLimit()
        : null;
  }

  @Override
  public boolean isForwarded() {
    return queue.head != null || !lanes.all.isEmpty();
  }

  @Override
  public boolean isBusy() {
    return queue.head != null || replies.spool != null;
  }

  @Override
  public boolean isInDoubt() {
    for (Request request = queue.head; request != null; request = request.next) {
      if (request.mayHaveWritten()) {
        return true;
      }
    }
    return replies.spool != null
        || (isEnding() && session.input().followsWrite() && !isFinishing());
  }

  @Override
  public boolean listUnanswered(Refusal refusal) {
    lanes.all.forEach(Lane::noteTornReply);
    return replies.listRest(intake.transaction, refusal);
  }

  @Override
  public boolean hasBacklog() {
    if (!flow.hasBacklog()) {
      return false;
    }
    wakeSoon(); // It may be blocked in a write from now on.
    return true;
  }

  @Override
  public void inputEnded() {
    wakeSoon();
  }

  @Override
  public boolean recallPop() {
    boolean pending = false;
    for (Lane lane : List.copyOf(lanes.all)) {
      pending |= ConsumerDrain.recall(lane.session);
    }
    return pending;
  }

  @Override
  public void finish() {
    List.copyOf(lanes.all).forEach(lane -> Drain.hurry(lane.session));
  }

  @Override
  public void drained() {
    if (replies.spool != null) {
      wakeSoon();
    }
    for (int i = 0; i < lanes.all.size(); i++) {
      if (lanes.all.get(i).output().sendableBytes() > 0) {
        wakeSoon();
      }
    }
  }

  @Override
  public void left() {
    if (replies.spool != null) {
      replies.spool.close();
      replies.spool = null;
    }
    subscriber.clear();
    lanes.closeIf(lane -> true);
  }
}
