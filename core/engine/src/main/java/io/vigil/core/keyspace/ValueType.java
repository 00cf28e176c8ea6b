package io.vigil.core.keyspace;

import java.util.function.Function;

/**
 * What the keyspace knows of a data type. Instances are constants, compared by identity.
 *
 * @param code 0 to 15, in record headers and digests: Redis's number for the type, if it has one
 * @param redisName the reply of TYPE
 * @param sizesField its field in INFO keysizes, or null if its sizes are not tracked
 * @param wakesOnDelete whether deleting a value wakes the clients blocked on its key
 * @param values creates the type's accessor for a database; null for strings
 */
public record ValueType(
    int code,
    String redisName,
    String sizesField,
    boolean wakesOnDelete,
    TypeHandler handler,
    Function<Database, CollectionValues> values) {
  public static final ValueType STRING =
      new ValueType(0, "string", "strings_sizes", false, new StringHandler(), null);

  /** The number of codes that a record header can hold. */
  public static final int CODES = 16;

  /** A collection whose small form is a listpack with {@code entries} entries per element. */
  public static ValueType collection(
      int code,
      String name,
      String sizesField,
      int entries,
      Function<Database, CollectionValues> values) {
    return new ValueType(code, name, sizesField, false, new CollectionHandler(0, entries), values);
  }
}
