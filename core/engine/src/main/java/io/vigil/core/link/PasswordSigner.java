package io.vigil.core.link;

import io.vigil.core.base.Latin1;
import io.vigil.core.base.Sequences;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import javax.crypto.Mac;
import javax.crypto.SecretKeyFactory;
import javax.crypto.spec.PBEKeySpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * Signs text with a password, by HMAC-SHA-256. Others can read the signatures, so the key is
 * stretched with PBKDF2 to slow down guessing.
 */
public final class PasswordSigner {
  private static final String MAC = "HmacSHA256";
  private static final int ITERATIONS = 4096;
  private static final int KEY_BITS = 256;
  private static final int MOST_KEYS = 1024;

  private final LinkedHashMap<String, SecretKeySpec> keys = new LinkedHashMap<>();
  private final byte[] salt;

  public PasswordSigner(String purpose) {
    salt = Latin1.bytes(purpose);
  }

  /** The signature in hexadecimal. */
  public String sign(String password, String text) {
    try {
      Mac mac = Mac.getInstance(MAC);
      mac.init(key(password));
      return HexFormat.of().formatHex(mac.doFinal(Latin1.bytes(text)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has HMAC-SHA-256 and PBKDF2", e);
    }
  }

  public boolean verifies(String password, String text, String signature) {
    return MessageDigest.isEqual(Latin1.bytes(sign(password, text)), Latin1.bytes(signature));
  }

  private SecretKeySpec key(String password) throws GeneralSecurityException {
    SecretKeySpec key = keys.get(password);
    if (key == null) {
      PBEKeySpec spec = new PBEKeySpec(password.toCharArray(), salt, ITERATIONS, KEY_BITS);
      SecretKeyFactory factory = SecretKeyFactory.getInstance("PBKDF2With" + MAC);
      key = new SecretKeySpec(factory.generateSecret(spec).getEncoded(), MAC);
      keys.put(password, key);
      if (keys.size() > MOST_KEYS) {
        Sequences.removeFirst(keys.entrySet());
      }
    }
    return key;
  }
}
