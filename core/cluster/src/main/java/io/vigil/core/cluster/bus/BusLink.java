package io.vigil.core.cluster.bus;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.env.Clock;
import io.vigil.core.link.Link;
import java.util.Arrays;

/**
 * One connection of the cluster bus: bytes in, whole messages out. A node asks over the link that
 * it made, and is asked over the one that the other made.
 */
public final class BusLink extends Link {
  private static final byte[] NOTHING = {};

  /** The longest message of a node that is not known yet; gossip of thousands fits. */
  private static final int MOST_FROM_STRANGER = 4 << 20;

  /** The longest message at all: a channel and a message at the default limit of clients. */
  private static final int MOST = 1 << 30;

  private static final int UNRESERVED_BYTES = 128 << 10;

  /** Kept between messages. */
  private static final int IDLE_BYTES = 16 << 10;

  private final Events events;
  private final boolean inbound;
  private final long createdWallMs;
  private byte[] input = NOTHING;
  private int inputBytes;

  /** What is still to come of a message for which there is no memory. */
  private long skippedBytes;

  private long chargedBytes;
  private long messagesReceived;
  private boolean awaitsPong;

  /** The longest message in the send queue, which may be an overestimate until that is empty. */
  private int longestQueuedBytes;

  /** Bytes that had left the send queue at the last check, and for how many checks none has. */
  private long sentBytes;

  private int idleChecks;

  /** For how many checks the send queue has not been empty. */
  private int backloggedChecks;

  /** Whose link it is; null while the other side has not said who it is. */
  ClusterNode node;

  /** What becomes of a link. None is called after it was closed from this side. */
  interface Events {
    /** A link that this node makes is up. */
    void opened(BusLink link);

    MemoryBudget budget();

    void received(BusLink link, BusMessage message);

    /** A message could not be read; the link lives on. */
    void refused(BusLink link, String reason);

    void closed(BusLink link, String reason);
  }

  /** {@code node} is the one to be dialed, or null for a connection that is to be accepted. */
  BusLink(Events events, ClusterNode node, Clock clock) {
    super(clock);
    this.events = events;
    this.inbound = node == null;
    this.createdWallMs = clock.wallMs();
    this.node = node;
  }

  /** True when the other side made it. */
  public boolean isInbound() {
    return inbound;
  }

  /** Clients tell links apart by it. Derived from the monotonic time, it would vary. */
  public long createdWallMs() {
    return createdWallMs;
  }

  public ClusterNode node() {
    return node;
  }

  public long messagesReceived() {
    return messagesReceived;
  }

  /** Bytes of memory that wait to be sent or to become a message. */
  public long heldBytes() {
    return input.length + pendingBytes();
  }

  /** Sends a message, which must never change: many links may hold it. */
  void send(byte[] message) {
    if (!isClosed()) {
      boolean empty = pendingBytes() == 0;
      longestQueuedBytes = Math.max(empty ? 0 : longestQueuedBytes, message.length);
      backloggedChecks = empty ? 0 : backloggedChecks;
      connection().output().writeShared(message, 0, message.length);
      connection().flush();
    }
  }

  void expectPong() {
    if (!awaitsPong) {
      awaitsPong = true;
      expectBytes();
    }
  }

  @Override
  protected long toleratedSilenceMs() {
    return awaitsPong ? REPLY_OVERDUE_MS : UNLIMITED;
  }

  /** Notes how the send queue has moved; called at regular intervals. */
  void checkProgress() {
    long sent = connection().written().writtenBytes() - pendingBytes();
    idleChecks = sent == sentBytes && pendingBytes() > 0 ? idleChecks + 1 : 0;
    backloggedChecks = pendingBytes() > 0 ? backloggedChecks + 1 : 0;
    sentBytes = sent;
  }

  /** What waits beyond one message, of any size, unless the queue was empty at the last check. */
  long backlogBytes() {
    return backloggedChecks == 0 ? 0 : Math.max(0, pendingBytes() - longestQueuedBytes);
  }

  /** The number of checks since the peer last took any of the queue. */
  int idleChecks() {
    return idleChecks;
  }

  @Override
  public void close(String reason) {
    super.close(reason);
    recharge();
  }

  @Override
  protected void onOpened() {
    events.opened(this);
  }

  @Override
  protected void onReceived(byte[] buffer, int offset, int length) {
    int skipped = (int) Math.min(skippedBytes, length);
    skippedBytes -= skipped;
    append(buffer, offset + skipped, length - skipped);
    try {
      takeMessages();
    } catch (MalformedMessage malformed) {
      events.refused(this, malformed.getMessage());
      abort(malformed.getMessage());
    }
    recharge();
  }

  private void recharge() {
    long bytes = isClosed() ? 0 : MemoryBudget.arrayBytes(input.length);
    events.budget().charge(bytes - chargedBytes);
    chargedBytes = bytes;
  }

  /** Allocates a long message at once. Only publications are long, and one may be lost. */
  private void reserve(long length) {
    if (length <= Math.max(input.length, UNRESERVED_BYTES)) {
      return;
    }
    // It is copied when it is decoded, and again for the subscribers.
    if (3 * MemoryBudget.arrayBytes(length) <= events.budget().availableBytes()) {
      input = Arrays.copyOf(input, (int) length + UNRESERVED_BYTES);
      return;
    }
    events.refused(
        this,
        "A cluster bus message of "
            + length
            + " bytes does not fit in vigil_memory_budget and is dropped");
    skippedBytes = length - inputBytes;
    inputBytes = 0;
    input = NOTHING;
  }

  private void append(byte[] buffer, int offset, int length) {
    if (inputBytes + length > input.length) {
      input = Arrays.copyOf(input, Math.max(inputBytes + length, 2 * inputBytes));
    }
    System.arraycopy(buffer, offset, input, inputBytes, length);
    inputBytes += length;
  }

  private void takeMessages() throws MalformedMessage {
    int at = 0;
    while (!isClosed() && inputBytes - at >= BusCodec.PREFIX_BYTES) {
      long length = BusCodec.lengthOf(input, at);
      if (length > (node == null ? MOST_FROM_STRANGER : MOST)) {
        throw new MalformedMessage(
            "Message of " + length + " bytes on the Cluster bus is too long");
      }
      if (inputBytes - at < length) {
        break;
      }
      take(at, (int) length);
      at += (int) length;
    }
    inputBytes -= at;
    if (inputBytes == 0 && input.length > IDLE_BYTES) {
      input = NOTHING;
    } else if (at > 0) {
      input =
          input.length > 4 * UNRESERVED_BYTES
              ? Arrays.copyOfRange(input, at, at + inputBytes)
              : moveToFront(at);
    }
    if (!isClosed() && inputBytes >= UNRESERVED_BYTES) { // A header alone reserves nothing.
      reserve(BusCodec.lengthOf(input, 0));
    }
  }

  private byte[] moveToFront(int from) {
    System.arraycopy(input, from, input, 0, inputBytes);
    return input;
  }

  private void take(int at, int length) {
    BusMessage message;
    try {
      message = BusCodec.decode(input, at, length);
    } catch (MalformedMessage malformed) {
      events.refused(this, malformed.getMessage());
      return;
    }
    if (message != null) {
      messagesReceived++;
      awaitsPong &= message.type() != BusMessage.Type.PONG;
      events.received(this, message);
    }
  }

  @Override
  protected void onClosed(String reason) {
    recharge();
    events.closed(this, reason);
  }
}
