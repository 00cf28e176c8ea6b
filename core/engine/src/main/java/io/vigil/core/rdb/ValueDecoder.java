package io.vigil.core.rdb;

/** Decodes the RDB types other than strings. */
public interface ValueDecoder {
  /** True for the types that {@link #read} accepts, apart from module values. */
  boolean knows(int rdbType);

  /** What is missing to load a value with this {@link ModuleId}, or null if nothing is. */
  String missingModule(long id);

  /** Reads the start of a value without committing. The result is discarded if input starves. */
  RdbValue read(int rdbType, RdbInput input) throws RdbException;
}
