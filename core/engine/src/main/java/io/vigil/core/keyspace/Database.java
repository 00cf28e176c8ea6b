package io.vigil.core.keyspace;

import io.vigil.core.base.Arguments;
import io.vigil.core.memory.Allocator;
import io.vigil.core.resp.UpcomingKeys;
import io.vigil.core.structure.KeyTable;

/**
 * One numbered database: looks up the record of a key. See {@link Keyspace} for the rules of
 * addresses, time and expiry.
 */
public final class Database {
  /** No deadline: the key stays. */
  public static final long NO_DEADLINE = -1;

  /** For writing: the deadline the key has, if any. */
  public static final long KEEP_DEADLINE = -2;

  private final Keyspace keyspace;
  private final int index;
  private final AccessClock clock;
  private final KeyspaceStats stats;
  private final StringValues strings;
  private final CollectionValues[] collections = new CollectionValues[ValueType.CODES];
  private final SlotKeys slotKeys;
  private final RecordStore store;
  private final Expiry expiry;
  private final KeyUsage usage;
  private final KeyOperations keys;
  private Contents contents;
  private Records records;
  private KeyTable table;
  private LookupListener lookups;

  Database(
      Keyspace keyspace, int index, AccessClock clock, KeyspaceStats stats, Contents contents) {
    this.keyspace = keyspace;
    this.index = index;
    this.clock = clock;
    this.stats = stats;
    this.store = new RecordStore(this, clock);
    this.expiry = new Expiry(this, clock, stats);
    this.usage = new KeyUsage(this, clock);
    this.keys = new KeyOperations(this);
    setContents(contents);
    this.strings = new StringValues(this);
    this.slotKeys = new SlotKeys(this);
  }

  void setContents(Contents newContents) {
    contents = newContents;
    contents.keyspace = keyspace;
    records = newContents.records;
    table = newContents.table;
    store.setContents(newContents);
  }

  public Contents contents() {
    return contents;
  }

  public Records records() {
    return records;
  }

  KeyTable table() {
    return table;
  }

  public RecordStore store() {
    return store;
  }

  public Expiry expiry() {
    return expiry;
  }

  public KeyUsage usage() {
    return usage;
  }

  public KeyOperations keys() {
    return keys;
  }

  /** Its number. */
  public int index() {
    return index;
  }

  public Keyspace keyspace() {
    return keyspace;
  }

  /** Number of keys, those with a passed deadline that are not yet deleted included. */
  public long size() {
    return table.count();
  }

  /** Strings: reading and writing them. */
  public StringValues strings() {
    return strings;
  }

  /** The keys by hash slot, where {@link Keyspace.Options#bySlot} asked for it. */
  public SlotKeys slotKeys() {
    return slotKeys;
  }

  /** The accessor for the values of a collection type, created on first use. */
  public CollectionValues collections(ValueType type) {
    if (collections[type.code()] == null) {
      collections[type.code()] = type.values().apply(this);
    }
    return collections[type.code()];
  }

  /** The accessor for a record that has field TTLs. */
  Expiry.Fields fields(long record) {
    return (Expiry.Fields) collections(type(record));
  }

  /** Drops cached references to pages, so that empty ones can be collected. */
  void dropViews() {
    for (CollectionValues values : collections) {
      if (values != null) {
        values.dropViews();
      }
    }
    contents.dropScratch();
  }

  // ---- Lookup ----

  /** Is told of every key that is looked for. */
  @FunctionalInterface
  public interface LookupListener {
    void lookedUp(byte[] key, int offset, int length);
  }

  /** Says who is told of lookups, null for nobody: tests hold commands to the keys they declare. */
  public void onLookup(LookupListener listener) {
    lookups = listener;
  }

