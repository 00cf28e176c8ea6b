package io.vigil.transport;

import java.io.IOException;
import java.io.StringReader;
import org.bouncycastle.asn1.pkcs.PrivateKeyInfo;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.openssl.PEMEncryptedKeyPair;
import org.bouncycastle.openssl.PEMKeyPair;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.openssl.bc.BcPEMDecryptorProvider;
import org.bouncycastle.pkcs.PKCS8EncryptedPrivateKeyInfo;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcePKCSPBEInputDecryptorProviderBuilder;

/** The only user of Bouncy Castle, which {@link KeyConverter} loads on demand. */
final class BouncyCastleKeys {
  private BouncyCastleKeys() {}

  /** See {@link KeyConverter#toPkcs8}. */
  static byte[] toPkcs8(String block, String password) throws IOException {
    try (PEMParser parser = new PEMParser(new StringReader(block))) {
      PrivateKeyInfo key =
          switch (parser.readObject()) {
            case PEMKeyPair pair -> pair.getPrivateKeyInfo();
            case PEMEncryptedKeyPair pair ->
                pair.decryptKeyPair(new BcPEMDecryptorProvider(password.toCharArray()))
                    .getPrivateKeyInfo();
            case PKCS8EncryptedPrivateKeyInfo encrypted ->
                encrypted.decryptPrivateKeyInfo(
                    new JcePKCSPBEInputDecryptorProviderBuilder()
                        .setProvider(new BouncyCastleProvider())
                        .build(SystemText.decoded(password).toCharArray()));
            default -> throw new IOException("unsupported key");
          };
      return key.getEncoded();
    } catch (IOException | PKCSException | RuntimeException e) { // Damage may show as any of them.
      String advice = block.contains("ENCRYPTED") ? "; check its password and cipher: " : ": ";
      throw new IOException("the key cannot be read" + advice + e.getMessage(), e);
    }
  }
}
