package io.vigil.core.link;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.Sequences;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/** The cryptography of a {@link NodeProof}, for both ends. It caches what is slow to derive. */
public final class ProofKeys {
  public static final String DIALER = "dialer ";
  public static final String ACCEPTOR = "acceptor ";

  private static final String MAC = "HmacSHA256";
  private static final int MOST_PAIRS = 64;
  private static final int BLOCK_BYTES = 32;

  /** A shorter password is padded, which hides its length. */
  private static final int PADDED_BYTES = 128;

  private final PasswordSigner passwords = new PasswordSigner("vigil node");
  private final LinkedHashMap<String, byte[]> pairs = new LinkedHashMap<>();

  /** The HMAC of {@code text} under the secret that two keys share; null for an invalid key. */
  public String sign(NodeKey own, String other, String text) {
    try {
      String pair = own.publicKey() + other;
      if (!pairs.containsKey(pair)) {
        pairs.put(pair, MessageDigest.getInstance("SHA-256").digest(own.agree(other)));
        if (pairs.size() > MOST_PAIRS) {
          Sequences.removeFirst(pairs.entrySet());
        }
      }
      Mac mac = Mac.getInstance(MAC);
      mac.init(new SecretKeySpec(pairs.get(pair), MAC));
      return HexFormat.of().formatHex(mac.doFinal(Latin1.bytes(text)));
    } catch (GeneralSecurityException smallOrderPoint) {
      return null;
    }
  }

  /** The HMAC of {@code text} under a password's stored hash. */
  public String sign(String hash, String text) {
    return passwords.sign(hash, text);
  }

  /** SCRAM's ClientProof (RFC 5802), with the password as ClientKey and its hash as StoredKey. */
  String clientProof(String password, String hash, String transcript) {
    String padded = password + '\1';
    padded += "\0".repeat(Math.floorMod(-padded.length(), PADDED_BYTES));
    return HexFormat.of().formatHex(mask(Latin1.bytes(padded), hash, transcript));
  }

  /** The ClientKey in {@code proof}; noise unless it was made for this hash and transcript. */
  public String clientKey(String proof, String hash, String transcript) {
    byte[] padded = mask(HexFormat.of().parseHex(proof), hash, transcript);
    String text = new String(padded, StandardCharsets.ISO_8859_1);
    return text.substring(0, Math.max(0, text.lastIndexOf('\1')));
  }

  private byte[] mask(byte[] data, String hash, String transcript) {
    for (int at = 0; at < data.length; at += BLOCK_BYTES) {
      byte[] block = HexFormat.of().parseHex(sign(hash, DIALER + at + " " + transcript));
      for (int i = 0; i < BLOCK_BYTES && at + i < data.length; i++) {
        data[at + i] ^= block[i];
      }
    }
    return data;
  }

  /** Compares in constant time; false if {@code expected} is null. */
  public static boolean matches(String expected, String given) {
    return expected != null && MessageDigest.isEqual(Latin1.bytes(expected), Latin1.bytes(given));
  }
}
