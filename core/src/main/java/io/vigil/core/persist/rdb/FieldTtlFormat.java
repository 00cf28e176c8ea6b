package io.vigil.core.persist.rdb;

/** How hash field TTLs are written. Redis and Valkey cannot read each other's encoding. */
public enum FieldTtlFormat {
  /** The TTLs are omitted. */
  NONE(RdbFormat.WRITTEN_VERSION, RdbFormat.TYPE_HASH),
  /** Redis 7.4 and later. */
  REDIS(RdbFormat.FIELD_DEADLINES_VERSION, RdbFormat.TYPE_HASH_DEADLINES),
  /** Valkey 9 and later. */
  VALKEY(RdbFormat.VALKEY_VERSION, RdbFormat.TYPE_VALKEY_HASH);

  /** The expiry time of a field without a TTL. */
  public static final long NO_TTL = -1;

  private final int version;
  private final int hashType;

  FieldTtlFormat(int version, int hashType) {
    this.version = version;
    this.hashType = hashType;
  }

  /** The format that an RDB version uses. */
  public static FieldTtlFormat of(int version) {
    return version == VALKEY.version ? VALKEY : version >= REDIS.version ? REDIS : NONE;
  }

  /** The RDB version to write. */
  public int version() {
    return version;
  }

  public int hashType() {
    return hashType;
  }

  /** Writes what precedes the fields; no field expires before {@code earliestMs}. */
  public void header(RdbEncoder out, long earliestMs, long fields) {
    if (this == REDIS) {
      out.milliseconds(earliestMs);
    }
    out.length(fields);
  }

  /** Writes what precedes a field's name. */
  public void beforeField(RdbEncoder out, long earliestMs, long expiryMs) {
    if (this == REDIS) {
      out.length(expiryMs == NO_TTL ? 0 : expiryMs - earliestMs + 1);
    }
  }

  /** Writes what follows a field's value. */
  public void afterValue(RdbEncoder out, long expiryMs) {
    if (this == VALKEY) {
      out.milliseconds(expiryMs);
    }
  }
}
