package io.vigil.core.type.stream;

import static io.vigil.core.command.data.Words.ascii;

import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A group of a stream in a command that gives entries to its consumers, and what replicas hear of
 * it:
 *
 * <pre>
 *   XCLAIM key group consumer 0 id TIME t RETRYCOUNT n FORCE JUSTID LASTID last     an entry is pending
 *   XGROUP SETID key group last ENTRIESREAD n                                       the group has read on
 *   XGROUP CREATECONSUMER key group consumer                                        there is a new consumer
 *   XCLAIM key group consumer 0 id... TIME t RETRYCOUNT n JUSTID                    entries were read again
 * </pre>
 *
 * <p>A replica takes the time of a delivery for the consumer's seen and active times. Where that is
 * wrong, or nothing was delivered, the {@link ConsumerTimes} follow.
 */
final class Deliveries {
  private static final byte[] XCLAIM = ascii("XCLAIM");
  private static final byte[] XGROUP = ascii("XGROUP");
  private static final byte[] SETID = ascii("SETID");
  private static final byte[] CREATECONSUMER = ascii("CREATECONSUMER");
  private static final byte[] ZERO = ascii("0");
  private static final byte[] TIME = ascii("TIME");
  private static final byte[] RETRYCOUNT = ascii("RETRYCOUNT");
  private static final byte[] FORCE = ascii("FORCE");
  private static final byte[] JUSTID = ascii("JUSTID");
  private static final byte[] LASTID = ascii("LASTID");
  private static final byte[] ENTRIESREAD = ascii("ENTRIESREAD");

  /** When they were delivered, so that they have been idle for long enough for everybody. */
  private static final long RELEASED_AT_MS = 0;

  /** What a pending entry takes in the lists of group and consumer, half full, at most. */
  private static final long ENTRY_BYTES = 128;

  /**
   * What the XCLAIM of an entry takes besides, about: as words until the command is over, then as
   * bytes for replicas and for the file.
   */
  private static final long EFFECT_BYTES = 900;

  /** What is copied of them for a snapshot, and new chunks, at most. */
  private static final long CHUNK_BYTES = 64 * 1024;

  /** What an ID takes in the XCLAIM of entries that were read again, about. */
  private static final long REREAD_BYTES = 200;

  private static final int REREAD_PORTION = 1000;

  private final DataInvocation call;
  private final int keyIndex;
  private final byte[] key;
  final Stream stream;
  final StreamGroup group;

  /** The command's consumer; null until it has been looked up. */
  private StreamConsumer consumer;

  private boolean replicasLackConsumer;
  private boolean replicasLackTimes;

  /** The entries that were read again, by their new delivery count. */
  private final Map<Long, List<StreamId>> reread = new TreeMap<>();

  Deliveries(DataInvocation call, int keyIndex, Stream stream, StreamGroup group) {
    this.call = call;
    this.keyIndex = keyIndex;
    this.key = call.arguments().copy(keyIndex);
    this.stream = stream;
    this.group = group;
  }

  /** Refuses a command that may make so many entries pending where there is no room for them. */
  static void requireRoom(DataInvocation call, int firstKey, int keys, long entries) {
    long bytes = CHUNK_BYTES + call.arguments().totalBytes() + entries * ENTRY_BYTES;
    boolean takesEvents = false;
    for (int i = 0; i < keys; i++) {
      takesEvents |= EventEntries.isNamed(call, firstKey + i);
    }
    // Events are written into a heap that refuses writes, and only their consumers can free it.
    if (!takesEvents || !call.keyspace().canTakeDelivery(bytes)) {
      call.requireRoom(bytes + (call.keepsEffects() ? entries * EFFECT_BYTES : 0));
    }
    call.requireBuffer(call.keepsEffects() ? entries * EFFECT_BYTES : 0);
  }

  /** Refuses a command that may read so many pending entries again if there is no room for that. */
  static void requireRereadRoom(DataInvocation call, long entries) {
    call.requireBuffer(call.keepsEffects() ? entries * REREAD_BYTES : 0);
  }

  /**
   * The command's consumer, which is seen now, and created if necessary. Call {@link #end} last.
   */
  StreamConsumer consumer(byte[] name) {
    if (consumer != null) {
      return consumer;
    }
    consumer = group.consumer(name);
    if (consumer == null) {
      consumer = group.addConsumer(name, call.nowMs());
      call.dirty(1);
      call.event(NotifyClass.STREAM, "xgroup-createconsumer", keyIndex);
      replicasLackConsumer = true;
      replicasLackTimes = true;
    } else if (!call.isReplayed() && consumer.seenAtMs() != call.nowMs()) {
      group.seen(consumer, call.nowMs());
      replicasLackTimes = true;
    }
    return consumer;
  }

