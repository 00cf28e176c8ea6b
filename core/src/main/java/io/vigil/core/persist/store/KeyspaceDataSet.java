package io.vigil.core.persist.store;

import io.vigil.core.env.Log;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.Pages;
import io.vigil.core.persist.rdb.RdbEntry;
import io.vigil.core.persist.rdb.RdbException;
import io.vigil.core.persist.rdb.RdbFormat;
import io.vigil.core.persist.rdb.RdbValue;
import io.vigil.core.type.stream.StreamPart;
import java.nio.charset.StandardCharsets;

/** The keyspace as loading needs it. */
public final class KeyspaceDataSet implements DataSet {
  /** What a record takes beside key and value, for the question whether there is room. */
  private static final int RECORD_BYTES = 128;

  /** Keys without elements that are logged by name; a file may hold very many. */
  private static final int NAMED_EMPTY_KEYS = 10;

  private final Keyspace keyspace;
  private final LibraryStore libraries;
  private final Log log;

  public KeyspaceDataSet(Keyspace keyspace, LibraryStore libraries, Log log) {
    this.libraries = libraries;
    this.keyspace = keyspace;
    this.log = log;
  }

  @Override
  public boolean isEmpty() {
    return keyspace.size() == 0;
  }

  @Override
  public long size() {
    return keyspace.size();
  }

  @Override
  public long committedBytes() {
    return keyspace.memory().committedBytes();
  }

  @Override
  public long limitBytes() {
    return keyspace.memory().limitBytes();
  }

  @Override
  public boolean makeRoom(int database, long bytes) {
    long needed = bytes + RECORD_BYTES;
    // A small command may be a deletion, and adds a page at most, which the idle reserve covers.
    return keyspace.compactUntil(() -> keyspace.canTake(keyspace.database(database), needed))
        || keyspace.canTake(keyspace.database(0), needed)
        || needed < Pages.PAGE_BYTES / 2 && keyspace.memory().committedBytes() <= limitBytes();
  }

  @Override
  public void drop() {
    keyspace.flushAll();
  }

  @Override
  public Loading loadBeside() {
    Keyspace beside = keyspace.beside();
    return new Load(keyspace, beside, libraries.loadBeside(), log);
  }

  /** One key at a time: its value is put together, then becomes that of the key. */
  private static final class Load implements Loading {
    private final Keyspace keyspace;
    private final Keyspace beside;
    private final LibraryStore.Loading libraries;
    private final ValueLoader value = new ValueLoader();
    private final Log log;
    private long emptyKeys;

    /** The entry whose elements are being told, or null. */
    private RdbEntry open;

    /** That entry is a long string, whose parts go straight into the data. */
    private boolean inString;

    Load(Keyspace keyspace, Keyspace beside, LibraryStore.Loading libraries, Log log) {
      this.log = log;
      this.keyspace = keyspace;
      this.libraries = libraries;
      this.beside = beside;
    }

    @Override
    public void library(byte[] source) throws RdbException {
      libraries.add(source);
    }

    @Override
    public boolean takesStringParts() {
      return true;
    }

    /** A string is held once for reading and once as data. Buffers are idle during a load. */
    @Override
    public long longestStringBytes() {
      MemoryAccount memory = keyspace.memory();
      long beyondLimit = Math.clamp(memory.limitBytes() / 10, 4L << 20, 100L << 20);
      return (memory.limitBytes() - memory.committedBytes()) / 2 + beyondLimit / 2;
    }

    @Override
    public void sizes(int database, long keys, long keysWithDeadline) {
      beside.database(database).expect(keys);
    }

    @Override
    public void entry(RdbEntry entry) throws RdbException {
      Database database = beside.database(entry.database());
      requireNew(database, entry, log);
      inString = isLongString(entry.value());
      if (inString) {
        database
            .strings()
            .setText(
                entry.keyArray(),
                entry.keyOffset(),
                entry.keyLength(),
                entry.keyArray(),
                0,
                0,
                deadlineOf(entry));
      } else {
        value.begin(database, entry.value());
      }
      if (open != entry) {
        open = entry;
      }
      if (!(entry.value() instanceof RdbValue.Elements)) {
        elementsEnd();
      }
    }

