package io.vigil.core.type.array;

import io.vigil.core.base.Glob;
import io.vigil.core.regex.Expression;

/** What ARGREP asks of an element. */
sealed interface TextTest {
  /** True when the text of an element passes. */
  boolean passes(byte[] text);

  private static boolean equal(byte one, byte other, boolean ignoresCase) {
    return one == other || ignoresCase && lower(one) == lower(other);
  }

  private static int lower(byte value) {
    return value >= 'A' && value <= 'Z' ? value + 'a' - 'A' : value;
  }

  /** EXACT: it is this text. */
  record Exact(byte[] wanted, boolean ignoresCase) implements TextTest {
    @Override
    public boolean passes(byte[] text) {
      boolean same = text.length == wanted.length;
      for (int i = 0; i < text.length && same; i++) {
        same = equal(text[i], wanted[i], ignoresCase);
      }
      return same;
    }
  }

  /** GLOB: it matches a pattern with wildcards. */
  record Like(byte[] pattern, boolean ignoresCase) implements TextTest {
    @Override
    public boolean passes(byte[] text) {
      return Glob.matches(pattern, 0, pattern.length, text, 0, text.length, ignoresCase);
    }
  }

  /** RE: a regular expression matches part of it. */
  record Matching(Expression expression) implements TextTest {
    @Override
    public boolean passes(byte[] text) {
      return expression.isIn(text);
    }
  }

  /**
   * MATCH: it contains a text. No byte is looked at twice (Knuth, Morris, Pratt, "Fast Pattern
   * Matching in Strings", 1977): after a mismatch, {@code shorter} says how much of the wanted text
   * still fits.
   */
  final class Part implements TextTest {
    private final byte[] wanted;
    private final int[] shorter;
    private final boolean ignoresCase;

    Part(byte[] wanted, boolean ignoresCase) {
      this.wanted = wanted;
      this.ignoresCase = ignoresCase;
      this.shorter = new int[wanted.length];
      int fits = 0;
      for (int i = 1; i < wanted.length; i++) {
        fits = extend(fits, wanted[i]);
        shorter[i] = fits;
      }
    }

    /** How much of the wanted text fits once one more byte has come. */
    private int extend(int fits, byte next) {
      int shrunk = fits;
      while (shrunk > 0 && !equal(wanted[shrunk], next, ignoresCase)) {
        shrunk = shorter[shrunk - 1];
      }
      return equal(wanted[shrunk], next, ignoresCase) ? shrunk + 1 : 0;
    }

    @Override
    public boolean passes(byte[] text) {
      int fits = 0;
      for (int i = 0; i < text.length && fits < wanted.length; i++) {
        fits = extend(fits, text[i]);
      }
      return fits == wanted.length;
    }
  }
}
