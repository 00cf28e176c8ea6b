package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.base.PlantedBug;
import io.vigil.core.config.OutputLimits;
import io.vigil.core.relay.Channel;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Drain;
import io.vigil.core.relay.FlowControl;
import io.vigil.core.relay.NotRun;
import io.vigil.core.relay.Relay;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.RequestParser;
import io.vigil.core.session.Attachment;
import io.vigil.core.session.BlockedReason;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Command;
import io.vigil.core.spec.Routing.Kind;
import java.util.List;

/**
 * One client of a router: its unanswered requests, whose replies it passes on in their order.
 *
 * <pre>
 *   session -> Intake -> queue -> Dispatch -> lanes -> collect -> session
 * </pre>
 */
final class RoutedClient implements Attachment {
  static final String UNSERVED = "no shard has run a command that its next ones rely on";

  private static final int OWN_BYTES = 500;
  private static final int REQUEST_BYTES = 130;

  /** Larger than a channel's, since it is shared by all lanes. */
  private static final int WINDOW_BYTES = 1 << 20;

  final Router router;
  final Session session;
  final Lanes lanes;
  final Subscriber subscriber;
  final Dispatch dispatch;
  final Intake intake;
  final Batching batching;
  final FlowControl flow;

  /** The commands of the queue, and of the transactions that it belongs to. */
  private final ByteQueue input = new ByteQueue();

  /** The oldest request whose reply has not been passed on, or null. */
  Request head;

  /** Of replies and pushes that wait for their turn. */
  long keptBytes;

  boolean isReady;
  boolean isDue;

  /** Its node's shard has been drained, and finishes the commands that it has read. */
  boolean isDraining;

  boolean retries;
  Request tail;

  /** The request that is arriving, if it is too large to keep; otherwise null. */
  StreamedRequest streamed;

  /** Each command of a batch counts, since it may be split. */
  private int requests;

  /** Part of the reply of {@link #head} has been passed on. */
  private boolean streaming;

  private boolean wrote;
  private String endReason;

  /** It can neither write on nor be expected to read, so its replies must go somewhere. */
  private boolean overflows;

  /** Takes all output while it has any; otherwise null. */
  private Spool spool;

  RoutedClient(Router router, Session session) {
    this.router = router;
    this.session = session;
    flow = new FlowControl(router.home.relay(), session, WINDOW_BYTES);
    lanes = new Lanes(this);
    subscriber = new Subscriber(this);
    dispatch = new Dispatch(this);
    intake = new Intake(this);
    batching = new Batching(this);
  }

  // ---- requests

  boolean hasRoom() {
    if (streamed != null) {
      return endReason == null && !streamed.isFull();
    }
    if (head == null || endReason != null) {
      return endReason == null;
    }
    long bytes = input.end() - head.start + (long) REQUEST_BYTES * requests;
    return (!dispatch.isStuck() && !flow.isWindowFull(bytes))
        || (spool == null
            && flow.isBackedUp()
            && flow.mayKeep(bytes)
            && !budget().isUnderPressure());
  }

  Request add(Command command, Kind kind, Arguments words) {
    long start = input.end();
    input.appendCommand(words, session.parser());
    Request request = new Request(command, kind, start, (int) (input.end() - start));
    if (head == null) {
      head = request;
    } else {
      tail.next = request;
    }
    tail = request;
    requests++;
    if (dispatch.unsent == null) {
      dispatch.unsent = request;
    }
    return request;
  }

  void extendTail(Arguments words) {
    input.appendCommand(words, session.parser());
    tail.length = (int) (input.end() - tail.start);
    tail.commands++;
    requests++;
  }

  /** Views that are valid until the next request is added or passed on. */
  Arguments words(Request request) {
    return parse(input.array(), input.indexOf(request.start), request.length);
  }

  static Arguments parse(byte[] command, int offset, int length) {
    Arguments words = new Arguments();
    parserOf(command, offset, length).next(words);
    return words;
  }

