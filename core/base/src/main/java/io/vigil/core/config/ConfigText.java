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

  private static final int ARGUMENT_BYTES = 32;

  private ConfigText() {}

  /**
   * Reads a file of directives, with LF line ends.
   *
   * @throws IOException also if the file is saved in a form that would be misread, or is too large
   */
  public static String read(Disk disk, String path) throws IOException {
    requireFit(disk, disk.status(path).size());
    String raw = disk.readText(path);
    requireFit(disk, cost(raw));
    return normalize(raw);
  }

  /** The text's share of {@link Disk#configLimitBytes}: each argument becomes an object. */
  static long cost(String text) {
    return text.length()
        + (ARGUMENT_BYTES - 1L) * text.chars().filter(c -> isBlank((char) c)).count();
  }

  static void requireFit(Disk disk, long cost) throws IOException {
    if (cost > disk.configLimitBytes()) {
      throw new IOException(
          "it is too large for this heap, which allows "
              + disk.configLimitBytes()
              + " bytes. If it is the right file, raise VIGIL_HEAP");
    }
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
