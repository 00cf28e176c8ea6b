package io.vigil.core.router;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.relay.Channel;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.ConnectionState;
import io.vigil.core.relay.Wait;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.ReplyScanner;
import io.vigil.core.session.Session;
import io.vigil.core.spec.Routing.Kind;
import java.util.ArrayDeque;

/**
 * A client's in-memory connection to one shard, with an ordinary session at its other end. That
 * session's calls only note what has happened: the router acts on it between commands.
 */
final class Lane implements Connection, CloseCode.Receiver, Channel.Routed {
  private static final int OWN_BYTES = 400;

  final RoutedClient client;
  final Backend backend;
  final ArrayDeque<Exchange> awaited = new ArrayDeque<>(4);
  final ReplyScanner scanner = new ReplyScanner();

  /** A value that is read whole before it is used. */
  final ByteQueue gathered = new ByteQueue();

  private final ByteQueue unsent = new ByteQueue();
  private final OutputBuffer output;
  Session session;

  /** It carries subscriptions or MONITOR and no keys, so that no move closes it. */
  boolean listens;

  /** The value that is being read goes to {@link #gathered}. */
  boolean gathers;

  /** Of {@link #awaited}, those that a request waits for. */
  int inFlight;

  /** The latest request that it has answered, which its pushes must not overtake; or null. */
  Request answered;

  boolean wantsState;
  boolean hasServed;
  boolean hasWritten;
  boolean inputEnded;

  /** Null while it is open. */
  String closeReason;

  /** Its output may have been cut short. */
  boolean aborted;

  private CloseCode promise;
  private ConnectionState lastState;
  private Channel lastChannel;
  private ByteString resolved;
  private boolean paused;

  /** Its channel has taken commands directly, and has yet to send them. */
  private boolean offered;

  private long channels;
  private long patterns;

  Lane(RoutedClient client, Backend backend) {
    this.client = client;
    this.backend = backend;
    this.output = client.session.connection().output().newSibling();
  }

  long heapBytes() {
    return OWN_BYTES + unsent.heapBytes() + gathered.heapBytes();
  }

  void release() {
    unsent.release();
    gathered.release();
  }

  // ---- commands

  void send(Exchange exchange, Arguments command) {
    unsent.appendCommand(command, null);
    await(exchange);
  }

  void send(Exchange exchange, byte[] command, int offset, int length) {
    if (exchange instanceof Request request
        && request.plain
        && maySkipSession()
        && backend.relay.offer(
            session, command, offset, length, request.writesLength, request.commands)) {
      offered = true;
    } else {
      unsent.append(command, offset, length);
    }
    await(exchange);
  }

  /** Adds to the last command, which was incomplete. */
  void continueCommand(byte[] bytes, int offset, int length) {
    unsent.append(bytes, offset, length);
  }

  /** A node's own shard may run a command locally, which only its session decides. */
  private boolean maySkipSession() {
    return unsent.isEmpty() && closeReason == null && !(client.router.isNode && backend.isHome());
  }

  void await(Exchange exchange) {
    awaited.add(exchange);
    if (exchange.request() != null) {
      exchange.request().sends++;
      inFlight++;
      client.dispatch.inFlight++;
    }
  }

  /** A request no longer waits for one of its exchanges. */
  void settle() {
    Invariant.check(inFlight > 0, "a lane settles a command that it was not given");
    inFlight--;
    client.dispatch.inFlight--;
  }

  /** How many of its kind a subscription's confirmation leaves; -1 for any other reply. */
  long subscriptionsAfter(byte[] reply) {
    if (!Replies.hasAt(reply, 1, "3\r\n$")) {
      return -1;
    }
    int name = Replies.nextLine(reply, Replies.nextLine(reply, 0));
    long count = Replies.lastNumber(reply);
    if (Replies.hasAt(reply, name, "ss") || Replies.hasAt(reply, name, "sun")) {
      return count;
    }
    if (reply[name] == 'p') {
      patterns = count - channels;
      return patterns;
    }
    channels = count - patterns;
    return channels;
  }

  /** Call when nothing more will be read from it. */
  void noteTornReply() {
    if (!gathers && !scanner.isBetweenValues() && awaited.peek() instanceof Request request) {
      request.torn = true;
    }
  }

  boolean isBlocked() {
    return awaited.peek() instanceof Request request && request.kind == Kind.BLOCKING;
  }

