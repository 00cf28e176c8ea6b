package io.vigil.core.rdb;

import java.util.Locale;

/**
 * The values of {@code rdb-version-check}. They differ only for versions later than those whose
 * formats have been checked. In every version, what Vigil does not know stops the load.
 */
public enum VersionCheck {
  STRICT,
  RELAXED;

  /** {@code word} is a valid value of the directive. */
  public static VersionCheck of(String word) {
    return word.equals("relaxed") ? RELAXED : STRICT;
  }

  public boolean accepts(int version) {
    return this == RELAXED || version <= RdbFormat.newestInFamilyOf(version);
  }

  static RdbException refusal(int version) {
    return new RdbException(
        RdbException.Kind.VERSION,
        5,
        String.format(
            Locale.ROOT,
            "Can't handle RDB format version %d. The newest known one is %d. With rdb-version-check"
                + " relaxed, later versions load unless they hold something unknown",
            version,
            RdbFormat.newestInFamilyOf(version)));
  }
}
