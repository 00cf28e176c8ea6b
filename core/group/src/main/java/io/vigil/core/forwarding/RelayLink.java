package io.vigil.core.forwarding;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.OutputBuffer;
import io.vigil.core.env.Connection;
import io.vigil.core.env.Timers.Timer;
import io.vigil.core.relay.CloseCode;
import io.vigil.core.relay.Departure;
import io.vigil.core.relay.Frame;
import io.vigil.core.relay.Framing;
import io.vigil.core.relay.Greeting;
import io.vigil.core.relay.Opening;
import io.vigil.core.relay.Welcome;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.Attachment;
import io.vigil.core.session.ClientInput;
import io.vigil.core.session.ClientType;
import io.vigil.core.session.Peer;
import io.vigil.core.session.Session;
import io.vigil.core.session.Sessions;
import java.util.ArrayDeque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** The primary's end of a link from a relay. Anybody may open one, so nothing in it is believed. */
final class RelayLink implements Peer, Attachment, ClientInput.Tap, Framing.Receiver {
  /** Only a relay that asks without reading comes near this. */
  private static final long MAX_HELD_BYTES = 32 << 20;

  /** A relay pings several times a second. */
  private static final long MAX_SILENCE_MS = 30_000;

  final String relayId;

  /** Null for a node of this group. */
  Greeting outsider;

  final MessageFeed feed;
  final RunningReport running = new RunningReport();

  /** Null unless it is a proxy that has been told prefixes to cache. */
  CacheHolder cache;

  private final Forwarding node;
  private final Session session;
  private final boolean trusted;
  private final Framing framing = new Framing();
  private final Map<Long, RelayedConnection> channels = new LinkedHashMap<>();
  private final ArrayDeque<RelayedConnection> senders = new ArrayDeque<>();

  private final RelayLease lease = new RelayLease();
  private final Set<RelayedConnection> awaitingLease = new LinkedHashSet<>();
  private final long openedMs;
  private Timer leaseTimer;

  /** All that earlier links have done lies before this offset; -1 until that is known. */
  private long fenceOffset = -1;

  /** False if its clients get their ids from this node. */
  boolean numbersClients;

  /** Channels whose sessions have been closed. They end even if the link has no room. */
  private final ArrayDeque<RelayedConnection> ending = new ArrayDeque<>();

  private boolean welcomed;
  private boolean hasResumed;
  private boolean wasFull;
  private boolean hasEnded;
  private long heardMs;

  /** A node of the group is trusted to name its clients' users. */
  RelayLink(Forwarding node, Session session, String relayId, Greeting greeting) {
    this.node = node;
    this.session = session;
    this.relayId = relayId;
    this.trusted = greeting.isNode();
    this.openedMs = node.nowMs();
    this.heardMs = openedMs;
    this.feed = new MessageFeed(node, this);
  }

  boolean isTrusted() {
    return trusted;
  }

  boolean mayCache() {
    return !trusted
        && channels.values().stream().anyMatch(each -> !each.session.needsAuthentication());
  }

  int channelCount() {
    return channels.size();
  }

  boolean isOpen(long number) {
    RelayedConnection channel = channels.get(number);
    return channel != null && !channel.session.isClosing();
  }

  /** Null unless that channel is open. */
  Session sessionOf(long number) {
    return isOpen(number) ? channels.get(number).session : null;
  }

  /** True if the relay may give a client this id. */
  boolean owns(long clientId) {
    long firstId = Greeting.firstClientId(relayId);
    return numbersClients && clientId >>> Integer.SIZE == firstId >>> Integer.SIZE;
  }

  long bufferBytes() {
    return channels.values().stream().mapToLong(RelayedConnection::heapBytes).sum()
        + feed.heapBytes();
  }

  Connection connection() {
    return session.connection();
  }

  // ---- the lease

  boolean holdsLease(long nowMs) {
    return lease.isHeld(nowMs - openedMs);
  }

