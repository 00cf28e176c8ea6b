package io.vigil.transport;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.X509CertSelector;
import java.security.cert.X509Certificate;
import java.util.regex.Pattern;

/**
 * Applies a CA's name constraints to the names that OpenSSL applies them to. The JDK compares the
 * names, but its own validator skips a root's constraints and takes any common name for a host.
 */
final class NameConstraints {
  static final String OID = "2.5.29.30";
  static final String ALTERNATIVE_NAMES = "2.5.29.17";

  // The kinds of GeneralName in RFC 5280.
  private static final int OTHER = 0;
  private static final int EMAIL = 1;
  private static final int DNS = 2;
  private static final int DIRECTORY = 4;
  private static final int URI = 6;
  private static final int IP = 7;

  private static final int IA5_STRING = 0x16;
  private static final Pattern HOST_NAME = Pattern.compile("[\\w-]++(\\.[\\w-]++)++");

  private NameConstraints() {}

  /** {@code peer} says that {@code certificate} is the first of its chain. */
  static boolean allow(X509Certificate ca, X509Certificate certificate, boolean peer)
      throws IOException {
    Der constraints = Purpose.extension(ca, OID);
    if (constraints == null) {
      return true;
    }
    // Throws for constraints that the JDK cannot read, which match would ignore.
    new X509CertSelector().setNameConstraints(constraints.encoded());
    X509CertSelector names = new X509CertSelector();
    boolean hasHostName = addAlternativeNames(certificate, names);
    DistinguishedName subject = new DistinguishedName(certificate.getSubjectX500Principal());
    if (!subject.isEmpty()) {
      names.addPathToName(DIRECTORY, certificate.getSubjectX500Principal().getEncoded());
    }
    for (String address : subject.values(DistinguishedName.EMAIL_ADDRESS)) {
      names.addPathToName(EMAIL, ia5(address));
    }
    for (String name : subject.values(DistinguishedName.COMMON_NAME)) {
      if (peer && !hasHostName && HOST_NAME.matcher(name).matches()) {
        names.addPathToName(DNS, ia5(name));
      }
    }
    try {
      return names.match(ca);
    } catch (UnsupportedOperationException e) {
      throw new IOException("unsupported name constraint type", e);
    }
  }

  private static byte[] ia5(String text) {
    return Der.encode(IA5_STRING, text.getBytes(StandardCharsets.UTF_8));
  }

  /** True if one of them is a host name. */
  private static boolean addAlternativeNames(X509Certificate certificate, X509CertSelector names)
      throws IOException {
    Der all = Purpose.extension(certificate, ALTERNATIVE_NAMES);
    if (all == null) {
      return false;
    }
    boolean hasHostName = false;
    for (Der name : all.children()) {
      int kind = name.tag & 0x1f;
      hasHostName |= kind == DNS;
      switch (kind) {
        case EMAIL, DNS, URI -> names.addPathToName(kind, Der.encode(IA5_STRING, name.content));
        case IP -> names.addPathToName(kind, Der.encode(Der.OCTETS, name.content));
        case DIRECTORY -> names.addPathToName(kind, name.content);
        case OTHER -> names.addPathToName(kind, Der.encode(Der.SEQUENCE, name.content));
        default -> throw new IOException("unsupported name type under name constraints");
      }
    }
    return hasHostName;
  }
}