  /** The record of a key for reading, or 0. Counts a hit or a miss and marks the key as used. */
  public long lookupRead(byte[] key, int offset, int length) {
    long record = lookupReadNoTouch(key, offset, length);
    // As touchForRead, without a further call on the path of every GET.
    if (record != 0 && keyspace.readLog != null) {
      usage.logRead(record, keyspace.readLog);
    } else if (record != 0 && keyspace.settings().evictionPolicy.countsReads()) {
      touch(record);
    }
    return record;
  }

  /** As {@link #lookupRead(byte[], int, int)}, of one word of a command. */
  public long lookupRead(Arguments words, int word) {
    return lookupRead(words.array(word), words.offset(word), words.length(word));
  }

  /**
   * As {@link #lookupRead(byte[], int, int)}, without marking the key as used: TYPE, TTL, CLIENT
   * NO-TOUCH.
   */
  public long lookupReadNoTouch(byte[] key, int offset, int length) {
    long record = lookupUntold(key, offset, length);
    if (record == 0 && keyspace.settings().tellsMisses) {
      keyspace.effects().missed(index, key, offset, length);
    }
    return record;
  }

  /** As {@link #lookupReadNoTouch(byte[], int, int)}, and no event tells of a miss: OBJECT. */
  public long lookupUntold(byte[] key, int offset, int length) {
    long record = live(peekStored(key, offset, length), false);
    if (record == 0) {
      stats.misses++;
    } else {
      stats.hits++;
    }
    return record;
  }

  public long lookupReadNoTouch(Arguments words, int word) {
    return lookupReadNoTouch(words.array(word), words.offset(word), words.length(word));
  }

  /** The record of a key for writing, or 0. Marks the key as used; counts nothing. */
  public long lookupWrite(byte[] key, int offset, int length) {
    long record = findForWriting(key, offset, length);
    if (record == 0) {
      return 0;
    }
    touch(record);
    // Read next by the snapshot, or what is changed in a big collection would pile up for it.
    return store.mustPreserve(record) && records.hasStructure(record)
        ? store.writable(record)
        : record;
  }

  public long lookupWrite(Arguments words, int word) {
    return lookupWrite(words.array(word), words.offset(word), words.length(word));
  }

  /**
   * The record of a key, or 0, and nothing else happens: no count, no mark of use, and a key whose
   * deadline has passed is missing but stays.
   */
  public long peek(byte[] key, int offset, int length) {
    long record = peekStored(key, offset, length);
    return record != 0 && isHidden(record) ? 0 : record;
  }

  /** True when the record is there but counts as missing: its deadline has passed. */
  public boolean isHidden(long record) {
    return isExpired(record) && keyspace.expiryMode() != ExpiryMode.KEEP;
  }

  /**
   * As {@link #peek(byte[], int, int)}, but a key whose deadline has passed is there like any
   * other.
   */
  public long peekStored(byte[] key, int offset, int length) {
    return find(records.keyHash(key, offset, length), key, offset, length);
  }

  public long peek(Arguments words, int word) {
    return peek(words.array(word), words.offset(word), words.length(word));
  }

  /** See {@link Prefetcher#keys}. */
  public long prefetch(UpcomingKeys keys) {
    return keyspace.prefetcher.keys(keys, table, records);
  }

  /** The record of a key that is about to change, or 0 if it is missing or expired. */
  long findLive(byte[] key, int offset, int length) {
    return live(peekStored(key, offset, length), true);
  }

  long find(long hash, byte[] key, int offset, int length) {
    if (lookups != null) {
      lookups.lookedUp(key, offset, length);
    }
    return table.find(hash, key, offset, length);
  }

  /** True if the TTL of the record has passed. */
  public boolean isExpired(long record) {
    return records.hasDeadline(record) && records.deadlineMs(record) < clock.wallMs();
  }

  /** The record if it is not due; if it is, what the mode says. */
  long live(long record, boolean forWriting) {
    if (forWriting) {
      contents.sizes.lend(record);
    }
    return unexpired(record, forWriting);
  }

