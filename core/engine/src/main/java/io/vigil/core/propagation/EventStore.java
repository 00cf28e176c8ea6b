package io.vigil.core.propagation;

/**
 * The streams in database 0 that take key events. The stream type implements it, and propagates
 * each change as an ordinary command.
 */
public interface EventStore {
  /** Why the key in a record can take no entry, or null. */
  String obstacle(long record);

  /**
   * Adds an entry.
   *
   * @param record of the stream, or 0 for none yet
   * @param xadd the arguments of an XADD, whose ID this call fills in; they must not change later
   * @return the record's new address
   */
  long append(long record, byte[][] xadd);

  /** Trims a stream that has outgrown a length; returns how many unacknowledged entries went. */
  long trim(long record, byte[] key, long maxLength);

  /**
   * Frees memory: removes the entries that all groups have acknowledged, or without groups the
   * older half.
   */
  void shrink(long record, byte[] key);

  /**
   * True if the oldest node of entries may go before a key is evicted or a write refused: all
   * groups have acknowledged it, or there are none and the stream is large.
   */
  boolean hasSpare(long record);

  /** Removes some of the nodes that {@link #hasSpare} has found. */
  void removeSpare(long record, byte[] key);

  /** The memory that the entries take; 0 for a key of another type. */
  long bytes(long record);

  /** How many entries the slowest group has not acknowledged; 0 for a key of another type. */
  long unacknowledged(long record);
}
