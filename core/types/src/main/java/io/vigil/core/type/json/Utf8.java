package io.vigil.core.type.json;

import io.vigil.core.spec.CommandError;

/** Validates and encodes UTF-8. */
final class Utf8 {
  static final CommandError INVALID = new CommandError("Couldn't parse as UTF-8 string");

  private Utf8() {}

  static void require(byte[] array, int from, int to) {
    if (!isValid(array, from, to)) {
      throw INVALID;
    }
  }

  static boolean isValid(byte[] array, int from, int to) {
    int at = from;
    while (at < to) {
      int first = array[at++];
      if (first >= 0) {
        continue;
      }
      int more = Integer.numberOfLeadingZeros(~first << 24) - 1;
      if (more < 1 || more > 3 || at + more > to) {
        return false;
      }
      int code = first & 0x3f >> more;
      for (int i = 0; i < more; i++) {
        if ((array[at] & 0xc0) != 0x80) {
          return false;
        }
        code = code << 6 | array[at++] & 0x3f;
      }
      if (continuations(code) != more
          || code > Character.MAX_CODE_POINT
          || code >= Character.MIN_SURROGATE && code <= Character.MAX_SURROGATE) {
        return false;
      }
    }
    return true;
  }

  private static int continuations(int code) {
    return code < 0x80 ? 0 : code < 0x800 ? 1 : code < 0x10000 ? 2 : 3;
  }

  static void encode(int code, Buffer out) {
    int more = continuations(code);
    out.put(more == 0 ? code : 0xff80 >> more | code >> 6 * more);
    for (int i = more - 1; i >= 0; i--) {
      out.put(0x80 | code >> 6 * i & 0x3f);
    }
  }
}
