package io.vigil.core.persist.store;

import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.ValueType;
import java.util.List;

/** The data set as it was at one moment, handed out step by step while commands go on. */
public interface SnapshotSource {
  /** How many keys there were at that moment. */
  DatabaseSizes sizes();

  /** True when fields of hashes had deadlines at that moment. */
  default boolean hasFieldDeadlines() {
    return false;
  }

  /** True if there was a value of the type at that moment. */
  boolean contains(ValueType type);

  /** The sources of the libraries of functions at that moment. */
  default List<byte[]> libraries() {
    return List.of();
  }

  /**
   * Adds records to {@code image} until about {@code workBytes} have been copied.
   *
   * @return false once there are no more
   */
  boolean step(ImageBuffer image, int workBytes);

  /** Records handed out so far. */
  long records();

  /** Lets go of that moment, whether or not everything was handed out; a second call is none. */
  void close();
}
