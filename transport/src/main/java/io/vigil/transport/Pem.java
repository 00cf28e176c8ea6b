package io.vigil.transport;

import io.vigil.core.config.ConfigText;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.InvalidKeySpecException;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.ServiceLoader;
import javax.crypto.Cipher;
import javax.crypto.EncryptedPrivateKeyInfo;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Certificates and private keys in the text form of RFC 7468, in every dress that OpenSSL gives
 * them.
 *
 * <pre>
 *   PRIVATE KEY            PKCS#8, taken as it is
 *   ENCRYPTED PRIVATE KEY  PKCS#8 under a password (PBES2)
 *   RSA PRIVATE KEY        PKCS#1, put into a PKCS#8 frame
 *   EC PRIVATE KEY         SEC 1, likewise, with the curve that it names
 *   DEK-Info: ...          the last two under a password, in the old way of OpenSSL
 * </pre>
 */
final class Pem {
  private static final byte[] RSA = HexFormat.of().parseHex("300d06092a864886f70d0101010500");
  private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");
  private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");
  private static final int CURVE = 0xa0;

  private Pem() {}

  /** One block: what it calls itself, its lines with a colon, and its bytes. */
  private record Block(String label, List<String> headers, byte[] bytes) {}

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
        blocks.add(new Block(label, headers, decode(body.toString())));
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

  private static byte[] pkcs8(Block block, String password)
      throws IOException, GeneralSecurityException {
    byte[] bytes = block.bytes;
    String method = dekInfo(block);
    if (method != null) {
      bytes = decryptOld(bytes, method, required(password));
    }
    return switch (block.label) {
      case "PRIVATE KEY" -> bytes;
      case "ENCRYPTED PRIVATE KEY" -> decrypt(bytes, required(password));
      case "RSA PRIVATE KEY" ->
          Der.encode(Der.SEQUENCE, VERSION_0, RSA, Der.encode(Der.OCTETS, bytes));
      case "EC PRIVATE KEY" ->
          Der.encode(
              Der.SEQUENCE,
              VERSION_0,
              Der.encode(Der.SEQUENCE, EC, curve(bytes)),
              Der.encode(Der.OCTETS, bytes));
      default -> throw new IOException("unsupported key: " + block.label);
    };
  }

  private static String required(String password) throws IOException {
    if (password == null) {
      throw new IOException("bad password read: the key is encrypted and there is no password");
    }
    return password;
  }

  private static String dekInfo(Block block) {
    for (String header : block.headers) {
      if (header.startsWith("DEK-Info:")) {
        return header.substring(9).strip();
      }
    }
    return null;
  }

  private static byte[] decrypt(byte[] bytes, String password)
      throws IOException, GeneralSecurityException {
    try {
      return decryptWithJdk(bytes, password);
    } catch (IOException | GeneralSecurityException e) {
      KeyDecryptor fallback = ServiceLoader.load(KeyDecryptor.class).findFirst().orElse(null);
      if (fallback == null) {
        throw e;
      }
      return fallback.decrypt(bytes, SystemText.decoded(password));
    }
  }

  private static byte[] decryptWithJdk(byte[] bytes, String password)
      throws IOException, GeneralSecurityException {
    EncryptedPrivateKeyInfo info = new EncryptedPrivateKeyInfo(bytes);
    // The parameters of PBES2 print as the name of the whole method.
    String name =
        info.getAlgName().equals("PBES2") || info.getAlgName().equals("1.2.840.113549.1.5.13")
            ? info.getAlgParameters().toString()
            : info.getAlgName();
    PBEKeySpec spec = new PBEKeySpec(SystemText.decoded(password).toCharArray());
    return info.getKeySpec(SecretKeyFactory.getInstance(name).generateSecret(spec)).getEncoded();
  }

  /** A key derived from the password by rounds of MD5, salted by the start of the vector. */
  private static byte[] decryptOld(byte[] bytes, String method, String password)
      throws IOException, GeneralSecurityException {
    String[] parts = method.split(",", 2);
    int keyBytes =
        switch (parts[0]) {
          case "AES-128-CBC" -> 16;
          case "AES-192-CBC", "DES-EDE3-CBC" -> 24;
          case "AES-256-CBC" -> 32;
          default -> throw new IOException("unsupported encryption of a key: " + parts[0]);
        };
    byte[] vector = HexFormat.of().parseHex(parts[1].strip().toLowerCase(java.util.Locale.ROOT));
    MessageDigest md5 = MessageDigest.getInstance("MD5");
    byte[] derived = new byte[0];
    byte[] round = new byte[0];
    while (derived.length < keyBytes) {
      md5.update(round);
      md5.update(password.getBytes(StandardCharsets.ISO_8859_1));
      md5.update(vector, 0, 8);
      round = md5.digest();
      derived = concat(derived, round);
    }
    boolean des = parts[0].startsWith("DES");
    Cipher cipher = Cipher.getInstance(des ? "DESede/CBC/PKCS5Padding" : "AES/CBC/PKCS5Padding");
    byte[] key = Arrays.copyOf(derived, keyBytes);
    cipher.init(
        Cipher.DECRYPT_MODE,
        new SecretKeySpec(key, des ? "DESede" : "AES"),
        new IvParameterSpec(vector));
    return cipher.doFinal(bytes);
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

  // ---- the frames

  /** The bytes of the curve's name in a key of SEC 1: version, key, [0] curve. */
  private static byte[] curve(byte[] sec1) throws IOException {
    for (Der field : Der.first(sec1).children()) {
      if (field.tag == CURVE) {
        return field.content;
      }
    }
    throw new IOException("the key names no curve");
  }

  private static byte[] concat(byte[]... parts) {
    int total = 0;
    for (byte[] part : parts) {
      total += part.length;
    }
    byte[] all = new byte[total];
    int at = 0;
    for (byte[] part : parts) {
      System.arraycopy(part, 0, all, at, part.length);
      at += part.length;
    }
    return all;
  }
}
