package io.vigil.core.keyspace;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Invariant;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/** The TTLs of one database, on keys and on fields: setting them and deleting what has expired. */
public final class Expiry {
  /** How soon a due key of an unserved slot is looked at again. */
  private static final int UNSERVED_LOOK_MS = 1000;

  private static final int TTL_SAMPLES = 64;

  /** Each may have to be unlinked from a graph. */
  private static final int INDEXED_KEYS_PER_STEP = 32;

  private final Database database;
  private final AccessClock clock;
  private final KeyspaceStats stats;

  /** Implemented by the {@link CollectionValues} of a type whose elements can have TTLs. */
  public interface Fields {
    /** A lower bound of the fields' expiry times; {@link Long#MAX_VALUE} if none has a TTL. */
    long earliestDeadlineMs(long record);

    /** Deletes some expired fields and returns the work done. */
    long removeDue(long record);

    /** Deletes the expired fields that may not merely be hidden. Returns the record, or 0. */
    long withoutDueFields(long record);

    /** Shows every stored field and its value to a visitor that keeps neither item. */
    void forEachField(long record, BiConsumer<Item, Item> visitor);
  }

  Expiry(Database database, AccessClock clock, KeyspaceStats stats) {
    this.database = database;
    this.clock = clock;
    this.stats = stats;
  }

  /** Number of keys with a deadline. */
  public long deadlineCount() {
    return database.contents().deadlines;
  }

  /** Number of hashes with field TTLs. */
  public long fieldDeadlineCount() {
    return database.contents().fieldDeadlines;
  }

  /**
   * Sets the deadline of a key; one in the past is kept as such, the key then is due.
   *
   * @param deadlineMs milliseconds since 1970, not negative
   * @return false if there is no such key
   */
  public boolean setDeadline(byte[] key, int offset, int length, long deadlineMs) {
    Invariant.check(deadlineMs >= 0, "deadline below zero");
    long record = database.findLive(key, offset, length);
    if (record == 0) {
      return false;
    }
    if (database.records().hasDeadline(record)) {
      record = database.store().writable(record);
      database.records().pages.putLong(record + Records.HEADER_BYTES, deadlineMs);
    } else {
      record = database.store().rewrite(record, deadlineMs);
      database.contents().deadlines++;
    }
    database.table().noteDeadline(record, deadlineMs);
    return true;
  }

  public boolean setDeadline(Arguments words, int word, long deadlineMs) {
    return setDeadline(words.array(word), words.offset(word), words.length(word), deadlineMs);
  }

  /** Takes the deadline of a key away; false if there is no such key or it had none. */
  public boolean removeDeadline(byte[] key, int offset, int length) {
    long record = database.findLive(key, offset, length);
    if (record == 0 || !database.records().hasDeadline(record)) {
      return false;
    }
    database.store().rewrite(record, Database.NO_DEADLINE);
    database.contents().deadlines--;
    return true;
  }

  public boolean removeDeadline(Arguments words, int word) {
    return removeDeadline(words.array(word), words.offset(word), words.length(word));
  }

  /**
   * A moment before which no key of this database is due, and no field of a hash; {@link
   * Long#MAX_VALUE} if none has a deadline.
   */
  public long earliestDeadlineMs() {
    return database.table().earliestDeadlineMs();
  }

  /** Milliseconds that keys with a deadline have left, the mean of a sample; 0 if there is none. */
  public long meanTtlMs() {
    if (database.contents().deadlines == 0) {
      return 0;
    }
    long[] sums = new long[2];
    database
        .table()
        .sample(
            database.keyspace().samplingRng(),
            TTL_SAMPLES,
            true,
            record -> {
              sums[0] += Math.max(0, database.records().deadlineMs(record) - clock.wallMs());
              sums[1]++;
            });
    return sums[1] == 0 ? 0 : sums[0] / sums[1];
  }

  /**
   * Deletes the key if it has expired, or else some of its expired fields. Returns the work done.
   */
  public long expireNow(long record) {
    if (!database.isExpired(record)) {
      return earliestFieldMs(record) < clock.wallMs()
          ? 1 + database.fields(record).removeDue(record)
          : 1;
    }
    database.contents().sizes.lend(record);
    expire(record);
    return 1;
  }

