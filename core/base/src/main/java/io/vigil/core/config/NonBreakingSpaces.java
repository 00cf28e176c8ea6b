package io.vigil.core.config;

import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Handles the non-breaking spaces of lines copied from web pages. One may also be part of a
 * password or path, so they are replaced only in lines that would otherwise be invalid.
 */
public final class NonBreakingSpaces {
  /** A regular expression for U+00A0, U+2007 or U+202F in UTF-8, or U+00A0 in Latin-1. */
  static final String SPACE = "(\\xc2\\xa0|\\xe2\\x80[\\x87\\xaf]|(?<![\\x80-\\xff])\\xa0+)";

  /** A quoted string, or such a space as group 1. */
  private static final Pattern QUOTED_OR_SPACE = Pattern.compile(LineHints.QUOTED + "|" + SPACE);

  private NonBreakingSpaces() {}

  /** Replaces all that are outside quotes. */
  public static String replaceUnquoted(String line) {
    return QUOTED_OR_SPACE
        .matcher(line)
        .replaceAll(
            match -> match.group(1) != null ? " " : Matcher.quoteReplacement(match.group()));
  }

  static boolean occurIn(String text) {
    return !replaceUnquoted(text).equals(text);
  }

  /** Replaces them if one stands where no free text is allowed. */
  static String replaceSeparators(String line) {
    if (line.startsWith("#") || !occurIn(line)) {
      return line;
    }
    String[] words = ConfigText.trim(line).split("[ \t]+");
    for (int i = 0; i < words.length; i++) {
      if (occurIn(words[i]) && !mayBeFreeText(words, i)) {
        return replaceUnquoted(line);
      }
    }
    return line;
  }

  private static boolean mayBeFreeText(String[] words, int index) {
    return switch (words[0].toLowerCase(Locale.ROOT)) {
      case "bind", "replicaof", "slaveof" -> false;
      case "sentinel" -> index > 1;
      case "user" -> index == 1 || words[index].matches("(?s)[\"'(]*[><~%&].*|\\+\\w+\\|.*");
      default -> index > 0;
    };
  }
}
