package io.vigil.core.acl;

import io.vigil.core.acl.RuleException.Problem;
import io.vigil.core.base.SplitArguments;
import io.vigil.core.config.ConfigText;
import io.vigil.core.config.LineHints;
import io.vigil.core.config.ShownLines;
import io.vigil.core.env.Disk;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The file that {@code aclfile} names: a line {@code user name rules} for each user, with single
 * blanks between, and nothing else. It is read as a whole, and everything that is wrong with it is
 * told at once.
 */
final class AclFile {
  /** Another kind of file could have an error in each of a million lines. */
  private static final int MOST_ERROR_CHARS = 16 * 1024;

  private final Rules rules;
  private final String path;
  private final Map<String, User> users = new LinkedHashMap<>();
  private final StringBuilder errors = new StringBuilder();

  AclFile(Rules rules, String path) {
    this.rules = rules;
    this.path = path;
  }

  /** The users read, in the order of the file. */
  Collection<User> users() {
    return users.values();
  }

  /** Null if the file has no such user. */
  User user(String name) {
    return users.get(name);
  }

  /** Reads the file; returns all that is wrong with it, in one line, or null. */
  String read(Disk disk) {
    String text;
    try {
      text = ConfigText.read(disk, path);
    } catch (IOException e) {
      return "Error loading ACLs, opening file '" + path + "': " + e.getMessage();
    }
    String[] lines = text.split("\n", -1);
    for (int i = 0; i < lines.length && errors.length() < MOST_ERROR_CHARS; i++) {
      String line = trim(lines[i], " \t\r\n");
      // A comment ends only at LF, so after a lone CR it would swallow a user.
      if (!line.isEmpty() && (!line.startsWith("#") || line.contains("\ruser "))) {
        int before = errors.length();
        line(List.of(line.split(" ", -1)), path + ":" + (i + 1), i + 1);
        boolean failed = errors.length() > before;
        String hint = failed || LineHints.misleadsInRules(line) ? LineHints.ofAclFile(line) : null;
        if (hint != null) {
          errors.append(failed ? "" : path + ":" + (i + 1) + ": ").append(hint).append(' ');
        }
      }
    }
    if (errors.isEmpty()) {
      return null;
    }
    return errors
        + "WARNING: ACL errors detected, no change to the previously active ACL rules was"
        + " performed";
  }

  private static String trim(String text, String characters) {
    int from = 0;
    int to = text.length();
    while (from < to && characters.indexOf(text.charAt(from)) >= 0) {
      from++;
    }
    while (to > from && characters.indexOf(text.charAt(to - 1)) >= 0) {
      to--;
    }
    return text.substring(from, to);
  }

  private void line(List<String> words, String place, int number) {
    if (!words.get(0).equals("user") || words.size() < 2) {
      errors.append(place).append(" should start with user keyword followed by the username. ");
      return;
    }
    String name = words.get(1);
    if (name.chars().anyMatch(SplitArguments::isSpace)) {
      errors
          .append("'" + place + ": username '")
          .append(ShownLines.ofRule(name))
          .append("' contains invalid characters. ");
      return;
    }
    User user = rules.newUser(name);
    if (users.putIfAbsent(name, user) != null) {
      errors.append(
          "WARNING: Duplicate user '"
              + ShownLines.ofRule(name)
              + "' found on line "
              + number
              + ". ");
      return;
    }
    List<String> joined = Rules.joinSelectors(words.subList(2, words.size()), new StringBuilder());
    if (joined == null) {
      errors.append(place).append(": Unmatched parenthesis in selector definition.");
      return;
    }
    apply(user, joined, place);
    users.put(name, user.copy());
  }

  /**
   * Unknown commands are all told; of other errors, which may show a password, the first's text.
   */
  private void apply(User user, List<String> words, String place) {
    boolean told = false;
    for (String word : words) {
      String rule = trim(word, "\t\r\n");
      try {
        rules.apply(user, rule);
      } catch (RuleException e) {
        if (e.problem() == Problem.UNKNOWN_COMMAND) {
          errors
              .append(place)
              .append(": Error in applying operation '")
              .append(ShownLines.ofRule(rule))
              .append("': ")
              .append(e.getMessage())
              .append(". ");
        } else if (!told) {
          errors.append(place).append(": ").append(e.getMessage()).append(". ");
          if (e.mayBePassword(rule)) {
            errors.append(RuleException.PASSWORD_HINT).append(' ');
          }
          told = true;
        }
      }
    }
  }

  /** Replaces the file; a crash leaves the old one or the new one. */
  static void write(Disk disk, String path, String text, long nowMs) throws IOException {
    disk.replace(path, path + ".tmp-" + nowMs, text.getBytes(StandardCharsets.ISO_8859_1));
  }
}
