package io.vigil.core.rdb;

/** How hash field TTLs are written. Redis and Valkey cannot read each other's encoding. */
public enum FieldTtlFormat {
  /** The TTLs are omitted. */
  NONE(RdbFormat.WRITTEN_VERSION),
  /** Redis 7.4 and later. */
  REDIS(RdbFormat.FIELD_DEADLINES_VERSION),
  /** Valkey 9 and later. */
  VALKEY(RdbFormat.VALKEY_VERSION);

  private final int version;

  FieldTtlFormat(int version) {
    this.version = version;
  }

  /** The format that an RDB version uses. */
  public static FieldTtlFormat of(int version) {
    return RdbFormat.isValkey(version) ? VALKEY : version >= REDIS.version ? REDIS : NONE;
  }

  /** The oldest RDB version with this format. */
  public int version() {
    return version;
  }
}
