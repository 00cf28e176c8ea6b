package io.vigil.core.relay;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.base.Sequences;
import io.vigil.core.base.SharedBytes;
import io.vigil.core.config.OutputLimits;
import io.vigil.core.relay.Audiences.Audience;
import io.vigil.core.resp.Fields;
import io.vigil.core.resp.Fields.Malformed;
import io.vigil.core.session.Session;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The relay's end of a link's Pub/Sub messages. It applies them and the subscribers' frames in
 * their order, and only in whole batches, so all subscribers can resume from one offset.
 */
final class FeedReceiver {
  private static final int ENTRY_BYTES = 96;

  private sealed interface Entry {}

  /** {@code payload} is null if either side had no memory for it. See {@link Frame#MESSAGE}. */
  record Message(
      long replayedAt, long excluded, boolean toShard, ByteString channel, SharedBytes payload)
      implements Entry {
    long heapBytes() {
      return (long) ENTRY_BYTES + channel.length() + (payload == null ? 0 : payload.array().length);
    }
  }

  private record ChannelFrame(Channel channel, long number, Frame frame, ByteString fields)
      implements Entry {}

  private record ReplayEnd() implements Entry {}

  final Audiences audiences = new Audiences();

  /** All messages before it have been delivered; 0 before the first batch. */
  long offset;

  /** The primary's for subscribers; null before the first batch. */
  OutputLimits.Limit outputLimit;

  private final Relay relay;
  private final ArrayDeque<Entry> batch = new ArrayDeque<>();
  private final Set<Channel> deferred = new LinkedHashSet<>();
  private final List<Transfer> resumed = new ArrayList<>();
  private long chargedBytes;

  // The message that is arriving. The name is null between messages.
  private byte[] name;
  private byte[] payload;
  private long replayedAt;
  private long excluded;
  private boolean toShard;
  private long totalBytes;
  private long readBytes;

  FeedReceiver(Relay relay) {
    this.relay = relay;
  }

  void message(Fields in) throws Malformed {
    if (name == null) {
      begin(in);
    }
    int length = in.remaining();
    if (readBytes + length > totalBytes) {
      throw new Malformed("a message is longer than announced");
    }
    int ofName = Arithmetic.clamp(name.length - readBytes, 0, length);
    int from = in.skip(length);
    if (ofName > 0) {
      System.arraycopy(in.array(), from, name, (int) readBytes, ofName);
    }
    if (payload != null && length > ofName) {
      System.arraycopy(
          in.array(),
          from + ofName,
          payload,
          (int) (readBytes + ofName - name.length),
          length - ofName);
    }
    readBytes += length;
    if (readBytes == totalBytes) {
      batch.add(
          new Message(
              replayedAt,
              excluded,
              toShard,
              ByteString.wrap(name),
              payload == null ? null : new SharedBytes(payload, 1)));
      name = null;
      payload = null;
    }
  }

  private void begin(Fields in) throws Malformed {
    replayedAt = in.number();
    excluded = in.number();
    toShard = in.flag();
    boolean dropped = in.flag();
    int nameBytes = in.below(Integer.MAX_VALUE);
    int payloadBytes = in.below(Integer.MAX_VALUE);
    totalBytes = (long) nameBytes + payloadBytes;
    readBytes = 0;
    boolean kept = !dropped && makeRoomForMessage();
    reserve(kept ? totalBytes : nameBytes);
    name = new byte[nameBytes];
    payload = kept ? new byte[payloadBytes] : null;
  }

  /** False if the arriving message has to be dropped. */
  private boolean makeRoomForMessage() {
    while (!makeRoom(totalBytes + relay.budget().floorBytes())) {
      // Behind a deferred checkpoint, the audiences are not known yet.
      if (totalBytes >= chargedBytes || !deferred.isEmpty()) {
        return false;
      }
      shed();
    }
    return true;
  }

  /** A batch of ordinary size passes even when other clients have taken the memory. */
  private boolean makeRoom(long bytes) {
    if (chargedBytes + bytes <= 2 * relay.budget().floorBytes()) {
      return true;
    }
    relay.budget().growFor(2 * (chargedBytes + bytes));
    evictSlowSubscribers(bytes);
    return bytes <= relay.budget().freeBytes();
  }

  /** Without this, the memory that they hold would cost whoever gets the next message. */
  private void evictSlowSubscribers(long wantedBytes) {
    MemoryBudget budget = relay.budget();
    if (wantedBytes <= budget.freeBytes()) {
      return;
    }
    List<Session> slow =
        relay.channels().stream()
            .filter(Channel::subscribes)
            .flatMap(channel -> Stream.of(channel.session, channel.session.client()))
            .filter(
                session ->
                    session != null
                        && !session.isClosing()
                        && unreadBytes(session) > 2 * budget.floorBytes())
            .sorted(Comparator.comparingLong(FeedReceiver::unreadBytes).reversed())
            .toList();
    if (wantedBytes
        <= budget.freeBytes() + slow.stream().mapToLong(FeedReceiver::unreadBytes).sum()) {
      for (int i = 0; i < slow.size() && wantedBytes > budget.freeBytes(); i++) {
        relay.sessions.evictClient(slow.get(i));
      }
    }
  }

