package io.vigil.core.regex;

import java.util.function.IntPredicate;

/** Some of the 256 bytes. Bytes above 127 belong to no class of characters. */
final class ByteSet implements IntPredicate {
  static final ByteSet ALL = new ByteSet().not();
  static final ByteSet WORD = named("alnum").with('_');

  private final long[] bits = new long[4];

  boolean contains(byte value) {
    return contains(value & 0xFF);
  }

  private boolean contains(int value) {
    return (bits[value >>> 6] & 1L << value) != 0;
  }

  @Override
  public boolean test(int value) {
    return contains(value);
  }

  /** Adds a byte; returns this set, as all that change it do. */
  ByteSet with(int value) {
    bits[value >>> 6] |= 1L << value;
    return this;
  }

  /** Adds all bytes from one to another. */
  ByteSet with(int first, int last) {
    for (int value = first; value <= last; value++) {
      with(value);
    }
    return this;
  }

  ByteSet with(ByteSet other) {
    for (int i = 0; i < bits.length; i++) {
      bits[i] |= other.bits[i];
    }
    return this;
  }

  /** Adds the other case of each letter. */
  ByteSet withBothCases() {
    for (int letter = 'a'; letter <= 'z'; letter++) {
      int capital = letter - 'a' + 'A';
      if (contains(letter) || contains(capital)) {
        with(letter).with(capital);
      }
    }
    return this;
  }

  /** A new set of all bytes that are not in this one. */
  ByteSet not() {
    ByteSet others = new ByteSet();
    for (int i = 0; i < bits.length; i++) {
      others.bits[i] = ~bits[i];
    }
    return others;
  }

  /** A new set of a class of characters, or null if there is none of that name. */
  static ByteSet named(String name) {
    ByteSet set = new ByteSet();
    return switch (name) {
      case "digit" -> set.with('0', '9');
      case "lower" -> set.with('a', 'z');
      case "upper" -> set.with('A', 'Z');
      case "alpha" -> set.with('a', 'z').with('A', 'Z');
      case "alnum" -> set.with('a', 'z').with('A', 'Z').with('0', '9');
      case "xdigit" -> set.with('a', 'f').with('A', 'F').with('0', '9');
      case "space" -> set.with(' ').with('\t', '\r');
      case "cntrl" -> set.with(0, 31).with(127);
      case "graph" -> set.with('!', '~');
      case "print" -> set.with(' ', '~');
      case "punct" -> set.with('!', '/').with(':', '@').with('[', '`').with('{', '~');
      default -> null;
    };
  }
}
