package io.vigil.core.base;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;

/** Converts the core's strings, which hold one byte per character, for output as Unicode. */
public final class ByteText {
  private ByteText() {}

  /**
   * Decodes UTF-8. An invalid byte becomes {@code \xNN}, so that different names stay different.
   */
  public static String decode(String bytes) {
    int highest = 0;
    for (int i = 0; i < bytes.length(); i++) {
      highest = Math.max(highest, bytes.charAt(i));
    }
    if (highest < 0x80 || highest > 0xff) {
      return bytes; // ASCII, or a message from the JDK that is already Unicode.
    }
    ByteBuffer in = ByteBuffer.wrap(bytes.getBytes(StandardCharsets.ISO_8859_1));
    CharBuffer out = CharBuffer.allocate(4 * bytes.length());
    CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
    while (decoder.decode(in, out, true).isError()) {
      out.put("\\x").put(HexFormat.of().toHexDigits(in.get()));
    }
    return out.flip().toString();
  }
}
