package io.vigil.core.type.stream;

import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.rdb.RdbException;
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
          facts(facts.length(), facts.last(), facts.maxDeleted(), facts.entriesAdded());
      case StreamPart.OldFacts old -> facts(old.length(), old.last(), StreamId.MIN, old.length());
      case StreamPart.Group next -> group(next.name(), next.last(), next.entriesRead());
      case StreamPart.OldGroup old -> group(old.name(), old.last(), stream.entriesUpTo(old.last()));
      case StreamPart.Pending pending ->
          require(
              group.loadPending(pending.id(), pending.deliveredAtMs(), pending.deliveries()),
              "Duplicated global PEL entry loading stream consumer group");
      case StreamPart.Consumer next -> {
        require(group.consumer(next.name()) == null, "Duplicate stream consumer detected.");
        consumer = group.addConsumer(next.name(), next.seenAtMs());
        group.active(consumer, next.activeAtMs());
      }
      case StreamPart.Owned owned ->
          require(
              group.loadOwner(owned.id(), consumer),
              "Consumer entry not found in group global PEL, or owned");
      case StreamPart.Ownerless entry ->
          require(
              group.loadOwner(entry.id(), unnamedConsumer()),
              "NACKed entry not found in group global PEL, or owned");
      case StreamPart.GroupEnd end ->
          require(groupIsWhole(), "Stream CG PEL entry without consumer");
    }
  }

  private static void require(boolean sound, String reason) throws RdbException {
    if (!sound) {
      throw RdbException.corrupt(reason);
    }
  }

  /** Adds a node behind all others; the array belongs to it. False if it is out of order. */
  private boolean node(StreamId id, byte[] node) {
    if (lastStored != null && id.compareTo(lastStored) <= 0) {
      stream.dropDeletedAtEnd();
      if (id.compareTo(lastLive()) <= 0) {
        return false;
      }
    }
    cursor.open(node, 0, id.ms(), id.seq(), true);
    cursor.previous();
    lastStored = new StreamId(cursor.ms(), cursor.seq());
    stored += StreamNode.live(node, 0);
    stream.loadNode(id, node);
    return true;
  }

  private StreamId lastLive() {
    StreamEntries entries = stream.entries(StreamId.MIN, StreamId.MAX, true);
    return entries.next() ? entries.id() : StreamId.MIN;
  }

  /** Sets the facts, after all nodes, which they must match. */
  private void facts(long length, StreamId last, StreamId maxDeleted, long entriesAdded)
      throws RdbException {
    StreamEntries entries = stream.entries(StreamId.MIN, StreamId.MAX, false);
    // Which entry is the first can be seen, and is not taken from the file.
    StreamId first = entries.next() ? entries.id() : StreamId.MIN;
    stream.setFacts(length, last, first, maxDeleted, entriesAdded);
    boolean ordered = lastStored == null || lastStored.compareTo(last) <= 0;
    if (!ordered) {
      stream.dropDeletedAtEnd();
      ordered = lastLive().compareTo(last) <= 0;
    }
    require(length == stored && ordered, "Stream length inconsistent with rax entries");
  }

  private void group(byte[] name, StreamId lastId, long entriesRead) throws RdbException {
    require(stream.group(name) == null, "Duplicated consumer group name");
    group = stream.addGroup(name, lastId, entriesRead);
  }

  /** Owns the entries released by XNACK. */
  private StreamConsumer unnamedConsumer() {
    StreamConsumer nobody = group.consumer(StreamConsumer.NOBODY);
    return nobody != null ? nobody : group.addConsumer(StreamConsumer.NOBODY, 0);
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
