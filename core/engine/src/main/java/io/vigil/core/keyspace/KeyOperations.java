package io.vigil.core.keyspace;

import io.vigil.core.base.Glob;
import io.vigil.core.base.Rng;
import io.vigil.core.memory.Pages;
import io.vigil.core.structure.Table;
import java.util.List;

/** Operations on keys of any type in one database: rename, copy, move and iteration. */
public final class KeyOperations {
  private static final int RANDOM_TRIES = 100;

  private final Database database;

  KeyOperations(Database database) {
    this.database = database;
  }

  /** Renames a key with its TTL, replacing a different key {@code to}; false if it is missing. */
  public boolean rename(byte[] from, byte[] to) {
    long old = database.findLive(to, 0, to.length);
    Structure replaced = old == 0 ? null : structureOf(database.records(), old);
    long source = prepare(from, database, to);
    if (source == 0) {
      return false;
    }
    Records records = database.records();
    RecordStore store = database.store();
    long record = shallowCopy(source, records, to);
    store.unlink(source);
    if (store.mustPreserve(source)) {
      records.handler(record).duplicate(records, record);
      database.contents().snapshot.takeOver(database.contents(), source);
    } else {
      records.freeLongKey(source);
      records.allocator.free(source);
    }
    Structure structure = structureOf(records, record);
    store.add(records.keyHash(to, 0, to.length), record, records.deadlineMs(record));
    if (structure != null) {
      structure.renamed(database, to, replaced);
    }
    return true;
  }

  /** Copies a key with its TTL over a different key of any database; false if it is missing. */
  public boolean copy(byte[] from, Database target, byte[] to) {
    return copy(from, target, to, target.keyspace() == database.keyspace());
  }

  private boolean copy(byte[] from, Database target, byte[] to, boolean isClone) {
    long source = prepare(from, target, to);
    if (source == 0) {
      return false;
    }
    Records records = target.records();
    long record = shallowCopy(source, records, to);
    records.handler(record).copyFrom(records, record, database.records(), source);
    Structure structure = structureOf(records, record);
    target.store().add(records.keyHash(to, 0, to.length), record, records.deadlineMs(record));
    if (structure != null) {
      structure.copied(to, isClone);
    }
    return true;
  }

  private static Structure structureOf(Records records, long record) {
    return records.hasStructure(record) ? CollectionHandler.structure(records, record) : null;
  }

  /** Deletes the destination if the source exists, and returns the source or 0. */
  private long prepare(byte[] from, Database target, byte[] to) {
    if (database.findLive(from, 0, from.length) == 0) {
      return 0;
    }
    target.delete(to, 0, to.length);
    return database.peekStored(from, 0, from.length);
  }

  private long shallowCopy(long source, Records target, byte[] key) {
    Records records = database.records();
    Records.Shape shape = database.store().describe(source);
    long record = target.create(key, 0, key.length, shape);
    target.pages.copyFrom(
        records.pages, records.value(source), target.value(record), shape.valueBytes);
    return record;
  }

  /** Moves a key to another database, where it must not be; false if it is not here. */
  public boolean move(byte[] key, Database target) {
    return copy(key, target, key, false) && database.delete(key, 0, key.length);
  }

  /**
   * One step of SCAN: appends copies of keys, due ones included, until {@code count} or more are
   * found or the end is reached.
   *
   * @param cursor 0 at first, then what the last step returned
   * @return the next cursor, below 2^53; 0 at the end
   */
  public long scan(long cursor, int count, List<byte[]> keys) {
    return scan(cursor, count, null, keys);
  }

  /** The same, but copies only the keys that match a pattern, unless that is null. */
  public long scan(long cursor, int count, byte[] pattern, List<byte[]> keys) {
    return database
        .table()
        .scan(
            cursor,
            count,
            record -> {
              if (pattern == null || matches(record, pattern)) {
                keys.add(database.key(record));
              }
            });
  }

  /** Matches a record's key against a glob pattern, in place. */
  public boolean matches(long record, byte[] pattern) {
    Records records = database.records();
    if (records.keyRoot(record) != 0) {
      return Glob.matches(pattern, records.key(record));
    }
    long key = records.keyAddress(record);
    return Glob.matches(
        pattern,
        0,
        pattern.length,
        records.pages.array(key),
        Pages.index(key),
        records.keyLength(record),
        false);
  }

  /** Shows every record, due ones included, to a visitor that must not change the database. */
  public void forEach(Table.Visitor visitor) {
    long cursor = 0;
    do {
      cursor = database.table().step(cursor, visitor);
    } while (cursor != 0);
  }

  /**
   * A copy of a key drawn with equal chances among those not due, or null if there is none. Due
   * ones it meets are deleted, if the mode says so.
   */
  public byte[] randomKey() {
    Rng rng = database.keyspace().rng();
    boolean deletes = database.keyspace().expiryMode() == ExpiryMode.DELETE;
    byte[] key = null;
    for (int tries = 0; deletes || tries < RANDOM_TRIES; tries++) {
      long record = database.slotKeys().draw(rng);
      if (record == 0) {
        return null;
      }
      key = database.key(record);
      deletes &= !database.expiry().hidesRest();
      if (!database.isExpired(record)
          || database.live(database.peekStored(key, 0, key.length), false) != 0) {
        return key;
      }
    }
    // All keys drawn are due and may not be deleted here: a replica. One of them is the answer, as
    // Redis has it.
    return key;
  }
}
