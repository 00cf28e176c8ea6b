package io.vigil.core.persist.store;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.SharedRecord;
import io.vigil.core.env.Log;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.keyspace.StringValues;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.Pages;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueNote;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.type.DataTypes;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** Loads new data beside the keyspace, which they then replace in one step. */
public final class DataSet {
  public static final String OMISSION_WARNING = "Loading the keys without Redis's ";

  /** What a record takes beside key and value, for the question whether there is room. */
  private static final int RECORD_BYTES = 128;

  /** Keys without elements that are logged by name; a file may hold very many. */
  private static final int NAMED_EMPTY_KEYS = 10;

  private final Keyspace keyspace;
  private final DataTypes types;
  private final LibraryStore libraries;
  private final Log log;

  /** Null until the node binds it. */
  private SharedStore shared;

  public DataSet(Keyspace keyspace, DataTypes types, LibraryStore libraries, Log log) {
    this.types = types;
    this.libraries = libraries;
    this.keyspace = keyspace;
    this.log = log;
  }

  /** Once, before anything is loaded. */
  public void share(SharedStore store) {
    shared = store;
  }

  /** True when there is no key and no search index. */
  public boolean isEmpty() {
    return keyspace.size() == 0 && !keyspace.hasIndexes();
  }

  /** Keys of all databases. */
  public long size() {
    return keyspace.size();
  }

  /** See {@link Keyspace#isCrowdedBySnapshot}. */
  public boolean isCrowdedBySnapshot() {
    return keyspace.isCrowdedBySnapshot();
  }

  /** Most bytes of memory that data may hold. */
  public long limitBytes() {
    return keyspace.memory().limitBytes();
  }

  /**
   * Makes room for a replayed command of {@code bytes}, compacting if need be; false if it cannot.
   */
  public boolean makeRoom(long bytes) {
    return makeRoomIn(keyspace, bytes + RECORD_BYTES);
  }

  private static boolean makeRoomIn(Keyspace loaded, long bytes) {
    return loaded.canLoad(bytes) || loaded.compactUntil(() -> loaded.canLoad(bytes));
  }

  /** Releases sparse pages until the heap has room for a buffer of {@code bytes}, if it can. */
  public void makeBufferRoom(long bytes) {
    MemoryAccount memory = keyspace.memory();
    long needed = memory.headroomFor(bytes);
    if (needed > 0) {
      keyspace.compactUntil(() -> memory.committedBytes() + needed <= memory.limitBytes());
    }
  }

  /** Begins to measure a file. */
  public SizeEstimate estimate() {
    return new SizeEstimate(keyspace, types);
  }

  /** True if data of an estimated size can be loaded, with half of the overdraft for its error. */
  public boolean fitsAlone(long bytes) {
    long pageBytes = limitBytes() / Pages.PAGE_BYTES * Pages.PAGE_BYTES;
    return bytes <= limitBytes() || bytes - keyspace.memory().overdraftBytes() / 2 <= pageBytes;
  }

  /** Forgets all data, in one step. */
  public void drop() {
    keyspace.flushAll();
    if (shared != null) {
      shared.dropped();
    }
  }

  /** Begins to put together new data. */
  public Loading loadBeside() {
    return new Loading();
  }

  /** Data being loaded, one key at a time; ends with {@link #commit} or {@link #discard}. */
  public final class Loading implements RdbVisitor, ValueVisitor {
    private final Keyspace beside = keyspace.beside();
    private final LibraryStore.Loading newLibraries = libraries.loadBeside();
    private final List<SharedRecord> records = new ArrayList<>();
    private final ValueLoader value = new ValueLoader(types, this::hasRoom);

    /** With no old data to serve, the load may compact and use the overdraft. */
    private final boolean alone = isEmpty();

    private long emptyKeys;
    private boolean warned;

    /** The entry whose elements are being told, or null. */
    private RdbEntry open;

    @Override
    public void aux(String name, String text) {
      ValueNote note = name.equals(ValueNote.FIELD) && open != null ? ValueNote.parse(text) : null;
      if (note != null) {
        beside.database(open.database()).applyNote(note.key(), note.content());
      }
      SharedRecord record = shared == null ? null : SharedRecord.ofField(name, text);
      if (record != null) {
        records.add(shared.deduplicate(record));
      }
    }

    @Override
    public void library(byte[] source) throws RdbException {
      newLibraries.add(source);
    }

