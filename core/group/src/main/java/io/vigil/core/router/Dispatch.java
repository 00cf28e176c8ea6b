package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.Sequences;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Relay;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;

/**
 * Gives a client's requests to its lanes, in order. Once the directory has changed or a lane has
 * returned requests, nothing is sent until all lanes have answered, so that no command overtakes
 * another for its slot.
 */
final class Dispatch {
  /** After "moved", if the directory has no news. */
  private static final long RETRY_MS = 10;

  /** A request that has stayed in a lane for this long had found its shard. */
  private static final long SETTLED_MS = 1_000;

  private final RoutedClient client;
  private final Router router;
  private final RequestQueue queue;

  /** The shards that WAIT concerns. */
  private final List<Backend> written = new ArrayList<>(1);

  /** The exchanges that requests wait for. */
  int inFlight;

  /** The lane of the last request. */
  Lane lastLane;

  /** Unless it is null, all that is in flight is in this lane, and nothing may go elsewhere. */
  private Lane onlyLane;

  private boolean alone;
  private boolean stuck;
  private boolean rewinds;
  private long version;
  private long retryAtMs;
  private long rewoundMs;
  private boolean wasInFlight;

  /** Until then the unsent requests have waited for earlier ones, and not for a shard. */
  private long heldUpMs;

  /** Until then, and unless an owner changes, a request that finds no shard fails at once. */
  private long failsFastUntilMs = Long.MIN_VALUE;

  Dispatch(RoutedClient client) {
    this.client = client;
    this.router = client.router;
    this.queue = client.queue;
  }

  /** True if a request could not be sent. */
  boolean isStuck() {
    return stuck || rewinds;
  }

  boolean isRewinding() {
    return rewinds;
  }

  boolean mayBeBlocked() {
    return inFlight > 0 && (onlyLane != null || alone);
  }

  void run() {
    if (isStuck() && wasInFlight && router.nowMs() - rewoundMs > SETTLED_MS) {
      heldUpMs = router.nowMs();
    }
    wasInFlight = inFlight > 0;
    if (inFlight == 0) {
      if (rewinds && version == router.version && router.nowMs() < retryAtMs) {
        router.retry(client, RETRY_MS);
        return;
      }
      if (rewinds) {
        rewinds = false;
        rewoundMs = router.nowMs();
        queue.unsent = queue.head;
        interruptLaterTransaction();
      }
      onlyLane = null;
      alone = false;
      failsFastUntilMs = version == router.version ? failsFastUntilMs : Long.MIN_VALUE;
      version = router.version;
    }
    boolean isCurrent = version == router.version;
    while (queue.unsent != null && !rewinds && !client.isEnding()) {
      if (!queue.unsent.done
          && !overlap(queue.unsent)
          && !(isCurrent && !alone && place(queue.unsent))) {
        break;
      }
      queue.unsent = queue.unsent.next;
    }
    stuck = queue.unsent != null;
    wasInFlight = inFlight > 0;
  }

  /**
   * Sends a subscriber's command without waiting for its earlier ones; false for any other. Clients
   * rely on SUBSCRIBE before it is confirmed, so no other shard may keep it from the first group.
   */
  private boolean overlap(Request request) {
    if (inFlight == 0 || request.kind == Kind.KEYED || !client.subscriber.mayOverlap(request)) {
      return false;
    }
    alone = true;
    if (request.kind == Kind.SUBSCRIPTION) {
      request.fanout = new StateChange(client, request);
      return request.fanout.send(queue.words(request));
    }
    send(client.subscriber.laneTo(client.subscriber.lead()), request);
    return true;
  }

  /** An earlier request that is sent again must not be queued in a transaction behind it. */
  private void interruptLaterTransaction() {
    Request returned = queue.unsent;
    while (returned != null && returned.done) {
      returned = returned.next;
    }
    for (Request each = returned; each != null; each = each.next) {
      if (each.transaction != null && each.transaction != returned.transaction) {
        each.transaction.leaveLane();
      }
    }
  }

  /** A lane has closed before it ran {@code request}, or the rest of a batch. */
  void returned(Request request, boolean moved) {
    long nowMs = router.nowMs();
    Request behind = request.next;
    if (request.streamed != null && request.streamed.wasSent()) {
      request.replacement = Replies.error(StreamedRequest.NOT_RUN);
    }
    if (request.commands > 1) {
      client.batching.split(request);
    }
    for (Request each = request; each != behind; each = each.next) {
      if (each.stalledMs == 0 || nowMs - rewoundMs > SETTLED_MS) {
        each.stalledMs = Math.max(1, nowMs);
      }
    }
    rewinds = true;
    retryAtMs = moved ? nowMs + RETRY_MS : 0;
  }

