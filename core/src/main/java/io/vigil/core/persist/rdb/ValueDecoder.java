package io.vigil.core.persist.rdb;

/** Decodes the RDB types other than strings. */
public interface ValueDecoder {
  boolean knows(int rdbType);

  /** Reads the start of a value without committing. The result is discarded if input starves. */
  RdbValue read(int rdbType, RdbInput input) throws RdbException;
}
