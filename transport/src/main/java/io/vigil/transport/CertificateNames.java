package io.vigil.transport;

import java.io.IOException;
import java.security.cert.CertificateParsingException;
import java.security.cert.X509Certificate;
import java.util.Collection;
import java.util.List;
import javax.naming.NamingException;
import javax.naming.directory.Attribute;
import javax.naming.ldap.LdapName;
import javax.naming.ldap.Rdn;

/** Extracts user names from a peer's certificate, one character per byte. */
final class CertificateNames {
  private static final Integer URI_TYPE = 6;

  private CertificateNames() {}

  static List<String> of(TlsStream stream, String field) {
    try {
      X509Certificate certificate = stream.peerCertificate();
      return field.equals("CN") ? commonName(certificate) : uris(certificate);
    } catch (IOException | CertificateParsingException | NamingException ignored) {
      // A missing or unreadable certificate names nobody, so the client must use AUTH.
      return List.of();
    }
  }

  /** Only the first CN counts. */
  private static List<String> commonName(X509Certificate certificate) throws NamingException {
    for (Rdn part : new LdapName(certificate.getSubjectX500Principal().getName()).getRdns()) {
      Attribute attribute = part.toAttributes().get("CN");
      if (attribute != null) {
        return attribute.get() instanceof String name
            ? List.of(SystemText.encoded(name))
            : List.of();
      }
    }
    return List.of();
  }

  private static List<String> uris(X509Certificate certificate) throws CertificateParsingException {
    Collection<List<?>> names = certificate.getSubjectAlternativeNames();
    if (names == null) {
      return List.of();
    }
    return names.stream()
        .filter(name -> URI_TYPE.equals(name.getFirst()))
        .map(name -> (String) name.get(1))
        .toList();
  }
}
