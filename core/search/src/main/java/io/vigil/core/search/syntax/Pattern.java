package io.vigil.core.search.syntax;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.vigil.core.search.schema.SearchErrors;
import io.vigil.core.search.text.Tokenizer;
import java.util.Arrays;

/**
 * Which terms a word or tag of a query stands for. Matching a term takes at most {@link
 * #MAX_SCANNED_BYTES} steps for each of its bytes.
 */
public final class Pattern {
  /** The longest infix, wildcard or fuzzy pattern. */
  public static final int MAX_SCANNED_BYTES = 256;

  private static final int ANY_ONE = 256;
  private static final int ANY_RUN = 257;

  enum Kind {
    EXACT,
    PREFIX,
    SUFFIX,
    INFIX,
    WILDCARD,
    FUZZY
  }

  private final Kind kind;
  private final String text;
  private final byte[] bytes;
  private final int distance;

  /** Characters if fuzzy; bytes, ANY_ONE and ANY_RUN for an infix or wildcard; otherwise null. */
  private final int[] symbols;

  private Pattern(Kind kind, String text, int distance) {
    boolean scans = kind == Kind.INFIX || kind == Kind.WILDCARD || kind == Kind.FUZZY;
    if (scans && text.length() > MAX_SCANNED_BYTES) {
      throw SearchErrors.limit("bytes in an infix, wildcard or fuzzy term", MAX_SCANNED_BYTES);
    }
    this.kind = kind;
    this.text = text;
    this.distance = distance;
    bytes = text.getBytes(ISO_8859_1);
    symbols = !scans ? null : kind == Kind.FUZZY ? characters(bytes) : compile();
  }

  public static Pattern exact(String term) {
    return of(Kind.EXACT, term);
  }

  static Pattern of(Kind kind, String text) {
    return new Pattern(kind, text, 0);
  }

  /** The terms within a Levenshtein distance, counted in characters. */
  static Pattern fuzzy(String term, int distance) {
    return new Pattern(Kind.FUZZY, term, distance);
  }

  private static int[] characters(byte[] bytes) {
    int[] characters = new int[bytes.length];
    int count = 0;
    int at = 0;
    while (at < bytes.length) {
      int width = Tokenizer.width(bytes, at, bytes.length);
      characters[count++] = Tokenizer.codePoint(bytes, at, width);
      at += width;
    }
    return Arrays.copyOf(characters, count);
  }

  private int[] compile() {
    int[] compiled = new int[bytes.length + 2];
    int count = 0;
    if (kind == Kind.INFIX) {
      compiled[count++] = ANY_RUN;
    }
    boolean literal = kind == Kind.INFIX;
    for (byte b : bytes) {
      if (b == '\\' && !literal) {
        literal = true;
      } else {
        compiled[count++] = literal ? b & 0xff : b == '*' ? ANY_RUN : b == '?' ? ANY_ONE : b & 0xff;
        literal = kind == Kind.INFIX;
      }
    }
    if (kind == Kind.INFIX) {
      compiled[count++] = ANY_RUN;
    }
    return Arrays.copyOf(compiled, count);
  }

  public boolean isExact() {
    return kind == Kind.EXACT;
  }

  /** What every match starts with; the whole term if it is exact. */
  public String literalPrefix() {
    if (kind != Kind.WILDCARD) {
      return kind == Kind.EXACT || kind == Kind.PREFIX ? text : "";
    }
    StringBuilder prefix = new StringBuilder();
    for (int i = 0; i < symbols.length && symbols[i] < ANY_ONE; i++) {
      prefix.append((char) symbols[i]);
    }
    return prefix.toString();
  }

  /** An upper bound of the work of {@link #matches} for a term of this length. */
  public long steps(int length) {
    return symbols == null || (kind == Kind.FUZZY && length > bytes.length + 4 * distance)
        ? length / 8
        : (long) length * symbols.length;
  }

  public boolean matches(byte[] term, int offset, int length) {
    return switch (kind) {
      case EXACT -> length == bytes.length && isAt(term, offset);
      case PREFIX -> length >= bytes.length && isAt(term, offset);
      case SUFFIX -> length >= bytes.length && isAt(term, offset + length - bytes.length);
      case INFIX, WILDCARD -> matchesWildcard(term, offset, offset + length);
      case FUZZY -> isNear(term, offset, offset + length);
    };
  }

  private boolean isAt(byte[] term, int at) {
    return Arrays.equals(term, at, at + bytes.length, bytes, 0, bytes.length);
  }

  /** Only the latest star is ever retried, since it can absorb whatever an earlier one could. */
  private boolean matchesWildcard(byte[] term, int from, int end) {
    int at = from;
    int next = 0;
    int afterStar = -1;
    int starEnd = from;
    while (at < end) {
      int symbol = next < symbols.length ? symbols[next] : -1;
      if (symbol == ANY_RUN) {
        afterStar = ++next;
        starEnd = at;
      } else if (symbol == ANY_ONE || symbol == (term[at] & 0xff)) {
        at += symbol == ANY_ONE ? Tokenizer.width(term, at, end) : 1;
        next++;
      } else if (afterStar >= 0) {
        starEnd += Tokenizer.width(term, starEnd, end);
        at = starEnd;
        next = afterStar;
      } else {
        return false;
      }
    }
    while (next < symbols.length && symbols[next] == ANY_RUN) {
      next++;
    }
    return next == symbols.length;
  }

  private boolean isNear(byte[] term, int from, int end) {
    if (end - from < symbols.length - distance || end - from > bytes.length + 4 * distance) {
      return false;
    }
    int[] row = new int[symbols.length + 1];
    Arrays.setAll(row, i -> i);
    int at = from;
    while (at < end) {
      int width = Tokenizer.width(term, at, end);
      int character = Tokenizer.codePoint(term, at, width);
      at += width;
      int diagonal = row[0]++;
      int least = row[0];
      for (int i = 1; i < row.length; i++) {
        int replaced = diagonal + (symbols[i - 1] == character ? 0 : 1);
        diagonal = row[i];
        row[i] = Math.min(replaced, Math.min(row[i], row[i - 1]) + 1);
        least = Math.min(least, row[i]);
      }
      if (least > distance) {
        return false;
      }
    }
    return row[symbols.length] <= distance;
  }

  @Override
  public String toString() {
    return switch (kind) {
      case EXACT -> text;
      case PREFIX -> text + "*";
      case SUFFIX -> "*" + text;
      case INFIX -> "*" + text + "*";
      case WILDCARD -> "w'" + text + "'";
      case FUZZY -> "%".repeat(distance) + text + "%".repeat(distance);
    };
  }
}