  int unsentBytes() {
    return unsent.size();
  }

  boolean canFeed() {
    return !unsent.isEmpty() && !paused && closeReason == null;
  }

  /** Call outside every burst, and not while output is being released. */
  void feed() {
    if (offered) {
      offered = false;
      burstEnded();
      backend.relay.endOffers(session);
    }
    if (canFeed()) {
      // More than the session has reserved for a long request would make it copy all of that.
      int length =
          session.parser().inLongBulk()
              ? Math.min(unsent.size(), session.readLimit())
              : unsent.size();
      session.received(unsent.array(), unsent.indexOf(unsent.start()), length);
      unsent.dropTo(unsent.start() + length);
    }
  }

  /** Tells the session that the client may have gone, once it has all the input. */
  void endInput() {
    if (!inputEnded && unsent.isEmpty() && closeReason == null) {
      inputEnded = true;
      if (!session.inputEnded()) {
        session.dismiss("Client closed connection");
      }
    }
  }

  /** Keeps what the session no longer shows once it has been frozen or closed. */
  void burstEnded() {
    lastChannel = session.attachment() instanceof Channel channel ? channel : null;
    if (wantsState && lastChannel == null) {
      lastState = ConnectionState.INITIAL.updatedFrom(session);
    }
  }

  boolean hasUsedPrimary() {
    return hasServed && (lastChannel == null || lastChannel.servedEpoch > 0);
  }

  /** After the last command, which {@link #wantsState} has preceded. */
  ConnectionState state() {
    if (session.attachment() instanceof Channel channel) {
      return channel.state();
    }
    boolean serves = session.attachment() != null && !session.attachment().isBusy();
    if (serves || (lastChannel == null && lastState == null)) {
      return ConnectionState.INITIAL.updatedFrom(session);
    }
    return lastChannel != null ? lastChannel.state() : lastState;
  }

  /** The blocked XREAD with an ID for each {@code $}, or null. */
  ByteString resolvedCommand() {
    return lastChannel != null ? lastChannel.opening().blocked().resolved() : resolved;
  }

  /** True once it has closed, and nothing more can be read. */
  boolean hasEnded() {
    return closeReason != null && (aborted || output.isEmpty());
  }

  /** Once it has ended: null if its unanswered commands may have run. */
  CloseCode promise() {
    return aborted || output.isOverflown() ? null : promise;
  }

  // ---- the session's side

  @Override
  public void closes(CloseCode value) {
    promise = value;
  }

  @Override
  public OutputBuffer output() {
    return output;
  }

  @Override
  public void flush() {
    client.wake();
  }

  @Override
  public void close(String reason) {
    closeReason = reason;
    aborted = true;
    client.wakeSoon();
  }

  @Override
  public void closeAfterFlush(String reason) {
    closeReason = closeReason == null ? reason : closeReason;
    resolved = session.waiter() == null ? resolved : Wait.resolvedCommandOf(session);
    client.wakeSoon();
  }

  @Override
  public void pauseReading() {
    paused = true;
  }

  @Override
  public void resumeReading() {
    paused = false;
    if (!unsent.isEmpty()) {
      client.wakeSoon();
    }
  }

  /** The primary that returns replays the messages, or else closes it. */
  @Override
  public boolean outlastsOutage() {
    return listens && closeReason == null && backend != client.subscriber.lead();
  }

  /** Only a lane that has all of its client's commands may wait, or close that client. */
  @Override
  public boolean delaysOtherShards() {
    boolean mayWait =
        inFlight == client.dispatch.inFlight
            && client.queue.unsent == null
            && client.replies.keptBytes == 0
            && (listens || inFlight > 0);
    return !mayWait && client.router.backends.stream().anyMatch(Backend::isUp);
  }

  @Override
  public boolean hasAnsweredMulti() {
    Request oldest = client.queue.head;
    return oldest != null && oldest.transaction != null && oldest.kind != Kind.MULTI;
  }

  @Override
  public String remoteAddress() {
    return client.session.connection().remoteAddress();
  }

  @Override
  public String localAddress() {
    return client.session.connection().localAddress();
  }

  @Override
  public boolean isUnixSocket() {
    return client.session.connection().isUnixSocket();
  }

  @Override
  public int descriptor() {
    return client.session.connection().descriptor();
  }

  @Override
  public void keepAlive(int seconds) {}
}
