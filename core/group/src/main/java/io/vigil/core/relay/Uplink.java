package io.vigil.core.relay;

import io.vigil.core.base.Address;
import io.vigil.core.env.Clock;
import io.vigil.core.link.Link;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;

/** A relay's connection to the primary, which carries all of its channels. */
final class Uplink extends Link implements Framing.Receiver {
  private static final int MAX_REFUSAL_LENGTH = 200;

  final Address address;
  final FeedReceiver feed;
  final SendWindow window = new SendWindow();
  private final Relay relay;
  private final Greeting greeting;
  private final Framing framing = new Framing();
  private final ArrayDeque<Transfer> backlog = new ArrayDeque<>();
  private boolean heardFrames;
  private boolean awaitsPong;
  private long pingedMs;

  /** Null until the primary has sent it. */
  private Welcome welcome;

  /** The link's age that the primary has last reported, and when that arrived. */
  private long reportedAgeMs;

  private long reportedAtMs;

  /** The primary's {@link Relay.Site#silenceMs}, which a proxy cannot know; 0 if unreported. */
  long primarySilenceMs;

  /** Null until the primary has named prefixes. */
  CacheLease cache;

  Uplink(Relay relay, Clock clock, Address address, Greeting greeting) {
    super(clock);
    this.relay = relay;
    this.address = address;
    this.greeting = greeting;
    this.feed = new FeedReceiver(relay);
  }

  Welcome welcome() {
    return welcome;
  }

  boolean hasRoom() {
    return pendingBytes() < Frame.BACKLOG_BYTES;
  }

  ByteQueue begin() {
    return framing.begin();
  }

  void send(Frame frame) {
    framing.send(connection(), frame, 0);
  }

  void send(Frame frame, byte[] payload, int offset, int length) {
    framing.send(connection(), frame, length);
    connection().output().write(payload, offset, length);
  }

  /** {@code departure} is null unless the client has missed the reply to a write. */
  void sendClose(long channel, Departure departure) {
    ByteQueue fields = begin().number(channel);
    if (departure != null) {
      departure.encode(fields);
    }
    send(Frame.CLOSE);
  }

  void ping() {
    if (welcome != null && !awaitsPong) {
      awaitsPong = true;
      relay.readFloor().pinged();
      pingedMs = relay.nowMs();
      // A quarter is left for the difference between the rates of the two clocks.
      begin().number(reportedAgeMs).number((relay.reach.promise(pingedMs) - reportedAtMs) * 3 / 4);
      send(Frame.PING);
      expectBytes();
    }
  }

  /** When the unanswered ping was sent; {@link Long#MAX_VALUE} if there is none. */
  long pingedMs() {
    return awaitsPong ? pingedMs : Long.MAX_VALUE;
  }

  /** About how old the primary takes the link to be at this time of our clock. */
  long ageAt(long timeMs) {
    return Math.max(0, reportedAgeMs + timeMs - reportedAtMs);
  }

  private void noteAge(long ageMs) {
    reportedAgeMs = ageMs;
    reportedAtMs = lastHeardMs();
  }

  @Override
  protected long toleratedSilenceMs() {
    return awaitsPong || welcome == null ? REPLY_OVERDUE_MS : UNLIMITED;
  }

  @Override
  public int readLimit() {
    return Integer.MAX_VALUE; // The channels' windows bound what it brings.
  }

  @Override
  protected void onOpened() {
    sendCommand("AUTH", Greeting.USER, greeting.encode());
  }

  @Override
  protected void onReceived(byte[] buffer, int offset, int length) {
    if (!heardFrames && buffer[offset] == '-') {
      int shown = Math.min(length - 1, MAX_REFUSAL_LENGTH);
      abort(new String(buffer, offset + 1, shown, StandardCharsets.ISO_8859_1).strip());
      return;
    }
    heardFrames = true;
    try {
      framing.read(buffer, offset, length, this);
      if (cache != null) {
        cache.confirm();
      }
    } catch (Malformed malformed) {
      abort("Protocol error: " + malformed.getMessage());
    }
  }

  @Override
  public boolean received(Frame frame, Fields in) throws Malformed {
    if ((frame == Frame.WELCOME) != (welcome == null)) {
      throw new Malformed("unexpected " + frame);
    }
    switch (frame) {
      case WELCOME -> {
        welcome = Welcome.decode(in);
        noteAge(welcome.ageMs());
        ping();
        relay.welcomed(welcome);
      }
      case PONG -> {
        awaitsPong = false;
        relay.generation(in.number());
        noteAge(in.number());
        if (in.number() != 0) {
          ping(); // Commands wait for the lease.
        }
        relay.idleTimeout(in.number());
        primarySilenceMs = in.number();
        relay.readFloor().ponged(welcome.epoch(), in.number());
        if (window.allow(in.number())) {
          relay.channels().forEach(Channel::send);
        }
      }
      case CACHE_RECALL, CACHE_LEASE, CACHE_FILL, CACHE_INVALIDATE -> {
        if (relay.cache() == null) {
          throw new Malformed("unexpected " + frame);
        }
        cache = cache == null ? relay.cache().open(relay, this) : cache;
        cache.received(frame, in);
      }
      case MESSAGE -> feed.message(in);
      case REPLAY_END -> feed.endReplay();
      case BATCH_END -> feed.endBatch(in);
      case ROLL_CALL -> relay.roster.report(this, relay.nowMs());
      case KILL -> relay.roster.kill(in.number());
      case RESET_ACL_LOG -> relay.roster.resetAclLog();
      default -> {
        Channel channel = relay.channel(in.number());
        if (channel != null && channel.transfer != null && !feed.defers(channel, frame, in)) {
          channel.received(frame, in);
        }
      }
    }
    return !isClosed();
  }

  /** The transfer goes on once this link has room. */
  void addToBacklog(Transfer transfer) {
    if (!transfer.inBacklog) {
      transfer.inBacklog = true;
      backlog.add(transfer);
    }
  }

  @Override
  protected void onDrained() {
    for (int left = backlog.size(); left > 0 && hasRoom(); left--) {
      Transfer transfer = backlog.remove();
      transfer.inBacklog = false;
      transfer.channel.send();
    }
  }

  @Override
  protected void onClosed(String reason) {
    relay.linkFailed(reason);
  }
}
