package io.vigil.core.replication.verify;

import io.vigil.core.keyspace.ValueType;
import io.vigil.core.persist.store.SnapshotTarget;
import io.vigil.core.rdb.RdbEntry;
import io.vigil.core.rdb.RdbException;
import io.vigil.core.rdb.RdbReader;
import io.vigil.core.rdb.RdbValue;
import io.vigil.core.rdb.RdbVisitor;
import io.vigil.core.rdb.ValueVisitor;
import io.vigil.core.structure.HyperLogLog;
import io.vigil.core.type.DataType;
import io.vigil.core.type.DataTypes;
import io.vigil.core.type.Fingerprint;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.BitSet;

/**
 * Reduces a snapshot to one sum for each chosen bucket, and lists the keys of those buckets if they
 * are few. Runs in the snapshot's jobs.
 */
final class FingerprintTarget implements SnapshotTarget, RdbVisitor {
  private static final int LISTING_BYTES = 1 << 20;

  private final BitSet buckets;
  private final long longestElementBytes;
  private final DataTypes types;
  private final RdbReader reader;
  private final Fingerprint fingerprint;
  private final ValueVisitor[] fingerprinters = new ValueVisitor[ValueType.CODES];
  private final ByteBuffer sums = ByteBuffer.allocate(KeyPrint.BUCKETS * Long.BYTES);
  private ByteArrayOutputStream listing = new ByteArrayOutputStream();
  private long keys;

  // The key being read.
  private boolean wanted;
  private long id;
  private int database;
  private String name;
  private ValueType type;
  private long expiryMs;

  FingerprintTarget(DataTypes types, BitSet buckets, long nowMs, long longestElementBytes) {
    this.types = types;
    this.buckets = buckets;
    this.longestElementBytes = longestElementBytes;
    this.fingerprint = new Fingerprint(nowMs);
    types
        .all()
        .forEach(each -> fingerprinters[each.valueType().code()] = each.fingerprinter(fingerprint));
    this.reader = new RdbReader(types, this, Integer.MAX_VALUE, false);
  }

  /** Skips a listing that cannot fit, whose garbage would cost the node two collections. */
  void expect(long totalKeys) {
    long chosenKeys = totalKeys * buckets.cardinality() / KeyPrint.BUCKETS;
    if (chosenKeys > 2 * LISTING_BYTES / KeyPrint.FIXED_BYTES) {
      listing = null;
    }
  }

  @Override
  public void write(byte[] source, int offset, int length) throws IOException {
    try {
      reader.feed(source, offset, length);
    } catch (RdbException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  @Override
  public void finish() throws IOException {
    if (!reader.isDone()) {
      throw new IOException("the snapshot ended early");
    }
  }

  @Override
  public void abandon() {
    // Nothing was stored.
  }

  @Override
  public boolean takesStringParts() {
    return true;
  }

  @Override
  public long longestStringBytes() {
    return longestElementBytes;
  }

  /** A library goes by its first line, which has its name. */
  @Override
  public void library(byte[] source) {
    int lineEnd = 0;
    while (lineEnd < source.length && source[lineEnd] != '\n') {
      lineEnd++;
    }
    if (begin(KeyPrint.FUNCTIONS, source, 0, lineEnd, RdbEntry.NONE)) {
      type = ValueType.STRING;
      fingerprint.element(source);
      elementsEnd();
    }
  }

  @Override
  public ValueVisitor entry(RdbEntry entry) {
    if (!begin(
        entry.database(),
        entry.keyArray(),
        entry.keyOffset(),
        entry.keyLength(),
        entry.deadlineMs())) {
      return ValueVisitor.SKIP;
    }
    type = ValueType.STRING;
    if (entry.value() instanceof RdbValue.Text text) {
      string(text);
      elementsEnd();
      return ValueVisitor.SKIP;
    }
    if (entry.value() instanceof RdbValue.LongText text) {
      fingerprint.beginString(text.remainingBytes());
      return fingerprint;
    }
    DataType collection = types.of(entry.type(), entry.value());
    type = collection.valueType();
    return fingerprinters[type.code()];
  }

  /** PFCOUNT on a replica caches its result in the value, which is no difference. */
  private void string(RdbValue.Text text) {
    byte[] registers = HyperLogLog.withoutCount(text.array(), text.offset(), text.length());
    if (registers != null) {
      fingerprint.element(registers);
    } else {
      fingerprint.element(text.array(), text.offset(), text.length());
    }
  }

  private boolean begin(int inDatabase, byte[] key, int offset, int length, long keyExpiryMs) {
    fingerprint.integer(inDatabase);
    fingerprint.element(key, offset, length);
    id = fingerprint.take();
    database = inDatabase;
    expiryMs = keyExpiryMs;
    wanted =
        buckets.get(KeyPrint.bucketOf(id))
            && (expiryMs == RdbEntry.NONE || !fingerprint.isExpired(expiryMs));
    if (wanted && listing != null) {
      int shown = Math.min(length, KeyPrint.NAME_BYTES);
      name = new String(key, offset, shown, StandardCharsets.ISO_8859_1);
    }
    return wanted;
  }

  @Override
  public void elementsEnd() {
    // A hash is empty if all its fields have expired.
    if (!wanted || fingerprint.isEmpty()) {
      return;
    }
    long value = fingerprint.take();
    fingerprint.integer(id);
    fingerprint.integer(type.code());
    fingerprint.integer(expiryMs);
    fingerprint.integer(value);
    int at = KeyPrint.bucketOf(id) * Long.BYTES;
    sums.putLong(at, sums.getLong(at) + fingerprint.take());
    keys += database == KeyPrint.FUNCTIONS ? 0 : 1;
    if (listing != null) {
      byte[] key = new KeyPrint(id, database, name, type.redisName(), expiryMs, value).encode();
      if (listing.size() + key.length > LISTING_BYTES) {
        listing = null;
      } else {
        listing.writeBytes(key);
      }
    }
  }

  long keys() {
    return keys;
  }

  /** Eight bytes for each bucket. */
  byte[] sums() {
    return sums.array();
  }

  /** Null if there were too many keys. */
  byte[] listing() {
    return listing == null ? null : listing.toByteArray();
  }
}
