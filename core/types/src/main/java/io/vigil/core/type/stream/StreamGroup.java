package io.vigil.core.type.stream;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.keyspace.IdRow;
import io.vigil.core.keyspace.Structure;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * A group of consumers that share the entries of a stream: how far it has read, and what it has
 * been given and not acknowledged. Each pending entry stands in two lists, the group's with the
 * facts, and the consumer's.
 *
 * <p>Changes go through the methods of this class; every one of them preserves what a snapshot has
 * yet to read.
 */
public final class StreamGroup {
  /** How many entries a group has read is not known. */
  public static final long UNKNOWN = -1;

  private static final int OBJECT_BYTES = 640;

  private final Structure owner;
  private final ByteString name;
  private final TreeMap<ByteString, StreamConsumer> consumers = new TreeMap<>();

  /** Consumers by the number that stands in pending entries; null where one is gone. */
  private final List<StreamConsumer> byNumber = new ArrayList<>();

  private final ArrayDeque<Integer> freeNumbers = new ArrayDeque<>();

  final PendingList pending;

  /** Null until somebody asks for it. */
  private DeliveryOrder order;

  private long orderBytes;

  private StreamId lastId;
  private long entriesRead;

  StreamGroup(Structure owner, ByteString name, StreamId lastId, long entriesRead) {
    this.owner = owner;
    owner.chargeObjects(OBJECT_BYTES + MemoryBudget.arrayBytes(name.length()));
    this.name = name;
    this.pending = new PendingList(owner, PendingList.WITH_DELIVERY);
    this.lastId = lastId;
    this.entriesRead = entriesRead;
  }

  /** Its name; the array must not be changed. */
  public byte[] name() {
    return name.array();
  }

  /** The ID of the entry delivered last. */
  public StreamId lastId() {
    return lastId;
  }

  /** How many entries it has read, or {@link #UNKNOWN}. */
  public long entriesRead() {
    return entriesRead;
  }

  public void setLastId(StreamId id) {
    owner.preserves();
    lastId = id;
  }

  public void setEntriesRead(long entries) {
    owner.preserves();
    entriesRead = entries;
  }

  // ---- Consumers ----

  /** All consumers, by name. */
  public Collection<StreamConsumer> consumers() {
    return consumers.values();
  }

  /** The consumer of a name, or null. */
  public StreamConsumer consumer(byte[] consumerName) {
    return consumers.get(ByteString.wrap(consumerName));
  }

  /** A new consumer; none of that name may be there. */
  public StreamConsumer addConsumer(byte[] consumerName, long nowMs) {
    owner.preserves();
    int number = freeNumbers.isEmpty() ? byNumber.size() : freeNumbers.pop();
    if (number == byNumber.size()) {
      byNumber.add(null);
    }
    ByteString key = ByteString.wrap(consumerName);
    StreamConsumer consumer = new StreamConsumer(owner, key, number, nowMs);
    Invariant.check(consumers.put(key, consumer) == null, "two consumers of one name");
    byNumber.set(number, consumer);
    return consumer;
  }

  /** A consumer was given entries to acknowledge. */
  public void active(StreamConsumer consumer, long nowMs) {
    consumer.setActiveAtMs(nowMs);
  }

  /** A consumer asked for entries. */
  public void seen(StreamConsumer consumer, long nowMs) {
    owner.preserves();
    consumer.setSeenAtMs(nowMs);
  }

  /** Removes a consumer with all that is pending for it. */
  public void removeConsumer(StreamConsumer consumer) {
    owner.preserves();
    PendingList own = consumer.pending;
    for (boolean more = own.seekCeiling(0, 0); more; more = own.next()) {
      StreamId id = own.id();
      pending.remove(id.ms(), id.seq());
    }
    consumers.remove(consumer.key());
    byNumber.set(consumer.number, null);
    freeNumbers.push(consumer.number);
    drop(own);
    owner.chargeObjects(-consumer.objectBytes());
  }

  // ---- Pending entries ----

  /** Entries delivered and not acknowledged. */
  public long pendingCount() {
    return pending.count();
  }

  /** The first pending ID no less than one, or null; {@link #holder} and its like tell of it. */
  public StreamId pendingFrom(StreamId id) {
    return pending.seekCeiling(id.ms(), id.seq()) ? pending.id() : null;
  }

  /** The last pending ID, or null. */
  public StreamId lastPending() {
    return pending.seekLast() ? pending.id() : null;
  }

  /** Looks for a pending ID, of which {@link #holder} and its like then tell. */
  public boolean isPending(StreamId id) {
    return pending.seek(id.ms(), id.seq());
  }

  /** Whose the pending ID looked for last is. */
  public StreamConsumer holder() {
    int number = pending.consumer();
    return number < 0 ? null : byNumber.get(number);
  }

  /** When it was delivered last, in milliseconds since 1970. */
  public long deliveredAtMs() {
    return pending.deliveredAtMs();
  }

