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

  /** Trims a stream that has outgrown a length; returns how many unread entries it has lost. */
  long trim(long record, byte[] key, long maxLength);

  /**
   * Frees memory: removes the entries that all groups have acknowledged, or without groups the
   * older half.
   */
  void shrink(long record, byte[] key);

  /** How many entries the slowest group has not read; 0 for a key of another type. */
  long unread(long record);
}
