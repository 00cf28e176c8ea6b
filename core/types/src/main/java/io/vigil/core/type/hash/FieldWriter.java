package io.vigil.core.type.hash;

import io.vigil.core.keyspace.ImageBuffer;
import io.vigil.core.keyspace.Item;
import io.vigil.core.rdb.FieldTtlFormat;
import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.structure.Listpack;
import io.vigil.core.type.ItemWriter;

/** Takes the expiry time, name and value of each field, and writes them as an RDB type has them. */
final class FieldWriter extends ItemWriter {
  static final long NO_TTL = -1;

  private final int rdbType;
  private final long earliestMs;
  private long expiryMs;
  private boolean inField;

  FieldWriter(RdbEncoder out, int rdbType, long earliestMs) {
    super(out);
    this.rdbType = rdbType;
    this.earliestMs = earliestMs;
  }

  static int rdbType(FieldTtlFormat ttls) {
    return switch (ttls) {
      case NONE -> HashType.TYPE_HASH;
      case REDIS -> HashType.TYPE_HASH_DEADLINES;
      case VALKEY -> HashType.TYPE_VALKEY_HASH;
    };
  }

  /** A lower bound of the fields' expiry times, or {@link #NO_TTL}. */
  static long earliestMs(ImageBuffer hash) {
    if (hash.hasItems()) {
      return hash.earliestFieldDeadlineMs();
    }
    long earliestMs = HashValues.earliestInListpack(hash.array(), hash.valueOffset());
    return earliestMs == Long.MAX_VALUE ? NO_TTL : earliestMs;
  }

  void header(RdbEncoder file, long fields) {
    if (rdbType == HashType.TYPE_HASH_DEADLINES) {
      file.milliseconds(earliestMs);
    }
    file.length(fields);
  }

  /** Writes a small hash that has an expiry time, or 0, after each value. */
  void listpack(ImageBuffer hash) {
    byte[] array = hash.array();
    header(out, Listpack.count(array, hash.valueOffset()) / 3);
    Item item = new Item();
    int field = Listpack.first(array, hash.valueOffset());
    while (field != Listpack.NONE) {
      int value = Listpack.end(array, field);
      int ttl = Listpack.end(array, value);
      long stored = Listpack.integer(array, ttl);
      number(stored == 0 ? NO_TTL : stored);
      string(item.entry(array, field));
      string(item.entry(array, value));
      field = Listpack.next(array, ttl);
    }
  }

  @Override
  public void number(long nextExpiryMs) {
    expiryMs = nextExpiryMs;
    if (rdbType == HashType.TYPE_HASH_DEADLINES) {
      out.length(expiryMs == NO_TTL ? 0 : expiryMs - earliestMs + 1);
    }
  }

  @Override
  public void string(byte[] array, int offset, int length) {
    out.string(array, offset, length);
    endString();
  }

  @Override
  public void endString() {
    inField = !inField;
    if (!inField && rdbType == HashType.TYPE_VALKEY_HASH) {
      out.milliseconds(expiryMs);
    }
  }
}
