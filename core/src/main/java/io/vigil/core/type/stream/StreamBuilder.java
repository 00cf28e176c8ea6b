package io.vigil.core.type.stream;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.persist.rdb.RdbException;
import io.vigil.core.type.CollectionBuilder;

/**
 * Puts together a stream as it stands in a file: nodes, facts, groups with what is pending, and
 * consumers with theirs. Every part is checked; what is refused must be the end of it.
 */
public final class StreamBuilder extends CollectionBuilder {
  private final Stream stream;
  private final StreamNode.Cursor cursor = new StreamNode.Cursor();
  private StreamId lastStored;
  private long stored;
  private StreamGroup group;
  private StreamConsumer consumer;

  StreamBuilder(Database database) {
    super(database, StreamValues.TYPE);
    this.stream = new Stream(database.contents());
  }

  @Override
  public boolean add(byte[] array, int offset, int length) {
    throw new UnsupportedOperationException("a stream is not a row of items");
  }

  /** A stream may be empty, but it is there. */
  @Override
  public long count() {
    return Math.max(1, stream.count());
  }

  @Override
  public void part(Part part) throws RdbException {
    switch ((StreamPart) part) {
      case StreamPart.Node node ->
          require(node(node.id(), node.listpack()), "Stream listpack integrity check failed.");
      case StreamPart.Facts facts ->
          require(
              facts(facts.length(), facts.last(), facts.maxDeleted(), facts.entriesAdded()),
              "Stream length inconsistent with rax entries");
      case StreamPart.OldFacts facts ->
          require(
              facts(facts.length(), facts.last()), "Stream length inconsistent with rax entries");
      case StreamPart.Group group ->
          require(
              group(group.name(), group.last(), group.entriesRead()),
              "Duplicated consumer group name");
      case StreamPart.OldGroup group ->
          require(group(group.name(), group.last()), "Duplicated consumer group name");
      case StreamPart.Pending pending ->
          require(
              pending(pending.id(), pending.deliveredAtMs(), pending.deliveries()),
              "Duplicated global PEL entry loading stream consumer group");
      case StreamPart.Consumer consumer ->
          require(
              consumer(consumer.name(), consumer.seenAtMs(), consumer.activeAtMs()),
              "Duplicate stream consumer detected.");
      case StreamPart.Owned owned ->
          require(owned(owned.id()), "Consumer entry not found in group global PEL, or owned");
      case StreamPart.Ownerless entry ->
          require(ownerless(entry.id()), "NACKed entry not found in group global PEL, or owned");
      case StreamPart.GroupEnd end ->
          require(groupIsWhole(), "Stream CG PEL entry without consumer");
    }
  }

  private static void require(boolean sound, String reason) throws RdbException {
    if (!sound) {
      throw RdbException.corrupt(reason);
    }
  }

  /** Adds a node behind all others; the array belongs to it. False if it is damaged. */
  private boolean node(StreamId id, byte[] node) {
    if (lastStored != null && id.compareTo(lastStored) <= 0
        || !StreamNode.isIntact(node, 0, node.length, id.ms(), id.seq())) {
      return false;
    }
    cursor.open(node, 0, id.ms(), id.seq(), true);
    cursor.previous();
    lastStored = new StreamId(cursor.ms(), cursor.seq());
    stored += StreamNode.live(node, 0);
    stream.loadNode(id, node);
    return true;
  }

  /** Sets the facts, after all nodes. False if they do not fit the nodes. */
  private boolean facts(long length, StreamId last, StreamId maxDeleted, long entriesAdded) {
    StreamEntries entries = stream.entries(StreamId.MIN, StreamId.MAX, false);
    // Which entry is the first can be seen, and is not taken from the file.
    StreamId first = entries.next() ? entries.id() : StreamId.MIN;
    stream.setFacts(length, last, first, maxDeleted, entriesAdded);
    return length == stored && (lastStored == null || lastStored.compareTo(last) <= 0);
  }

  /** As old files have it: the rest is guessed. */
  private boolean facts(long length, StreamId last) {
    return facts(length, last, StreamId.MIN, length);
  }

  /** Adds a group; false if there is one of that name. */
  private boolean group(byte[] name, StreamId lastId, long entriesRead) {
    if (stream.group(name) != null) {
      return false;
    }
    group = stream.addGroup(name, lastId, entriesRead);
    consumer = null;
    return true;
  }

  /** As old files have it: how much was read is guessed. */
  private boolean group(byte[] name, StreamId lastId) {
    return group(name, lastId, stream.entriesUpTo(lastId));
  }

  /** Adds a pending entry to the group; false if it is there already. */
  private boolean pending(StreamId id, long deliveredAtMs, long deliveries) {
    return group.loadPending(id, deliveredAtMs, deliveries);
  }

  /** Adds a consumer to the group; false if there is one of that name. */
  private boolean consumer(byte[] name, long seenAtMs, long activeAtMs) {
    if (group.consumer(name) != null) {
      return false;
    }
    consumer = group.addConsumer(name, seenAtMs);
    group.active(consumer, activeAtMs);
    return true;
  }

  /** Says that a pending entry is the consumer's; false if it is not pending, or another's. */
  private boolean owned(StreamId id) {
    return group.loadOwner(id, consumer);
  }

  /**
   * Gives a pending entry that nobody owns to a consumer without a name; false if it is not
   * pending, or somebody's.
   */
  private boolean ownerless(StreamId id) {
    StreamConsumer nobody = group.consumer(StreamConsumer.NOBODY);
    consumer = nobody != null ? nobody : group.addConsumer(StreamConsumer.NOBODY, 0);
    return owned(id);
  }

  /** True when every pending entry of the group has its consumer. */
  private boolean groupIsWhole() {
    long owned = 0;
    for (StreamConsumer each : group.consumers()) {
      owned += each.pendingCount();
    }
    return owned == group.pendingCount();
  }

  @Override
  public void attach(byte[] key, int offset, int length, long deadlineMs) {
    byte[] small = stream.smallBytes();
    if (small == null) {
      attachStructure(stream, Encoding.STREAM, key, offset, length, deadlineMs);
      return;
    }
    stream.reclaim(Long.MAX_VALUE);
    attachSmall(Encoding.STREAM, small, small.length, key, offset, length, deadlineMs);
  }

  @Override
  public void abandon() {
    abandonStructure(stream);
  }
}
