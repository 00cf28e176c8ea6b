package io.vigil.core.type.stream;

import io.vigil.core.base.ByteString;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.keyspace.Structure;

/** A consumer of a group of a stream, with the IDs that wait for its acknowledgement. */
public final class StreamConsumer {
  /** It has never been given an entry. */
  public static final long NEVER = -1;

  /**
   * The name of whom entries belong to that their consumer gave back. Redis 7.0 knows none without
   * a consumer, in its commands as in its files.
   */
  public static final byte[] NOBODY = {};

  private static final int OBJECT_BYTES = 448;

  private final ByteString name;
  final int number;
  final PendingList pending;
  private long seenAtMs;
  private long activeAtMs = NEVER;

  StreamConsumer(Structure owner, ByteString name, int number, long seenAtMs) {
    this.name = name;
    this.number = number;
    this.pending = new PendingList(owner, PendingList.ID_ONLY);
    this.seenAtMs = seenAtMs;
    owner.chargeObjects(objectBytes());
  }

  long objectBytes() {
    return OBJECT_BYTES + MemoryBudget.arrayBytes(name.length());
  }

  /** Its name; the array must not be changed. */
  public byte[] name() {
    return name.array();
  }

  ByteString key() {
    return name;
  }

  /** When it last asked for entries, in milliseconds since 1970. */
  public long seenAtMs() {
    return seenAtMs;
  }

  void setSeenAtMs(long ms) {
    seenAtMs = ms;
  }

  /** When it was last given an entry to acknowledge, or {@link #NEVER}. */
  public long activeAtMs() {
    return activeAtMs;
  }

  void setActiveAtMs(long ms) {
    activeAtMs = ms;
  }

  /** Entries delivered to it that it has not acknowledged. */
  public long pendingCount() {
    return pending.count();
  }

  /** The first of them whose ID is no less than one, or null. */
  public StreamId pendingFrom(StreamId id) {
    return pending.seekCeiling(id.ms(), id.seq()) ? pending.id() : null;
  }
}
