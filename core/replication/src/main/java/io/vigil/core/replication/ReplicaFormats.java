package io.vigil.core.replication;

import io.vigil.core.base.Numbers;
import io.vigil.core.keyspace.KeyIndexes;
import io.vigil.core.rdb.FieldTtlFormat;
import io.vigil.core.rdb.RdbFormat;
import io.vigil.core.type.DataTypes;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The RDB versions that a replica reads, as far as its handshake shows. Releases with the same
 * handshake count as the oldest of them.
 */
public final class ReplicaFormats {
  /**
   * The capability of every Vigil. It keeps the payload as its RDB file, which must stay loadable
   * by Redis 7.0, so it gets version 12 only for hash field TTLs.
   */
  public static final String VIGIL = "rdb12";

  /** Added by a Vigil that loads the payload without keeping it. */
  public static final String VIGIL_DISKLESS = "rdb14";

  /** Redis announces this since 8.0, which reads version 12. */
  private static final String REDIS_8 = "rdb-channel-repl";

  /** Precedes the names of the module types that a Vigil can hold, separated by commas. */
  private static final String MODULE_TYPES = "vigil-types=";

  /** A primary of 0.9.0 requires this of a replica for some indexes. */
  private static final String ALL_INDEXES = "ft_index1";

  private String moduleTypes = "";
  private boolean vigil;
  private int redisVersion = RdbFormat.WRITTEN_VERSION;

  /** From REPLCONF version, which Valkey and Vigil send and Redis does not; else 0. */
  private long valkeyMajor;

  private boolean isValkey90;

  public static String moduleCapability(DataTypes types) {
    return types.moduleTypes().stream()
        .map(type -> type.valueType().redisName())
        .collect(
            Collectors.joining(",", MODULE_TYPES, "," + KeyIndexes.TYPE_NAME + "," + ALL_INDEXES));
  }

  public boolean isVigil() {
    return vigil;
  }

  /** Valkey 8 and later accept CLUSTER SETSLOT in the replication stream. */
  public boolean takesSetSlot() {
    return valkeyMajor >= 8;
  }

  public void addModuleType(String moduleType) {
    moduleTypes += "," + moduleType;
  }

  public boolean hasModuleType(String moduleType) {
    return List.of(moduleTypes.split(",", -1)).contains(moduleType);
  }

  public void capability(String name) {
    if (name.startsWith(MODULE_TYPES)) {
      moduleTypes = name.substring(MODULE_TYPES.length());
    } else if (name.equalsIgnoreCase(VIGIL)) {
      vigil = true;
    } else if (name.equalsIgnoreCase(VIGIL_DISKLESS)) {
      redisVersion = RdbFormat.ALL_TYPES_VERSION;
    } else if (name.equalsIgnoreCase(REDIS_8)) {
      redisVersion = Math.max(redisVersion, RdbFormat.FIELD_DEADLINES_VERSION);
    }
  }

  public void release(String version) {
    valkeyMajor = Numbers.parseLong(version.split("\\.", -1)[0]).orElse(0);
    isValkey90 = version.startsWith("9.0.");
  }

  /** See {@link io.vigil.core.rdb.RdbEncoder#padsLengths}. Redis announces no minor release. */
  public boolean padsLengths() {
    return vigil || valkeyMajor < 9 || isValkey90;
  }

  /** With {@code assumesRedis88}, every Redis 8 does. Its handshake names no minor release. */
  public boolean holdsArrays(boolean assumesRedis88) {
    return vigil || (assumesRedis88 && redisVersion >= RdbFormat.FIELD_DEADLINES_VERSION);
  }

  public boolean readsRedisTtls() {
    return vigil || redisVersion >= RdbFormat.FIELD_DEADLINES_VERSION;
  }

  /**
   * How it gets field TTLs: as the RDB file has them if it can.
   *
   * @param assumesRedis74 a replica that announces nothing is Redis 7.4 rather than 7.0 or 7.2
   */
  public FieldTtlFormat fieldTtls(FieldTtlFormat ofFile, boolean assumesRedis74) {
    if (valkeyMajor >= 9) {
      return readsRedisTtls() ? ofFile : FieldTtlFormat.VALKEY;
    }
    return readsRedisTtls() || (assumesRedis74 && valkeyMajor == 0)
        ? FieldTtlFormat.REDIS
        : FieldTtlFormat.NONE;
  }

  /** The version to send unless the data need another. */
  public int preferredVersion() {
    if (readsRedisTtls() || valkeyMajor < 7) {
      return redisVersion;
    }
    return valkeyMajor >= 9 ? RdbFormat.VALKEY_VERSION : RdbFormat.SHARED_VERSION;
  }
}
