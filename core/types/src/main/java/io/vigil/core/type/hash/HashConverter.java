package io.vigil.core.type.hash;

import io.vigil.core.rdb.RdbEncoder;
import io.vigil.core.type.ValueConverter;

/** Re-encodes a hash, with the field TTLs that the target can hold. */
final class HashConverter extends ValueConverter {
  private static final long EARLIEST_EXPIRY_MS = 1;

  /** Redis rejects a file with a later field expiry time, which Valkey allows. */
  private static final long LATEST_REDIS_EXPIRY_MS = (1L << 48) - 1;

  private final FieldWriter fields;
  private long expiryMs = FieldWriter.NO_TTL;
  private boolean droppedTtl;

  HashConverter(RdbEncoder out, int rdbType) {
    super(out, rdbType);
    this.fields = new FieldWriter(out, rdbType, EARLIEST_EXPIRY_MS);
  }

  @Override
  public void integer(long nextExpiryMs) {
    if (rdbType == HashType.TYPE_HASH
        || (rdbType == HashType.TYPE_HASH_DEADLINES && nextExpiryMs > LATEST_REDIS_EXPIRY_MS)) {
      droppedTtl = true;
    } else {
      expiryMs = Math.max(EARLIEST_EXPIRY_MS, nextExpiryMs);
    }
  }

  @Override
  public void element(byte[] array, int offset, int length) {
    if (count++ % 2 == 0) {
      fields.number(expiryMs);
      expiryMs = FieldWriter.NO_TTL;
    }
    fields.string(array, offset, length);
  }

  @Override
  public void header(RdbEncoder file) {
    fields.header(file, count / 2);
  }

  @Override
  public String dropped() {
    return droppedTtl ? "the field TTLs of the hash" : null;
  }
}
