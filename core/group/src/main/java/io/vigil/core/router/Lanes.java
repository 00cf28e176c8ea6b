package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Invariant;
import io.vigil.core.relay.Channel;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Relay;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A client's lanes, and the state of its connection, with which each new one starts. */
final class Lanes {
  private static final int PER_LANE =
      ConnectionState.WATCHING
          | ConnectionState.IN_TRANSACTION
          | ConnectionState.TRANSACTION_FAILED
          | ConnectionState.CACHING_CHOSEN
          | ConnectionState.MONITOR
          | ConnectionState.INCOMPLETE;
  private static final int TRACKING =
      ConnectionState.TRACKING
          | ConnectionState.BROADCAST
          | ConnectionState.OPT_IN
          | ConnectionState.OPT_OUT
          | ConnectionState.NO_LOOP;

  /** Includes those that have closed and still have output. */
  final List<Lane> all = new ArrayList<>(2);

  /** The shards whose primary has answered in a lane that is gone. */
  private final List<Backend> served = new ArrayList<>(0);

  private final RoutedClient client;
  ConnectionState state;

  /** Of a login that a primary may have to check again; otherwise null. */
  String password;

  /** Of a login from before the node's group was a member, or empty without one; else null. */
  String unverifiedPassword;

  /** Others may redirect invalidations to it, so it needs a session on every shard. */
  boolean hasShownId;

  /** The latest request that a lane which is gone has answered, or null. */
  private Request answered;

  /** Null until the client uses HIMPORT. */
  private PreparedFields prepared;

  Lanes(RoutedClient client) {
    this.client = client;
    this.state = ConnectionState.INITIAL.updatedFrom(client.session);
    noteLogin("");
  }

  void noteLogin(String used) {
    unverifiedPassword = client.router.gate.mayChangeUsers() ? used : null;
  }

  boolean tracks() {
    return state.has(ConnectionState.TRACKING);
  }

  ConnectionState untrackedState() {
    return without(state, TRACKING);
  }

  /** Null if there is none. */
  Lane find(Backend backend, boolean listens) {
    for (int i = 0; i < all.size(); i++) {
      Lane lane = all.get(i);
      if (lane.backend == backend && lane.listens == listens) {
        return lane;
      }
    }
    return null;
  }

  Lane to(Backend backend) {
    Lane lane = find(backend, false);
    return lane != null ? lane : open(backend, false);
  }

  Lane open(Backend backend, boolean listens) {
    Router router = client.router;
    Lane lane = new Lane(client, backend);
    lane.listens = listens;
    lane.answered = answered;
    lane.session = router.sessions.openLane(lane, client.session, backend.isHome());
    lane.session.readOnly(client.session.isReadOnly());
    all.add(lane);
    backend.lanes++;
    // Only command lanes read keys, and each key must be invalidated once.
    ConnectionState from = listens ? untrackedState() : state;
    if (backend.isHome()) {
      router.home.open(lane.session, from, password);
    } else {
      backend.relay.begin(lane.session, from, password);
    }
    if (prepared != null) {
      prepared.repeatIn(lane);
    }
    return lane;
  }

  PreparedFields prepared() {
    prepared = prepared == null ? new PreparedFields() : prepared;
    return prepared;
  }

  void close(Lane lane, String reason) {
    if (!all.remove(lane)) {
      return; // Its client has been evicted meanwhile.
    }
    lane.noteTornReply();
    Invariant.check(lane.backend.lanes > 0, "a shard has a lane that it has not counted");
    lane.backend.lanes--;
    if (lane.answered != null && (answered == null || lane.answered.start > answered.start)) {
      answered = lane.answered;
    }
    if (lane.hasUsedPrimary()) {
      noteServedBy(lane.backend);
    }
    lane.closeReason = reason;
    lane.session.closed(reason);
    lane.output().discard();
  }

  void ended(Lane lane) {
    String reason = lane.closeReason;
    CloseCode promise = lane.promise();
    boolean moved = promise == CloseCode.MOVED;
    // A shard that recovers from a loss may not have claimed its slots again yet.
    boolean mattered =
        lane.inFlight > 0
            || (lane.backend.isNeeded() && !lane.inputEnded)
            || Relay.DATA_LOST.equals(reason);
    boolean fatal = mattered && (promise == null || lane.listens);
    if (!moved && !fatal && lane.hasServed && tracks()) {
      fatal = !invalidateAll(lane);
    }
    if (fatal) {
      client.closeAfterReplies(reason);
    }
    ByteString resolved = lane.resolvedCommand();
    // Unless its output was lost, a lane has answered each command that may have run.
    boolean lostOutput = lane.output().isOverflown() || !lane.output().isEmpty();
    close(lane, reason);
    for (Exchange exchange : lane.awaited) {
      Request request = exchange.request();
      if (request == null) {
        continue;
      }
      lane.settle();
      request.lost = fatal;
      request.sends -= lostOutput || request.replies > 0 ? 0 : 1;
      if (resolved != null && request.kind == Kind.BLOCKING) {
        request.resolved = resolved.array();
      }
      resolved = null;
      if (!fatal) {
        Invariant.check(
            (!request.emitted || request.replies > 0) && lane.scanner.isBetweenValues(),
            "a request is resent after its reply has begun");
        client.dispatch.returned(request, moved);
        if (exchange instanceof Exchange.Part part) {
          part.returned();
        }
      }
    }
    lane.awaited.clear();
    if (moved) {
      complete();
    }
  }

