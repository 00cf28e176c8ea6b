package io.vigil.core.persist.rdb;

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
    return version == VALKEY.version ? VALKEY : version >= REDIS.version ? REDIS : NONE;
  }

  /** The RDB version to write. Types that need a newer one than 10 force the Redis format. */
  public int version(int minVersion) {
    return minVersion <= NONE.version
        ? version
        : Math.max(minVersion, Math.min(version, REDIS.version));
  }
}
