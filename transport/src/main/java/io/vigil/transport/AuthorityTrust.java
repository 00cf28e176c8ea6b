package io.vigil.transport;

import io.vigil.core.base.Sequences;
import java.io.IOException;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.security.interfaces.DSAKey;
import java.security.interfaces.RSAKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies a peer's chain by OpenSSL's rules: it must lead to a root among the CA files, and the
 * dates, purpose, path length and name constraints of every certificate apply, the root's too.
 *
 * <p>The JDK's validator cannot be configured to do that. It ends a chain at any certificate that
 * it knows, ignores that one's extensions and every CA's purpose, and asks more of a key's usage.
 */
final class AuthorityTrust extends X509ExtendedTrustManager {
  private static final int MIN_KEY_BITS = 1024;

  /** The last five are about policies and revocation lists, which Redis does not check either. */
  private static final Set<String> KNOWN_EXTENSIONS =
      Set.of(
          Purpose.KEY_USAGE,
          Purpose.BASIC_CONSTRAINTS,
          Purpose.EXTENDED_KEY_USAGE,
          Purpose.NETSCAPE_TYPE,
          NameConstraints.OID,
          NameConstraints.ALTERNATIVE_NAMES,
          "2.5.29.31",
          "2.5.29.32",
          "2.5.29.33",
          "2.5.29.36",
          "2.5.29.54");

  private final List<Authority> authorities;

  AuthorityTrust(List<Authority> authorities) {
    this.authorities = authorities;
  }

  private static boolean isSelfIssued(X509Certificate certificate) {
    return certificate.getSubjectX500Principal().equals(certificate.getIssuerX500Principal());
  }

  static boolean isSelfSigned(X509Certificate certificate) {
    return hasSigned(certificate, certificate);
  }

  static boolean hasSigned(X509Certificate issuer, X509Certificate certificate) {
    if (!issuer.getSubjectX500Principal().equals(certificate.getIssuerX500Principal())) {
      return false;
    }
    try {
      certificate.verify(issuer.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false; // Another key of the same name has signed it.
    }
  }

  static boolean isValidToday(X509Certificate certificate) {
    try {
      certificate.checkValidity();
      return true;
    } catch (CertificateException e) {
      return false;
    }
  }

  private void verify(X509Certificate[] shown, Purpose purpose) throws CertificateException {
    try {
      List<X509Certificate> chain = new ArrayList<>(List.of(shown[0]));
      Authority anchor = complete(chain, List.of(shown), purpose);
      int last = chain.size() - 1;
      for (int depth = 0; depth <= last; depth++) {
        X509Certificate each = chain.get(depth);
        checkAlone(each, depth == last);
        boolean suits = depth == 0 ? purpose.suitsPeer(each) : purpose.isAllowedBy(each);
        require(
            suits || (depth == last && anchor.isTrustedFor(purpose)),
            "unsuitable certificate purpose",
            each);
        if (depth > 0) {
          require(Purpose.isCa(each, depth == last), "not a CA", each);
          checkConstraints(each, chain.subList(0, depth));
        }
      }
    } catch (IOException e) {
      throw new CertificateException("certificate verify failed: " + e.getMessage(), e);
    }
  }

  /** Appends the issuers of the peer's certificate to {@code chain}, and returns the last. */
  private Authority complete(
      List<X509Certificate> chain, List<X509Certificate> shown, Purpose purpose)
      throws IOException {
    X509Certificate peer = chain.get(0);
    Authority known = null;
    if (isSelfSigned(peer)) {
      known =
          authorities.stream()
              .filter(each -> each.certificate().equals(peer))
              .findFirst()
              .orElse(null);
      require(known != null, "self-signed certificate", peer);
    }
    while (true) {
      if (known != null) {
        require(!known.isRejectedFor(purpose), "rejected for this purpose", known.certificate());
        if (known.isTrustedFor(purpose) || isSelfSigned(known.certificate())) {
          return known;
        }
      }
      // The CA files come first, and once the chain has reached them it stays there.
      List<X509Certificate> fallback = known == null ? shown : List.of();
      known = issuer(chain, authorities, Authority::certificate);
      X509Certificate next =
          known == null ? issuer(chain, fallback, each -> each) : known.certificate();
      require(next != null, "no trusted issuer", Sequences.last(chain));
      chain.add(next);
    }
  }

  /** The signer of the chain's last certificate, preferably one that is valid today; or null. */
  private static <T> T issuer(
      List<X509Certificate> chain, List<T> candidates, Function<T, X509Certificate> certificate) {
    return candidates.stream()
        .filter(each -> !chain.contains(certificate.apply(each)))
        .filter(each -> hasSigned(certificate.apply(each), Sequences.last(chain)))
        .min(Comparator.comparing(each -> !isValidToday(certificate.apply(each))))
        .orElse(null);
  }

  static void checkDates(X509Certificate certificate) throws IOException {
    Instant now = Instant.now();
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    require(!now.isBefore(from), "not valid before " + from, certificate);
    require(!now.isAfter(until), "expired at " + until, certificate);
  }

  private static void checkAlone(X509Certificate certificate, boolean anchor) throws IOException {
    checkDates(certificate);
    Set<String> critical = certificate.getCriticalExtensionOIDs();
    require(
        critical == null || KNOWN_EXTENSIONS.containsAll(critical),
        "unhandled critical extension",
        certificate);
    require(
        anchor || !certificate.getSigAlgName().startsWith("MD"), "digest too weak", certificate);
    boolean strong =
        switch (certificate.getPublicKey()) {
          case RSAKey key -> key.getModulus().bitLength() >= MIN_KEY_BITS;
          case DSAKey key ->
              key.getParams() != null && key.getParams().getP().bitLength() >= MIN_KEY_BITS;
          default -> true; // The JDK verifies no weak curve.
        };
    require(strong, "key too small", certificate);
  }

  /** A self-issued CA certificate below {@code ca} only renews a key, and is exempt. */
  private static void checkConstraints(X509Certificate ca, List<X509Certificate> below)
      throws IOException {
    int intermediates = 0;
    for (int depth = 0; depth < below.size(); depth++) {
      X509Certificate each = below.get(depth);
      if (depth == 0 || !isSelfIssued(each)) {
        intermediates += depth == 0 ? 0 : 1;
        require(NameConstraints.allow(ca, each, depth == 0), "name constraints violated", each);
      }
    }
    int limit = ca.getBasicConstraints();
    require(limit < 0 || intermediates <= limit, "path length constraint exceeded", ca);
  }

  private static void require(boolean condition, String problem, X509Certificate certificate)
      throws IOException {
    if (!condition) {
      throw new IOException(problem + ": " + certificate.getSubjectX500Principal().getName());
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    verify(chain, Purpose.CLIENT);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    verify(chain, Purpose.CLIENT);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    verify(chain, Purpose.CLIENT);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    verify(chain, Purpose.SERVER);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    verify(chain, Purpose.SERVER);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    verify(chain, Purpose.SERVER);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return authorities.stream().map(Authority::certificate).toArray(X509Certificate[]::new);
  }
}
