package io.vigil.cli.cluster;

import io.vigil.core.base.Numbers;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Numbers as redis-cli reads them: what is one at the start counts, anything else is 0. */
final class LeadingNumber {
  private static final Pattern DECIMAL = Pattern.compile("[+-]?(\\d+\\.?\\d*|\\.\\d+)");

  private LeadingNumber() {}

  static int of(String text) {
    return Math.clamp(Numbers.leadingLong(text), Integer.MIN_VALUE, Integer.MAX_VALUE);
  }

  static float decimal(String text) {
    Matcher number = DECIMAL.matcher(text);
    return number.lookingAt() ? (float) Double.parseDouble(number.group()) : 0;
  }
}
