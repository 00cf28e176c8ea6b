package io.vigil.core.base;

import java.nio.charset.StandardCharsets;

/** Text of this program's own as bytes, and others' as C sees it. */
public final class Ascii {
  private Ascii() {}

  /** The bytes of a text of ASCII characters; what is none becomes a question mark. */
  public static byte[] bytes(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /** What C takes these characters for, in Redis's errors and comparisons: they end at a zero. */
  public static String untilNul(String text) {
    int nul = text.indexOf('\0');
    return nul < 0 ? text : text.substring(0, nul);
  }
}
