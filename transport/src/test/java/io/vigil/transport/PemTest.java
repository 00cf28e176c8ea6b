package io.vigil.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyPairGenerator;
import java.security.PrivateKey;
import java.security.interfaces.ECPrivateKey;
import java.util.Arrays;
import java.util.Base64;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PemTest {
  @TempDir Path folder;

  private static byte[] pem(String label, byte[] bytes) {
    String body = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(bytes);
    return ("-----BEGIN " + label + "-----\n" + body + "\n-----END " + label + "-----\n")
        .getBytes(StandardCharsets.ISO_8859_1);
  }

  private static PrivateKey generate(String algorithm, int size) throws Exception {
    KeyPairGenerator generator = KeyPairGenerator.getInstance(algorithm);
    generator.initialize(size);
    return generator.generateKeyPair().getPrivate();
  }

  @Test
  void keysInAFrameOfTheirOwn() throws Exception {
    PrivateKey rsa = generate("RSA", 2048);
    PrivateKey ec = generate("EC", 256);
    assertThat(Pem.privateKey(pem("PRIVATE KEY", rsa.getEncoded()), null)).isEqualTo(rsa);
    assertThat(Pem.privateKey(pem("PRIVATE KEY", ec.getEncoded()), null)).isEqualTo(ec);
  }

  @Test
  void theOldFormOfRsaKeys() throws Exception {
    PrivateKey rsa = generate("RSA", 2048);
    // Inside of PKCS#8 the key itself begins at byte 26 for every key of this size.
    byte[] old = Arrays.copyOfRange(rsa.getEncoded(), 26, rsa.getEncoded().length);
    assertThat(Pem.privateKey(pem("RSA PRIVATE KEY", old), null)).isEqualTo(rsa);
  }

  @ParameterizedTest
  @Tag("extended")
  @CsvSource({
    "RSA, pkey -traditional -aes128",
    "RSA, pkey -traditional -aes192",
    "RSA, pkey -traditional -des3",
    "EC, pkey -traditional -aes256",
    "RSA, pkey -aes256",
    "EC, pkey -des3",
    "Ed25519, pkey -aes192",
    "RSASSA-PSS, pkey -aes128",
    "EC, pkcs8 -topk8 -scrypt",
    "RSA, pkcs8 -topk8 -v1 PBE-SHA1-3DES"
  })
  void anEncryptedKeyOpensWithItsPasswordAlone(String algorithm, String command) throws Exception {
    PrivateKey key = KeyPairGenerator.getInstance(algorithm).generateKeyPair().getPrivate();
    String password = SystemText.encoded("exämple");
    Files.writeString(folder.resolve("password"), "exämple");
    byte[] text = openssl(key, command + " -passout file:password");
    assertSameKey(Pem.privateKey(text, password), key);
    assertThatThrownBy(() -> Pem.privateKey(text, "wrong"))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("check its password");
    assertThatThrownBy(() -> Pem.privateKey(text, null)).hasMessageContaining("no password");
  }

  @Test
  @Tag("extended")
  void theOldFormOfEcKeysAmongOtherText() throws Exception {
    PrivateKey key = generate("EC", 384);
    String text =
        new String(pem("EC PARAMETERS", new byte[] {5, 0}), StandardCharsets.UTF_8)
            + new String(openssl(key, "pkey -traditional"), StandardCharsets.UTF_8).indent(2)
            + "friendlyName: node\n";
    byte[] saved = ("\ufeff" + text.replace("\n", "\r\n")).getBytes(StandardCharsets.UTF_8);
    assertSameKey(Pem.privateKey(saved, "unused"), key);
    assertThatThrownBy(() -> Pem.privateKey(text.getBytes(StandardCharsets.UTF_16), null))
        .hasMessageContaining("save it as UTF-8");
  }

  private byte[] openssl(PrivateKey key, String arguments) throws Exception {
    Files.write(folder.resolve("key"), pem("PRIVATE KEY", key.getEncoded()));
    Process process =
        new ProcessBuilder(("openssl " + arguments + " -in key").split(" ", -1))
            .directory(folder.toFile())
            .redirectErrorStream(true)
            .start();
    byte[] output = process.getInputStream().readAllBytes();
    assertThat(process.waitFor()).as(new String(output, StandardCharsets.UTF_8)).isZero();
    return output;
  }

  /** An EC key's encoding has optional parts. */
  private static void assertSameKey(PrivateKey actual, PrivateKey expected) {
    if (expected instanceof ECPrivateKey ec) {
      assertThat(((ECPrivateKey) actual).getS()).isEqualTo(ec.getS());
    } else {
      assertThat(actual).isEqualTo(expected);
    }
  }

  @Test
  void whatIsNoKeyIsRefused() {
    assertThatThrownBy(() -> Pem.privateKey(new byte[0], null))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("no private key");
    assertThatThrownBy(() -> Pem.privateKey(pem("PRIVATE KEY", new byte[] {1, 2, 3}), null))
        .isInstanceOf(IOException.class);
    assertThatThrownBy(() -> Pem.privateKey(pem("EC PRIVATE KEY", new byte[] {0x30, 5}), null))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("key");
    assertThatThrownBy(
            () -> Pem.privateKey(pem("ENCRYPTED PRIVATE KEY", new byte[] {0x30, 0}), null))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("no password");
  }

  @Test
  void textWithoutCertificatesHasNone() throws Exception {
    assertThat(Pem.certificates("nothing\n".getBytes(StandardCharsets.UTF_8))).isEmpty();
  }
}
