package io.vigil.core.persist.store;

import io.vigil.core.rdb.ModuleId;
import io.vigil.core.rdb.RdbFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A server release, and the RDB version to write for it. A release is 100 * major + minor of Redis;
 * 0 for Valkey.
 *
 * @param padsLengths false if it expects the shorter form of a listpack's trailing lengths
 */
public record RdbTarget(String name, int version, int redisRelease, boolean padsLengths) {
  private static final Pattern NAME =
      Pattern.compile("(redis|valkey)-(\\d{1,3})(?:\\.(\\d{1,2})(?:\\.\\d+)?)?");

  /** Redis releases, as 100 * major + minor, and their RDB versions; newest first. */
  private static final int[][] RELEASES = {{808, 14}, {704, 12}, {702, 11}, {700, 10}, {602, 9}};

  /** Parses a name such as {@code redis-6.2} or {@code valkey-9}; null if it is not supported. */
  public static RdbTarget parse(String name) {
    Matcher parts = NAME.matcher(name);
    if (!parts.matches()) {
      return null;
    }
    int release =
        100 * Integer.parseInt(parts.group(2))
            + (parts.group(3) == null ? 0 : Integer.parseInt(parts.group(3)));
    if (parts.group(1).equals("valkey")) {
      return release < 700
          ? null
          : new RdbTarget(
              name,
              release < 900 ? RdbFormat.SHARED_VERSION : RdbFormat.VALKEY_VERSION,
              0,
              release < 900 || release == 900 && parts.group(3) != null);
    }
    for (int[] row : RELEASES) {
      if (release >= row[0]) {
        return new RdbTarget(name, row[1], release, release < 808);
      }
    }
    return null;
  }

  public boolean hasFunctions() {
    return version >= 10;
  }

  /** True if the target has the types of a Redis RDB version. */
  boolean reads(int redisVersion) {
    return redisVersion
        <= (version == RdbFormat.VALKEY_VERSION ? RdbFormat.SHARED_VERSION : version);
  }

  /** True if the modules bundled with the target read a module value in this encoding. */
  boolean readsModule(long id) {
    if (ModuleId.name(id).equals("CMSk-TYPE") && ModuleId.version(id) > 0) {
      return redisRelease >= 812;
    }
    // JSON is converted to the encoding that the target reads.
    int newestBefore88 = ModuleId.name(id).equals("TSDB-TYPE") ? 8 : Integer.MAX_VALUE;
    return redisRelease >= (ModuleId.version(id) > newestBefore88 ? 808 : 800);
  }
}
