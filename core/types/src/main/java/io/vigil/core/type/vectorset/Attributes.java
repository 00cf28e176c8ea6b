package io.vigil.core.type.vectorset;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;

/**
 * Reads top-level fields from the JSON attributes of an element. Attributes are stored unchecked,
 * so it reads only as far as it must, and what is malformed counts as missing.
 */
final class Attributes {
  private static final int MAX_DEPTH = 32;
  private static final int BYTE_NANOS = 3;
  private static final int VALUE_NANOS = 150;

  private final byte[] json;
  private final Filter meter;
  private int at;

  Attributes(byte[] json, Filter meter) {
    this.json = json;
    this.meter = meter;
  }

  /** The value for a {@link Filter}; null if the field is missing or has an object in it. */
  Object field(String name) {
    at = 0;
    Object value = seek(name) ? value(0) : null;
    meter.spend((long) BYTE_NANOS * at);
    return value;
  }

  private boolean seek(String name) {
    for (boolean more = accept('{'); more && accept('"'); more = skipValue() && accept(',')) {
      int start = at;
      boolean found = skipString() && at - 1 - start == name.length();
      for (int i = 0; found && i < name.length(); i++) {
        found = json[start + i] == name.charAt(i);
      }
      if (!accept(':')) {
        return false;
      }
      if (found) {
        return true;
      }
    }
    return false;
  }

  private Object value(int depth) {
    meter.spend(VALUE_NANOS);
    if (accept('"')) {
      int start = at;
      return skipString() ? unescape(text(start, at - 1)) : null;
    }
    if (accept('[')) {
      List<Object> members = new ArrayList<>();
      while (!accept(']')) {
        Object member =
            depth < MAX_DEPTH && (members.isEmpty() || accept(',')) ? value(depth + 1) : null;
        if (member == null) {
          return null;
        }
        members.add(member);
      }
      return members;
    }
    int start = at;
    String word = skipWord() ? text(start, at) : "";
    return switch (word) {
      case "true" -> 1.0;
      case "false" -> 0.0;
      case "null" -> Filter.NULL;
      default -> {
        double number = Filter.parseNumber(word);
        yield Double.isNaN(number) ? null : number;
      }
    };
  }

  private boolean skipValue() {
    if (accept('"')) {
      return skipString();
    }
    if (!accept('[') && !accept('{')) {
      return skipWord();
    }
    int depth = 1;
    while (depth > 0 && at < json.length) {
      switch (json[at++]) {
        case '[', '{' -> depth++;
        case ']', '}' -> depth--;
        case '"' -> skipString();
        default -> {}
      }
    }
    return depth == 0;
  }

  /** From behind the opening quote to behind the closing one. */
  private boolean skipString() {
    while (at < json.length && json[at] != '"') {
      at += json[at] == '\\' ? 2 : 1;
    }
    return at++ < json.length;
  }

  /** False unless it starts like a number or a literal. */
  private boolean skipWord() {
    int start = at;
    while (at < json.length
        && json[at] > ' '
        && json[at] != ','
        && json[at] != ']'
        && json[at] != '}') {
      at++;
    }
    return at > start && "0123456789-+tfn".indexOf(json[start]) >= 0;
  }

  private boolean accept(char wanted) {
    while (at < json.length && json[at] >= 0 && json[at] <= ' ') {
      at++;
    }
    boolean found = at < json.length && json[at] == wanted;
    at += found ? 1 : 0;
    return found;
  }

  private String text(int from, int to) {
    return new String(json, from, to - from, StandardCharsets.ISO_8859_1);
  }

  /** Resolves JSON's escapes in a string of UTF-8 bytes. Any other escaped character is itself. */
  static String unescape(String bytes) {
    if (bytes.indexOf('\\') < 0) {
      return bytes;
    }
    String text = new String(bytes.getBytes(StandardCharsets.ISO_8859_1), StandardCharsets.UTF_8);
    StringBuilder plain = new StringBuilder(text.length());
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) != '\\') {
        plain.append(text.charAt(i));
      } else if (text.charAt(++i) == 'u' && hasFourHexDigits(text, i + 1)) {
        plain.append((char) HexFormat.fromHexDigits(text, i + 1, i + 5));
        i += 4;
      } else {
        int control = "bfnrt".indexOf(text.charAt(i));
        plain.append(control < 0 ? text.charAt(i) : "\b\f\n\r\t".charAt(control));
      }
    }
    return new String(
        plain.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  private static boolean hasFourHexDigits(String text, int from) {
    int end = from;
    while (end < Math.min(from + 4, text.length()) && HexFormat.isHexDigit(text.charAt(end))) {
      end++;
    }
    return end == from + 4;
  }
}
