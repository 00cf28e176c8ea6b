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

/** Extracts names from a certificate. User names have one character per byte. */
final class CertificateNames {
  private static final int DNS_TYPE = 2;
  private static final int URI_TYPE = 6;
  private static final int IP_TYPE = 7;

  private CertificateNames() {}

  static List<String> of(TlsStream stream, String field) {
    try {
      return of(stream.peerCertificate(), field);
    } catch (IOException ignored) {
      // A missing or unreadable certificate names nobody, so the client must use AUTH.
      return List.of();
    }
  }

  static List<String> of(X509Certificate certificate, String field) throws IOException {
    try {
      return field.equals("CN")
          ? commonName(certificate)
          : alternatives(certificate, List.of(URI_TYPE));
    } catch (NamingException e) {
      throw new IOException("unreadable subject: " + e.getMessage(), e);
    }
  }

  static List<String> hosts(X509Certificate certificate) throws IOException {
    return alternatives(certificate, List.of(DNS_TYPE, IP_TYPE));
  }

  /** The hosts that a server's certificate names, or else its CN. */
  static List<String> servers(X509Certificate certificate) throws IOException {
    List<String> hosts = hosts(certificate);
    return hosts.isEmpty() ? of(certificate, "CN") : hosts;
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

  private static List<String> alternatives(X509Certificate certificate, List<Integer> types)
      throws IOException {
    Collection<List<?>> names;
    try {
      names = certificate.getSubjectAlternativeNames();
    } catch (CertificateParsingException e) {
      throw new IOException("unreadable names: " + e.getMessage(), e);
    }
    if (names == null) {
      return List.of();
    }
    return names.stream()
        .filter(name -> types.contains((Integer) name.get(0)))
        .map(name -> (String) name.get(1))
        .toList();
  }
}
