package io.vigil.transport;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;

/** The peer's side of a handshake, and the extensions with which OpenSSL lets it take that side. */
enum Purpose {
  /** clientAuth; digitalSignature or keyAgreement. */
  CLIENT(0x88, 0x80, "2b06010505070302"),

  /** serverAuth, or the two old forms of Server Gated Crypto; keyEncipherment is enough too. */
  SERVER(0xa8, 0x40, "2b06010505070301", "6086480186f8420401", "2b0601040182370a0303");

  static final String KEY_USAGE = "2.5.29.15";
  static final String BASIC_CONSTRAINTS = "2.5.29.19";
  static final String EXTENDED_KEY_USAGE = "2.5.29.37";
  static final String NETSCAPE_TYPE = "2.16.840.1.113730.1.1";

  private static final int KEY_CERT_SIGN = 0x04;
  private static final int NETSCAPE_SSL_CA = 0x04;

  /** The extended key usage, as DER in hexadecimal. */
  final String identifier;

  private final int keyUsageBits;
  private final int netscapeTypeBit;

  @SuppressWarnings("ImmutableEnumChecker") // List.of is immutable.
  private final List<String> extendedUsages;

  Purpose(int keyUsageBits, int netscapeTypeBit, String... extendedUsages) {
    this.identifier = extendedUsages[0];
    this.keyUsageBits = keyUsageBits;
    this.netscapeTypeBit = netscapeTypeBit;
    this.extendedUsages = List.of(extendedUsages);
  }

  boolean suitsPeer(X509Certificate certificate) throws IOException {
    return allowsBits(certificate, KEY_USAGE, keyUsageBits)
        && allowsBits(certificate, NETSCAPE_TYPE, netscapeTypeBit)
        && isAllowedBy(certificate);
  }

  /** The extended key usage of a CA limits the certificates below it. */
  boolean isAllowedBy(X509Certificate certificate) throws IOException {
    Der usages = extension(certificate, EXTENDED_KEY_USAGE);
    return usages == null
        || usages.children().stream()
            .anyMatch(each -> extendedUsages.contains(HexFormat.of().formatHex(each.content)));
  }

  /** A root may be older than the basic constraints extension. */
  static boolean isCa(X509Certificate certificate, boolean root) throws IOException {
    if (!allowsBits(certificate, KEY_USAGE, KEY_CERT_SIGN)) {
      return false;
    }
    if (!root || extension(certificate, BASIC_CONSTRAINTS) != null) {
      return certificate.getBasicConstraints() >= 0;
    }
    return (certificate.getVersion() == 1 && AuthorityTrust.isSelfSigned(certificate))
        || extension(certificate, KEY_USAGE) != null
        || (extension(certificate, NETSCAPE_TYPE) != null
            && allowsBits(certificate, NETSCAPE_TYPE, NETSCAPE_SSL_CA));
  }

  /** True if the extension is absent, or the first byte of its bit string has one of the bits. */
  private static boolean allowsBits(X509Certificate certificate, String oid, int bits)
      throws IOException {
    Der value = extension(certificate, oid);
    return value == null || (value.content.length > 1 && (value.content[1] & bits) != 0);
  }

  /** Null if absent. The JDK's accessors would report a malformed extension as absent too. */
  static Der extension(X509Certificate certificate, String oid) throws IOException {
    byte[] wrapped = certificate.getExtensionValue(oid);
    return wrapped == null ? null : Der.first(Der.first(wrapped).content);
  }
}