  private long unexpired(long record, boolean forWriting) {
    if (record == 0 || !records.hasDeadline(record) || !isExpired(record)) {
      boolean plain =
          contents.fieldDeadlines == 0 || record == 0 || !records.hasFieldDeadlines(record);
      return plain ? record : fields(record).withoutDueFields(record);
    }
    return switch (keyspace.expiryMode()) {
      case KEEP -> record;
      case HIDE -> 0;
      case DELETE -> expiry.expire(record);
      case HIDE_UNLESS_WRITTEN -> forWriting ? expiry.expire(record) : 0;
    };
  }

  /** Marks a record that was found without a lookup as read, for eviction. */
  public void touchForRead(long record) {
    if (keyspace.readLog != null) {
      usage.logRead(record, keyspace.readLog);
    } else if (keyspace.settings().evictionPolicy.countsReads()) {
      touch(record);
    }
  }

  private void touch(long record) {
    int old = records.clock(record);
    int fresh = clock.touched(old);
    if (fresh != old) {
      records.setClock(record, fresh);
    }
  }

  // ---- Properties of a record ----

  public ValueType type(long record) {
    return records.valueType(record);
  }

  public Encoding encoding(long record) {
    return Encoding.of(records.encoding(record));
  }

  /** What OBJECT ENCODING answers. */
  public String encodingName(long record) {
    ValueType type = type(record);
    return type == ValueType.STRING
        ? encoding(record).redisName()
        : collections(type).encodingName(record);
  }

  /** Milliseconds since 1970, or {@link #NO_DEADLINE}. */
  public long deadlineMs(long record) {
    return records.deadlineMs(record);
  }

  /** A copy of the key. */
  public byte[] key(long record) {
    return records.key(record);
  }

  // ---- Change ----

  /**
   * Says that there will be about so many keys: adding them is then quicker. A wrong number does no
   * harm as long as they are being loaded; 0 ends it.
   */
  public void expect(long keys) {
    table.expect(keys);
  }

  /** Deletes a key; false if it was not there (or its deadline had passed). */
  public boolean delete(byte[] key, int offset, int length) {
    long record = findLive(key, offset, length);
    if (record == 0) {
      return false;
    }
    removing(record, "del", null);
    store.remove(record);
    return true;
  }

  void removing(long record, String event, Item fieldValue) {
    if (keyspace.settings().hasEventStreams) {
      keyspace.effects().removing(this, record, event, fieldValue);
    }
  }

  public boolean delete(Arguments words, int word) {
    return delete(words.array(word), words.offset(word), words.length(word));
  }

  /**
   * As {@link #lookupWrite}, before {@link StringValues#changeInteger}, which tells the {@link
   * SizeCensus} only if the size changes.
   */
  public long lookupCounter(Arguments words, int word) {
    keyspace.payForSlabs(contents);
    long record =
        unexpired(peekStored(words.array(word), words.offset(word), words.length(word)), true);
    if (record != 0) {
      touch(record);
    }
    return record;
  }

  /** The record of a key for a change that depends on its value; 0 if missing. */
  long findForWriting(byte[] key, int offset, int length) {
    keyspace.payForSlabs(contents);
    return findLive(key, offset, length);
  }

  /** Deletes every key at once; returns how many. */
  public long flush() {
    return keyspace.flush(this);
  }

  /** Checks the whole database and fails where something is wrong. For tests and the simulator. */
  public void verify() {
    new DatabaseCheck(this).run();
  }

  /** For measuring what its records take. */
  public Allocator allocator() {
    return records().allocator;
  }

  /**
   * Applies a {@code ValueNote}; false if the key is missing, as after its expiry, or its type
   * cannot read the content.
   */
  public boolean applyNote(byte[] key, byte[] content) {
    long record = peekStored(key, 0, key.length);
    return record != 0
        && type(record).code() != ValueType.STRING.code()
        && collections(type(record)).applyNote(record, content);
  }
}