  long expire(long record) {
    byte[] key = database.records().key(record);
    database.removing(record, "expired", null);
    database.store().remove(record);
    stats.expiredKeys++;
    database.keyspace().effects().expired(database.index(), key);
    return 0;
  }

  /**
   * Deletes the due keys of the segment that is due first, and some of the due fields of its
   * hashes; returns the work done.
   */
  long expireSegment() {
    int candidates = database.table().takeDueSegment();
    // Those that stay are noted before anything is deleted: a deletion may merge segments.
    int due = 0;
    int most = database.keyspace().hasIndexes() ? INDEXED_KEYS_PER_STEP : candidates;
    long[] dueRecords = new long[candidates];
    for (int i = 0; i < candidates; i++) {
      long record = database.table().dueElement(i);
      long earliestMs = earliestDeadlineMs(record);
      if (!database.slotKeys().isServed(record)) {
        earliestMs = Math.max(earliestMs, clock.wallMs() + UNSERVED_LOOK_MS);
      }
      if (earliestMs < clock.wallMs() && due < most) {
        dueRecords[due++] = record;
      } else {
        database.table().noteDeadline(record, earliestMs);
      }
    }
    long work = 1 + (due == most ? due : candidates) + 4L * due;
    for (int i = 0; i < due; i++) {
      if (isStepFull()) {
        database.table().noteDeadline(dueRecords[i], earliestDeadlineMs(dueRecords[i]));
        work -= 4;
      } else if (database.isExpired(dueRecords[i])) {
        expire(dueRecords[i]);
        stats.activelyExpiredKeys++;
      } else {
        long before = stats.expiredFields;
        work += database.fields(dueRecords[i]).removeDue(dueRecords[i]);
        stats.activelyExpiredFields += stats.expiredFields - before;
      }
    }
    return work;
  }

  /** See {@link Effects#isStepFull}. */
  public boolean isStepFull() {
    return database.keyspace().effects().isStepFull();
  }

  /** True if a read that meets any number of expired keys should hide the rest, not delete them. */
  public boolean hidesRest() {
    return isStepFull() && !database.keyspace().isLinearizable();
  }

  /** The deadline of a key, or a moment no later than those of its fields, if that is earlier. */
  public long earliestDeadlineMs(long record) {
    long ownMs =
        database.records().hasDeadline(record) ? database.deadlineMs(record) : Long.MAX_VALUE;
    return Math.min(ownMs, earliestFieldMs(record));
  }

  /** As {@link Fields#earliestDeadlineMs}, for a record of any type. */
  public long earliestFieldMs(long record) {
    return database.records().hasFieldDeadlines(record)
        ? database.fields(record).earliestDeadlineMs(record)
        : Long.MAX_VALUE;
  }

  /** Says that a field of the value has a deadline from now on. Returns where the record is now. */
  public long noteFieldDeadline(long record, long deadlineMs) {
    long marked = record;
    if (!database.records().hasFieldDeadlines(record)) {
      marked = database.store().writable(record);
      database.records().markFieldDeadlines(marked);
      database.contents().fieldDeadlines++;
      database.contents().keyspace.storedTypes |= 1 << Keyspace.FIELD_TTLS_CODE;
      database.table().replace(marked, marked);
    }
    database.table().noteDeadline(marked, deadlineMs);
    return marked;
  }

  /** Undoes {@link #noteFieldDeadline}: no field of the value has a deadline any more. */
  public long forgetFieldDeadlines(long record) {
    long plain = database.store().writable(record);
    database.records().clearFieldDeadlines(plain);
    database.contents().fieldDeadlines--;
    database.table().replace(plain, plain);
    return plain;
  }

  /** A field is about to be removed; call in the order of the list for {@link #fieldsExpired}. */
  public void fieldExpires(long record, Supplier<Item> value) {
    if (database.keyspace().settings().hasEventStreams) {
      database.removing(record, "hexpired", value.get());
    }
  }

  /** Fields of a value are gone, their time had come; the last one if so said. */
  public void fieldsExpired(long record, List<byte[]> fields, boolean all) {
    byte[] key = database.records().key(record);
    if (all) {
      database.store().remove(record);
    } else {
      database.table().noteDeadline(record, earliestDeadlineMs(record));
    }
    if (!fields.isEmpty()) {
      stats.expiredFields += fields.size();
      database.keyspace().effects().fieldsExpired(database.index(), key, fields, all);
    }
  }
}
