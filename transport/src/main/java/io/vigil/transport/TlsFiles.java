package io.vigil.transport;

import io.vigil.core.env.TlsOptions;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509TrustManager;

/**
 * Makes what the JDK wants for TLS of files in PEM, for those that listen and those that connect.
 *
 * @param locate where a file of that name lies
 */
record TlsFiles(Function<String, Path> locate) {
  private static final int MOST_BYTES = 4 << 20;

  static final String NO_HASHED_FILES =
      "the CA directory has no certificate under a hashed name; run 'openssl rehash' on it";

  private static final char[] NO_PASSWORD = new char[0];
  private static final int LEAST_RSA_BITS = 2048;
  private static final Pattern WEAK_SIGNATURE = Pattern.compile("(MD\\d|SHA1)with.*");

  /** A certificate chain and its private key, also in the form that the JDK needs. */
  record Identity(List<X509Certificate> chain, PrivateKey key, List<KeyManager> managers) {
    static final Identity NONE = new Identity(List.of(), null, List.of());

    KeyManager[] keys() {
      return managers.toArray(KeyManager[]::new);
    }
  }

  byte[] read(String file) throws IOException {
    return read(locate.apply(file));
  }

  static byte[] read(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file)) {
      byte[] content = in.readNBytes(MOST_BYTES + 1);
      if (content.length > MOST_BYTES) {
        throw new FileSystemException(file.toString(), null, "it has more than 4 MiB");
      }
      return content;
    }
  }

  /**
   * What shows the certificate and proves it by its key.
   *
   * @throws IOException naming the file that cannot be used, in Redis's words
   */
  Identity identity(TlsOptions.KeyPair pair) throws IOException {
    List<X509Certificate> chain;
    try {
      chain = Pem.certificates(read(pair.certificateFile())).stream().distinct().toList();
      if (chain.isEmpty()) {
        throw new IOException("no start line: there is no certificate");
      }
      for (X509Certificate each : chain) {
        checkStrength(each);
      }
    } catch (IOException e) {
      throw new IOException(
          "Failed to load certificate: " + pair.certificateFile() + ": " + SystemErrors.reason(e),
          e);
    }
    try {
      PrivateKey key = Pem.privateKey(read(pair.keyFile()), pair.password());
      if (!belongTogether(key, chain.get(0).getPublicKey())) {
        throw new IOException("key values mismatch: it is not the key of the certificate");
      }
      KeyStore store = emptyStore();
      store.setKeyEntry("key", key, NO_PASSWORD, chain.toArray(X509Certificate[]::new));
      KeyManagerFactory factory =
          KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
      factory.init(store, NO_PASSWORD);
      return new Identity(chain, key, List.of(factory.getKeyManagers()));
    } catch (IOException | GeneralSecurityException e) {
      throw new IOException("Failed to load private key: " + pair.keyFile() + ": " + reason(e), e);
    }
  }

  /** Peers with OpenSSL would refuse it at every handshake, as Debian sets them up. */
  private static void checkStrength(X509Certificate certificate) throws IOException {
    String subject = certificate.getSubjectX500Principal().getName();
    if (certificate.getPublicKey() instanceof RSAKey key) {
      int bits = key.getModulus().bitLength();
      if (bits < LEAST_RSA_BITS) {
        String advice = " bits, make one of " + LEAST_RSA_BITS + " or more";
        throw new IOException("key too small: that of " + subject + " has " + bits + advice);
      }
    }
    String signature = certificate.getSigAlgName();
    if (WEAK_SIGNATURE.matcher(signature).matches() && !AuthorityTrust.isSelfSigned(certificate)) {
      String advice = ", reissue it with SHA-256";
      throw new IOException("ca md too weak: " + subject + " is signed with " + signature + advice);
    }
  }

  /** The JDK would notice only as it shakes hands, and then with everybody. */
  private static boolean belongTogether(PrivateKey own, PublicKey shown)
      throws GeneralSecurityException {
    if (own instanceof RSAKey ours && shown instanceof RSAKey theirs) {
      return ours.getModulus().equals(theirs.getModulus());
    }
    if (!own.getAlgorithm().equals(shown.getAlgorithm())) {
      return false;
    }
    Signature signature =
        Signature.getInstance(own.getAlgorithm().equals("EC") ? "SHA256withECDSA" : "EdDSA");
    signature.initSign(own);
    byte[] signed = signature.sign();
    signature.initVerify(shown);
    return signature.verify(signed);
  }

  private static String reason(Exception e) {
    return e instanceof IOException io ? SystemErrors.reason(io) : e.getMessage();
  }

  private static KeyStore emptyStore() throws IOException, GeneralSecurityException {
    // Unlike PKCS12, JKS takes a chain that is unordered or has extra certificates, as OpenSSL
    // does.
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, null);
    return store;
  }

  /**
   * What trusts peers whose certificates one of the authorities has signed; nobody when neither a
   * file nor a folder names any.
   *
   * @param file certificates of authorities, or null
   * @param directory a folder of such files under the names that {@code openssl rehash} gives, or
   *     null
   * @throws IOException saying why they cannot be used, in Redis's words
   */
  X509TrustManager trust(String file, String directory) throws IOException {
    try {
      List<Authority> authorities = new ArrayList<>();
      if (file != null) {
        authorities.addAll(Pem.authorities(read(file)));
      }
      if (directory != null) {
        authorities.addAll(hashedAuthorities(locate.apply(directory)));
      }
      if (authorities.isEmpty() && file == null) {
        return FixedTrust.nobody(
            directory == null
                ? "there is no tls-ca-cert-file or tls-ca-cert-dir to trust"
                : NO_HASHED_FILES);
      }
      if (authorities.isEmpty()) {
        throw new IOException("no certificate or crl found");
      }
      return new AuthorityTrust(authorities);
    } catch (IOException | GeneralSecurityException e) {
      String paths =
          file == null || directory == null
              ? Objects.toString(file, directory)
              : file + " and " + directory;
      throw new IOException(
          "Failed to configure CA certificate(s) file/directory: " + paths + ": " + reason(e), e);
    }
  }

  /** OpenSSL looks for an issuer only in HASH.0, HASH.1 and so on, up to the first gap. */
  private static List<Authority> hashedAuthorities(Path directory)
      throws IOException, GeneralSecurityException {
    List<String> hashes;
    try (Stream<Path> files = Files.list(directory)) {
      hashes =
          files
              .map(each -> each.getFileName().toString())
              .filter(name -> name.matches("[0-9a-f]{8}\\.0"))
              .map(name -> name.substring(0, name.indexOf('.')))
              .sorted()
              .toList();
    }
    List<Authority> found = new ArrayList<>();
    for (String hash : hashes) {
      for (int i = 0; Files.isRegularFile(directory.resolve(hash + "." + i)); i++) {
        List<Authority> inFile = Pem.authorities(read(directory.resolve(hash + "." + i)));
        for (Authority each : inFile) {
          if (new DistinguishedName(each.certificate().getSubjectX500Principal())
              .hash()
              .equals(hash)) {
            found.addAll(inFile);
            break;
          }
        }
      }
    }
    return found;
  }

  /**
   * A context of both.
   *
   * @param keys null to show no certificate
   * @param trust null for the authorities that the JDK knows
   */
  static SSLContext context(KeyManager[] keys, TrustManager trust) throws IOException {
    try {
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(keys, trust == null ? null : new TrustManager[] {trust}, null);
      return context;
    } catch (GeneralSecurityException e) {
      throw new IOException("TLS cannot be used: " + e.getMessage(), e);
    }
  }
}