    @Override
    public void element(byte[] array, int offset, int length) throws RdbException {
      if (inString) {
        beside
            .database(open.database())
            .strings()
            .append(open.keyArray(), open.keyOffset(), open.keyLength(), array, offset, length);
      } else {
        value.element(array, offset, length);
      }
    }

    @Override
    public void fieldDeadline(long deadlineMs) throws RdbException {
      value.fieldDeadline(deadlineMs);
    }

    @Override
    public void score(double score) throws RdbException {
      value.score(score);
    }

    @Override
    public void stream(StreamPart part) throws RdbException {
      value.stream(part);
    }

    @Override
    public void arrayNext(long index) {
      value.arrayNext(index);
    }

    @Override
    public void arrayElement(long index, byte[] array, int offset, int length) throws RdbException {
      value.arrayElement(index, array, offset, length);
    }

    @Override
    public void node(int type, byte[] array, int offset, int length) throws RdbException {
      value.node(type, array, offset, length);
    }

    @Override
    public void elementsEnd() {
      if (inString) {
        restoreUse(beside.database(open.database()), open);
        return;
      }
      // Old versions of Redis could leave keys without elements: they are dropped, as it does.
      if (value.isEmpty()) {
        value.abandon();
        if (emptyKeys++ < NAMED_EMPTY_KEYS) {
          log.notice(
              "skipping empty key: "
                  + log.userData(new String(open.key(), StandardCharsets.ISO_8859_1)));
        }
      } else {
        store(beside.database(open.database()), open, value);
      }
    }

    @Override
    public void commit() {
      keyspace.takeOver(beside);
      libraries.commit();
      if (emptyKeys > 0) {
        log.notice("empty keys skipped: " + emptyKeys);
      }
    }

    @Override
    public void discard() {
      value.abandon();
      beside.flushAll();
    }
  }

  private static void requireNew(Database database, RdbEntry entry, Log log) throws RdbException {
    if (database.peekStored(entry.keyArray(), entry.keyOffset(), entry.keyLength()) != 0) {
      throw new RdbException(
          RdbException.Kind.CORRUPT,
          0,
          "RDB has duplicated key '"
              + log.userData(new String(entry.key(), StandardCharsets.ISO_8859_1))
              + "' in DB "
              + entry.database());
    }
    long bytes =
        entry.value() instanceof RdbValue.Text text
            ? text.length()
            : isLongString(entry.value()) ? ((RdbValue.Elements) entry.value()).count() : 0;
    if (!database.keyspace().canTake(database, (long) entry.keyLength() + bytes + RECORD_BYTES)) {
      throw new RdbException(
          RdbException.Kind.NO_ROOM,
          0,
          "not enough memory for the data: the limit is "
              + database.keyspace().memory().limitBytes()
              + " bytes");
    }
  }

  private static boolean isLongString(RdbValue value) {
    return value instanceof RdbValue.Elements parts && parts.type() == RdbFormat.TYPE_STRING;
  }

  private static long deadlineOf(RdbEntry entry) {
    return entry.deadlineMs() == RdbEntry.NONE ? Database.NO_DEADLINE : entry.deadlineMs();
  }

  private static void store(Database database, RdbEntry entry, ValueLoader value) {
    value.attachNew(entry.keyArray(), entry.keyOffset(), entry.keyLength(), deadlineOf(entry));
    restoreUse(database, entry);
  }

  private static void restoreUse(Database database, RdbEntry entry) {
    byte[] key = entry.keyArray();
    int offset = entry.keyOffset();
    int length = entry.keyLength();
    if (entry.idleSeconds() != RdbEntry.NONE) {
      database.usage().setIdleSeconds(database.peek(key, offset, length), entry.idleSeconds());
    } else if (entry.frequency() != RdbEntry.NONE) {
      database.usage().setFrequency(database.peek(key, offset, length), entry.frequency());
    }
  }
}
