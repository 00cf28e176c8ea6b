package io.vigil.core.rdb;

/** Receives what {@link RdbReader} finds, in the order of the file. */
public interface RdbVisitor {
  /** Facts about the file: {@code redis-ver}, {@code repl-id} and the like. */
  default void aux(String name, String value) {}

  /**
   * A library of functions.
   *
   * @param source its source
   */
  default void library(byte[] source) throws RdbException {}

  /** An {@link io.vigil.core.base.IndexRecord}. */
  default void indexRecord(byte[] record) throws RdbException {}

  /** True if a long string may come as {@link RdbValue.LongText}. */
  default boolean takesStringParts() {
    return false;
  }

  /** The longest string that there is memory to read in one piece now. */
  default long longestStringBytes() {
    return Long.MAX_VALUE;
  }

  /** What follows belongs to database {@code index}. */
  default void database(int index) {}

  /**
   * A hint: the current database is about to receive this many keys, of which this many have a
   * deadline.
   */
  default void sizes(int database, long keys, long keysWithDeadline) {}

  /** A key; returns the receiver of its elements. The entry is reused for the next key. */
  ValueVisitor entry(RdbEntry entry) throws RdbException;

  /** The value is complete. Not called for {@link RdbValue.Text}, which is so from the start. */
  default void elementsEnd() {}
}