  private static long unreadBytes(Session session) {
    return session.connection().written().pendingBytes();
  }

  /** Drops about half of the batch, and closes the audiences that would get the most of it. */
  private void shed() {
    long targetBytes = chargedBytes / 2;
    dropUnwantedMessages();
    Map<Audience, Long> bytes = new LinkedHashMap<>();
    for (Entry entry : batch) {
      if (entry instanceof Message message) {
        audiences.of(message).forEach(each -> bytes.merge(each, message.heapBytes(), Long::sum));
      }
    }
    List<Audience> sorted = new ArrayList<>(bytes.keySet());
    sorted.sort(Comparator.comparing(bytes::get));
    for (long left = chargedBytes;
        left > targetBytes && !sorted.isEmpty();
        left -= bytes.get(Sequences.removeLast(sorted))) {
      relay.closeForLackOfMemory(Sequences.last(sorted).members);
    }
    dropUnwantedMessages();
  }

  private void dropUnwantedMessages() {
    for (int left = batch.size(); left > 0; left--) {
      Entry entry = batch.remove();
      if (entry instanceof Message message && audiences.of(message).isEmpty()) {
        charge(-message.heapBytes());
      } else {
        batch.add(entry);
      }
    }
  }

  private void charge(long bytes) {
    chargedBytes += bytes;
    relay.budget().charge(bytes);
  }

  /** Closes the clients that have frames in the batch, after which its audiences are known. */
  private void dropDeferredFrames() {
    relay.closeForLackOfMemory(deferred.stream().filter(Channel::isForwarded).toList());
    deferred.clear();
    for (Entry entry : batch) {
      if (entry instanceof ChannelFrame frame) {
        charge(-ENTRY_BYTES - frame.fields.length());
      }
    }
    batch.removeIf(ChannelFrame.class::isInstance);
  }

  private void reserve(long bytes) throws Malformed {
    if (!makeRoom(bytes)) {
      dropDeferredFrames();
    }
    if (!makeRoom(bytes)) {
      shed();
    }
    if (!makeRoom(bytes)) {
      // Resumed, they would be sent the same batch again.
      relay.closeForLackOfMemory(relay.channels().stream().filter(Channel::subscribes).toList());
      throw new Malformed("a batch of messages exceeds the memory");
    }
    charge(ENTRY_BYTES + bytes);
  }

  /** True if the frame is part of the batch, and is applied at its end. */
  boolean defers(Channel channel, Frame frame, Fields in) throws Malformed {
    if (frame != Frame.SUBSCRIBER_CHECKPOINT
        && (batch.isEmpty()
            || frame == Frame.RUNNING
            || !(channel.subscribes() || deferred.contains(channel)))) {
      return false;
    }
    int length = in.remaining();
    int from = in.skip(length);
    reserve(length);
    if (!channel.isForwarded()) {
      charge(-ENTRY_BYTES - length); // It was closed to make room.
      return true;
    }
    batch.add(
        new ChannelFrame(
            channel,
            channel.number,
            frame,
            ByteString.wrap(Arrays.copyOfRange(in.array(), from, from + length))));
    deferred.add(channel);
    return true;
  }

  void endReplay() {
    batch.add(new ReplayEnd());
  }

  /** A checkpoint is applied; {@code replayFrom} is 0 unless it is a resumed subscriber's first. */
  void update(Transfer transfer, long replayFrom) {
    audiences.update(transfer.channel);
    if (replayFrom != 0) {
      transfer.replayFrom = replayFrom;
      resumed.add(transfer);
    }
  }

  void endBatch(Fields in) throws Malformed {
    long end = in.number();
    outputLimit = new OutputLimits.Limit(in.number(), in.number(), in.number());
    if (!batch.isEmpty()) {
      evictSlowSubscribers(relay.budget().floorBytes() / 4 * 3); // Output overflows at one half.
    }
    release(); // The subscribers' buffers are charged instead.
    Deliveries deliveries = new Deliveries(relay, end);
    for (Entry entry = batch.poll(); entry != null; entry = batch.poll()) {
      if (entry instanceof Message message) {
        deliveries.add(message, audiences.of(message));
        continue;
      }
      deliveries.flush();
      if (!(entry instanceof ChannelFrame each)) {
        resumed.forEach(transfer -> transfer.replayFrom = Long.MAX_VALUE);
        resumed.clear();
      } else if (each.channel.number == each.number) {
        relay.delivered(end); // Its output may have redirected invalidations.
        each.channel.received(each.frame, Fields.of(each.fields.array()));
      }
    }
    deliveries.flush();
    deferred.clear();
    offset = end;
  }

  void release() {
    charge(-chargedBytes);
  }
}
