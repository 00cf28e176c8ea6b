package io.vigil.core.persist.store;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.IndexRecord;
import io.vigil.core.keyspace.Database;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.memory.Allocator;
import io.vigil.core.memory.MemoryAccount;
import io.vigil.core.memory.SlabCensus;
import io.vigil.core.propagation.Position;
import io.vigil.core.rdb.ModuleValue;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.type.DataTypes;
import java.util.Map;
import java.util.TreeMap;

/**
 * Measures how much memory an RDB file needs, without keeping its data: each key is built in a
 * scratch keyspace, counted and deleted. Of a large collection only the start is built, and the
 * rest is extrapolated.
 */
public final class SizeEstimate implements RdbVisitor, ValueVisitor {
  private static final int SAMPLE_BYTES = 1 << 20;

  /** A key's share of the key table, at its usual load factor. */
  private static final int TABLE_BYTES_PER_KEY = 10;

  private final MemoryAccount live;
  private final Keyspace scratch;
  private final Database database;
  private final Allocator allocator;
  private final ValueLoader value;
  private final Map<Integer, SlabCensus> censusByDatabase = new TreeMap<>();

  /** Measured bytes that are in no census, and bytes that were only extrapolated. */
  private long otherBytes;

  private long extrapolatedBytes;
  private long longestElementBytes;
  private boolean writtenByVigil;

  // The key being read: the items that were built, and those that were only counted.
  private RdbEntry open;
  private SlabCensus census;
  private long builtItems;
  private long builtBytes;
  private long skippedItems;
  private long skippedBytes;

  public SizeEstimate(Keyspace keyspace, DataTypes types) {
    this.live = keyspace.memory();
    this.scratch = keyspace.scratch();
    this.database = scratch.database(0);
    this.allocator = database.allocator();
    this.value = new ValueLoader(types, bytes -> true);
    // A key that stays keeps the table's blocks out of the differences that are measured.
    byte[] resident = {0, 'v', 'i', 'g', 'i', 'l', 0};
    database.strings().set(resident, 0, resident.length, resident, 0, 0, Database.NO_DEADLINE);
  }

  /**
   * The memory that loading the file takes.
   *
   * @param statedBytes the writer's own figure; Vigil's corrects what was extrapolated
   */
  public long bytes(long statedBytes) {
    long bytes = otherBytes + extrapolatedBytes;
    long holeBytes = 0;
    for (SlabCensus each : censusByDatabase.values()) {
      bytes += each.blockBytes();
      holeBytes += each.pageBytes() - each.blockBytes();
    }
    if (writtenByVigil && statedBytes > 0) {
      bytes =
          Arithmetic.clamp(
              statedBytes, bytes - extrapolatedBytes / 4, bytes + extrapolatedBytes / 4);
    }
    return bytes + holeBytes + live.headroomFor(longestElementBytes);
  }

  @Override
  public void aux(String name, String text) {
    writtenByVigil |= name.equals(Position.RDB_FIELD);
  }

  @Override
  public void indexRecord(byte[] record) {
    extrapolatedBytes += Arithmetic.clamp(IndexRecord.indexBytes(record), 0, 1L << 48);
  }

  @Override
  public boolean takesStringParts() {
    return true;
  }

  @Override
  public long longestStringBytes() {
    return Math.max(0, live.limitBytes() - live.committedBytes()) + live.readBufferBytes();
  }

  @Override
  public ValueVisitor entry(RdbEntry entry) {
    open = entry;
    extrapolatedBytes += TABLE_BYTES_PER_KEY;
    longestElementBytes = Math.max(longestElementBytes, 2L * entry.keyLength());
    long textBytes =
        switch (entry.value()) {
          case RdbValue.Text text -> text.length();
          case RdbValue.LongText text -> text.remainingBytes();
          default -> -1;
        };
    if (textBytes > Allocator.MAX_BLOCK_BYTES) {
      otherBytes += storedBytes(entry.keyLength() + textBytes);
      open = null;
      return SKIP;
    }
    census = censusByDatabase.computeIfAbsent(entry.database(), index -> new SlabCensus());
    census.add(allocator, -1);
    builtItems = 0;
    builtBytes = 0;
    skippedItems = 0;
    skippedBytes = 0;
    value.begin(database, entry.type(), entry.value());
    if (textBytes < 0) {
      return this;
    }
    elementsEnd();
    return SKIP;
  }

  @Override
  public void element(byte[] array, int offset, int length) throws RdbException {
    if (builds(length)) {
      value.element(array, offset, length);
    }
  }

  @Override
  public void part(Part part) throws RdbException {
    if (part instanceof ModuleValue.LongString) {
      skippedItems++; // Its pieces follow, and are counted and loaded one by one.
    } else if (builds(part.bytes())) {
      value.part(part);
    }
  }

  @Override
  public void integer(long number) throws RdbException {
    if (skippedItems == 0) {
      value.integer(number);
    }
  }

  @Override
  public void real(double number) throws RdbException {
    if (skippedItems == 0) {
      value.real(number);
    }
  }

  @Override
  public void end() throws RdbException {
    if (skippedItems == 0) {
      value.end();
    }
  }

  /** Counts an item; true while the sample has room for it. */
  private boolean builds(int length) {
    longestElementBytes = Math.max(longestElementBytes, length);
    if (skippedItems == 0 && scratch.memory().usedBytes() + length < SAMPLE_BYTES) {
      builtItems++;
      builtBytes += storedBytes(length);
      return true;
    }
    skippedItems++;
    skippedBytes += storedBytes(length);
    return false;
  }

  private static long storedBytes(long length) {
    return length > Allocator.MAX_BLOCK_BYTES ? length + length / 160 : length;
  }

  @Override
  public void elementsEnd() {
    if (open == null) {
      return;
    }
    byte[] key = open.keyArray();
    int keyLength = Math.min(open.keyLength(), Allocator.MAX_BLOCK_BYTES);
    otherBytes += storedBytes(open.keyLength() - keyLength);
    boolean whole = skippedItems == 0 && !value.isEmpty();
    if (whole) {
      value.attach(key, open.keyOffset(), keyLength, DataSet.deadlineOf(open));
    }
    census.add(allocator, 1);
    otherBytes += scratch.memory().usedBytes() - allocator.usedBytes();
    if (whole) {
      database.delete(key, open.keyOffset(), keyLength);
    } else {
      extrapolate(allocator.usedBytes());
      value.abandon();
    }
    scratch.reclaimStep(Long.MAX_VALUE);
    open = null;
  }

  /** Items take their length and an overhead each, unless the sample shows that they shrink. */
  private void extrapolate(long sampleBytes) {
    if (sampleBytes >= builtBytes || sampleBytes < SAMPLE_BYTES / 2) {
      double overhead = (double) Math.max(0, sampleBytes - builtBytes) / Math.max(1, builtItems);
      extrapolatedBytes += skippedBytes + (long) (overhead * skippedItems);
    } else {
      extrapolatedBytes += (long) ((double) sampleBytes / builtBytes * skippedBytes);
    }
  }
}
