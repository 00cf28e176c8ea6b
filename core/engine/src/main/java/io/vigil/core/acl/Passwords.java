package io.vigil.core.acl;

import io.vigil.core.base.Latin1;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Collection;
import java.util.HexFormat;

/** Passwords as they are kept: the SHA-256 of the words, in 64 lower-case hexadecimal digits. */
final class Passwords {
  private static final int DIGITS = 64;

  private Passwords() {}

  /** The hash of {@code password}, text of one character per byte. */
  static String hash(String password) {
    try {
      MessageDigest sha = MessageDigest.getInstance("SHA-256");
      return HexFormat.of().formatHex(sha.digest(Latin1.bytes(password)));
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  static boolean isHash(String text) {
    return text.length() == DIGITS
        && text.chars().allMatch(c -> c >= '0' && c <= '9' || c >= 'a' && c <= 'f');
  }

  /** True when {@code given} is one of {@code hashes}; how long it takes does not tell which. */
  static boolean contains(Collection<String> hashes, String given) {
    byte[] wanted = Latin1.bytes(hash(given));
    boolean found = false;
    for (String hash : hashes) {
      found |= MessageDigest.isEqual(Latin1.bytes(hash), wanted);
    }
    return found;
  }
}