  /** The shard can no longer invalidate what it has served; false if nor can the router. */
  private boolean invalidateAll(Lane lane) {
    if (state.redirectId() != 0) {
      return false;
    }
    if (state.has(ConnectionState.RESP3)) {
      client.replies.push(lane, ByteString.of(">2\r\n$10\r\ninvalidate\r\n_\r\n").array());
    }
    return true;
  }

  /** True if they can be closed, and {@link #state} is all that the next command needs. */
  boolean areDispensable() {
    return !hasShownId
        && prepared == null
        && password == null
        && state.user() != null
        && all.stream()
            .allMatch(
                lane ->
                    lane.awaited.isEmpty() && lane.closeReason == null && lane.output().isEmpty());
  }

  void noteServedBy(Backend backend) {
    if (!served.contains(backend)) {
      served.removeIf(each -> each.hasLeft);
      served.add(backend);
    }
  }

  boolean wasServedBy(Backend backend) {
    return served.contains(backend);
  }

  /** True if every command in flight is in a lane that carries subscriptions. */
  boolean awaitOnlyListeners() {
    return all.stream().allMatch(lane -> lane.listens || lane.inFlight == 0);
  }

  /** No request may wait for them. */
  void closeIf(Predicate<Lane> which) {
    for (Lane lane : List.copyOf(all)) {
      if (which.test(lane)) {
        close(lane, "its client no longer needs it");
      }
    }
  }

  /** Opens the lanes on which something may arrive unasked. */
  void complete() {
    if (client.isEnding() || !(tracks() || hasShownId || client.subscriber.isActive())) {
      return;
    }
    client.subscriber.complete();
    for (Backend backend : client.router.backends) {
      boolean isMissing =
          find(backend, false) == null && (tracks() || (hasShownId && find(backend, true) == null));
      if (isMissing && !backend.isDown()) {
        // A relay opens a channel with its first command that is not local.
        open(backend, false).send(new Exchange.Part(null), Arguments.of("UNWATCH"));
      }
    }
  }

  /** Takes the state that a command has left in {@code lane}. */
  void adopt(Lane lane) {
    ConnectionState reached = without(lane.state(), PER_LANE);
    lane.wantsState = false;
    state = reached;
    client.router.home.relay().mirror(client.session, state);
    if (client.router.home.site().isNode()) {
      password = lane.session.attachment() instanceof Channel channel ? channel.password() : null;
    }
  }

  void reset() {
    state = without(state, TRACKING);
    password = null;
    noteLogin("");
    prepared = null;
    hasShownId = false;
    client.session.resetReadOnly();
    closeIf(lane -> true);
  }

  private static ConnectionState without(ConnectionState state, int flags) {
    boolean tracks = (state.flags() & ~flags & ConnectionState.TRACKING) != 0;
    return new ConnectionState(
        state.user(),
        state.database(),
        state.flags() & ~flags,
        state.name(),
        state.libraryName(),
        state.libraryVersion(),
        null,
        tracks ? state.redirectId() : 0,
        tracks ? state.prefixes() : List.of());
  }

  /** Shows the sessions that stand for the client on that shard. */
  void show(Backend backend, Consumer<Session> visitor) {
    List<Lane> open = all.stream().filter(lane -> lane.backend == backend).toList();
    open.forEach(lane -> visitor.accept(lane.session));
    if (open.isEmpty()) {
      visitor.accept(client.session);
    }
  }

  /** A request that waits for a lane which is gone would never be answered. */
  void checkCounts() {
    int inFlight = 0;
    for (int i = 0; i < all.size(); i++) {
      Lane lane = all.get(i);
      Invariant.check(
          lane.inFlight <= lane.awaited.size(), "a lane counts a command that it lacks");
      inFlight += lane.inFlight;
    }
    Invariant.check(inFlight == client.dispatch.inFlight, "the lanes' commands do not add up");
  }

  long heapBytes() {
    long bytes = state.heapBytes() + (prepared == null ? 0 : prepared.heapBytes());
    for (int i = 0; i < all.size(); i++) {
      bytes += all.get(i).heapBytes();
    }
    return bytes;
  }
}
