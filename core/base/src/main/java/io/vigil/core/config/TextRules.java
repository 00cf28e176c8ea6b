package io.vigil.core.config;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.Numbers;
import io.vigil.core.base.NumericAddress;
import java.util.List;

/** What the values of some text directives must satisfy: each returns what is wrong, or null. */
final class TextRules {
  private static final int LONGEST_HOSTNAME = 255;

  private TextRules() {}

  static String errorRate(String text) {
    double rate = real(text);
    if (Double.isNaN(rate)) {
      return "Invalid value for `bf-error-rate`";
    }
    return rate > 0 && rate < 1
        ? null
        : "Value for `bf-error-rate` must be in the range (0.000000, 1.000000)";
  }

  /** NaN if the text is not a number. */
  static double real(String text) {
    return Numbers.parseDouble(Ascii.bytes(text), 0, text.length());
  }

  private static boolean isPath(String name) {
    return name.indexOf('/') >= 0 || name.indexOf('\\') >= 0;
  }

  static String dataFile(String name) {
    return isPath(name) ? "dbfilename can't be a path, just a filename" : null;
  }

  static String appendFile(String name) {
    if (name.isEmpty()) {
      return "appendfilename can't be empty";
    }
    return isPath(name) ? "appendfilename can't be a path, just a filename" : null;
  }

  static String appendDirectory(String name) {
    if (name.isEmpty()) {
      return "appenddirname can't be empty";
    }
    return isPath(name) ? "appenddirname can't be a path, just a dirname" : null;
  }

  static String backupDirectory(String name) {
    if (name.isEmpty()) {
      return "backupdirname can't be empty";
    }
    return isPath(name) ? "backupdirname can't be a path, just a dirname" : null;
  }

  /** Data to start with: a data file, or the manifest of a backup with its files beside it. */
  static String preloadFile(String source) {
    boolean valid =
        source.isEmpty()
            || source.matches("(?s)rdb:.+")
            || source.matches("(?s)aof:(.*/)?[^/]+\\.manifest");
    return valid
        ? null
        : "preload-file must be rdb:<path of an RDB file> or aof:<path of a manifest>";
  }

  static String hostname(String name) {
    if (name.length() > LONGEST_HOSTNAME) {
      return "Hostnames must be less than " + (LONGEST_HOSTNAME + 1) + " characters";
    }
    boolean valid =
        name.chars()
            .allMatch(
                c ->
                    c >= 'a' && c <= 'z'
                        || c >= 'A' && c <= 'Z'
                        || c >= '0' && c <= '9'
                        || c == '-'
                        || c == '.');
    return valid ? null : "Hostnames may only contain alphanumeric characters, hyphens or dots";
  }

  /** The name of a cluster's node that people read. */
  static String nodeName(String name) {
    boolean valid = name.chars().noneMatch(c -> "!#$%&()*+;<>?@[]^{|}~".indexOf(c) >= 0);
    return valid ? null : "Announced human node name contained invalid character";
  }

  /** An announced host is written unquoted to nodes.conf and to the primary's INFO. */
  static String announcedHost(String host) {
    boolean valid = host.chars().allMatch(c -> c > ' ' && "\"',@".indexOf(c) < 0);
    return valid ? null : "must be one IP address or hostname, without spaces, commas, quotes or @";
  }

  /** SORT ALPHA orders by bytes, which is the order of these locales. */
  static String byteOrder(String locale) {
    return List.of("", "C", "POSIX", "C.UTF-8", "C.utf8").contains(locale)
        ? null
        : "Invalid locale name";
  }

  /** A title needs something to show beside variables that may be empty. */
  static String processTitle(String template) {
    StringBuilder shown = new StringBuilder();
    int at = 0;
    boolean valid = true;
    while (valid && at < template.length()) {
      int open = template.indexOf('{', at);
      if (open < 0) {
        shown.append(template, at, template.length());
        break;
      }
      shown.append(template, at, open);
      if (template.startsWith("{{", open)) {
        shown.append('{');
        at = open + 2;
        continue;
      }
      int close = template.indexOf('}', open);
      String variable = close < 0 ? "" : template.substring(open + 1, close);
      switch (variable) {
        case "title", "server-mode", "unixsocket", "config-file" -> {}
        case "listen-addr", "port", "tls-port" -> shown.append('x');
        default -> valid = false;
      }
      at = close + 1;
    }
    return valid && !shown.toString().isBlank()
        ? null
        : "template format is invalid or contains unknown variables";
  }

  static String singleLine(String text) {
    return text.chars().allMatch(c -> c >= ' ')
        ? null
        : "argument must not contain control characters";
  }

  static String ipv4(String text) {
    return text.isEmpty() || NumericAddress.isValid(text) && !text.contains(":")
        ? null
        : "Invalid IPv4 address";
  }

  static String ipv6(String text) {
    return text.isEmpty() || NumericAddress.isValid(text) && text.contains(":")
        ? null
        : "Invalid IPv6 address";
  }

  /** The name is a field of events that are split at spaces. */
  static String groupName(String name) {
    return name.matches("[^\\x00-\\x20\\x7f]+")
        ? null
        : "the name must be one word, without spaces";
  }
}