  void awaitLease(RelayedConnection channel) {
    awaitingLease.add(channel);
  }

  private void checkLease() {
    lease.check(node.nowMs() - openedMs);
    leaseTimer = node.env.timers().schedule(RelayLease.CHECK_MS, this::checkLease);
  }

  private void pinged(Fields in) throws Malformed {
    long nowMs = node.nowMs();
    lease.renew(in.number(), in.number());
    boolean held = holdsLease(nowMs);
    begin()
        .number(node.table.generation())
        .number(nowMs - openedMs)
        .number(held ? 0 : 1)
        .number(node.sessions.settings().timeoutSeconds.get())
        .number(node.silenceMs())
        .number(node.offset())
        .number(node.relayed.linkWindowBytes());
    send(Frame.PONG, 0);
    if (held) {
      awaitingLease.forEach(channel -> channel.leaseRenewed(nowMs - openedMs));
      awaitingLease.clear();
    }
  }

  // ---- from the relay

  @Override
  public void received(byte[] buffer, int offset, int length) {
    heardMs = node.nowMs();
    lease.heard();
    long heapBefore = heapBytes();
    node.relayed.beginBatch();
    try {
      framing.read(buffer, offset, length, this);
    } catch (Malformed malformed) {
      node.env
          .log()
          .verbose("Protocol error from the relay " + relayId + ": " + malformed.getMessage());
      close("protocol error");
    }
    node.relayed.endBatch();
    node.subscribers.catchUp();
    if (heapBytes() != heapBefore) {
      node.sessions.noteMemory(session);
    }
    long heldBytes = heapBytes() + output().pendingBytes();
    if (heldBytes > MAX_HELD_BYTES || (heldBytes > MemoryBudget.SMALL_BYTES && hoards(heldBytes))) {
      close("the relay takes too much memory");
    }
  }

  /** When memory runs out, a link may keep little unless one of its clients has logged in. */
  private boolean hoards(long heldBytes) {
    return !trusted
        && node.sessions.budget().availableBytes() < 0
        && (heldBytes > 3 * Frame.BACKLOG_BYTES
            || channels.values().stream().allMatch(each -> each.session.needsAuthentication()));
  }

  @Override
  public boolean received(Frame frame, Fields in) throws Malformed {
    if (!welcomed) {
      throw new Malformed("a frame precedes the welcome");
    }
    if (frame != Frame.OPEN) {
      node.subscribers.catchUp();
    }
    switch (frame) {
      case OPEN -> open(in.number(), Opening.decode(in, stateRoomBytes()));
      case RESUMED -> forgetUnopened();
      case PING -> pinged(in);
      case CACHE_WANT, CACHE_USE, CACHE_REPORT, CACHE_CONFIRM, CACHE_RELEASE -> {
        if (cache == null) {
          throw new Malformed("unexpected " + frame);
        }
        cache.received(frame, in);
      }
      case INPUT, FINISH, ACTIVE, CLOSE -> received(frame, in.number(), in);
      case CLIENT, DENIAL, REPORTED -> node.rollCall.received(this, frame, in);
      default -> throw new Malformed("unexpected " + frame);
    }
    return !session.isClosing();
  }

  /** A subscription takes a few bytes in a frame, and a few hundred once it is restored. */
  private long stateRoomBytes() {
    return Math.max(Restorer.SMALL_STATE_BYTES, node.sessions.budget().availableBytes() / 3);
  }

  private void received(Frame frame, long number, Fields in) throws Malformed {
    RelayedConnection channel = channels.get(number);
    Departure departure = frame == Frame.CLOSE ? Departure.decode(number, in) : null;
    if (departure != null) {
      node.relayed.countIfApplied(relayId, departure);
    }
    if (channel == null) {
      if (frame == Frame.CLOSE) {
        forget(number);
      }
    } else if (frame == Frame.INPUT) {
      channel.input(in);
    } else if (frame == Frame.FINISH) {
      channel.mustNotBlock(in.numberOr(Long.MAX_VALUE));
    } else if (frame == Frame.ACTIVE) {
      channel.session.input().noteInteraction();
      if (in.numberOr(0) == 1) {
        channel.mayBlockAgain();
      }
    } else {
      channel.relayHasClosed();
    }
  }

