package io.vigil.core.base;

/**
 * A number of 64 bits without sign, as Redis reads it: what is no signed number goes to C's
 * strtoull, which takes space before it, a sign, and zeros in front.
 */
public record UnsignedText(long value) {
  /** The number that a text spells, or null if it is none. */
  public static UnsignedText of(byte[] text, int from, int to) {
    int length = to - from;
    if (Numbers.isLong(text, from, length)) {
      long value = Numbers.parseLong(text, from, length, 0);
      return value < 0 ? null : new UnsignedText(value);
    }
    int at = from;
    while (at < to && (text[at] == ' ' || text[at] >= '\t' && text[at] <= '\r')) {
      at++;
    }
    boolean negative = at < to && text[at] == '-';
    if (at < to && (negative || text[at] == '+')) {
      at++;
    }
    long value = 0;
    int first = at;
    for (; at < to; at++) {
      int digit = text[at] - '0';
      boolean fits =
          digit >= 0
              && digit <= 9
              && (Long.compareUnsigned(value, Long.divideUnsigned(-1, 10)) < 0
                  || value == Long.divideUnsigned(-1, 10) && digit <= 5);
      if (!fits) {
        return null;
      }
      value = value * 10 + digit;
    }
    return first == to ? null : new UnsignedText(negative ? -value : value);
  }
}
