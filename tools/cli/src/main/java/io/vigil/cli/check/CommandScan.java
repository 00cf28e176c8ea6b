package io.vigil.cli.check;

import io.vigil.core.base.Numbers;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Locale;

/**
 * Reads the commands of an append-only file one by one, strictly, and says where and why one is
 * none.
 *
 * <pre>
 *   *3\r\n  $3\r\n SET\r\n  $1\r\n a\r\n  $1\r\n 1\r\n
 * </pre>
 */
final class CommandScan implements Closeable {
  private static final int MOST_LINE_BYTES = 127;
  private static final int SKIP_BYTES = 64 * 1024;

  /** More than any name or argument that the tools look for. */
  private static final int NAME_BYTES = 16;

  private final String path;
  private final InputStream in;
  private final byte[] skipped = new byte[SKIP_BYTES];
  private long position;
  private long partOffset;
  private long line = 1;
  private boolean inTransaction;
  private boolean atEnd;
  private String problem;
  private String name = "";
  private String firstArgument = "";

  /** Begins at {@code offset}. */
  CommandScan(Path path, long offset) throws IOException {
    this.path = path.toString();
    this.in = new BufferedInputStream(Files.newInputStream(path), SKIP_BYTES);
    in.skipNBytes(offset);
    position = offset;
  }

  @Override
  public void close() throws IOException {
    in.close();
  }

  /** Offset of the next byte. */
  long position() {
    return position;
  }

  /** Offset of the line or word read last. */
  long partOffset() {
    return partOffset;
  }

  /** Number of the line that comes next, from 1 on; annotations do not count. */
  long line() {
    return line;
  }

  /** True after MULTI. */
  boolean inTransaction() {
    return inTransaction;
  }

  /** True once the end of the file has been met. */
  boolean isAtEnd() {
    return atEnd;
  }

  /** The next byte, which stays; -1 at the end. */
  int peek() throws IOException {
    in.mark(1);
    int next = in.read();
    in.reset();
    atEnd |= next < 0;
    return next;
  }

  /** Where and why reading failed, or null: a file that ends between two parts says nothing. */
  String problem() {
    return problem;
  }

  void fail(String reason) {
    problem = String.format(Locale.ROOT, "0x%16x: %s", partOffset, reason);
  }

  /** Reads a line with its end; null at the end of the file. */
  private String readLine() throws IOException {
    partOffset = position;
    StringBuilder text = new StringBuilder();
    while (text.length() < MOST_LINE_BYTES) {
      int next = in.read();
      if (next < 0) {
        atEnd = true;
        break;
      }
      position++;
      text.append((char) next);
      if (next == '\n') {
        break;
      }
    }
    return text.isEmpty() ? null : text.toString();
  }

  /**
   * Reads an annotation, however long, and returns its beginning; null if the file ends before its
   * line does.
   */
  String annotation() throws IOException {
    String start = readLine();
    int last = start.charAt(start.length() - 1);
    while (last != '\n') {
      last = in.read();
      if (last < 0) {
        atEnd = true;
        fail("Reached EOF before the end of the annotation");
        return null;
      }
      position++;
    }
    return start;
  }

  /** Reads a command; false if there is none that is whole and in place. */
  boolean command() throws IOException {
    long words = number('*');
    name = "";
    firstArgument = "";
    for (long i = 0; i < words; i++) {
      String start = word();
      if (start == null || (i == 0 && !follows(start.toLowerCase(Locale.ROOT)))) {
        return false;
      }
      name = i == 0 ? start : name;
      firstArgument = i == 1 ? start : firstArgument;
    }
    return words >= 0;
  }

  /** The beginning of the last command's name. */
  String name() {
    return name;
  }

  /** The beginning of its first argument, or empty. */
  String firstArgument() {
    return firstArgument;
  }

  private boolean follows(String name) {
    if (name.equals("multi") && inTransaction) {
      fail("Unexpected MULTI in AOF " + path);
      return false;
    } else if (name.equals("exec") && !inTransaction) {
      fail("Unexpected EXEC in AOF " + path);
      return false;
    }
    inTransaction = name.equals("multi") || (inTransaction && !name.equals("exec"));
    return true;
  }

  /** Reads a number behind {@code mark}; -1 if there is none. */
  private long number(char mark) throws IOException {
    String text = readLine();
    if (text == null) {
      return -1;
    }
    if (text.charAt(0) != mark) {
      fail("Expected prefix '" + mark + "', got: '" + text.charAt(0) + "'");
      return -1;
    }
    int end = 1;
    while (end < text.length()
        && (Character.isDigit(text.charAt(end)) || text.charAt(end) == '-')) {
      end++;
    }
    if (!isLineEnd(text.substring(end))) {
      return -1;
    }
    long number = end == 1 ? 0 : Numbers.longOr(text.substring(1, end), Long.MIN_VALUE);
    if (number < 0) {
      fail(
          "Expected to read string of "
              + text.substring(1, end)
              + " bytes, which is not in the suitable range");
      return -1;
    }
    return number;
  }

  private boolean isLineEnd(String text) {
    if (text.startsWith("\r\n")) {
      line++;
      return true;
    }
    int first = text.isEmpty() ? 0 : text.charAt(0);
    int second = text.length() < 2 ? 0 : text.charAt(1);
    fail(String.format(Locale.ROOT, "Expected \\r\\n, got: %02x%02x", first, second));
    return false;
  }

  /** Reads a word and returns its beginning; null if there is none that is whole. */
  private String word() throws IOException {
    long length = number('$');
    if (length < 0) {
      return null;
    }
    partOffset = position;
    byte[] start = in.readNBytes((int) Math.min(length, NAME_BYTES));
    long got = start.length + skip(length - start.length);
    byte[] end = in.readNBytes(2);
    got += end.length;
    position += got;
    if (got < length + 2) {
      atEnd = true;
      fail("Expected to read " + (length + 2) + " bytes, got " + got + " bytes");
      return null;
    }
    return isLineEnd(new String(end, StandardCharsets.ISO_8859_1))
        ? new String(start, StandardCharsets.ISO_8859_1)
        : null;
  }

  private long skip(long bytes) throws IOException {
    long left = bytes;
    while (left > 0) {
      int got = in.read(skipped, 0, (int) Math.min(left, SKIP_BYTES));
      if (got < 0) {
        break;
      }
      left -= got;
    }
    return bytes - left;
  }
}
