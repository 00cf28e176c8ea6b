package io.vigil.transport;

import io.vigil.core.base.Sequences;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/** The attributes of a certificate's subject, as OpenSSL reads them. */
final class DistinguishedName {
  // Object identifiers, as DER in hexadecimal.
  static final String COMMON_NAME = "550403";
  static final String EMAIL_ADDRESS = "2a864886f70d010901";

  private static final int UTF8_STRING = 0x0c;

  /** Each is a set of attributes, and each attribute a type and a value. */
  private final List<Der> parts;

  DistinguishedName(X500Principal name) throws IOException {
    parts = Der.first(name.getEncoded()).children();
  }

  boolean isEmpty() {
    return parts.isEmpty();
  }

  List<String> values(String type) throws IOException {
    List<String> values = new ArrayList<>();
    for (Der part : parts) {
      for (Der attribute : part.children()) {
        List<Der> pair = attribute.children();
        String text = text(Sequences.last(pair));
        if (text != null && HexFormat.of().formatHex(pair.get(0).content).equals(type)) {
          values.add(text);
        }
      }
    }
    return values;
  }

  /** What {@code openssl x509 -subject_hash} prints. */
  String hash() throws IOException, NoSuchAlgorithmException {
    MessageDigest digest = MessageDigest.getInstance("SHA-1");
    for (Der part : parts) {
      List<byte[]> attributes = new ArrayList<>();
      for (Der attribute : part.children()) {
        List<Der> pair = attribute.children();
        attributes.add(
            Der.encode(Der.SEQUENCE, pair.get(0).encoded(), canonical(Sequences.last(pair))));
      }
      attributes.sort(Arrays::compareUnsigned);
      digest.update(Der.encode(part.tag, attributes.toArray(byte[][]::new)));
    }
    int hash = ByteBuffer.wrap(digest.digest()).order(ByteOrder.LITTLE_ENDIAN).getInt();
    return HexFormat.of().toHexDigits(hash);
  }

  /** UTF-8, with single spaces, and ASCII letters in lower case. */
  private static byte[] canonical(Der value) {
    String text = text(value);
    if (text == null) {
      return value.encoded();
    }
    byte[] bytes =
        text.replaceAll("\\s+", " ").replaceAll("^ | \\z", "").getBytes(StandardCharsets.UTF_8);
    for (int i = 0; i < bytes.length; i++) {
      if (bytes[i] >= 'A' && bytes[i] <= 'Z') {
        bytes[i] = (byte) Character.toLowerCase(bytes[i]);
      }
    }
    return Der.encode(UTF8_STRING, bytes);
  }

  /** Null for a value that is not text. */
  private static String text(Der value) {
    Charset charset =
        switch (value.tag) {
          case UTF8_STRING -> StandardCharsets.UTF_8;
          case 0x13, 0x14, 0x16, 0x1a ->
              StandardCharsets.ISO_8859_1; // Printable, T61, IA5, Visible
          case 0x1c -> Charset.forName("UTF-32BE"); // Universal
          case 0x1e -> StandardCharsets.UTF_16BE; // BMP
          default -> null;
        };
    return charset == null ? null : new String(value.content, charset);
  }
}
