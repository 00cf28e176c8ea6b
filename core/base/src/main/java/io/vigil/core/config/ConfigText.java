package io.vigil.core.config;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.vigil.core.base.SplitArguments;
import io.vigil.core.env.Disk;
import java.io.IOException;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;
import java.util.StringJoiner;

/**
 * Decodes configuration, ACL and PEM files as editors save them. Text has one character per byte,
 * before and after.
 */
public final class ConfigText {
  private static final String BOM = "\u00ef\u00bb\u00bf";

  private ConfigText() {}

  /**
   * Reads a file of directives as UTF-8 with LF line ends and ordinary spaces between arguments.
   */
  public static String read(Disk disk, String path) throws IOException {
    return normalize(disk.readText(path));
  }

  static String normalize(String raw) {
    String text = toUtf8(raw).replace("\r\n", "\n");
    boolean mostlyCr = text.split("\r", -1).length > text.split("\n", -1).length;
    StringJoiner lines = new StringJoiner("\n");
    for (String line : text.split("\n", -1)) {
      for (String part : splitAtCr(line, mostlyCr)) {
        lines.add(NonBreakingSpaces.replaceSeparators(part));
      }
    }
    return lines.toString();
  }

  /** Converts UTF-16 and removes byte order marks, including those of concatenated files. */
  public static String toUtf8(String raw) {
    Charset utf16 = detectUtf16(raw);
    String text = raw;
    if (utf16 != null) {
      // Disk.readText takes a final zero byte for a torn write, and a torn write may add one byte.
      int length = (raw.length() + (utf16.equals(UTF_16LE) ? 1 : 0)) / 2 * 2;
      String decoded = new String(Arrays.copyOf(raw.getBytes(ISO_8859_1), length), utf16);
      text = new String(decoded.getBytes(UTF_8), ISO_8859_1);
    }
    return (text.startsWith(BOM) ? text.substring(BOM.length()) : text).replace("\n" + BOM, "\n");
  }

  /** By the byte order mark, or else by the zero bytes of two leading ASCII characters. */
  private static Charset detectUtf16(String raw) {
    if (raw.startsWith("\u00ff\u00fe") || startsWithZerosAt(raw, 1)) {
      return UTF_16LE;
    }
    return raw.startsWith("\u00fe\u00ff") || startsWithZerosAt(raw, 0) ? UTF_16BE : null;
  }

  private static boolean startsWithZerosAt(String raw, int offset) {
    return raw.indexOf(0) == offset && raw.indexOf(0, offset + 1) == offset + 2;
  }

  /** Redis also allows a CR in a comment, in quotes and between arguments; those stay. */
  private static List<String> splitAtCr(String line, boolean mostlyCr) {
    if (line.indexOf('\r') < 0) {
      return List.of(line);
    }
    List<String> parts = List.of(line.split("\r", -1));
    boolean lineEnds =
        trim(line).startsWith("#") ? mostlyCr : parts.stream().allMatch(ConfigText::isWholeLine);
    return lineEnds ? parts : List.of(line);
  }

  private static boolean isWholeLine(String part) {
    String line = trim(NonBreakingSpaces.replaceUnquoted(part));
    if (line.isEmpty() || line.startsWith("#")) {
      return true;
    }
    List<String> words = SplitArguments.of(line);
    return words != null && words.size() > 1 && Character.isLetter(line.charAt(0));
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
