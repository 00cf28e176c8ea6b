package io.vigil.core.config;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Cuts a line that an error repeats where a password may begin, also if the line is mistyped. */
public final class ShownLines {
  public static final String REDACTED = "(redacted)";

  private static final Pattern BEFORE_SECRET =
      Pattern.compile(
          "(?i)^user\\W+?[\\w.@-]*"
              + "|^rename-command\\W+[\\w.-]*"
              + "|^sentinel[\\s\"]++(?!monitor|known-|myid|announce-|parallel-syncs"
              + "|[a-z-]+-(milliseconds|timeout|period|script|epoch|hostnames|reconfig)\\b)[a-z-]*"
              + "|(?<![^\\s\"'])[a-z-]{0,40}?(requirepass|(master|primary)auth|-pass(word)?)"
              + "|^(replica|slave)of\\s+\\S+\\s+\\S+"
              + "|^loadmodule\\s+\\S*|://");

  /** The start of a line that may be a misspelled directive, and a value that is no secret. */
  private static final Pattern UNKNOWN = Pattern.compile("[\\w.-]*( \"?(yes|no)\"?$)?");

  private ShownLines() {}

  static String of(String line) {
    Matcher start = BEFORE_SECRET.matcher(line);
    return start.find() ? cut(line, start.end()) : line;
  }

  /** Any argument of an unknown directive may be a password. */
  static String ofUnknown(String line) {
    Matcher start = UNKNOWN.matcher(line);
    return of(cut(line, start.lookingAt() ? start.end() : 0));
  }

  /** A name or rule of an ACL, into which a tab or a missing space may have joined a password. */
  public static String ofRule(String rule) {
    return rule.replaceFirst("(?s)([><#]|^!).+", "$1" + REDACTED);
  }

  private static String cut(String line, int end) {
    return end == line.length() ? line : (line.substring(0, end) + " " + REDACTED).strip();
  }
}
