package io.vigil.cli.cluster;

import io.vigil.core.base.Numbers;

/** Numbers as redis-cli reads them: what is one at the start counts, anything else is 0. */
final class LeadingNumber {
  private LeadingNumber() {}

  static int of(String text) {
    return Math.clamp(Numbers.leadingLong(text), Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  static float decimal(String text) {
    int end = endOfDigits(text, text.startsWith("-") || text.startsWith("+") ? 1 : 0);
    if (end < text.length() && text.charAt(end) == '.') {
      end = endOfDigits(text, end + 1);
    }
    try {
      return (float) Double.parseDouble(text.substring(0, end));
    } catch (NumberFormatException e) {
      return 0;
    }
  }

  private static int endOfDigits(String text, int start) {
    int end = start;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      end++;
    }
    return end;
  }
}
