package io.vigil.transport;

import io.vigil.core.base.NumericAddress;
import io.vigil.core.env.LoadedTls;
import java.io.IOException;
import java.net.InetAddress;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Finds what would make peers reject new TLS files. They are taken to trust the same CAs as this
 * process. Only a test that the files in use still pass counts, since the CA files may serve
 * another purpose, and nothing is gained by keeping a certificate that has expired.
 */
record RenewalCheck(TlsContexts current, TlsContexts next, LoadedTls.Use use) {
  /** Throws with the reason. */
  void run() throws IOException {
    if (use.asServer() && !next.server.chain().isEmpty()) {
      checkChain(current.server.chain(), next.server.chain(), Purpose.SERVER);
      checkHosts();
      if (hasCipher(current) && !hasCipher(next)) {
        throw new IOException("tls-ciphers has no cipher for the type of the new key");
      }
    }
    if (use.asClient() && !next.client.chain().isEmpty()) {
      checkChain(current.client.chain(), next.client.chain(), Purpose.CLIENT);
      checkUser();
    }
  }

  private void checkChain(
      List<X509Certificate> before, List<X509Certificate> after, Purpose purpose)
      throws IOException {
    String role = purpose.name().toLowerCase(Locale.ROOT);
    if (AuthorityTrust.isValidToday(before.get(0))
        && purpose.suitsPeer(before.get(0))
        && !purpose.suitsPeer(after.get(0))) {
      throw new IOException(
          "peers would reject the new certificate, whose key usage does not allow a TLS " + role);
    }
    String problem = rejection(next, after, purpose);
    if (problem != null && rejection(current, before, purpose) == null) {
      throw new IOException("peers with these CA files would reject this " + role + ": " + problem);
    }
  }

  private static String rejection(TlsContexts files, List<X509Certificate> chain, Purpose purpose) {
    X509Certificate[] shown = chain.toArray(X509Certificate[]::new);
    try {
      if (purpose == Purpose.SERVER) {
        files.trust.checkServerTrusted(shown, "UNKNOWN");
      } else {
        files.trust.checkClientTrusted(shown, "UNKNOWN");
      }
      return null;
    } catch (CertificateException e) {
      return e.getMessage();
    }
  }

  /** A shared certificate may drop the name of a retired node, but not this node's own. */
  private void checkHosts() throws IOException {
    X509Certificate inUse = current.server.chain().get(0);
    List<String> before = CertificateNames.hosts(inUse);
    List<String> after = CertificateNames.hosts(next.server.chain().get(0));
    List<String> lost = new ArrayList<>();
    for (String host : use.hosts()) {
      // Certificates spell addresses out. A literal needs no lookup.
      String name =
          NumericAddress.isValid(host) ? InetAddress.getByName(host).getHostAddress() : host;
      if (covers(before, name) && !covers(after, name) && !lost.contains(host)) {
        lost.add(host);
      }
    }
    if (before.stream().noneMatch(name -> covers(after, name))
        && after.stream().noneMatch(name -> covers(before, name))) {
      lost = before;
    }
    if (!lost.isEmpty() && AuthorityTrust.isValidToday(inUse)) {
      throw new IOException(
          "clients would reject the new certificate, which does not name "
              + String.join(" or ", lost));
    }
  }

  private static boolean covers(List<String> names, String host) {
    String wildcard = host.replaceFirst("^[^.]+\\.", "*.");
    return names.stream()
        .anyMatch(name -> name.equalsIgnoreCase(host) || name.equalsIgnoreCase(wildcard));
  }

  private void checkUser() throws IOException {
    X509Certificate inUse = current.client.chain().get(0);
    if (use.userField() == null || !AuthorityTrust.isValidToday(inUse)) {
      return;
    }
    List<String> before = CertificateNames.of(inUse, use.userField());
    List<String> after = CertificateNames.of(next.client.chain().get(0), use.userField());
    if (!before.isEmpty() && Collections.disjoint(before, after)) {
      throw new IOException("the new certificate would not log in to peers as " + before.get(0));
    }
  }

  /** Before TLS 1.3, each cipher suite needs one type of key. */
  private static boolean hasCipher(TlsContexts files) {
    String type = files.server.key().getAlgorithm().startsWith("RSA") ? "_RSA_" : "_ECDSA_";
    return List.of(files.protocols).contains("TLSv1.3")
        || Stream.of(files.ciphers).anyMatch(name -> name.contains(type));
  }
}
