package io.vigil.core.type.stream;

import io.vigil.core.rdb.ValueVisitor;

/** A part of a stream, in the order in which an RDB has them. Arrays belong to the part. */
public sealed interface StreamPart extends ValueVisitor.Part {
  /** An intact node with at least one live entry. */
  record Node(StreamId id, byte[] listpack) implements StreamPart {
    @Override
    public int bytes() {
      return listpack.length;
    }
  }

  /** What is known of the whole stream, behind all nodes. */
  record Facts(long length, StreamId last, StreamId first, StreamId maxDeleted, long entriesAdded)
      implements StreamPart {}

  /** What old files know of the whole stream. */
  record OldFacts(long length, StreamId last) implements StreamPart {}

  /** A group; what belongs to it follows. */
  record Group(byte[] name, StreamId last, long entriesRead) implements StreamPart {
    @Override
    public int bytes() {
      return name.length;
    }
  }

  /** A group of an old file. */
  record OldGroup(byte[] name, StreamId last) implements StreamPart {
    @Override
    public int bytes() {
      return name.length;
    }
  }

  /** An entry that is pending in the group. */
  record Pending(StreamId id, long deliveredAtMs, long deliveries) implements StreamPart {}

  /** A consumer of the group. */
  record Consumer(byte[] name, long seenAtMs, long activeAtMs) implements StreamPart {
    @Override
    public int bytes() {
      return name.length;
    }
  }

  /** An entry that is pending in the group, and whose the consumer told last is. */
  record Owned(StreamId id) implements StreamPart {}

  /** An entry that is pending in the group, and that no consumer has. */
  record Ownerless(StreamId id) implements StreamPart {}

  /** The group has been told. */
  record GroupEnd() implements StreamPart {}
}