  private void open(long number, Opening opening) throws Malformed {
    if (channels.containsKey(number)) {
      throw new Malformed("a channel is opened twice");
    }
    feed.order(null);
    Resumption from = node.resume(relayId, number, opening);
    if (from == null) {
      CloseCode lost = CloseCode.REPLY_LOST;
      sendClosed(number, lost, lost.text, node.table.entry(relayId, number).done);
      return;
    }
    RelayedConnection channel = new RelayedConnection(node, this, number, opening, from);
    boolean lacksRoom =
        !trusted && node.relayed.isTableOverfull() && node.table.entry(relayId, number) == null;
    String refusal = lacksRoom ? Sessions.NO_MEMORY : node.sessions.objectionTo(channel);
    if (refusal != null) {
      if (opening.received() == 0 && from.done() == 0) {
        sendError(number, opening, refusal);
      }
      sendClosed(number, CloseCode.OTHER, refusal.strip(), from.done());
      return;
    }
    channels.put(number, channel);
    Session opened = node.sessions.open(channel, owns(opening.clientId()) ? opening.clientId() : 0);
    String objection = channel.resume(opened, opening, from);
    if (objection == null) {
      node.trackers.restore(opened, from.state());
      node.sessions.noteMemory(opened);
    } else {
      opened.close(objection);
    }
  }

  private void sendError(long number, Opening opening, String line) {
    byte[] bytes = Ascii.bytes(line);
    long done = opening.done();
    begin().number(number).number(done).number(done - opening.keepFrom()).bytes(null);
    send(Frame.CHECKPOINT, bytes.length);
    output().write(bytes);
  }

  private void forgetUnopened() {
    hasResumed = true;
    for (long number : node.table.channelsOf(relayId)) {
      if (!channels.containsKey(number)) {
        forget(number);
      }
    }
  }

  private void forget(long number) {
    if (node.table.entry(relayId, number) != null) {
      node.relayed.forgetLater(relayId, number);
    }
  }

  // ---- to the relay

  /** Runs whenever the reply gate may have released output. */
  void sendAll(long committed) {
    if (!welcomed) {
      welcome(committed);
    }
    node.caches.introduce(this);
    if (!ending.isEmpty()) {
      endClosedChannels(committed);
    }
    if (welcomed) {
      running.reportScript(node, connection());
      feed.endBatch();
    }
    boolean hadRoom = hasRoom();
    for (int left = senders.size(); left > 0 && !session.isClosing() && hasRoom(); left--) {
      RelayedConnection channel = senders.remove();
      channel.awaitsSending = false;
      if (channels.get(channel.number) == channel && !channel.send(committed)) {
        channel.flush();
      }
    }
    if (welcomed && hadRoom && !session.isClosing()) {
      feed.send(committed);
    }
    wasFull |= !hasRoom();
  }

  void endClosedChannels(long committed) {
    while (!ending.isEmpty()) {
      RelayedConnection channel = ending.remove();
      if (channels.get(channel.number) == channel) {
        channel.send(committed);
      }
    }
    senders.removeIf(channel -> channels.get(channel.number) != channel);
  }

  void addEnding(RelayedConnection channel) {
    ending.add(channel);
  }

  private void welcome(long committed) {
    if (fenceOffset < 0 && !node.relayed.runsCommandOf(relayId)) {
      fenceOffset = node.offset();
    }
    if (fenceOffset >= 0 && committed >= fenceOffset) {
      welcomed = true;
      ReplyTable table = node.table;
      new Welcome(
              node.epoch(),
              table.generation(),
              table.has(relayId),
              table.epochEnds(),
              node.nowMs() - openedMs,
              node.lossEpoch(),
              node.groupHash(),
              trusted ? node.watchers.shardMap() : "")
          .encode(begin());
      send(Frame.WELCOME, 0);
      connection().whileBusy(running);
      checkLease();
      node.rollCall.add(this);
    }
  }