  /** False if it must wait. */
  private boolean place(Request request) {
    // Another shard would apply the write, while its reply waits behind one for the own shard.
    if (request.replicates && router.home.holdsWrites(client.session)) {
      if (client.session.input().hasEnded()) {
        client.closeAfterReplies("it has left at a change of the primary");
      }
      router.retry(client, RETRY_MS);
      return false;
    }
    if (request.commands > 1
        && (request.version != router.version || !router.gate.admits(client, request))) {
      client.batching.split(request);
    }
    if (!router.gate.admits(client, request)) {
      if (router.gate.mayJoinSoon() && !isOverdue(request)) {
        return false;
      }
      if (!router.gate.isKnown() && closesInstead(request)) {
        return false;
      }
      if (request.fanout != null) {
        request.fanout.fail(router.gate.error());
        return true;
      }
      request.replacement = Replies.error(router.gate.error());
    }
    if (request.transaction != null) {
      return request.transaction.send(request);
    }
    if (request.replacement != null) {
      countIfCrossSlot(request, () -> client.lanes.to(router.anyUp()));
      client.replies.answer(request, request.replacement);
      return true;
    }
    if (hasStalled(request)) {
      return giveUp(request);
    }
    if (request.kind == Kind.KEYED && !request.renewsLocks) {
      return sendTo(router.ownerOf(request.slot), request);
    }
    if (request.kind.order.compareTo(Kind.Order.ALONE) >= 0 && inFlight > 0) {
      return false;
    }
    if (client.subscriber.mustWait(request)) {
      return giveUp(request);
    }
    if (request.fanout == null) {
      request.fanout = fanoutOf(request);
    }
    if (request.fanout == null) {
      return sendTo(shardOf(request), request);
    }
    if (onlyLane != null) {
      return false;
    }
    if (!request.fanout.send(queue.words(request))) {
      return giveUp(request);
    }
    alone = request.kind.order != Kind.Order.SLOT && inFlight > 0;
    return true;
  }

  /** Shards count the router's CROSSSLOT errors too, because a proxy has no statistics. */
  static void countIfCrossSlot(Request request, Supplier<Lane> lane) {
    if (request.replacement.startsWith("-CROSSSLOT")) {
      countCrossSlot(lane.get());
    }
  }

  static void countCrossSlot(Lane lane) {
    lane.send(new Exchange.Part(null), Arguments.of(Relay.REFUSED, LocalSlots.CROSS_SLOT, ""));
  }

  /** Null if one lane can answer it. */
  private Fanout fanoutOf(Request request) {
    boolean spread = router.isSpread();
    if (request.renewsLocks) {
      return spread ? LockRenewal.of(client, request, queue.words(request)) : null;
    }
    return switch (request.kind) {
      case MGET, MSET, COUNTING ->
          spread && request.slot >= 0 && KeySplit.isNeeded(router, request, queue.words(request))
              ? new KeySplit(client, request, queue.words(request))
              : null;
      case KEYS, DBSIZE, RANDOMKEY, FLUSHDB ->
          spread && isInSpreadDatabase() ? new SlotSplit(client, request) : null;
      case FLUSHALL -> spread ? new SlotSplit(client, request) : null;
      case SHARED -> new SharedChange(client, request);
      case DIAGNOSTIC ->
          spread
                  && !router.gate.isOutside()
                  && !router.home.staysOnNode(client.session, queue.words(request))
              ? new Diagnostics(client, request)
              : null;
      case WAIT ->
          new Broadcast(client, request, written.isEmpty() ? List.of(router.anyUp()) : written);
      case INTERRUPT ->
          new Broadcast(
              client,
              request,
              router.backends.stream()
                  .filter(each -> each == router.first() || (each.isNeeded() && !each.isDown()))
                  .toList());
      case STATE, LOGIN, TRACKING, CLIENT_ID, RESET, REPLY, SUBSCRIPTION, MONITOR ->
          new StateChange(client, request);
      default -> null;
    };
  }

  private boolean isInSpreadDatabase() {
    return client.session.database() == router.database;
  }

  /** Null if its slot has no owner. */
  private Backend shardOf(Request request) {
    if (request.watch != null) {
      return router.ownerOf(request.watch.slot);
    }
    return switch (request.kind) {
      case NODE, DIAGNOSTIC, LINK -> router.homeBackend;
      case ANY, EXEC, DISCARD, UNWATCH, CACHING -> anyShard();
      case SCAN -> router.ownerOf(scansSlots() ? cursorSlot(queue.words(request)) : Request.FIRST);
      default -> router.ownerOf(request.slot);
    };
  }

  /** A node answers for the connection even without a primary, unless the client tracks keys. */
  Backend anyShard() {
    return router.isNode && !client.lanes.tracks() ? router.homeBackend : router.anyUp();
  }

  /** Also while the first group is alone, so that a cursor stays valid when it no longer is. */
  private boolean scansSlots() {
    return router.directory.map() != null && isInSpreadDatabase();
  }

  private static int cursorSlot(Arguments scan) {
    return (int) Numbers.parseLong(scan.array(1), scan.offset(1), scan.length(1), 0)
        & (KeySlot.COUNT - 1);
  }

