package io.vigil.core.config;

import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Names common typing mistakes in a configuration or ACL line, without repeating its values. */
public final class LineHints {
  /** A regular expression for a string in single or double quotes. */
  private static final String QUOTED = "\"(?:[^\"\\\\]|\\\\.)*+\"|'(?:\\\\'|[^'])*+'";

  /** U+00A0, U+2007 or U+202F in UTF-8, or U+00A0 in Latin-1, as copied from a web page. */
  private static final String NO_BREAK_SPACE =
      "(\\xc2\\xa0|\\xe2\\x80[\\x87\\xaf]|(?<![\\x80-\\xff])\\xa0+)";

  private static final String ASSIGNMENT = "^[\\w-]+(=|\\s+=\\s)";
  private static final String TYPOGRAPHIC_QUOTE =
      "(\\xe2\\x80[\\x98-\\x9e]|\\xc2[\\xab\\xbb]|[\\x91-\\x94])";

  private static final int LONGEST_TYPED_LINE = 8192;

  private LineHints() {}

  /** As {@link #of}, for a format in which straight quotes are no remedy. */
  public static String ofAclFile(String line) {
    return of(line, "an ACL file has no quoting.");
  }

  /**
   * True if a line that can be read does not mean what it seems to. Servers write {@code user} and
   * {@code sentinel} lines without quotes, so there only what they never write counts.
   *
   * @param rewritten whether a server has written lines of this file
   */
  static boolean misleads(String line, boolean rewritten) {
    String bare = line.replaceAll(QUOTED, "_");
    if (contains(bare, "(?i)^user\\s")) {
      return misleadsInRules(bare);
    }
    if (contains(bare, "(?i)^sentinel\\s")) {
      return !rewritten
          && contains(bare, "(?i)^sentinel\\s+(auth-|sentinel-|announce-ip)")
          && hasStrayCharacter(bare);
    }
    return hasStrayCharacter(bare)
        || contains(bare, ASSIGNMENT)
        || contains(bare, "(?i)^rename-command\\s+\\S+\\s+#(?!\\w{32})");
  }

  /** The same for ACL rules, of which a server writes all but the passwords. */
  public static boolean misleadsInRules(String rules) {
    return Stream.of(rules.split(" ", -1))
        .filter(rule -> rule.startsWith(">") && rule.chars().anyMatch(c -> c >= 0x80))
        .anyMatch(
            rule ->
                hasStrayCharacter(" " + rule.substring(1))
                    || contains(rule, NO_BREAK_SPACE + "[~&%+-]"));
  }

  /** A non-breaking space counts only at the edge of an argument: inside, it may be meant. */
  private static boolean hasStrayCharacter(String bare) {
    return contains(bare, "\\s" + TYPOGRAPHIC_QUOTE)
        || contains(bare, "\\s" + NO_BREAK_SPACE + "|" + NO_BREAK_SPACE + "(\\s|$)");
  }

  /** A sentence about the likely mistake in a trimmed line, or null if there is none. */
  public static String of(String line) {
    return of(line, "use straight quotes (\").");
  }

  private static String of(String line, String remedyForQuotes) {
    if (line.length() > LONGEST_TYPED_LINE) {
      return null; // Unbalanced quotes take quadratic time to find.
    }
    String bare = line.replaceAll(QUOTED, "_");
    if (contains(bare, ASSIGNMENT)) {
      return "Separate a directive from its value with a space, not '='.";
    }
    // A first argument may start with '#', and so does a password hash in ACL rules.
    String hash = bare.startsWith("user ") ? "\\w{32}|[0-9a-f]+(\\s|$)" : "\\w{32}";
    if (contains(bare, "^\\S+\\s+\\S.*\\s#(?!" + hash + ")")) {
      return "A trailing comment is read as arguments; put it on a line of its own.";
    }
    if (contains(bare, "[\\s>]" + TYPOGRAPHIC_QUOTE)) {
      return "Typographic quotes are read as part of the value; " + remedyForQuotes;
    }
    if (contains(bare, NO_BREAK_SPACE)) {
      return "A non-breaking space is read as part of the value; use an ordinary space.";
    }
    if (bare.indexOf('\r') >= 0) {
      return "The line contains a carriage return; use LF line ends.";
    }
    return SentinelHints.ofNumbers(line);
  }

  private static boolean contains(String text, String regex) {
    return Pattern.compile(regex, Pattern.DOTALL).matcher(text).find();
  }
}
