package io.vigil.core.keyspace;

import java.util.List;

/**
 * The search indexes of database 0. They live in its {@link Contents}, so a flush drops them and a
 * load replaces them.
 */
public interface KeyIndexes {
  /** Redis's name for indexes, with which a replica announces that it can hold them. */
  String TYPE_NAME = "ft_index0";

  /** Stands for indexes among the codes of the types in use. */
  int TYPE_CODE = ValueType.CODES;

  interface Factory {
    KeyIndexes create(Database database);
  }

  /** The indexes at one moment, as {@link io.vigil.core.base.IndexRecord}s. */
  interface Snapshot {
    /** Null after the last. */
    byte[] next();

    void close();
  }

  boolean isEmpty();

  /** A key has been written, deleted or loaded. This moves no record. */
  void changed(byte[] key, int offset, int length);

  /** As {@link #changed}, when only TTLs have changed. */
  void expiryChanged(byte[] key, int offset, int length);

  /** The work of all updates so far, in units of about 50 ns. */
  long workUnits();

  /** Applies a record; returns why it cannot, or null. */
  String apply(byte[] record);

  /** The last key of an RDB has been loaded. */
  void loaded();

  /** At most one at a time. */
  Snapshot snapshot();

  /** SWAPDB has given database 0 other keys: the definitions stay with it. */
  void moveTo(KeyIndexes successor);

  /** What holds their memory. */
  List<? extends Structure> structures();
}
