package io.vigil.core.type;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.Database;
import java.util.List;

/** How search reads the values of a {@link DataType}. Strings have one character per byte. */
public interface DocumentType {
  /** Receives the values at a path; those of an array one by one, and no nulls. */
  interface Sink {
    /** Precedes the copy of a string, and may throw to prevent it. */
    void reserve(long bytes);

    void string(byte[] value);

    void number(double value);

    void bool(boolean value);

    /** An object or a nested array. */
    void container();
  }

  /** A hash field or a JSONPath. */
  interface Path {
    /** False if it can match several values. */
    boolean isSingle();

    /** Reads what is stored, whatever the time. Returns false if the path has no value. */
    boolean read(Database database, long record, Sink sink);

    /** True if {@link #read} finds a value that clients no longer see. */
    default boolean isExpired(Database database, long record) {
      return false;
    }

    /** The first value as a client gets it, or null. */
    String text(DataInvocation call, Database database, long record);
  }

  /** Null if the text is no valid path. */
  Path path(String text);

  /** The whole value, as alternating names and texts. */
  List<String> content(DataInvocation call, Database database, long record);
}
