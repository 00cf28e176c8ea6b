package io.vigil.core.forwarding;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Sequences;
import io.vigil.core.base.SharedBytes;
import io.vigil.core.config.OutputLimits;
import io.vigil.core.pubsub.Outlet;
import io.vigil.core.relay.Frame;
import io.vigil.core.resp.ByteQueue;
import io.vigil.core.session.ClientType;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The Pub/Sub messages for one relay, each once, in one queue with its subscribers' checkpoints.
 * That order tells the relay who was subscribed to what when a message was published. The queue
 * leaves in batches, each once the stream has committed up to its end.
 */
final class MessageFeed implements Outlet {
  private static final int ENTRY_BYTES = 128;

  /**
   * The queue may always take this fraction of the memory for buffers, and else half of the rest.
   */
  private static final int SHARE = 8;

  /** As Redis allows a replica by default. */
  private static final long MAX_BYTES = 256 << 20;

  private sealed interface Entry {}

  /** {@code payload} is null once it has been dropped. See {@link Frame#MESSAGE}. */
  private record Message(
      long replayedAt, long excluded, boolean toShard, ByteString channel, SharedBytes payload)
      implements Entry {
    int length() {
      return payload == null ? 0 : payload.array().length;
    }

    long ownBytes() {
      return (long) ENTRY_BYTES + channel.length();
    }
  }

  /** The connection's checkpoints up to this count. */
  private record Checkpoint(RelayedConnection connection, long count) implements Entry {}

  private record ReplayEnd() implements Entry {}

  private record Batch(ArrayDeque<Entry> entries, long offset) {}

  private final Forwarding node;
  private final RelayLink link;
  private final MemoryBudget budget;
  private final ArrayDeque<Batch> batches = new ArrayDeque<>();
  private ArrayDeque<Entry> open = new ArrayDeque<>();

  /** Published since the link's last command began, whose reply must precede them. */
  private final ArrayDeque<Entry> unordered = new ArrayDeque<>();

  /** Subscribers that may have output or state which no checkpoint has. */
  private final Set<RelayedConnection> changed = new LinkedHashSet<>();

  private boolean openHasMessages;
  private boolean reportsOffset = true;
  private long queuedBytes;

  /** Of the first message's channel and payload. */
  private int sentBytes;

  MessageFeed(Forwarding node, RelayLink link) {
    this.node = node;
    this.link = link;
    this.budget = node.sessions.budget();
  }

  long heapBytes() {
    return queuedBytes;
  }

  @Override
  public void publish(boolean toShard, ByteString channel, SharedBytes payload) {
    long replayedAt = node.subscribers.replayedOffset();
    long excluded = replayedAt == 0 ? node.subscribers.channelBypassing(this) : 0;
    unordered.add(charge(new Message(replayedAt, excluded, toShard, channel, payload)));
    openHasMessages = true;
  }

  private Message charge(Message message) {
    queuedBytes += message.ownBytes() + message.length();
    budget.charge(message.ownBytes());
    if (message.payload != null) {
      message.payload.retain(budget);
    }
    return message;
  }

  private void refund(Entry entry) {
    if (entry instanceof Message message) {
      queuedBytes -= message.ownBytes() + message.length();
      budget.charge(-message.ownBytes());
      if (message.payload != null) {
        message.payload.release(budget);
      }
    }
  }

  /** The resumed subscribers have been given all that they had missed. */
  void endReplay() {
    unordered.add(new ReplayEnd());
  }

  void noteChange(RelayedConnection subscriber) {
    changed.add(subscriber);
  }

  void addCheckpoint(RelayedConnection subscriber, long count) {
    open.add(new Checkpoint(subscriber, count));
  }

  /** Call between commands; {@code starting} is about to run one, or is null. */
  void order(RelayedConnection starting) {
    if (!unordered.isEmpty()) {
      queueChanges(starting);
    }
  }

  private void queueChanges(RelayedConnection starting) {
    if (!changed.isEmpty()) {
      changed.forEach(each -> each.queueCheckpoint(each == starting));
      changed.clear();
    }
    if (!unordered.isEmpty()) {
      open.addAll(unordered);
      unordered.clear();
    }
  }

  /** The logs of messages do not reach far back, so idle subscribers need a recent offset. */
  void tick() {
    reportsOffset = true;
  }

  /** Call before the link's channels send. */
  void endBatch() {
    queueChanges(null);
    // The messages of a running script are not in the stream yet.
    if ((reportsOffset || !open.isEmpty()) && !(openHasMessages && node.propagation.isInUnit())) {
      batches.add(new Batch(open, node.offset()));
      open = new ArrayDeque<>(2);
      openHasMessages = false;
      reportsOffset = false;
    }
    if (queuedBytes > MemoryBudget.SMALL_BYTES && queuedBytes > limitBytes()) {
      shed();
    }
  }

  private long limitBytes() {
    return Math.min(MAX_BYTES, Math.max(budget.capacityBytes() / SHARE, budget.availableBytes()));
  }

