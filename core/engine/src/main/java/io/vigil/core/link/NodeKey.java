package io.vigil.core.link;

import io.vigil.core.env.Entropy;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.spec.NamedParameterSpec;
import java.security.spec.XECPrivateKeySpec;
import java.security.spec.XECPublicKeySpec;
import java.util.HexFormat;
import javax.crypto.KeyAgreement;

/** An X25519 key pair (RFC 7748), in hexadecimal. The private key never leaves its machine. */
public record NodeKey(String privateKey, String publicKey) {
  private static final String ALGORITHM = "X25519";
  private static final int BYTES = 32;
  private static final BigInteger BASE_POINT = BigInteger.valueOf(9);

  public static NodeKey generate(Entropy entropy) {
    byte[] scalar = new byte[BYTES];
    entropy.fill(scalar);
    try {
      return new NodeKey(
          HexFormat.of().formatHex(scalar), HexFormat.of().formatHex(multiply(scalar, BASE_POINT)));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every Java platform has X25519", e);
    }
  }

  /** The secret that only this key and the private half of {@code other} can compute. */
  byte[] agree(String other) throws GeneralSecurityException {
    byte[] littleEndian = HexFormat.of().parseHex(other);
    byte[] bigEndian = new byte[BYTES];
    for (int i = 0; i < BYTES; i++) {
      bigEndian[i] = littleEndian[BYTES - 1 - i];
    }
    return multiply(HexFormat.of().parseHex(privateKey), new BigInteger(1, bigEndian));
  }

  private static byte[] multiply(byte[] scalar, BigInteger point) throws GeneralSecurityException {
    KeyFactory factory = KeyFactory.getInstance(ALGORITHM);
    KeyAgreement agreement = KeyAgreement.getInstance(ALGORITHM);
    NamedParameterSpec curve = NamedParameterSpec.X25519;
    agreement.init(factory.generatePrivate(new XECPrivateKeySpec(curve, scalar)));
    agreement.doPhase(factory.generatePublic(new XECPublicKeySpec(curve, point)), true);
    return agreement.generateSecret();
  }

  /** Omits the private key. */
  @Override
  public String toString() {
    return publicKey;
  }
}
