package io.vigil.core.keyspace;

/** Access statistics (LRU, LFU) and memory usage of the keys of one database. */
public final class KeyUsage {
  private final Database database;
  private final AccessClock clock;

  KeyUsage(Database database, AccessClock clock) {
    this.database = database;
    this.clock = clock;
  }

  /** Seconds since the last use. Only meaningful without an LFU policy. */
  public long idleSeconds(long record) {
    return clock.idleSeconds(database.records().clock(record));
  }

  /**
   * The logarithmic frequency of use, 0 to 255, after decay. Only meaningful under an LFU policy.
   */
  public int frequency(long record) {
    return clock.frequency(database.records().clock(record));
  }

  /** The access clock as it stands in the record, 24 bits, as DEBUG OBJECT prints it. */
  public int accessClock(long record) {
    return database.records().clock(record);
  }

  /** Sets the idle time, as RESTORE IDLETIME and loading do. */
  public void setIdleSeconds(long record, long seconds) {
    database.records().setClock(record, clock.withIdleSeconds(seconds));
  }

  /** Sets the frequency of use, as RESTORE FREQ and loading do. */
  public void setFrequency(long record, int frequency) {
    database.records().setClock(record, clock.withFrequency(frequency));
  }

  /** Receives a key's usage in a form that {@link #adopt} takes on another node. */
  @FunctionalInterface
  public interface Sink {
    void used(byte[] key, int usage);
  }

  /**
   * Walks one bucket, and passes on the keys that the policy may evict and that may have been read
   * since {@code sinceMs}. Returns the next cursor; 0 is the first, and follows the last.
   */
  public long scanRead(long cursor, long sinceMs, int maxKeyBytes, Sink sink) {
    Records records = database.records();
    boolean needsTtl = database.keyspace().settings().evictionPolicy.onlyWithDeadline();
    return database
        .table()
        .step(
            cursor,
            record -> {
              if (clock.mayBeReadSince(records.clock(record), sinceMs)
                  && (!needsTtl || records.hasDeadline(record))
                  && records.keyLength(record) <= maxKeyBytes) {
                sink.used(records.key(record), clock.relative(records.clock(record)));
              }
            });
  }

  /** Collects a replica's reads, in a form that {@link #merge} takes on its primary. */
  public interface ReadLog {
    boolean accepts(int keyBytes);

    void read(int database, byte[] key, int usage);
  }

  /** A read that the log refuses leaves the clock as it is, so that the next one is offered too. */
  void logRead(long record, ReadLog log) {
    Records records = database.records();
    int touched = clock.touched(records.clock(record));
    if (touched != records.clock(record) && log.accepts(records.keyLength(record))) {
      records.setClock(record, touched);
      log.read(database.index(), records.key(record), clock.relative(touched));
    }
  }

  /** Counts a read that a replica has just served, after which the key had that usage there. */
  public void merge(byte[] key, int usage) {
    long record = database.peekStored(key, 0, key.length);
    if (record != 0) {
      // Under LRU, this sets the present time.
      setFrequency(record, Math.max(frequency(record), usage & 0xff));
    }
  }

  /** Counts reads of a key that a near cache has answered. */
  public void countCachedReads(byte[] key, int reads) {
    long record = database.peekStored(key, 0, key.length);
    if (record != 0 && database.keyspace().settings().evictionPolicy.countsReads()) {
      int usage = database.records().clock(record);
      for (int i = 0; i < reads; i++) {
        usage = clock.touched(usage);
      }
      database.records().setClock(record, usage);
      database.keyspace().stats().cachedReads += reads;
    }
  }

  /** Takes over another node's usage of a key, if the key exists. */
  public void adopt(byte[] key, int usage) {
    long record = database.peekStored(key, 0, key.length);
    if (record != 0) {
      database.records().setClock(record, clock.relative(usage & AccessClock.MAX));
    }
  }

  /**
   * Bytes of memory that a key takes with all that belongs to it: blocks, and its share of the
   * table.
   */
  public long memoryUsageBytes(long record) {
    long tableShare = tableBytes() / Math.max(1, database.table().count());
    Records records = database.records();
    long objects =
        records.hasStructure(record)
            ? CollectionHandler.structure(records, record).reportedObjectBytes()
            : 0;
    return records.totalBytes(record) + objects + tableShare;
  }

  /** Bytes that the table takes, filled or not: without a walk. */
  public long tableBytes() {
    return database.table().capacity() * 8 + database.table().directoryBytes();
  }

  /** Number of values of a type whose size has so many binary digits, 0 for the empty ones. */
  public long valuesOfSize(ValueType type, int binaryDigits) {
    return database.contents().sizes.count(type, binaryDigits);
  }
}
