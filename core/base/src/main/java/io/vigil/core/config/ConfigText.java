package io.vigil.core.config;

import io.vigil.core.env.Disk;
import java.io.IOException;
import java.util.regex.Pattern;

/**
 * The text of configuration and ACL files. It has one character per byte, so a value keeps its
 * bytes whatever their encoding, as in Redis.
 */
public final class ConfigText {
  private static final String BOM = "\u00ef\u00bb\u00bf";

  /** A character between zero bytes. A mere run of them is left by a crash, and does no harm. */
  private static final Pattern WIDE = Pattern.compile("\\x00[^\\x00]\\x00");

  private ConfigText() {}

  /**
   * Reads a file of directives, with LF line ends.
   *
   * @throws IOException also if the file is saved in a form that would be misread
   */
  public static String read(Disk disk, String path) throws IOException {
    return normalize(disk.readText(path));
  }

  static String normalize(String raw) throws IOException {
    if (WIDE.matcher(raw).find()) {
      throw new IOException("it has zero bytes, as a file in UTF-16 does; save it as UTF-8");
    }
    String text = withoutBom(raw).replace("\r\n", "\n");
    String content = trim(text);
    if (content.contains("\r") && !content.contains("\n")) {
      throw new IOException(
          "its lines end with a carriage return alone; save it as UTF-8 with LF or CRLF line ends");
    }
    return text;
  }

  /** Removes UTF-8's byte order mark, including those of concatenated files. */
  public static String withoutBom(String raw) {
    return (raw.startsWith(BOM) ? raw.substring(BOM.length()) : raw).replace("\n" + BOM, "\n");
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
