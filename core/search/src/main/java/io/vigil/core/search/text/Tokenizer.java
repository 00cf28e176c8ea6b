package io.vigil.core.search.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.function.Consumer;

/** Splits and folds UTF-8 text as Redis does. Bytes that are not valid UTF-8 pass unchanged. */
public final class Tokenizer {
  private static final boolean[] SEPARATES = new boolean[256];

  static {
    for (int c = 0; c < 128; c++) {
      SEPARATES[c] = c == ' ' || c == '\t' || (isPunctuation(c) && c != '_' && c != '\\');
    }
  }

  private Tokenizer() {}

  /**
   * Passes on each word, folded and unescaped, stopwords included. A backslash makes the next
   * character part of the word. Line breaks and other control characters are dropped and do not end
   * a word.
   */
  public static void split(byte[] text, Consumer<String> words) {
    int at = 0;
    while (at < text.length) {
      int start = at;
      boolean plain = true;
      while (at < text.length && !SEPARATES[text[at] & 0xff]) {
        plain &= text[at] != '\\' && !isControl(text[at] & 0xff);
        at += text[at] == '\\' && at + 1 < text.length ? 2 : 1;
      }
      if (at > start) {
        String word =
            plain ? new String(text, start, at - start, ISO_8859_1) : clean(text, start, at);
        if (!word.isEmpty()) {
          words.accept(fold(word));
        }
      }
      at++;
    }
  }

  private static String clean(byte[] text, int from, int to) {
    StringBuilder word = new StringBuilder(to - from);
    boolean escaped = false;
    for (int at = from; at < to; at++) {
      int c = text[at] & 0xff;
      escaped = c == '\\' && !escaped;
      if (!escaped && !isControl(c)) {
        word.append((char) c);
      }
    }
    return word.toString();
  }

  /**
   * Passes on each tag, trimmed, empty ones included. A separator of 0 neither splits nor trims.
   */
  public static void tags(
      byte[] value, char separator, boolean caseSensitive, Consumer<String> tags) {
    int start = 0;
    for (int at = 0; at <= value.length; at++) {
      if (at == value.length || (separator != 0 && (value[at] & 0xff) == separator)) {
        int end = at;
        while (separator != 0 && start < end && isSpace(value[start])) {
          start++;
        }
        while (separator != 0 && start < end && isSpace(value[end - 1])) {
          end--;
        }
        String tag = new String(value, start, end - start, ISO_8859_1);
        tags.accept(caseSensitive ? tag : fold(tag));
        start = at + 1;
      }
    }
  }

  /** Lower case, by Unicode's mapping without regard to context. */
  public static String fold(String text) {
    int same = 0;
    while (same < text.length() && isFolded(text.charAt(same))) {
      same++;
    }
    if (same == text.length()) {
      return text;
    }
    byte[] bytes = text.getBytes(ISO_8859_1);
    StringBuilder folded = new StringBuilder(bytes.length).append(text, 0, same);
    int at = same;
    while (at < bytes.length) {
      int width = width(bytes, at, bytes.length);
      if (width == 1) {
        folded.append((char) (bytes[at] < 0 ? bytes[at] & 0xff : Character.toLowerCase(bytes[at])));
      } else {
        int character = codePoint(bytes, at, width);
        int lower = Character.toLowerCase(character);
        if (lower == character) {
          folded.append(text, at, at + width);
        } else {
          // The capital I with a dot is the one character that becomes two.
          String small = character == 0x130 ? "i\u0307" : Character.toString(lower);
          folded.append(new String(small.getBytes(UTF_8), ISO_8859_1));
        }
      }
      at += width;
    }
    return folded.toString();
  }

  private static boolean isFolded(char c) {
    return c < 'A' || (c > 'Z' && c < 0x80);
  }

  /** The length in bytes of the character at {@code at}; 1 if the sequence is invalid. */
  public static int width(byte[] bytes, int at, int end) {
    int lead = bytes[at] & 0xff;
    int width = lead < 0xc2 || lead > 0xf4 ? 1 : lead < 0xe0 ? 2 : lead < 0xf0 ? 3 : 4;
    for (int i = 1; i < width; i++) {
      if (at + i >= end || (bytes[at + i] & 0xc0) != 0x80) {
        return 1;
      }
    }
    return width;
  }

  /** The character of the given {@link #width}; negative for an invalid byte. */
  public static int codePoint(byte[] bytes, int at, int width) {
    int character = width == 1 ? bytes[at] : bytes[at] & (0x7f >> width);
    for (int i = 1; i < width; i++) {
      character = character << 6 | (bytes[at + i] & 0x3f);
    }
    return character;
  }

  public static boolean isPunctuation(int c) {
    return c > ' ' && c < 0x7f && !Character.isLetterOrDigit(c);
  }

  public static boolean isSpace(int c) {
    return c == ' ' || (c >= '\t' && c <= '\r');
  }

  public static boolean isControl(int c) {
    return c < ' ' || c == 0x7f;
  }
}
