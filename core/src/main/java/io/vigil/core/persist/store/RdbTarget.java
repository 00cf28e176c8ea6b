package io.vigil.core.persist.store;

import io.vigil.core.persist.rdb.RdbFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A server release, and the RDB version to write for it. */
public record RdbTarget(String name, int version) {
  private static final Pattern NAME =
      Pattern.compile("(redis|valkey)-(\\d{1,3})(?:\\.(\\d{1,2})(?:\\.\\d+)?)?");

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
          : new RdbTarget(name, release < 900 ? 11 : RdbFormat.VALKEY_VERSION);
    }
    int[][] versionSince = {{808, 14}, {704, 12}, {702, 11}, {700, 10}, {602, 9}};
    for (int[] row : versionSince) {
      if (release >= row[0]) {
        return new RdbTarget(name, row[1]);
      }
    }
    return null;
  }

  public boolean hasFunctions() {
    return version >= 10;
  }

  public boolean hasArrays() {
    return version == RdbFormat.ARRAYS_VERSION;
  }

  public int streamType() {
    return switch (version) {
      case 9 -> RdbFormat.TYPE_STREAM;
      case 10 -> RdbFormat.TYPE_STREAM_2;
      default -> RdbFormat.TYPE_STREAM_3;
    };
  }
}
