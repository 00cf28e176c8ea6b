package io.vigil.core.keyspace;

/** Receives a collection as RDB primitives. It must not change the database. */
public interface ItemSink {
  void string(Item item);

  /** An unsigned number in the variable-length encoding. */
  void length(long value);

  /** A number of 8 bytes, little-endian. */
  void number(long value);

  /** Raw bytes. */
  void bytes(byte[] bytes);
}