  RequestParser parserOf(Request request) {
    return parserOf(input.array(), input.indexOf(request.start), request.length);
  }

  private static RequestParser parserOf(byte[] commands, int offset, int length) {
    RequestParser parser = new RequestParser();
    parser.maxBulkBytes(Long.MAX_VALUE);
    parser.feed(commands, offset, length);
    return parser;
  }

  void sendCopy(Lane lane, Exchange exchange, Request request) {
    if (request.streamed == null) {
      sendCopy(lane, exchange, request.start, request.length);
    } else {
      request.streamed.sendTo(lane);
    }
  }

  void sendCopy(Lane lane, Exchange exchange, long start, int length) {
    Invariant.check(input.start() <= start, "a command is sent that is no longer kept");
    lane.send(exchange, input.array(), input.indexOf(start), length);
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
    if (spool != null) {
      spool.feed();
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
      progress = deliver();
      for (int i = 0; i < lanes.all.size(); i++) {
        Lane lane = lanes.all.get(i);
        progress |= read(lane);
        if (lane.hasEnded() && lanes.all.contains(lane)) {
          ended(lane);
          progress = true;
        }
      }
    }
    if (wrote) {
      wrote = false;
      session.pushed();
    }
    if (session.isClosing()) {
      return;
    }
    if (endReason == null) {
      lanes.checkCounts();
    } else if (spool == null && (head == null || head.lost || dispatch.inFlight == 0)) {
      lanes.closeIf(lane -> true);
      router.home.relay().close(session, endReason);
      return;
    }
    boolean hasWork = dispatch.isStuck() && dispatch.inFlight != inFlight;
    for (int i = 0; i < lanes.all.size(); i++) {
      hasWork |= lanes.all.get(i).canFeed();
    }
    if (hasWork || (spool != null && spool.canFeed())) {
      wakeSoon();
    }
    intake.review();
    session.input().closeIfFinished();
  }

  private void reviewFlow() {
    if (spool != null && !spool.read()) {
      router.home.relay().close(session, "the primary that held its unread replies has lost them");
      session.close("its replies are lost");
    } else if (spool != null && spool.isEmpty()) {
      spool.close();
      spool = null;
    }
    overflows =
        intake.isSuspended()
            && endReason == null
            && !session.isClosing()
            && (spool != null || flow.isBackedUp())
            && (!hasRoom() || flow.hasBacklog());
    if (overflows && spool == null && !session.isSubscribed()) {
      spool = Spool.open(this);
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
        append(lane.gathered, bytes, from, length);
      } else {
        write(plain, bytes, from, length);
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
        || spool != null
        || !lane.scanner.isBetweenValues()
        || precedingRequest(lane) != null) {
      return false;
    }
    OutputBuffer output = lane.output();
    boolean onlyMessages =
        lane.awaited.isEmpty()
            && !(lane.session.attachment() instanceof Channel channel && channel.isTorn());
    if (!onlyMessages && !output.isHeadShared()) {
      return false;
    }
    wrote = true;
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
    Request next = keptBytes < WINDOW_BYTES || lane.awaited.isEmpty() ? null : awaitedBy(lane);
    return next == null || next == head || dispatch.isRewinding() || endReason != null;
  }

  private static Request awaitedBy(Lane lane) {
    return lane.awaited.element().request();
  }

