package io.vigil.core.acl;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.Glob;
import io.vigil.core.base.Latin1;
import io.vigil.core.spec.KeyFlag;

/**
 * Keys that may be read, written or both.
 *
 * @param pattern a glob pattern, one character per byte
 * @param rights {@link #READ}, {@link #WRITE} or both
 */
record KeyPattern(byte[] bytes, String pattern, int rights) {
  static final int READ = 1;
  static final int WRITE = 2;
  static final int BOTH = READ | WRITE;

  private static final int WRITING =
      KeyFlag.INSERT.mask() | KeyFlag.DELETE.mask() | KeyFlag.UPDATE.mask();

  KeyPattern(String pattern, int rights) {
    this(Latin1.bytes(pattern), pattern, rights);
  }

  /** The rights that a key used as {@code keyFlags} say asks for; none for a mere EXISTS. */
  static int rightsFor(int keyFlags) {
    int reads = (keyFlags & KeyFlag.ACCESS.mask()) != 0 ? READ : 0;
    return (keyFlags & WRITING) != 0 ? reads | WRITE : reads;
  }

  boolean grants(int wanted) {
    return (rights & wanted) == wanted;
  }

  boolean matches(Arguments words, int index) {
    return Glob.matches(
        bytes,
        0,
        bytes.length,
        words.array(index),
        words.offset(index),
        words.length(index),
        false);
  }

  /** True if it surely matches every key with the prefix. A class or escape may hide a star. */
  boolean covers(String prefix) {
    return pattern.equals("*")
        || (pattern.endsWith("*")
            && pattern.indexOf('[') < 0
            && pattern.indexOf('\\') < 0
            && matches(Arguments.of(prefix), 0));
  }

  /** The rule that makes this pattern. */
  String rule() {
    return switch (rights) {
      case READ -> "%R~" + pattern;
      case WRITE -> "%W~" + pattern;
      default -> "~" + pattern;
    };
  }
}
