package io.vigil.core.type.stream;

import static io.vigil.core.command.data.Words.ascii;

import io.vigil.core.base.Numbers;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;

/**
 * A group of a stream in a command that gives entries to its consumers, and what replicas hear of
 * it:
 *
 * <pre>
 *   XCLAIM key group consumer 0 id TIME t RETRYCOUNT n FORCE JUSTID LASTID last     an entry is pending
 *   XGROUP SETID key group last ENTRIESREAD n                                       the group has read on
 *   XGROUP CREATECONSUMER key group consumer                                        there is a new consumer
 * </pre>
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

  private final DataInvocation call;
  private final int keyIndex;
  private final byte[] key;
  final Stream stream;
  final StreamGroup group;

  Deliveries(DataInvocation call, int keyIndex, Stream stream, StreamGroup group) {
    this.call = call;
    this.keyIndex = keyIndex;
    this.key = call.arguments().copy(keyIndex);
    this.stream = stream;
    this.group = group;
  }

  /** Refuses a command that may make so many entries pending where there is no room for them. */
  static void requireRoom(DataInvocation call, long entries) {
    long entryBytes = ENTRY_BYTES + (call.keepsEffects() ? EFFECT_BYTES : 0);
    call.requireRoom(CHUNK_BYTES + call.arguments().totalBytes() + entries * entryBytes);
    call.requireBuffer(call.keepsEffects() ? entries * EFFECT_BYTES : 0);
  }

  /** The consumer of a name, who is active now, or null. */
  StreamConsumer activeConsumer(byte[] name) {
    StreamConsumer consumer = group.consumer(name);
    if (consumer != null) {
      group.seen(consumer, call.nowMs());
    }
    return consumer;
  }

  /** A new consumer. */
  StreamConsumer newConsumer(byte[] name) {
    StreamConsumer consumer = group.addConsumer(name, call.nowMs());
    call.dirty(1);
    call.event(NotifyClass.STREAM, "xgroup-createconsumer", keyIndex);
    return consumer;
  }

  /** The consumer of a name, who is active now, new if there is none. */
  StreamConsumer consumer(byte[] name) {
    StreamConsumer consumer = activeConsumer(name);
    return consumer != null ? consumer : newConsumer(name);
  }

  /** As {@link #consumer}, when no delivery follows that would create it on replicas. */
  StreamConsumer pollingConsumer(byte[] name) {
    StreamConsumer consumer = activeConsumer(name);
    if (consumer == null) {
      consumer = newConsumer(name);
      propagateNew(consumer);
    }
    return consumer;
  }

  /** The group reads an entry; what it knows of its place in the stream follows. */
  void readTo(StreamId id) {
    if (stream.hasExactCount(group)) {
      group.setEntriesRead(group.entriesRead() + 1);
    } else if (stream.entriesAdded() != 0) {
      group.setEntriesRead(stream.entriesUpTo(id));
    }
    group.setLastId(id);
  }

  /** One delivery more, but for an entry that is marked as one never to be delivered again. */
  static long oneMore(long deliveries) {
    return deliveries == Long.MAX_VALUE ? deliveries : deliveries + 1;
  }

  /** A consumer is given an entry now, which makes {@code deliveries} of it. */
  void deliver(StreamId id, StreamConsumer consumer, long deliveries) {
    deliver(id, consumer, call.nowMs(), deliveries);
  }

  /** The same at a time that may be past. */
  void deliver(StreamId id, StreamConsumer consumer, long deliveredAtMs, long deliveries) {
    group.deliver(id, consumer, deliveredAtMs, deliveries);
    group.active(consumer, call.nowMs());
    propagate(id, consumer.name(), deliveredAtMs, deliveries);
  }

  /** Nobody has an entry any more; who claims entries may have it at once. */
  void release(StreamId id, long deliveries) {
    if (stream.contains(id)) {
      deliver(id, consumer(StreamConsumer.NOBODY), RELEASED_AT_MS, deliveries);
    } else {
      forget(id);
    }
  }

  /** True when the pending ID that a group looked for last was released. */
  static boolean isReleased(StreamGroup group) {
    return group.deliveredAtMs() == RELEASED_AT_MS && group.holder().name().length == 0;
  }

  /** Propagates what is known of a pending entry. */
  void propagate(StreamId id, byte[] consumer, long deliveredAtMs, long deliveries) {
    call.alsoPropagate(
        XCLAIM,
        key,
        group.name(),
        consumer,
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

  void propagateNew(StreamConsumer consumer) {
    call.alsoPropagate(XGROUP, CREATECONSUMER, key, group.name(), consumer.name());
  }

  /** A pending entry is no longer in the stream: it is no longer pending either. */
  void forget(StreamId id) {
    group.isPending(id);
    propagate(id, group.holder().name(), group.deliveredAtMs(), group.deliveries());
    call.dirty(1);
    group.acknowledge(id);
  }
}