  private boolean takesOutput() {
    if (spool != null) {
      return overflows && spool.hasRoom();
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
        push(lane, value);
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
      answered(request, value);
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

  /** {@code reply} is null if it has been written. */
  private void answered(Request request, byte[] reply) {
    if (request.transaction != null) {
      request.transaction.answered(request, reply != null && Replies.isError(reply) ? reply : null);
    } else if (request.watch != null && (reply == null || !Replies.isError(reply))) {
      request.watch.confirm();
    }
    if (request.replacement != null) {
      answer(request, request.replacement);
    } else if (reply != null) {
      write(request, reply, 0, reply.length);
    }
    request.done = true;
    if (request == head) {
      deliver();
    }
  }

  /** Answers without a shard. */
  void answer(Request request, String reply) {
    write(request, ByteString.of(reply).array(), 0, reply.length());
    request.done = true;
  }

  void finish(Fanout fanout) {
    ByteQueue reply = new ByteQueue();
    if (hasMemoryFor(fanout.keptBytes)) {
      fanout.merge(reply);
      write(fanout.request, reply.array(), reply.indexOf(0), reply.size());
    }
    keptBytes -= fanout.keptBytes;
    fanout.request.fanout = null;
    fanout.request.done = true;
  }

  private void write(Request request, byte[] bytes, int offset, int length) {
    Invariant.check(!request.done, "a request is answered twice");
    if (!request.emitted && Replies.isShardDown(bytes, offset, length) && request.isReliedOn()) {
      closeAfterReplies(UNSERVED);
    }
    request.emitted = true;
    if (request.muted) {
      return;
    }
    if (request == head && request.output == null) {
      streaming = true;
      emit(bytes, offset, length);
    } else {
      request.output = keep(request.output, bytes, offset, length);
    }
  }

  /**
   * Whose reply the lane's pushes wait for, or null: an invalidation must not overtake the value
   * that it cancels.
   */
  private Request precedingRequest(Lane lane) {
    if (head != null && (lane.answered == null || lane.answered.start < head.start)) {
      lane.answered = streaming || head.pushes != null ? head : null;
    }
    return head == null ? null : lane.answered;
  }

  private void push(Lane lane, byte[] value) {
    if (precedingRequest(lane) == null) {
      emit(value, 0, value.length);
    } else {
      lane.answered.pushes = keep(lane.answered.pushes, value, 0, value.length);
    }
  }

  private ByteQueue keep(ByteQueue kept, byte[] bytes, int offset, int length) {
    ByteQueue queue = kept == null ? new ByteQueue() : kept;
    append(queue, bytes, offset, length);
    keptBytes += length;
    return queue;
  }

  private void append(ByteQueue queue, byte[] bytes, int offset, int length) {
    if (hasMemoryFor((long) queue.size() + length)) {
      queue.append(bytes, offset, length);
    }
  }

  /** False if the client has been closed, because so large a reply could not be copied. */
  private boolean hasMemoryFor(long bytes) {
    budget().growFor(4 * bytes);
    if (bytes > WINDOW_BYTES && 2 * bytes > budget().freeBytes() && !session.isClosing()) {
      router.sessions.evictClient(session);
    }
    return !session.isClosing();
  }

  private void emit(byte[] bytes, int offset, int length) {
    if (spool == null) {
      writeToSession(bytes, offset, length);
    } else {
      append(spool.unsent, bytes, offset, length);
    }
  }

  void writeToSession(byte[] bytes, int offset, int length) {
    wrote = true;
    session.pushWriter().output().write(bytes, offset, length);
  }

  private void emit(ByteQueue kept) {
    keptBytes -= kept.size();
    emit(kept.array(), kept.indexOf(0), kept.size());
  }

  private boolean deliver() {
    Request first = head;
    while (head != null && !session.isClosing()) {
      Request request = head;
      if (request.output != null) {
        streaming = true;
        emit(request.output);
        request.output = null;
      }
      if (!request.done) {
        break;
      }
      streaming = false;
      if (request.pushes != null) {
        emit(request.pushes);
        request.pushes = null;
      }
      pass(request);
    }
    return head != first;
  }

  private void pass(Request request) {
    head = request.next;
    request.next = null;
    requests -= request.commands;
    if (dispatch.unsent == request) {
      dispatch.unsent = head;
    }
    if (head == null) {
      tail = null;
      Invariant.check(requests == 0 && keptBytes == 0, "something is kept for no request");
    }
    Transaction open = head == null ? intake.transaction : head.transaction;
    long answeredEnd = head == null ? input.end() : head.start;
    input.dropTo(open == null ? answeredEnd : open.keepFrom(answeredEnd));
    if (head == null && budget().isUnderPressure()) {
      input.release();
      lanes.all.forEach(Lane::release);
    }
    if (request.kind == Kind.QUIT) {
      closeAfterReplies("quit");
    }
  }

  // ---- lanes that close

  private void ended(Lane lane) {
    String reason = lane.closeReason;
    NotRun promise = lane.promise();
    boolean moved = promise == NotRun.MOVED;
    boolean ranNothing =
        promise != null
            || (router.env.hasBug(PlantedBug.SHARD_RESENDS_AFTER_LOST_LINK) && !lane.inputEnded);
    // A shard that recovers from a loss may not have claimed its slots again yet.
    boolean mattered =
        lane.inFlight > 0
            || (lane.backend.isNeeded() && !lane.inputEnded)
            || Relay.DATA_LOST.equals(reason);
    boolean fatal = mattered && (!ranNothing || lane.listens);
    if (!moved && !fatal && lane.hasServed && lanes.tracks()) {
      fatal = !invalidateAll(lane);
    }
    if (fatal) {
      closeAfterReplies(reason);
    }
    ByteString resolved = lane.resolvedCommand();
    lanes.close(lane, reason);
    for (Exchange exchange : lane.awaited) {
      Request request = exchange.request();
      if (request == null) {
        continue;
      }
      lane.settle();
      request.lost = fatal;
      if (resolved != null && request.kind == Kind.BLOCKING) {
        request.resolved = resolved.array();
      }
      resolved = null;
      if (!fatal) {
        Invariant.check(
            (!request.emitted || request.replies > 0) && lane.scanner.isBetweenValues(),
            "a request is resent after its reply has begun");
        dispatch.returned(request, moved);
        if (exchange instanceof Exchange.Part part) {
          part.returned();
        }
      }
    }
    lane.awaited.clear();
    if (moved) {
      lanes.complete();
    }
  }

  /** The shard can no longer invalidate what it has served; false if nor can the router. */
  private boolean invalidateAll(Lane lane) {
    if (lanes.state.redirectId() != 0) {
      return false;
    }
    if (lanes.state.has(ConnectionState.RESP3)) {
      push(lane, ByteString.of(">2\r\n$10\r\ninvalidate\r\n_\r\n").array());
    }
    return true;
  }

  /** Closes it after the replies that can still be given in order. */
  void closeAfterReplies(String reason) {
    endReason = endReason == null ? reason : endReason;
    wakeSoon();
  }

  boolean isEnding() {
    return endReason != null;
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
    if (head != null && head.fanout instanceof StateChange change) {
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
    if (head == null) {
      input.release();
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
    long queue = input.heapBytes() + (long) REQUEST_BYTES * (requests + queued);
    return OWN_BYTES
        + queue
        + keptBytes
        + lanes.heapBytes()
        + (streamed == null ? 0 : streamed.heapBytes())
        + (spool == null ? 0 : spool.heapBytes());
  }

  @Override
  public long transitBytes() {
    return head == null || streamed != null || dispatch.mayBeBlocked() || !flow.keepsUp()
        ? 0
        : input.end() - head.start;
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
    return head != null || !lanes.all.isEmpty();
  }

  @Override
  public boolean isBusy() {
    return head != null || spool != null;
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
  public void finish() {
    List.copyOf(lanes.all).forEach(lane -> Drain.hurry(lane.session));
  }

  @Override
  public void drained() {
    if (spool != null) {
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
    if (spool != null) {
      spool.close();
      spool = null;
    }
    subscriber.clear();
    lanes.closeIf(lane -> true);
  }
}
