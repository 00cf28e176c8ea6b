package io.vigil.cli;

import io.vigil.core.base.Ascii;
import io.vigil.core.base.Quote;
import io.vigil.core.base.SplitArguments;
import java.io.ByteArrayOutputStream;
import java.util.List;

/**
 * The quoting of Redis's tools, both ways: bytes shown as a {@code "quoted string"} with escapes,
 * and a typed line split into words in which quotes and the same escapes are understood.
 */
public final class Quoting {

  private Quoting() {}

  /** Appends the bytes in double quotes; what is not printable ASCII as an escape. */
  public static void quote(ByteArrayOutputStream out, byte[] bytes) {
    out.writeBytes(Ascii.bytes(Quote.of(bytes)));
  }

  /**
   * Splits a line into words.
   *
   * @return the words, or null if a quote is not closed or not followed by a blank
   */
  public static List<byte[]> split(byte[] line) {
    return SplitArguments.of(line, 0, line.length);
  }

  /**
   * Reads a whole argument as one quoted string.
   *
   * @return its bytes, or null if it is not exactly one word
   */
  static byte[] unquote(byte[] argument) {
    List<byte[]> words = split(argument);
    return words != null && words.size() == 1 ? words.getFirst() : null;
  }
}