    @Override
    public void indexRecord(byte[] record) throws RdbException {
      String problem = beside.openIndexes().apply(record);
      if (problem != null) {
        throw problem.startsWith("OOM")
            ? ValueLoader.noRoom(beside.database(0))
            : problem.startsWith("ERR ")
                ? new RdbException(RdbException.Kind.UNSUPPORTED, 0, problem.substring(4))
                : RdbException.corrupt(problem);
      }
    }

    /** True if a saved graph may need the vectors of keys that have expired since. */
    public boolean hasIndexes() {
      return beside.hasIndexes();
    }

    @Override
    public boolean takesStringParts() {
      return true;
    }

    /** A string is held once for reading and once as data. Buffers are idle during a load. */
    @Override
    public long longestStringBytes() {
      MemoryAccount memory = keyspace.memory();
      long beyondLimit = Arithmetic.clamp(memory.limitBytes() / 10, 4L << 20, 100L << 20);
      return (memory.limitBytes() - memory.committedBytes()) / 2 + beyondLimit / 2;
    }

    boolean hasAmpleRoomFor(long bytes) {
      return bytes < limitBytes() / 4 * 3;
    }

    @Override
    public void sizes(int database, long keys, long keysWithDeadline) {
      beside.database(database).expect(keys);
    }

    @Override
    public ValueVisitor entry(RdbEntry entry) throws RdbException {
      Database database = beside.database(entry.database());
      byte[] key = entry.keyArray();
      int offset = entry.keyOffset();
      int length = entry.keyLength();
      if (entry.value() instanceof RdbValue.Text text) {
        requireRoom(database, entry, text.length());
        StringValues strings = database.strings();
        if (!strings.setIfAbsent(
            key, offset, length, text.array(), text.offset(), text.length(), deadlineOf(entry))) {
          throw duplicate(entry);
        }
        restoreUse(database, entry);
        return SKIP;
      }
      if (database.peekStored(key, offset, length) != 0) {
        throw duplicate(entry);
      }
      open = entry;
      requireRoom(database, entry, 0);
      if (entry.value() instanceof RdbValue.LongText) {
        database.strings().setText(key, offset, length, key, 0, 0, deadlineOf(entry));
        return this;
      }
      return value.begin(database, entry.type(), entry.value());
    }

    private void requireRoom(Database database, RdbEntry entry, long bytes) throws RdbException {
      if (!hasRoom(entry.keyLength() + bytes + RECORD_BYTES)) {
        throw ValueLoader.noRoom(database);
      }
    }

    private boolean hasRoom(long bytes) {
      if (alone) {
        return makeRoomIn(beside, bytes);
      }
      // Two datasets must not take the room of scripts and users. The old one can still be dropped.
      MemoryAccount memory = keyspace.memory();
      return beside.canTake(beside.database(0), bytes)
          && memory.committedBytes() + beside.newPageBytes(bytes) <= memory.targetBytes();
    }

    /** A part of a long string, which goes straight into the database. */
    @Override
    public void element(byte[] array, int offset, int length) throws RdbException {
      Database database = beside.database(open.database());
      requireRoom(database, open, length);
      StringValues strings = database.strings();
      strings.append(open.keyArray(), open.keyOffset(), open.keyLength(), array, offset, length);
    }

    @Override
    public void elementsEnd() {
      if (open.value() instanceof RdbValue.LongText) {
        restoreUse(beside.database(open.database()), open);
        return;
      }
      if (!warned && open.value() instanceof RdbValue.Elements read && read.omission() != null) {
        warned = true;
        log.warning(OMISSION_WARNING + read.omission() + ".");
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
        value.attach(open.keyArray(), open.keyOffset(), open.keyLength(), deadlineOf(open));
        beside.reindex(open.database(), open.keyArray(), open.keyOffset(), open.keyLength());
        restoreUse(beside.database(open.database()), open);
      }
    }

    /** Replaces the old data. */
    public void commit() {
      keyspace.takeOver(beside);
      if (keyspace.hasIndexes()) {
        keyspace.indexes().loaded();
      }
      newLibraries.commit();
      if (shared != null) {
        shared.replace(records);
      }
      if (emptyKeys > 0) {
        log.notice("empty keys skipped: " + emptyKeys);
      }
    }

    /** Drops the new data; the old are untouched. */
    public void discard() {
      value.abandon();
      beside.flushAll();
    }
  }

  private RdbException duplicate(RdbEntry entry) {
    String key = log.userData(new String(entry.key(), StandardCharsets.ISO_8859_1));
    return RdbException.corrupt("RDB has duplicated key '" + key + "' in DB " + entry.database());
  }

  static long deadlineOf(RdbEntry entry) {
    return entry.deadlineMs() == RdbEntry.NONE ? Database.NO_DEADLINE : entry.deadlineMs();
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