  /** Propagates what the deliveries have not said about the consumer. */
  void end() {
    if (replicasLackConsumer) {
      call.alsoPropagate(XGROUP, CREATECONSUMER, key, group.name(), consumer.name());
    }
    reread.forEach(this::propagateReread);
    if (replicasLackTimes) {
      ConsumerTimes.propagate(call, key, group, consumer);
    }
  }

  /** The group reads an entry; what it knows of its place in the stream follows. */
  void readTo(StreamId id) {
    if (stream.hasExactCount(group)) {
      group.setEntriesRead(Math.min(group.entriesRead(), stream.entriesAdded() - 1) + 1);
    } else if (stream.entriesAdded() != 0) {
      group.setEntriesRead(stream.entriesUpTo(id));
    }
    group.setLastId(id);
  }

  /** One delivery more, but for an entry that is marked as one never to be delivered again. */
  static long oneMore(long deliveries) {
    return deliveries == Long.MAX_VALUE ? deliveries : deliveries + 1;
  }

  /** The consumer is given an entry now, which makes {@code deliveries} of it. */
  void deliver(StreamId id, long deliveries) {
    deliver(id, call.nowMs(), deliveries);
  }

  /** The same at a time that may be past. */
  void deliver(StreamId id, long deliveredAtMs, long deliveries) {
    assign(id, deliveredAtMs, deliveries);
    propagate(id, consumer.name(), deliveredAtMs, deliveries);
  }

  /** Makes a deleted entry pending again, as a rewritten AOF asks with this very command. */
  void restoreDeleted(StreamId id, long deliveredAtMs, long deliveries) {
    assign(id, deliveredAtMs, deliveries);
    call.alsoPropagate(call.arguments());
  }

  private void assign(StreamId id, long deliveredAtMs, long deliveries) {
    group.deliver(id, consumer, deliveredAtMs, deliveries);
    if (call.isReplayed()) {
      long seenAtMs = replicasLackConsumer ? deliveredAtMs : consumer.seenAtMs();
      group.seen(consumer, Math.max(seenAtMs, deliveredAtMs));
      group.active(consumer, Math.max(consumer.activeAtMs(), deliveredAtMs));
    } else {
      group.active(consumer, call.nowMs());
    }
    replicasLackConsumer = false;
    replicasLackTimes = deliveredAtMs != call.nowMs();
  }

  /** The consumer reads one of its pending entries again, which does not count as activity. */
  void reread(StreamId id) {
    group.isPending(id);
    long deliveries = oneMore(group.deliveries());
    group.deliver(id, consumer, call.nowMs(), deliveries);
    if (call.keepsEffects()) {
      reread.computeIfAbsent(deliveries, unused -> new ArrayList<>()).add(id);
      replicasLackTimes = true;
    }
  }

  private void propagateReread(long deliveries, List<StreamId> ids) {
    for (int from = 0; from < ids.size(); from += REREAD_PORTION) {
      List<byte[]> words =
          new ArrayList<>(List.of(XCLAIM, key, group.name(), consumer.name(), ZERO));
      ids.subList(from, Math.min(ids.size(), from + REREAD_PORTION))
          .forEach(id -> words.add(id.bytes()));
      words.addAll(
          List.of(
              TIME,
              Numbers.longBytes(call.nowMs()),
              RETRYCOUNT,
              Numbers.longBytes(deliveries),
              JUSTID));
      call.alsoPropagate(words.toArray(byte[][]::new));
    }
  }

  /** Nobody has an entry any more; who claims entries may have it at once. */
  void release(StreamId id, long deliveries) {
    if (stream.contains(id)) {
      consumer(StreamConsumer.NOBODY);
      deliver(id, RELEASED_AT_MS, deliveries);
    } else {
      forget(id);
    }
  }

  /** True when the pending ID that a group looked for last was released. */
  static boolean isReleased(StreamGroup group) {
    return group.deliveredAtMs() == RELEASED_AT_MS && group.holder().name().length == 0;
  }

  /** Propagates what is known of a pending entry. */
  private void propagate(StreamId id, byte[] holder, long deliveredAtMs, long deliveries) {
    if (!call.keepsEffects()) {
      return;
    }
    call.alsoPropagate(
        XCLAIM,
        key,
        group.name(),
        holder,
        ZERO,
        id.bytes(),
        TIME,
        Numbers.longBytes(deliveredAtMs),
        RETRYCOUNT,
        Numbers.longBytes(deliveries),
        FORCE,
        JUSTID,
        LASTID,
        group.lastId().bytes());
  }

  /** Propagates how far the group has read. */
  void propagatePlace() {
    call.alsoPropagate(
        XGROUP,
        SETID,
        key,
        group.name(),
        group.lastId().bytes(),
        ENTRIESREAD,
        Numbers.longBytes(group.entriesRead()));
  }

  /** A pending entry is no longer in the stream: it is no longer pending either. */
  void forget(StreamId id) {
    group.isPending(id);
    propagate(id, group.holder().name(), group.deliveredAtMs(), group.deliveries());
    call.dirty(1);
    group.acknowledge(id);
  }
}
