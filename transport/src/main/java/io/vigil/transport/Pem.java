package io.vigil.transport;

import io.vigil.core.config.ConfigText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Certificates and private keys in the text form of RFC 7468. */
final class Pem {
  private Pem() {}

  /** One block: what it calls itself, the headers of OpenSSL's older encryption, and its bytes. */
  private record Block(String label, List<String> headers, byte[] bytes) {
    /** Without the blanks that a file may have around each line. */
    String text() {
      List<String> lines = new ArrayList<>(List.of("-----BEGIN " + label + "-----"));
      lines.addAll(headers);
      lines.add(Base64.getEncoder().encodeToString(bytes));
      lines.add("-----END " + label + "-----");
      return String.join("\n", lines);
    }
  }

  private static List<Block> blocks(String text) throws IOException {
    if (text.contains("B\0E\0G\0I\0N")) {
      throw new IOException("the file is in UTF-16; save it as UTF-8");
    }
    List<Block> blocks = new ArrayList<>();
    String label = null;
    List<String> headers = new ArrayList<>();
    StringBuilder body = new StringBuilder();
    for (String raw : ConfigText.withoutBom(text).lines().toList()) {
      String line = raw.strip();
      if (line.startsWith("-----BEGIN ") && line.endsWith("-----")) {
        label = line.substring(11, line.length() - 5);
        headers = new ArrayList<>();
        body.setLength(0);
      } else if (label != null && line.equals("-----END " + label + "-----")) {
        blocks.add(new Block(label, List.copyOf(headers), decode(body.toString())));
        label = null;
      } else if (line.contains(":")) {
        headers.add(line);
      } else {
        body.append(line);
      }
    }
    return blocks;
  }

  private static byte[] decode(String body) throws IOException {
    try {
      return Base64.getDecoder().decode(body);
    } catch (IllegalArgumentException e) {
      throw new IOException("bad base64 decode", e);
    }
  }

  /** True for an empty text, and for one that ends within a block. */
  static boolean isCutShort(byte[] text) {
    return ConfigText.withoutBom(new String(text, StandardCharsets.ISO_8859_1))
        .lines()
        .map(String::strip)
        .filter(line -> line.startsWith("-----"))
        .reduce((first, second) -> second)
        .filter(last -> last.matches("-----END .*-----"))
        .isEmpty();
  }

  /** True when the text has a block of this name. */
  static boolean has(byte[] text, String label) throws IOException {
    return blocks(new String(text, StandardCharsets.ISO_8859_1)).stream()
        .anyMatch(block -> block.label.equals(label));
  }

  /** All certificates in the text, in their order; empty when there are none. */
  static List<X509Certificate> certificates(byte[] text) throws IOException {
    return authorities(text).stream().map(Authority::certificate).toList();
  }

  /** Like {@link #certificates}, with the trust settings that OpenSSL stores behind each. */
  static List<Authority> authorities(byte[] text) throws IOException {
    List<Authority> found = new ArrayList<>();
    try {
      CertificateFactory factory = CertificateFactory.getInstance("X.509");
      for (Block block : blocks(new String(text, StandardCharsets.ISO_8859_1))) {
        if (block.label.matches("(TRUSTED |X509 )?CERTIFICATE")) {
          X509Certificate certificate =
              (X509Certificate) factory.generateCertificate(new ByteArrayInputStream(block.bytes));
          List<Der> values = block.label.startsWith("TRUSTED") ? Der.all(block.bytes) : List.of();
          found.add(
              Authority.of(certificate, values.size() > 1 ? values.get(1).children() : List.of()));
        }
      }
    } catch (GeneralSecurityException e) {
      throw new IOException("not a certificate: " + e.getMessage(), e);
    }
    return found;
  }

  /**
   * The first private key in the text.
   *
   * @param password what it is encrypted with, one character per byte, or null
   */
  static PrivateKey privateKey(byte[] text, String password) throws IOException {
    for (Block block : blocks(new String(text, StandardCharsets.ISO_8859_1))) {
      if (block.label.endsWith("PRIVATE KEY")) {
        try {
          return key(pkcs8(block, password));
        } catch (GeneralSecurityException e) {
          throw new IOException("the key cannot be read: " + e.getMessage(), e);
        }
      }
    }
    throw new IOException("no start line: there is no private key");
  }

  /** The JDK takes plain PKCS#8, the form that OpenSSL writes by default, and no other. */
  private static byte[] pkcs8(Block block, String password) throws IOException {
    if (block.label.equals("PRIVATE KEY")) {
      return block.bytes;
    }
    String text = block.text();
    if (password == null && text.contains("ENCRYPTED")) {
      throw new IOException("bad password read: the key is encrypted and there is no password");
    }
    return KeyConverter.toPkcs8(text, password);
  }

  private static PrivateKey key(byte[] pkcs8) throws GeneralSecurityException {
    PKCS8EncodedKeySpec spec = new PKCS8EncodedKeySpec(pkcs8);
    GeneralSecurityException last = null;
    for (String algorithm : new String[] {"RSA", "EC", "EdDSA", "RSASSA-PSS"}) {
      try {
        return KeyFactory.getInstance(algorithm).generatePrivate(spec);
      } catch (InvalidKeySpecException e) {
        last = e; // It may be of the next kind.
      }
    }
    throw last;
  }
}
