package io.vigil.server;

import io.vigil.core.env.Log.Level;
import io.vigil.transport.SystemText;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;

/** The layouts of {@code log-format}, with Valkey's field names. */
enum LogFormat {
  LEGACY,
  LOGFMT,
  JSON;

  private static final String LEVEL_MARKS = ".-*#";
  private static final List<String> LEVEL_NAMES = List.of("debug", "info", "notice", "warning");

  /** One record with its line end, one character per byte. */
  String record(long pid, char role, String timestamp, Level level, String message) {
    if (this == LEGACY) {
      char mark = LEVEL_MARKS.charAt(level.ordinal());
      return pid + ":" + role + " " + timestamp + " " + mark + " " + message + "\n";
    }
    String layout =
        this == JSON
            ? "{\"pid\":%d,\"role\":\"%s\",\"timestamp\":\"%s\",\"level\":\"%s\",\"message\":\"%s\"}\n"
            : "pid=%d role=%s timestamp=\"%s\" level=%s message=\"%s\"\n";
    return String.format(
        Locale.ROOT,
        layout,
        pid,
        roleName(role),
        timestamp,
        LEVEL_NAMES.get(level.ordinal()),
        escape(message));
  }

  private static String roleName(char letter) {
    return switch (letter) {
      case 'X' -> "sentinel";
      case 'S' -> "replica";
      default -> "primary";
    };
  }

  /** The result is valid UTF-8 on one line, whatever bytes the message has. */
  private static String escape(String message) {
    StringBuilder escaped = new StringBuilder();
    for (char c : unicode(message).toCharArray()) {
      if (c == '"' || c == '\\') {
        escaped.append('\\').append(c);
      } else if (c < ' ') {
        escaped.append("\\u").append(HexFormat.of().toHexDigits(c));
      } else {
        escaped.append(c);
      }
    }
    return SystemText.encoded(escaped.toString());
  }

  /** Messages have one character per byte, except those that quote the JDK. */
  static String unicode(String message) {
    return message.chars().anyMatch(c -> c > 0xff) ? message : SystemText.decoded(message);
  }
}