  void addSender(RelayedConnection channel) {
    senders.add(channel);
  }

  boolean hasRoom() {
    return connection().written().pendingBytes() < Frame.BACKLOG_BYTES;
  }

  ByteQueue begin() {
    return framing.begin();
  }

  void send(Frame frame, int payloadBytes) {
    framing.send(connection(), frame, payloadBytes);
  }

  OutputBuffer output() {
    return connection().output();
  }

  /** A channel's session ends; {@code reason} is null if the relay has closed it. */
  void ended(RelayedConnection channel, String reason) {
    channels.remove(channel.number);
    awaitingLease.remove(channel);
    if (reason == null) {
      forget(channel.number);
      return;
    }
    // One that has moved stays logged in: if this frame is lost, the channel is resumed.
    if (channel.closeCode != CloseCode.MOVED) {
      node.relayed.logOut(relayId, channel.number);
    }
    sendClosed(channel.number, channel.closeCode, reason, channel.ranEnd());
  }

  private void sendClosed(long number, CloseCode code, String reason, long ranEnd) {
    String text = code == CloseCode.OTHER ? reason : code.text;
    begin().number(number).text(text).number(ranEnd).number(code.ordinal());
    send(Frame.CLOSED, 0);
  }

  /** Keeps the messages that the relay's subscribers would miss if this link were lost. */
  private void retainMessages() {
    if (channels.values().stream().anyMatch(channel -> channel.session.isSubscribed())) {
      node.subscribers.retainFor(relayId, heardMs);
    } else if (hasResumed) {
      node.subscribers.release(relayId);
    }
  }

  void tick(boolean mayRecord) {
    retainMessages();
    if (node.nowMs() - heardMs > MAX_SILENCE_MS) {
      close("the relay is silent");
    }
    channels.values().forEach(channel -> channel.tick(mayRecord));
    feed.tick();
  }

  /** Tells the relay which commands have had no effect, so that they are not in doubt. */
  void settleAndClose() {
    for (RelayedConnection channel : channels.values()) {
      if (channel.isSettled()) {
        ReplyTable.Entry entry = node.table.entry(relayId, channel.number);
        begin().number(channel.number).number(entry == null ? 0 : entry.done);
        send(Frame.SETTLED, 0);
      }
    }
    String reason = "this node no longer serves";
    closed(reason);
    connection().writeFirst(); // A relay drops the link once it hears of the primary's end.
    session.closeAfterReply(reason);
  }

  void close(String reason) {
    session.close(reason);
  }

  @Override
  public void closed(String reason) {
    if (hasEnded) {
      return;
    }
    hasEnded = true;
    retainMessages();
    node.relayed.remove(this);
    if (cache != null) {
      cache.closed = true;
    }
    if (leaseTimer != null) {
      leaseTimer.cancel();
    }
    node.rollCall.remove(this);
    List<RelayedConnection> open = List.copyOf(channels.values());
    channels.clear();
    open.forEach(channel -> channel.drop(reason));
    feed.discard();
  }

  /** Like a replica's, the link is exempt from the limits, pauses and evictions of clients. */
  @Override
  public ClientType type() {
    return ClientType.REPLICA;
  }

  @Override
  public boolean isLimited() {
    return false;
  }

  @Override
  public long heldBytes() {
    return 0;
  }

  @Override
  public int heldBlocks() {
    return 0;
  }

  @Override
  public long heapBytes() {
    return framing.heapBytes();
  }

  /** The gate does not run after the last write of an iteration, so another is asked for. */
  @Override
  public void drained() {
    if (wasFull) {
      wasFull = false;
      node.env.timers().schedule(0, () -> {});
    }
  }
}
