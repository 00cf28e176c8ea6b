package io.vigil.core.keyspace;

import static io.vigil.core.keyspace.Database.KEEP_DEADLINE;
import static io.vigil.core.keyspace.Database.NO_DEADLINE;

import io.vigil.core.structure.KeyTable;

/**
 * Creates, resizes and removes the records of a database, copying on write for an open snapshot. A
 * change may move a record, so methods return its new address.
 */
public final class RecordStore {
  private final Database database;
  private final Keyspace keyspace;
  private final AccessClock clock;
  private final Records.Shape shape = new Records.Shape();
  private Contents contents;
  private Records records;
  private KeyTable table;

  RecordStore(Database database, AccessClock clock) {
    this.database = database;
    this.keyspace = database.keyspace();
    this.clock = clock;
  }

  void setContents(Contents newContents) {
    contents = newContents;
    records = newContents.records;
    table = newContents.table;
  }

  /**
   * Creates or overwrites a key. The caller then writes the value into the returned record.
   *
   * @param expiryMs a time, {@link Database#NO_DEADLINE} or {@link Database#KEEP_DEADLINE}
   */
  public long put(byte[] key, int offset, int length, Records.Shape value, long expiryMs) {
    keyspace.payForSlabs(contents);
    long hash = records.keyHash(key, offset, length);
    long old = database.live(database.find(hash, key, offset, length), true);
    return old != 0
        ? overwrite(old, value, expiryMs)
        : create(hash, key, offset, length, value, expiryMs);
  }

  /** As {@link #put} without a lookup: {@code old} is the key's record, or 0. Keeps the TTL. */
  public long replace(long old, byte[] key, int offset, int length, Records.Shape value) {
    return old != 0
        ? overwrite(old, value, KEEP_DEADLINE)
        : create(records.keyHash(key, offset, length), key, offset, length, value, NO_DEADLINE);
  }

  /** As {@link #put}, for a key that is known to be missing. */
  long create(long hash, byte[] key, int offset, int length, Records.Shape value, long expiryMs) {
    keyspace.storedTypes |= 1 << value.type;
    value.epoch = keyspace.epoch();
    value.clock = clock.fresh();
    value.deadlineMs = expiryMs == KEEP_DEADLINE ? NO_DEADLINE : expiryMs;
    long record = records.create(key, offset, length, value);
    add(hash, record, value.deadlineMs);
    return record;
  }

  void add(long keyHash, long record, long deadlineMs) {
    table.insert(keyHash, record);
    contents.sizes.created(record);
    if (deadlineMs != NO_DEADLINE) {
      contents.deadlines++;
      table.noteDeadline(record, deadlineMs);
    }
    if (records.hasFieldDeadlines(record)) {
      contents.fieldDeadlines++;
      keyspace.storedTypes |= 1 << Keyspace.FIELD_TTLS_CODE;
      table.noteDeadline(record, database.fields(record).earliestDeadlineMs(record));
    }
    if (!keyspace.blockedKeys().isEmpty()) {
      keyspace.blockedKeys().signal(database.index(), records.key(record));
    }
    if (keyspace.settings().tellsNewKeys) {
      keyspace.effects().created(database.index(), records.key(record));
    }
  }

  /** As {@link #put}, for an existing record. */
  long overwrite(long old, Records.Shape value, long deadlineMs) {
    keyspace.storedTypes |= 1 << value.type;
    value.epoch = keyspace.epoch();
    if (records.valueType(old).wakesOnDelete()) {
      database.removing(old, null, null);
      wakeBlocked(old);
    }
    contents.fieldDeadlines -= records.hasFieldDeadlines(old) ? 1 : 0;
    long oldDeadlineMs = records.deadlineMs(old);
    value.deadlineMs = deadlineMs == KEEP_DEADLINE ? oldDeadlineMs : deadlineMs;
    value.clock = clock.keepsOnOverwrite() ? records.clock(old) : clock.fresh();
    long record = old;
    if (mustPreserve(old)) {
      record = records.createWithKeyOf(old, value);
      records.duplicateLongKey(record);
      relink(old, record);
      contents.snapshot.takeOver(contents, old);
    } else {
      records.handler(old).free(records, old);
      if (records.fits(old, value)) {
        int traits = records.traits(old);
        records.reshape(old, value);
        if (traits != records.traits(old)) {
          table.replace(old, old);
        }
      } else {
        record = records.createWithKeyOf(old, value);
        records.allocator.free(old);
        relink(old, record);
      }
    }
    noteDeadlineChange(record, oldDeadlineMs, value.deadlineMs);
    return record;
  }

