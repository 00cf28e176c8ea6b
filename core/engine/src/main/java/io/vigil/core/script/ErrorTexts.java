package io.vigil.core.script;

import io.vigil.lua.value.LuaError;
import io.vigil.lua.value.LuaString;
import java.nio.charset.StandardCharsets;

/** Errors of scripts in the form in which clients know them: a code word, then the message. */
final class ErrorTexts {
  /** The field of an error that has been counted already. */
  static final String COUNTED = "ignore_error_stats_update";

  private ErrorTexts() {}

  /** An error text, the first word of which is its code if there is more than one. */
  static String ofReply(String text) {
    int space = text.indexOf(' ');
    String code = space < 0 ? "ERR" : text.substring(0, space);
    return code + " " + trimmed(space < 0 ? text : text.substring(space + 1));
  }

  private static String trimmed(String text) {
    int from = 0;
    int to = text.length();
    while (from < to && isLineEnd(text.charAt(from))) {
      from++;
    }
    while (to > from && isLineEnd(text.charAt(to - 1))) {
      to--;
    }
    return text.substring(from, to);
  }

  private static boolean isLineEnd(char c) {
    return c == '\r' || c == '\n';
  }

  /** The text that was thrown, one character per byte. */
  static String text(LuaError error) {
    return error.value() instanceof LuaString text
        ? new String(text.sharedBytes(), StandardCharsets.ISO_8859_1)
        : error.getMessage();
  }
}