  /** How often it was delivered. */
  public long deliveries() {
    return pending.deliveries();
  }

  /**
   * The first {@code most} pending IDs of those delivered no later than {@code untilMs}, in the
   * order of their last delivery.
   *
   * @param counts false for IDs to pass over
   */
  public List<StreamId> deliveredUntil(long untilMs, long most, Predicate<StreamId> counts) {
    if (order == null) {
      order = new DeliveryOrder(pending);
    }
    List<StreamId> found = order.until(untilMs, most, counts);
    chargeOrder();
    return found;
  }

  private void chargeOrder() {
    owner.chargeObjects(order.objectBytes() - orderBytes);
    orderBytes = order.objectBytes();
  }

  /** No entry that {@link #deliveredUntil} last counted was delivered before this time. */
  public long deliveredFromMs() {
    return order == null ? Long.MIN_VALUE : order.startsAtMs();
  }

  /** An entry was delivered to a consumer; it may be pending already, for whomever. */
  public void deliver(StreamId id, StreamConsumer to, long nowMs, long deliveries) {
    owner.preserves();
    if (order != null) {
      order.delivered(id, nowMs);
      chargeOrder();
    }
    if (pending.seek(id.ms(), id.seq())) {
      StreamConsumer from = holder();
      pending.set(nowMs, deliveries, to.number);
      if (from != to) {
        from.pending.remove(id.ms(), id.seq());
        to.pending.add(id.ms(), id.seq());
      }
    } else {
      pending.add(id.ms(), id.seq());
      pending.set(nowMs, deliveries, to.number);
      to.pending.add(id.ms(), id.seq());
    }
  }

  /** An entry is no longer pending; false if it was not. */
  public boolean acknowledge(StreamId id) {
    if (!pending.seek(id.ms(), id.seq())) {
      return false;
    }
    owner.preserves();
    holder().pending.remove(id.ms(), id.seq());
    pending.remove(id.ms(), id.seq());
    return true;
  }

  // ---- From a file ----

  /** Adds a pending entry whose consumer is not known yet; false if it is there already. */
  boolean loadPending(StreamId id, long deliveredAtMs, long deliveries) {
    if (pending.seek(id.ms(), id.seq())) {
      return false;
    }
    pending.add(id.ms(), id.seq());
    pending.set(deliveredAtMs, deliveries, -1);
    return true;
  }

  /** Says whose a pending entry is; false if it is not pending, or somebody's already. */
  boolean loadOwner(StreamId id, StreamConsumer consumer) {
    if (!pending.seek(id.ms(), id.seq()) || holder() != null) {
      return false;
    }
    pending.set(pending.deliveredAtMs(), pending.deliveries(), consumer.number);
    consumer.pending.add(id.ms(), id.seq());
    return true;
  }

  // ---- Whole ----

  /** Gives everything back. */
  void drop() {
    owner.chargeObjects(-OBJECT_BYTES - MemoryBudget.arrayBytes(name.length()) - orderBytes);
    drop(pending);
    for (StreamConsumer consumer : consumers.values()) {
      drop(consumer.pending);
      owner.chargeObjects(-consumer.objectBytes());
    }
  }

  private static void drop(PendingList list) {
    IdRow row = list.row();
    long place = row.first();
    while (place != IdRow.NONE) {
      long block = row.block(place);
      place = row.remove(place);
      row.retire(block);
    }
  }

  /** The lists of the group, its own first. */
  List<PendingList> lists() {
    List<PendingList> lists = new ArrayList<>();
    lists.add(pending);
    consumers.values().forEach(consumer -> lists.add(consumer.pending));
    return lists;
  }

  /** A copy for another stream. */
  StreamGroup copyTo(Structure other) {
    StreamGroup copy = new StreamGroup(other, name, lastId, entriesRead);
    pending.copyTo(copy.pending);
    for (StreamConsumer consumer : byNumber) {
      copy.byNumber.add(null);
      if (consumer != null) {
        StreamConsumer twin =
            new StreamConsumer(other, consumer.key(), consumer.number, consumer.seenAtMs());
        twin.setActiveAtMs(consumer.activeAtMs());
        consumer.pending.copyTo(twin.pending);
        copy.byNumber.set(consumer.number, twin);
        copy.consumers.put(twin.key(), twin);
      }
    }
    copy.freeNumbers.addAll(freeNumbers);
    return copy;
  }

  void verify() {
    pending.verify();
    long owned = 0;
    for (StreamConsumer consumer : consumers.values()) {
      consumer.pending.verify();
      owned += consumer.pendingCount();
      Invariant.check(byNumber.get(consumer.number) == consumer, "consumer with a wrong number");
      PendingList own = consumer.pending;
      for (boolean more = own.seekCeiling(0, 0); more; more = own.next()) {
        StreamId id = own.id();
        Invariant.check(isPending(id) && holder() == consumer, "pending with another consumer");
      }
    }
    Invariant.check(owned == pendingCount(), "pending entries of consumers miscounted");
  }
}
