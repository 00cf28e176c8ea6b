package io.vigil.transport;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** One value in ASN.1's Distinguished Encoding Rules, for which the JDK has no public API. */
final class Der {
  static final int OCTETS = 0x04;
  static final int SEQUENCE = 0x30;

  final int tag;
  final byte[] content;

  private Der(int tag, byte[] content) {
    this.tag = tag;
    this.content = content;
  }

  /** The values that follow each other in {@code bytes}. */
  static List<Der> all(byte[] bytes) throws IOException {
    List<Der> values = new ArrayList<>();
    for (int at = 0; at < bytes.length; ) {
      int tag = bytes[at++] & 0xff;
      require(at < bytes.length);
      long length = bytes[at++] & 0xff;
      if (length >= 0x80) {
        int end = at + (int) (length & 0x7f);
        require(end <= bytes.length && end - at <= Integer.BYTES);
        for (length = 0; at < end; at++) {
          length = length << 8 | bytes[at] & 0xff;
        }
      }
      require(length <= bytes.length - at);
      values.add(new Der(tag, Arrays.copyOfRange(bytes, at, at + (int) length)));
      at += (int) length;
    }
    return values;
  }

  static Der first(byte[] bytes) throws IOException {
    require(bytes.length > 0);
    return all(bytes).get(0);
  }

  private static void require(boolean complete) throws IOException {
    if (!complete) {
      throw new IOException("the key or certificate is truncated");
    }
  }

  List<Der> children() throws IOException {
    return all(content);
  }

  byte[] encoded() {
    return encode(tag, content);
  }

  static byte[] encode(int tag, byte[]... parts) {
    int length = Arrays.stream(parts).mapToInt(part -> part.length).sum();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    out.write(tag);
    int lengthBytes = 1;
    if (length >= 0x80) {
      lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / 8;
      out.write(0x80 | lengthBytes);
    }
    for (int i = lengthBytes - 1; i >= 0; i--) {
      out.write(length >> 8 * i);
    }
    Arrays.stream(parts).forEach(out::writeBytes);
    return out.toByteArray();
  }
}