  /** Sends what has committed, but no more than the link's channels may send together. */
  void send(long committed) {
    long limit = link.connection().written().pendingBytes() + Frame.BACKLOG_BYTES;
    while (!batches.isEmpty()
        && batches.peek().offset <= committed
        && link.output().pendingBytes() < limit) {
      ArrayDeque<Entry> entries = batches.peek().entries;
      switch (entries.peek()) {
        case null -> sendEnd(batches.remove().offset);
        case Message message -> {
          if (sendPart(message)) {
            refund(entries.remove());
          }
        }
        case Checkpoint(RelayedConnection connection, long count) -> {
          if (connection.hasSent(count)) {
            entries.remove();
            connection.checkpointsSent(committed);
          } else if (!connection.sendSome(true)) {
            return;
          }
        }
        case ReplayEnd() -> {
          entries.remove();
          link.begin();
          link.send(Frame.REPLAY_END, 0);
        }
      }
    }
  }

  private void sendEnd(long offset) {
    OutputLimits.Limit limit = node.sessions.outputLimit(ClientType.PUBSUB);
    ByteQueue fields = link.begin().number(offset);
    for (long value : new long[] {limit.hardBytes(), limit.softBytes(), limit.softSeconds()}) {
      fields.number(Math.min(value, 1L << 48));
    }
    link.send(Frame.BATCH_END, 0);
  }

  /** True once the message is complete. */
  private boolean sendPart(Message message) {
    byte[] name = message.channel.array();
    ByteQueue fields = link.begin();
    if (sentBytes == 0) {
      fields.number(message.replayedAt).number(message.excluded).number(message.toShard ? 1 : 0);
      fields.number(message.payload == null ? 1 : 0).number(name.length).number(message.length());
    }
    int left = name.length + message.length() - sentBytes;
    int length = Math.min(left, Frame.CHUNK_BYTES);
    int ofName = Arithmetic.clamp((long) name.length - sentBytes, 0, length);
    link.send(Frame.MESSAGE, length);
    link.output().write(name, sentBytes, ofName);
    if (length > ofName) {
      link.output()
          .write(message.payload.array(), sentBytes + ofName - name.length, length - ofName);
    }
    sentBytes = length == left ? 0 : sentBytes + length;
    return length == left;
  }

  // ---- when the relay does not keep up

  /** Drops the messages of the busiest channels. The relay closes only those who would get them. */
  private void shed() {
    List<ArrayDeque<Entry>> queues = new ArrayList<>(batches.stream().map(Batch::entries).toList());
    queues.add(open);
    Set<ByteString> busiest = busiestChannels(queues);
    node.env
        .log()
        .warning(
            "The relay at "
                + link.connection().remoteAddress()
                + " is "
                + queuedBytes
                + " bytes of Pub/Sub messages behind: closing its subscribers of "
                + busiest.size()
                + " channels.");
    Entry inTransit = sentBytes > 0 ? batches.element().entries.peek() : null;
    Set<Message> reported = new LinkedHashSet<>();
    for (ArrayDeque<Entry> queue : queues) {
      for (int left = queue.size(); left > 0; left--) {
        Entry entry = queue.remove();
        if (entry != inTransit
            && entry instanceof Message message
            && busiest.contains(message.channel)) {
          refund(message);
          Message dropped = new Message(0, 0, message.toShard, message.channel, null);
          if (reported.add(dropped)) {
            queue.add(charge(dropped));
          }
        } else {
          queue.add(entry);
          if (entry instanceof Checkpoint && !reported.isEmpty()) {
            reported =
                new LinkedHashSet<>(); // The channels may have another subscriber from here on.
          }
        }
      }
    }
    batches.removeIf(batch -> batch.entries.isEmpty());
    reportsOffset = true;
    if (queuedBytes > limitBytes() / 4 * 3) {
      link.close("the relay does not keep up with its messages");
    }
  }

  /** Those that take half of the queue. */
  private Set<ByteString> busiestChannels(List<ArrayDeque<Entry>> queues) {
    Map<ByteString, Long> bytes = new LinkedHashMap<>();
    for (ArrayDeque<Entry> queue : queues) {
      for (Entry entry : queue) {
        if (entry instanceof Message message) {
          bytes.merge(message.channel, message.ownBytes() + message.length(), Long::sum);
        }
      }
    }
    List<ByteString> names = new ArrayList<>(bytes.keySet());
    names.sort(Comparator.comparing(bytes::get));
    Set<ByteString> busiest = new LinkedHashSet<>();
    for (long left = queuedBytes;
        left > queuedBytes / 2;
        left -= bytes.get(Sequences.removeLast(names))) {
      busiest.add(Sequences.last(names));
    }
    return busiest;
  }

  /** The link has closed. */
  void discard() {
    batches.forEach(batch -> batch.entries.forEach(this::refund));
    open.forEach(this::refund);
    unordered.forEach(this::refund);
    batches.clear();
    open.clear();
    unordered.clear();
  }
}
