package io.vigil.core.rdb;

/** Receives a decoded collection. Each data type defines the sequence of calls. */
public interface ValueVisitor {
  /** Skips a value without unpacking or validating its listpacks. */
  ValueVisitor SKIP = new ValueVisitor() {};

  /** A structured piece of a value, of a class that only its data type knows. */
  interface Part {
    /** The size of its variable-length data. */
    default int bytes() {
      return 0;
    }
  }

  /** The reader keeps so many bytes while it passes on the next elements. */
  default void holding(long bytes) {}

  /** A string, valid during the call. */
  default void element(byte[] array, int offset, int length) throws RdbException {}

  default void integer(long value) throws RdbException {}

  default void real(double value) throws RdbException {}

  default void part(Part part) throws RdbException {}

  /** The value is complete. */
  default void end() throws RdbException {}
}
