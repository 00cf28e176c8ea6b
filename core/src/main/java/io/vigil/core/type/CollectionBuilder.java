package io.vigil.core.type;

import io.vigil.core.base.Invariant;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.Records;
import io.vigil.core.keyspace.Structure;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.type.array.ArrayBuilder;
import io.vigil.core.type.list.ListBuilder;
import io.vigil.core.type.stream.StreamBuilder;
import io.vigil.core.type.zset.ZsetBuilder;

/**
 * A collection put together outside the database, to become the value of a key in one step: how
 * files and RESTORE make collections. Ends by {@link #attach} or {@link #abandon}; the database's
 * contents must not be exchanged meanwhile.
 */
public abstract class CollectionBuilder {
  protected final Database database;

  protected CollectionBuilder(Database database) {
    this.database = database;
  }

  /** What puts together a collection of a type. */
  public static CollectionBuilder of(Database database, ValueType type) {
    return switch (type) {
      case HASH, SET -> new TableBuilder(database, type);
      case LIST -> new ListBuilder(database);
      case ZSET -> new ZsetBuilder(database);
      case STREAM -> new StreamBuilder(database);
      case ARRAY -> new ArrayBuilder(database);
      case STRING -> throw Invariant.broken("no collection: " + type);
    };
  }

  /**
   * Adds the next item, in the order of an RDB: of a hash, field and value in turn.
   *
   * @return false if it is in the collection already, where that must not be
   */
  public abstract boolean add(byte[] array, int offset, int length);

  /**
   * The deadline of the field that is added next, of a hash.
   *
   * @param deadlineMs milliseconds since 1970
   */
  public void fieldDeadline(long deadlineMs) {
    throw new UnsupportedOperationException("not a hash");
  }

  /** The score of the member added last, of a sorted set. */
  public boolean score(double score) {
    throw new UnsupportedOperationException("not a sorted set");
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
      ValueType type,
      Encoding encoding,
      byte[] bytes,
      int size,
      byte[] key,
      int offset,
      int length,
      long deadlineMs) {
    long record =
        database
            .store()
            .put(
                key, offset, length, database.collections(type).inline(encoding, size), deadlineMs);
    Records records = database.records();
    records.pages.copyIn(bytes, 0, records.value(record), size);
    return record;
  }

  /** Makes a structure the value of a key. Returns its record. */
  protected final long attachStructure(
      ValueType type,
      Structure structure,
      Encoding encoding,
      byte[] key,
      int offset,
      int length,
      long deadlineMs) {
    CollectionValues values = database.collections(type);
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
