package io.vigil.core.base;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** The JDK's SHA-1 without its checked exceptions, for script names and DEBUG DIGEST. */
public final class Sha1 {
  public static final int DIGEST_BYTES = 20;

  private final MessageDigest sha;

  public Sha1() {
    try {
      sha = MessageDigest.getInstance("SHA-1");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform must provide SHA-1", e);
    }
  }

  /** Digest of one slice. */
  public static byte[] of(byte[] bytes, int offset, int length) {
    MessageDigest sha = new Sha1().sha;
    sha.update(bytes, offset, length);
    return sha.digest();
  }

  public void update(byte[] bytes, int offset, int length) {
    sha.update(bytes, offset, length);
  }

  /** Writes the 20 bytes of the digest and starts over. */
  public void digest(byte[] target, int offset) {
    System.arraycopy(sha.digest(), 0, target, offset, DIGEST_BYTES);
  }
}
