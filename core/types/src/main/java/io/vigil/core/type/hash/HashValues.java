package io.vigil.core.type.hash;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.ByteString;
import io.vigil.core.base.Rng;
import io.vigil.core.keyspace.CollectionValues;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Digest;
import io.vigil.core.keyspace.ElementTable;
import io.vigil.core.keyspace.Encoding;
import io.vigil.core.keyspace.Expiry;
import io.vigil.core.keyspace.ExpiryMode;
import io.vigil.core.keyspace.Item;
import io.vigil.core.keyspace.ItemParts;
import io.vigil.core.keyspace.ItemSink;
import io.vigil.core.keyspace.ItemVisitor;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.ScanPage;
import io.vigil.core.keyspace.ValueType;
import io.vigil.core.structure.Listpack;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Hashes of one database.
 *
 * <p><b>Deadlines of fields.</b> A small hash whose fields are given deadlines has them in its
 * listpack, behind each value, 0 for none; a big one in the elements of its table. Hashes without
 * know nothing of it. A field whose time has come is removed by the active cycle ({@link
 * #removeDue}), and before a command changes it ({@link #expire}). Until then it is stored, and
 * hidden: {@link #get}, {@link #liveCount}, {@link #walkLive}, {@link #scan} and {@link #random}
 * pass it over, unless {@link ExpiryMode#KEEP} says that it is there.
 */
public final class HashValues extends CollectionValues implements Expiry.Fields {
  public static final ValueType TYPE =
      ValueType.collection(4, "hash", "hashes_items", 2, HashValues::new);

  /** What {@link #deadlineMs} says of a field that is not there. */
  public static final long NO_FIELD = -2;

  /** Bytes from which on Redis calls no hash a listpack, whatever the settings allow. */
  private static final long LARGEST_LISTPACK = 1L << 30;

  /** Of the entry in a listpack that stands for no deadline. */
  private static final int NO_DEADLINE_BYTES = Listpack.entryBytes(0);

  /** Draws before the fields that are not due are counted out instead. */
  private static final int RANDOM_TRIES = 100;

  /** Most that an element takes beside the bytes of its field and value. */
  private static final int ELEMENT_BYTES = 64;

  private boolean added;

  private HashValues(Database database) {
    super(database, TYPE);
  }

  public static HashValues of(Database database) {
    return (HashValues) database.collections(TYPE);
  }

  private ElementTable table(long record) {
    return (ElementTable) structure(record);
  }

  // ---- Reading ----

  /** The value of a field, or null. The item is good until the next call. */
  public Item get(long record, byte[] field, int offset, int length) {
    if (isBig(record)) {
      ElementTable table = table(record);
      long element = table.find(field, offset, length);
      return element == 0 || isDue(records().deadlineMs(element))
          ? null
          : table.value(element, item);
    }
    byte[] array = array(record);
    int entry = find(record, field, offset, length);
    return entry == Listpack.NONE || isDue(smallDeadlineMs(record, entry))
        ? null
        : item.entry(array, Listpack.end(array, entry));
  }

  public Item get(long record, Arguments words, int field) {
    return get(record, words.array(field), words.offset(field), words.length(field));
  }

  /** The value of a field even if it has expired, or null. Leaves a command's item alone. */
  Item stored(long record, byte[] field) {
    if (isBig(record)) {
      long element = table(record).find(field, 0, field.length);
      return element == 0 ? null : table(record).value(element, new Item());
    }
    int entry = find(record, field, 0, field.length);
    return entry == Listpack.NONE
        ? null
        : new Item().entry(array(record), Listpack.end(array(record), entry));
  }

  /** The entry of a field of a small hash, or {@link Listpack#NONE}. */
  private int find(long record, byte[] field, int offset, int length) {
    byte[] array = array(record);
    int first = Listpack.first(array, start(record));
    return Listpack.find(array, first, field, offset, length, entriesPerElement(record) - 1);
  }

  /** Is shown a field and its value; may keep neither. */
  @FunctionalInterface
  public interface PairVisitor {
    void pair(Item field, Item value);
  }

  /** Shows a pair drawn with equal chances; the hash must have a field that is not due. */
  public void random(long record, Rng rng, PairVisitor visitor) {
    Item field = new Item();
    if (isBig(record)) {
      ElementTable table = table(record);
      for (int tries = 0; tries < RANDOM_TRIES; tries++) {
        long element = table.random(rng);
        if (!isDue(records().deadlineMs(element))) {
          visitor.pair(table.key(element, field), table.value(element, item));
          return;
        }
      }
    }
    if (mayHaveDeadlines(record)) {
      long[] left = {rng.nextLong(liveCount(record))};
      scanAll(record, (each, value) -> showLast(left, each, value, visitor));
    } else {
      byte[] array = array(record);
      int entry = Listpack.seek(array, start(record), 2L * rng.nextInt((int) count(record)));
      visitor.pair(field.entry(array, entry), item.entry(array, Listpack.end(array, entry)));
    }
  }

  private static void showLast(long[] left, Item field, Item value, PairVisitor visitor) {
    if (left[0]-- == 0) {
      visitor.pair(field, value);
    }
  }

  /**
   * One step of HSCAN: shows the pairs of some buckets; all of a listpack.
   *
   * @param cursor 0 at first, then what the last step returned
   * @return the next cursor, 0 at the end
   */
  public long scan(long record, long cursor, int count, PairVisitor visitor) {
    if (!isBig(record)) {
      ScanPage page =
          page(record, cursor, count, names -> scanAll(record, (name, value) -> names.item(name)));
      scanAll(
          record,
          (name, value) -> {
            if (page.contains(name)) {
              visitor.pair(name, value);
            }
          });
      return page.next();
    }
    Item field = new Item();
    ElementTable table = table(record);
    return table.scan(
        cursor,
        count,
        element -> {
          if (!isDue(records().deadlineMs(element))) {
            visitor.pair(table.key(element, field), table.value(element, item));
          }
        });
  }

  private void scanAll(long record, PairVisitor visitor) {
    forEachStored(
        record,
        (field, value, deadlineMs) -> {
          if (!isDue(deadlineMs)) {
            visitor.pair(field, value);
          }
        });
  }

  // ---- Deadlines ----

  /** True when fields of a hash have deadlines. */
  public boolean mayHaveDeadlines(long record) {
    return records().hasFieldDeadlines(record);
  }

  /** True when a field with this deadline, which may be none, is not there for the mode. */
  private boolean isDue(long deadlineMs) {
    Keyspace keyspace = database.keyspace();
    return deadlineMs >= 0
        && deadlineMs < keyspace.wallMs()
        && keyspace.expiryMode() != ExpiryMode.KEEP;
  }

  /** The deadline of the field at an entry of a small hash, or {@link Database#NO_DEADLINE}. */
  private long smallDeadlineMs(long record, int entry) {
    if (!mayHaveDeadlines(record)) {
      return Database.NO_DEADLINE;
    }
    byte[] array = array(record);
    return noted(Listpack.integer(array, Listpack.end(array, Listpack.end(array, entry))));
  }

  /** In a listpack 0 stands for no deadline. */
  private static long noted(long number) {
    return number == 0 ? Database.NO_DEADLINE : number;
  }

  /** Number of fields without those that are due. Counts those one by one, if there are any. */
  public long liveCount(long record) {
    if (earliestDeadlineMs(record) >= database.keyspace().wallMs()) {
      return count(record);
    }
    long[] live = {0};
    scanAll(record, (field, value) -> live[0]++);
    return live[0];
  }

  /** As {@link #walk}, without the fields that are due. */
  public void walkLive(long record, ItemParts parts, ItemVisitor visitor) {
    if (!mayHaveDeadlines(record)) {
      walk(record, parts, visitor);
      return;
    }
    scanAll(
        record,
        (field, value) -> {
          if (parts.hasFirst()) {
            visitor.item(field);
          }
          if (parts.hasSecond()) {
            visitor.item(value);
          }
        });
  }

  @Override
  public long earliestDeadlineMs(long record) {
    if (!mayHaveDeadlines(record)) {
      return Long.MAX_VALUE;
    }
    if (isBig(record)) {
      return table(record).earliestDeadlineMs();
    }
    return earliestInListpack(array(record), start(record));
  }

  static long earliestInListpack(byte[] array, int start) {
    long earliestMs = Long.MAX_VALUE;
    int entry = Listpack.first(array, start);
    while (entry != Listpack.NONE) {
      int deadline = Listpack.end(array, Listpack.end(array, entry));
      long number = Listpack.integer(array, deadline);
      earliestMs = number == 0 ? earliestMs : Math.min(earliestMs, number);
      entry = Listpack.next(array, deadline);
    }
    return earliestMs;
  }

  /** Is shown a field as it is stored; may keep neither item. */
  @FunctionalInterface
  public interface StoredVisitor {
    /**
     * @param deadlineMs milliseconds since 1970, or {@link Database#NO_DEADLINE}
     */
    void field(Item field, Item value, long deadlineMs);
  }

  @Override
  public void forEachField(long record, BiConsumer<Item, Item> visitor) {
    forEachStored(record, (field, value, deadlineMs) -> visitor.accept(field, value));
  }

  /** Shows every field as it is stored, also those that are due. */
  public void forEachStored(long record, StoredVisitor visitor) {
    Item field = new Item();
    if (isBig(record)) {
      ElementTable table = table(record);
      table.forEach(
          element ->
              visitor.field(
                  table.key(element, field),
                  table.value(element, item),
                  records().deadlineMs(element)));
      return;
    }
    boolean deadlines = mayHaveDeadlines(record);
    byte[] array = array(record);
    int entry = Listpack.first(array, start(record));
    while (entry != Listpack.NONE) {
      int value = Listpack.end(array, entry);
      int last = deadlines ? Listpack.end(array, value) : value;
      long number = deadlines ? Listpack.integer(array, last) : 0;
      visitor.field(field.entry(array, entry), item.entry(array, value), noted(number));
      entry = Listpack.next(array, last);
    }
  }

  /**
   * The deadline of a field in milliseconds since 1970, {@link Database#NO_DEADLINE}, or {@link
   * #NO_FIELD} when there is no such field.
   */
  public long deadlineMs(long record, Arguments words, int field) {
    long deadlineMs =
        storedDeadlineMs(record, words.array(field), words.offset(field), words.length(field));
    return isDue(deadlineMs) ? NO_FIELD : deadlineMs;
  }

  private long storedDeadlineMs(long record, byte[] field, int offset, int length) {
    if (isBig(record)) {
      long element = table(record).find(field, offset, length);
      return element == 0 ? NO_FIELD : records().deadlineMs(element);
    }
    int entry = find(record, field, offset, length);
    return entry == Listpack.NONE ? NO_FIELD : smallDeadlineMs(record, entry);
  }

  /** As {@link #setDeadline(long, byte[], int, int, long)}, of a word of a command. */
  public long setDeadline(long record, Arguments words, int field, long deadlineMs) {
    return setDeadline(
        record, words.array(field), words.offset(field), words.length(field), deadlineMs);
  }

  /**
   * Gives a field that is there a deadline, or takes it away.
   *
   * @param deadlineMs milliseconds since 1970, or {@link Database#NO_DEADLINE}
   * @return where the record is now
   */
  long setDeadline(long record, byte[] field, int offset, int length, long deadlineMs) {
    long current = at(record);
    if (!isBig(current) && !mayHaveDeadlines(current)) {
      if (deadlineMs == Database.NO_DEADLINE) {
        return current;
      }
      current = makeRoomForDeadlines(current);
    }
    if (!isBig(current)) {
      int entry = find(current, field, offset, length) - start(current);
      long changed = writeDeadline(current, entry, Math.max(0, deadlineMs));
      current = changed != 0 ? changed : grow(current);
    }
    if (isBig(current)) {
      table(current).setDeadline(field, offset, length, deadlineMs);
    }
    return deadlineMs == Database.NO_DEADLINE
        ? forgetDeadlines(current)
        : at(
            database
                .expiry()
                .noteFieldDeadline(
                    current, isBig(current) ? table(current).earliestDeadlineMs() : deadlineMs));
  }

  /**
   * A hash that has lost its last deadline is as one that never had any: data files are then of the
   * version that older servers read. Returns where the record is now.
   */
  private long forgetDeadlines(long record) {
    boolean none =
        mayHaveDeadlines(record)
            && count(record) > 0
            && earliestDeadlineMs(record) == Long.MAX_VALUE;
    if (!none) {
      return record;
    }
    return isBig(record)
        ? at(database.expiry().forgetFieldDeadlines(record))
        : repack(record, false);
  }

  /** Puts a deadline, of none yet, behind each value of a small hash, or makes it big. */
  private long makeRoomForDeadlines(long record) {
    long bytes = Listpack.bytes(array(record), start(record)) + count(record) * NO_DEADLINE_BYTES;
    return bytes > SMALL_BYTES
        ? grow(record)
        : at(database.expiry().noteFieldDeadline(repack(record, true), Long.MAX_VALUE));
  }

  /** Writes a small hash anew: with a deadline, of none yet, behind each value, or without them. */
  private long repack(long record, boolean deadlines) {
    byte[] array = array(record);
    int start = start(record);
    int count = (int) count(record);
    int change = count * NO_DEADLINE_BYTES;
    int bytes = Listpack.bytes(array, start) + (deadlines ? change : -change);
    byte[] packed = new byte[bytes];
    Listpack.writeEmpty(packed, 0);
    int at = Listpack.first(array, start) - start;
    Listpack.splice(packed, 0, at, 0, bytes - Listpack.EMPTY_BYTES, (deadlines ? 3 : 2) * count);
    int entry = Listpack.first(array, start);
    while (entry != Listpack.NONE) {
      int value = Listpack.end(array, entry);
      int end = Listpack.end(array, value);
      System.arraycopy(array, entry, packed, at, end - entry);
      at += end - entry;
      if (deadlines) {
        at = Listpack.writeEntry(packed, at, 0);
      }
      entry = Listpack.next(array, deadlines ? value : end);
    }
    return replaceSmall(record, encoding(record), packed, bytes);
  }

  /**
   * Writes the deadline of a field of a small hash, 0 for none.
   *
   * @param entry where the field is, from the start of the listpack
   * @return where the record is now, or 0 when it has no room
   */
  private long writeDeadline(long record, int entry, long number) {
    byte[] array = array(record);
    int start = start(record);
    int old = Listpack.end(array, Listpack.end(array, start + entry));
    int oldBytes = Listpack.end(array, old) - old;
    int newBytes = Listpack.entryBytes(number);
    if (Listpack.bytes(array, start) - oldBytes + newBytes > SMALL_BYTES) {
      return 0;
    }
    long changed = splice(record, old - start, oldBytes, newBytes, 0);
    Listpack.writeEntry(array(changed), start(changed) + old - start, number);
    return changed;
  }

  /** True while {@link #setDeadline} leaves a field as it was to a snapshot, and writes another. */
  public boolean copiesForDeadlines(long record) {
    return isBig(record) && database.keyspace().hasSnapshot();
  }

  /** Most bytes that the first {@link #setDeadline} of a hash takes, or of none yet (0). */
  public long bytesForDeadlines(long record) {
    long fields = record == 0 || isBig(record) ? 1 : count(record);
    return 2L * SMALL_BYTES + fields * 2L * ELEMENT_BYTES;
  }

  /**
   * Removes those of the fields that have expired, if the mode allows it. Call this before changing
   * them. They are reported together, because each report indexes the whole hash.
   *
   * @return the record's new address, or 0 if no field is left
   */
  public long expire(long record, List<byte[]> fields) {
    ExpiryMode mode = database.keyspace().expiryMode();
    if (mode != ExpiryMode.DELETE && mode != ExpiryMode.HIDE_UNLESS_WRITTEN) {
      return record;
    }
    List<byte[]> expired =
        fields.stream()
            .filter(field -> isExpired(record, field))
            .map(ByteString::wrap)
            .distinct()
            .map(ByteString::array)
            .toList();
    return expired.isEmpty() ? record : removeExpired(record, expired, false);
  }

  /** True if the field has expired but is still stored. */
  public boolean isExpired(long record, byte[] field) {
    return mayHaveDeadlines(record) && isDue(storedDeadlineMs(record, field, 0, field.length));
  }

  /** Announces a field's expiry, unless it is not the first and {@code mayStop} lets it wait. */
  private boolean expires(long record, Supplier<Item> value, List<byte[]> before, boolean mayStop) {
    if (mayStop && !before.isEmpty() && database.expiry().isStepFull()) {
      return false;
    }
    database.expiry().fieldExpires(record, value);
    return true;
  }

  /** Removes fields of a record whose time has come. Returns where it is now. */
  private long removeExpired(long record, List<byte[]> due, boolean mayStop) {
    // Those who find the hash for reading remove due fields too.
    database.contents().sizes.lend(record);
    List<byte[]> fields = new ArrayList<>();
    for (byte[] field : due) {
      if (expires(record, () -> stored(record, field), fields, mayStop)) {
        fields.add(field);
      }
    }
    boolean all = fields.size() == count(record);
    long current = at(record);
    for (int i = 0; i < fields.size() && !all; i++) {
      byte[] field = fields.get(i);
      removeField(current, field, 0, field.length);
      current = record();
    }
    database.expiry().fieldsExpired(current, fields, all);
    return all ? 0 : current;
  }

  @Override
  public long withoutDueFields(long record) {
    Keyspace keyspace = database.keyspace();
    if (keyspace.expiryMode() != ExpiryMode.DELETE || !keyspace.isLinearizable()) {
      return record;
    }
    long current = record;
    while (current != 0
        && records().hasFieldDeadlines(current)
        && earliestDeadlineMs(current) < keyspace.wallMs()) {
      byte[] key = records().key(current);
      removeDue(current, false);
      current = database.peekStored(key, 0, key.length);
    }
    return current;
  }

  @Override
  public long removeDue(long record) {
    return removeDue(record, true);
  }

  private long removeDue(long record, boolean mayStop) {
    long nowMs = database.keyspace().wallMs();
    List<byte[]> due = new ArrayList<>();
    if (isBig(record)) {
      database.contents().sizes.lend(record);
      ElementTable table = table(record);
      long work =
          table.removeDue(
              nowMs,
              element ->
                  expires(record, () -> table.value(element, new Item()), due, mayStop)
                      && due.add(records().key(element)));
      boolean all = table.count() == 0;
      database.expiry().fieldsExpired(record, due, all);
      if (!all) {
        forgetDeadlines(at(record));
      }
      return work;
    }
    forEachStored(
        record,
        (field, value, deadlineMs) -> {
          if (deadlineMs != Database.NO_DEADLINE && deadlineMs < nowMs) {
            due.add(field.bytes());
          }
        });
    long work = count(record);
    removeExpired(record, due, mayStop);
    return work;
  }

  // ---- Writing ----

  /** A new, empty hash for a key that a lookup for writing has just not found. */
  public long create(Arguments words, int key) {
    return createSmall(words, key, Encoding.LISTPACK);
  }

  /** True when the last {@link #put} added a field. */
  public boolean added() {
    return added;
  }

  /** True when Redis would make a hash of this kind a hashtable for a field and its value. */
  private boolean outgrowsListpack(long record, int fieldLength, int length) {
    return Math.max(fieldLength, length) > config().hashMaxListpackValue.get()
        || isBig(record)
            && structure(record).blockBytes() + fieldLength + length > LARGEST_LISTPACK;
  }

  /** Sets a field, which then has no deadline. Returns where the record is now. */
  public long put(
      long record,
      byte[] field,
      int fieldOffset,
      int fieldLength,
      byte[] value,
      int offset,
      int length) {
    long changed = store(record, field, fieldOffset, fieldLength, value, offset, length);
    return added ? changed : forgetDeadlines(changed);
  }

  private long store(
      long record,
      byte[] field,
      int fieldOffset,
      int fieldLength,
      byte[] value,
      int offset,
      int length) {
    long current = at(record);
    boolean known = encoding(record) == Encoding.LISTPACK;
    if (known && outgrowsListpack(record, fieldLength, length)) {
      current = at(database.store().setEncoding(record, Encoding.HASHTABLE));
    }
    if (!isBig(current)) {
      int entry = find(current, field, fieldOffset, fieldLength);
      added = entry == Listpack.NONE;
      if (added) {
        current = addSmall(current, field, fieldOffset, fieldLength, value, offset, length);
      } else {
        current = replaceSmall(current, entry, value, offset, length);
      }
      if (current != 0) {
        return current;
      }
      current = grow(record());
    }
    ElementTable table = table(current);
    table.putText(field, fieldOffset, fieldLength, value, offset, length);
    added = table.added();
    return at(noteCount(current));
  }

  /** As {@link #put(long, Arguments, int, int)}, and the field keeps the deadline it has. */
  public long putKeepingDeadline(
      long record, Arguments words, int field, byte[] value, int offset, int length) {
    long deadlineMs =
        mayHaveDeadlines(record) ? deadlineMs(record, words, field) : Database.NO_DEADLINE;
    long changed =
        store(
            record,
            words.array(field),
            words.offset(field),
            words.length(field),
            value,
            offset,
            length);
    return deadlineMs < 0
        ? forgetDeadlines(changed)
        : setDeadline(changed, words, field, deadlineMs);
  }

  /** As {@link #put(long, byte[], int, int, byte[], int, int)}, of two words of a command. */
  public long put(long record, Arguments words, int field, int value) {
    return put(
        record,
        words.array(field),
        words.offset(field),
        words.length(field),
        words.array(value),
        words.offset(value),
        words.length(value));
  }

  /** Returns where the record is now, or 0 when it has no room. */
  private long addSmall(
      long record,
      byte[] field,
      int fieldOffset,
      int fieldLength,
      byte[] value,
      int from,
      int size) {
    byte[] array = array(record);
    int bytes = Listpack.bytes(array, start(record));
    long more =
        (long) Listpack.entryBytes(field, fieldOffset, fieldLength)
            + Listpack.entryBytes(value, from, size);
    boolean deadlines = mayHaveDeadlines(record);
    if (deadlines) {
      more += Listpack.entryBytes(0);
    }
    boolean listpack = encoding(record) == Encoding.LISTPACK;
    if (bytes + more > SMALL_BYTES || !listpack && count(record) >= SMALL_COUNT) {
      return 0;
    }
    long grown = splice(record, bytes - 1, 0, (int) more, deadlines ? 3 : 2);
    int at = start(grown) + bytes - 1;
    at = Listpack.writeEntry(array(grown), at, field, fieldOffset, fieldLength);
    at = Listpack.writeEntry(array(grown), at, value, from, size);
    if (deadlines) {
      Listpack.writeEntry(array(grown), at, 0);
    }
    return at(noteCount(grown));
  }

  private long replaceSmall(long record, int entry, byte[] value, int from, int size) {
    byte[] array = array(record);
    int start = start(record);
    int old = Listpack.end(array, entry);
    int oldBytes = Listpack.end(array, old) - old;
    int newBytes = Listpack.entryBytes(value, from, size);
    if (Listpack.bytes(array, start) - oldBytes + (long) newBytes > SMALL_BYTES) {
      return 0;
    }
    long changed = splice(record, old - start, oldBytes, newBytes, 0);
    Listpack.writeEntry(array(changed), start(changed) + old - start, value, from, size);
    return mayHaveDeadlines(changed) ? writeDeadline(changed, entry - start, 0) : changed;
  }

  /** More fields than Redis keeps in a listpack: the hash is called otherwise. */
  private long noteCount(long record) {
    boolean tooMany =
        encoding(record) == Encoding.LISTPACK
            && count(record) > config().hashMaxListpackEntries.get();
    return tooMany ? database.store().setEncoding(record, Encoding.HASHTABLE) : record;
  }

  /** Moves a small hash into a table. */
  private long grow(long record) {
    ElementTable table = new ElementTable(database.contents(), ElementTable.Payload.STRING);
    forEachStored(
        record,
        (field, value, deadlineMs) -> {
          byte[] name = field.bytes();
          byte[] text = value.bytes();
          table.putText(name, 0, name.length, text, 0, text.length);
          if (deadlineMs != Database.NO_DEADLINE) {
            table.setDeadline(name, 0, name.length, deadlineMs);
          }
        });
    boolean deadlines = mayHaveDeadlines(record);
    long moved = moveToStructure(record, encoding(record), table);
    return deadlines
        ? at(database.expiry().noteFieldDeadline(moved, table.earliestDeadlineMs()))
        : moved;
  }

  /** Removes a field; false if it is not there. The last one takes the key with it. */
  public boolean remove(long record, byte[] field, int offset, int length) {
    boolean removed = removeField(record, field, offset, length);
    if (removed && count(record()) == 0) {
      deleteEmpty(record());
    }
    return removed;
  }

  private boolean removeField(long record, byte[] field, int offset, int length) {
    boolean removed = takeOut(record, field, offset, length);
    forgetDeadlines(record());
    return removed;
  }

  private boolean takeOut(long record, byte[] field, int offset, int length) {
    at(record);
    if (isBig(record)) {
      return table(record).remove(field, offset, length);
    }
    int entry = find(record, field, offset, length);
    if (entry == Listpack.NONE) {
      return false;
    }
    byte[] array = array(record);
    int entries = entriesPerElement(record);
    int end = entry;
    for (int i = 0; i < entries; i++) {
      end = Listpack.end(array, end);
    }
    splice(record, entry - start(record), end - entry, 0, -entries);
    return true;
  }

  public boolean remove(long record, Arguments words, int field) {
    return remove(record, words.array(field), words.offset(field), words.length(field));
  }

  @Override
  protected void digest(long record, Digest digest) {
    forEachStored(
        record,
        (field, value, expiryMs) -> {
          Digest pair = digest.nested().mix(field).mix(value);
          digest.combine(expiryMs == Database.NO_DEADLINE ? pair : pair.combine("!!hexpire!!"));
        });
  }

  @Override
  public void tell(long record, ItemSink out) {
    boolean hasTtls = earliestDeadlineMs(record) != Long.MAX_VALUE;
    forEachStored(
        record,
        (field, value, expiryMs) -> {
          if (hasTtls) {
            out.number(expiryMs);
          }
          out.string(field);
          out.string(value);
        });
  }

  @Override
  protected String encodingName(long record) {
    boolean extended = encoding(record) == Encoding.LISTPACK && mayHaveDeadlines(record);
    return extended ? "listpackex" : super.encodingName(record);
  }
}
