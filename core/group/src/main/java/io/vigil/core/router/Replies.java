package io.vigil.core.router;

import io.vigil.core.base.Numbers;
import io.vigil.core.session.InDoubt;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Looks into whole RESP values. */
final class Replies {
  static final String OK = "+OK\r\n";
  private static final String IN_DOUBT = "-" + InDoubt.CODE + " ";
  private static final List<String> MESSAGES =
      List.of(
          "3\r\n$7\r\nmessage\r",
          "4\r\n$8\r\npmessage\r",
          "3\r\n$8\r\nsmessage\r",
          "2\r\n$10\r\ninvalidate\r",
          "2\r\n$21\r\ntracking-redir-broken\r");

  private Replies() {}

  static String error(String text) {
    return "-" + text + "\r\n";
  }

  static boolean isError(byte[] reply) {
    return reply[0] == '-';
  }

  static String errorText(byte[] reply) {
    return new String(reply, 1, reply.length - 3, StandardCharsets.ISO_8859_1);
  }

  /** True for the relay's errors. Only use it for commands whose text no user can choose. */
  static boolean isRelayError(byte[] reply) {
    return isRelayError(reply, 0, reply.length);
  }

  static boolean isRelayError(byte[] bytes, int offset, int length) {
    String code = "-MASTERDOWN ";
    return length >= code.length()
        && (hasAt(bytes, offset, code) || hasAt(bytes, offset, IN_DOUBT));
  }

  static boolean isInDoubt(byte[] reply) {
    return hasAt(reply, 0, IN_DOUBT);
  }

  /** True for what a subscriber or MONITOR gets unasked. */
  static boolean isMessage(byte[] value) {
    if (value[0] == '+') {
      return value[1] >= '0' && value[1] <= '9';
    }
    for (int i = 0; i < MESSAGES.size() && (value[0] == '*' || value[0] == '>'); i++) {
      if (hasAt(value, 1, MESSAGES.get(i))) {
        return true;
      }
    }
    return false;
  }

  static boolean hasAt(byte[] value, int at, String text) {
    for (int i = 0; i < text.length(); i++) {
      if (at + i >= value.length || value[at + i] != text.charAt(i)) {
        return false;
      }
    }
    return true;
  }

  /** Where the line after the one at {@code at} starts. */
  static int nextLine(byte[] value, int at) {
    int end = at;
    while (value[end] != '\n') {
      end++;
    }
    return end + 1;
  }

  /** The integer with which an array ends. */
  static long lastNumber(byte[] value) {
    int at = value.length - 1;
    while (at > 0 && value[at] != ':') {
      at--;
    }
    return number(value, at);
  }

  /** The integer, or the length of the array, at {@code at}. */
  static long number(byte[] value, int at) {
    return Numbers.parseLong(value, at + 1, nextLine(value, at) - at - 3, -1);
  }
}