  private boolean sendTo(Backend backend, Request request) {
    if (backend == null) {
      return giveUp(request);
    }
    boolean listens =
        request.kind == Kind.ANY && client.session.isSubscribed() && client.session.protocol() == 2;
    Lane lane =
        listens ? client.subscriber.laneTo(client.subscriber.lead()) : client.lanes.to(backend);
    if (!mayUse(lane, request)) {
      return false;
    }
    if (request.watch != null) {
      request.watch.moveTo(lane);
    }
    if (request.kind == Kind.EVAL) {
      shareScript(request, lane);
    }
    if (request.kind == Kind.SCAN && scansSlots()) {
      Arguments words = queue.words(request);
      BitSet run = new BitSet();
      run.set(cursorSlot(words), backend.slots.nextClearBit(cursorSlot(words)));
      noteSent(lane, request);
      lane.send(request, SlotSplit.part(run, words));
    } else if (request.kind == Kind.BLOCKING && request.sentMs != 0) {
      choose(lane, request);
      noteSent(lane, request);
      lane.send(request, RemainingWait.of(request, queue.words(request), router.nowMs()));
    } else {
      request.sentMs = request.kind == Kind.BLOCKING ? Math.max(1, router.nowMs()) : 0;
      send(lane, request);
    }
    return true;
  }

  boolean mayUse(Lane lane, Request request) {
    return (onlyLane == null && request.kind.order == Kind.Order.SLOT) || lane.inFlight == inFlight;
  }

  void send(Lane lane, Request request) {
    choose(lane, request);
    noteSent(lane, request);
    queue.sendCopy(lane, request, request);
  }

  void noteSent(Lane lane, Request request) {
    if (request.kind.order == Kind.Order.LANE) {
      onlyLane = lane;
    }
    if (lastLane != lane) {
      lastLane = lane;
    }
    if (!lane.hasWritten && request.replicates) {
      lane.hasWritten = true;
      noteWritten(lane.backend);
    }
  }

  void noteWritten(Backend backend) {
    if (written.isEmpty() || Sequences.last(written) != backend) {
      written.removeIf(each -> each == backend || each.hasLeft);
      written.add(backend);
    }
  }

  /** Repeats the CLIENT CACHING that has preceded {@code request}. */
  void choose(Lane lane, Request request) {
    if (!request.chosen) {
      return;
    }
    boolean optsIn = client.lanes.state.has(ConnectionState.OPT_IN);
    lane.send(
        new Exchange.Part(null) {
          @Override
          void answered(byte[] reply) {
            if (Replies.isError(reply) && !Replies.isRelayError(reply)) {
              lane.close(Replies.errorText(reply)); // The client would cache an untracked value.
            }
          }
        },
        Arguments.of("CLIENT", "CACHING", optsIn ? "YES" : "NO"));
  }

  /** Lets EVALSHA find the script of an EVAL on the other shards. */
  void shareScript(Request request, Lane runsIn) {
    if (router.backends.size() == 1) {
      return;
    }
    Arguments words = queue.words(request);
    if (!router.isNewScript(words)) {
      return;
    }
    for (Backend backend : router.backends) {
      if (backend != runsIn.backend && !backend.isDown()) {
        Arguments script = Fanout.add(Arguments.of(LocalSlots.SCRIPT), words, 1, 2);
        client.lanes.to(backend).send(new Exchange.Part(null), script);
      }
    }
  }

  // ---- slots that nobody serves

  boolean hasStalled(Request request) {
    if (request.stalledMs == 0) {
      return false;
    }
    // A client that may have gone may have repeated its command elsewhere.
    long limitMs = client.session.input().hasEnded() ? SETTLED_MS : router.timeoutMs();
    long nowMs = router.nowMs();
    if (nowMs >= failsFastUntilMs && nowMs - Math.max(request.stalledMs, heldUpMs) < limitMs) {
      return false;
    }
    failsFastUntilMs = nowMs + SETTLED_MS; // The rest of a pipeline has waited just as long.
    return true;
  }

  /** For a request that cannot be sent now: true once it has waited long enough. */
  boolean isOverdue(Request request) {
    request.stalledMs = request.stalledMs == 0 ? Math.max(1, router.nowMs()) : request.stalledMs;
    return hasStalled(request) || router.hasLongLackedOwners();
  }

  private boolean giveUp(Request request) {
    if (!isOverdue(request)) {
      return false;
    }
    client.session.pushWriter().countError(unserved(request.slot));
    if (closesInstead(request)) {
      return false;
    }
    if (request.fanout != null) {
      request.fanout.fail(unserved(Request.NONE));
    } else {
      client.replies.answer(request, Replies.error(unserved(request.slot)));
    }
    return true;
  }

  /** As a relay does, it closes a client that has nothing but a command which has not run. */
  private boolean closesInstead(Request request) {
    boolean closes =
        request == queue.head
            && request.next == null
            && request.sends == 0
            && request.transaction == null
            && !client.session.input().followsWrite()
            && !router.sessions.settings().vigilGroupOutageErrors.get();
    if (closes) {
      client.closeAfterReplies("no shard serves its command");
    }
    return closes;
  }

  static String unserved(int slot) {
    return "MASTERDOWN No shard serves "
        + (slot < 0 ? "all that the command needs" : "slot " + slot)
        + ". See SHARDS STATUS";
  }
}
