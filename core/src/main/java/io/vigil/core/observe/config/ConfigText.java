package io.vigil.core.observe.config;

import io.vigil.core.env.Disk;
import java.io.IOException;

/** Configuration files as text of one character per byte. */
final class ConfigText {
  private ConfigText() {}

  static String read(Disk disk, String path) throws IOException {
    return disk.readText(path);
  }

  /** A line without blanks at its ends. */
  static String trim(String line) {
    int from = 0;
    int to = line.length();
    while (from < to && isBlank(line.charAt(from))) {
      from++;
    }
    while (to > from && isBlank(line.charAt(to - 1))) {
      to--;
    }
    return line.substring(from, to);
  }

  private static boolean isBlank(char c) {
    return c == ' ' || c == '\t' || c == '\r' || c == '\n';
  }
}