  private void noteDeadlineChange(long record, long oldMs, long newMs) {
    if (oldMs != NO_DEADLINE) {
      contents.deadlines--;
    }
    if (newMs != NO_DEADLINE) {
      contents.deadlines++;
      if (newMs != oldMs) {
        table.noteDeadline(record, newMs);
      }
    }
  }

  /**
   * The address at which a record may be changed in place: its own, or that of a copy if a snapshot
   * needs the old one.
   */
  public long writable(long record) {
    if (!mustPreserve(record)) {
      return record;
    }
    long copy = records.duplicate(record);
    records.setEpoch(copy, keyspace.epoch());
    relink(record, copy);
    contents.snapshot.takeOver(contents, record);
    return copy;
  }

  /**
   * Gives a record room for so many bytes of value; as much of the value as fits stays. What is
   * made larger may then be written to; what is made smaller must be {@link #writable} before.
   * Returns where the record is now.
   */
  public long resize(long record, int valueBytes) {
    describe(record);
    int kept = Math.min(shape.valueBytes, valueBytes);
    shape.valueBytes = valueBytes;
    boolean preserve = mustPreserve(record);
    if (!preserve && records.fits(record, shape)) {
      return record;
    }
    long resized = records.createWithKeyOf(record, shape);
    records.pages.copy(records.value(record), records.value(resized), kept);
    if (preserve) {
      records.duplicateLongKey(resized);
      contents.snapshot.takeOver(contents, record);
    } else {
      records.allocator.free(record);
    }
    relink(record, resized);
    return resized;
  }

  /** Says of a record what OBJECT ENCODING calls it. Returns where it is now. */
  public long setEncoding(long record, Encoding encoding) {
    long writable = writable(record);
    records.setEncoding(writable, encoding.code());
    return writable;
  }

  /** Adds or removes the expiry time in a record's header. */
  long rewrite(long record, long expiryMs) {
    describe(record).deadlineMs = expiryMs;
    long copy = records.createWithKeyOf(record, shape);
    records.pages.copy(records.value(record), records.value(copy), shape.valueBytes);
    if (mustPreserve(record)) {
      records.duplicateLongKey(copy);
      records.handler(copy).duplicate(records, copy);
      contents.snapshot.takeOver(contents, record);
    } else {
      records.allocator.free(record);
    }
    relink(record, copy);
    return copy;
  }

  /** The shape for a copy of a record, valid until the next call. */
  Records.Shape describe(long record) {
    shape.type = records.type(record);
    shape.encoding = records.encoding(record);
    shape.valueFlags = records.flags(record) & Records.VALUE_FLAGS;
    shape.valueBytes = records.handler(record).valueBytes(records, record);
    shape.epoch = keyspace.epoch();
    shape.clock = records.clock(record);
    shape.deadlineMs = records.deadlineMs(record);
    return shape;
  }

  private void relink(long old, long record) {
    table.replace(old, record);
    contents.sizes.replaced(old, record);
  }

  /** Deletes a key. Its record goes to the open snapshot if that still needs it. */
  public void remove(long record) {
    unlink(record);
    if (mustPreserve(record)) {
      contents.snapshot.takeOver(contents, record);
    } else {
      keyspace.free(records, record);
    }
  }

  /** Takes a record out of the table without freeing it. */
  void unlink(long record) {
    wakeBlocked(record);
    table.remove(record);
    contents.sizes.removed(record);
    contents.deadlines -= records.hasDeadline(record) ? 1 : 0;
    contents.fieldDeadlines -= records.hasFieldDeadlines(record) ? 1 : 0;
  }

  private void wakeBlocked(long record) {
    if (records.valueType(record).wakesOnDelete() && !keyspace.blockedKeys().isEmpty()) {
      keyspace.blockedKeys().signal(database.index(), records.key(record));
    }
  }

  /** True if the open snapshot has yet to read the record, so it must not change in place. */
  boolean mustPreserve(long record) {
    return contents.snapshot != null
        && records.epoch(record) != keyspace.epoch()
        && contents.snapshot.needs(contents, record);
  }
}
