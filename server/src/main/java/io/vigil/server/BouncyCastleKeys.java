package io.vigil.server;

import java.io.IOException;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.operator.InputDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/** Decrypts PKCS#8 keys. It must use no other Vigil class: see {@link IsolatedKeyDecryptor}. */
public final class BouncyCastleKeys {
  private BouncyCastleKeys() {}

  public static byte[] decrypt(byte[] encrypted, String password) throws IOException {
    InputDecryptorProvider decryptor =
        new JcePKCSPBEInputDecryptorProviderBuilder()
            .setProvider(new BouncyCastleProvider())
            .build(password.toCharArray());
    try {
      return new PKCS8EncryptedPrivateKeyInfo(encrypted)
          .decryptPrivateKeyInfo(decryptor)
          .getEncoded();
    } catch (PKCSException e) {
      throw new IOException("the key cannot be read; check its password: " + e.getMessage(), e);
    }
  }
}
