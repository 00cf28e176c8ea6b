package io.vigil.core.type;

import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.Records;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.ValueVisitor;

/**
 * A collection put together outside the database, to become the value of a key in one step: how
 * files and RESTORE make collections. Ends by {@link #attach} or {@link #abandon}; the database's
 * contents must not be exchanged meanwhile.
 */
public abstract class CollectionBuilder implements ValueVisitor {
  protected final Database database;
  private final CollectionValues values;

  /** The encoding that the value had on the node it comes from; null if unknown. Untrusted. */
  protected Encoding formerEncoding;

  protected CollectionBuilder(Database database, ValueType type) {
    this.database = database;
    this.values = database.collections(type);
  }

  /**
   * Adds the next item, in the order of an RDB: of a hash, field and value in turn.
   *
   * @return false if it is in the collection already, where that must not be
   */
  public abstract boolean add(byte[] array, int offset, int length);

  @Override
  public void element(byte[] array, int offset, int length) throws RdbException {
    if (!add(array, offset, length)) {
      throw RdbException.corrupt("Duplicate elements detected");
    }
  }

  /** Call before {@link #attach}. A type ignores an encoding that it does not have. */
  public final void keepEncoding(Encoding encoding) {
    formerEncoding = encoding;
  }

  /** Number of elements so far. */
  public abstract long count();

  /**
   * Makes the collection, which must not be empty, the value of a key; what was there is gone.
   *
   * @param deadlineMs milliseconds since 1970, or {@link Database#NO_DEADLINE}
   */
  public abstract void attach(byte[] key, int offset, int length, long deadlineMs);

  /** Forgets the collection. */
  public abstract void abandon();

  /** Makes a listpack or intset the value of a key. Returns its record. */
  protected final long attachSmall(
      Encoding encoding,
      byte[] bytes,
      int size,
      byte[] key,
      int offset,
      int length,
      long deadlineMs) {
    long record =
        database.store().put(key, offset, length, values.inline(encoding, size), deadlineMs);
    Records records = database.records();
    records.pages.copyIn(bytes, 0, records.value(record), size);
    return record;
  }

  /** Makes a structure the value of a key. Returns its record. */
  protected final long attachStructure(
      Structure structure, Encoding encoding, byte[] key, int offset, int length, long deadlineMs) {
    return values.link(
        database.store().put(key, offset, length, values.external(encoding), deadlineMs),
        structure);
  }

  /** Gives back a structure that has not been attached. */
  protected final void abandonStructure(Structure structure) {
    database.contents().structures.add(structure);
    structure.release();
  }
}
