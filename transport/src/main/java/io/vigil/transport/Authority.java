package io.vigil.transport;

import java.io.IOException;
import java.security.cert.X509Certificate;
import java.util.HexFormat;
import java.util.List;

/**
 * A certificate from the CA files, with the settings of {@code openssl x509 -addtrust -addreject}.
 *
 * @param trusted the only purposes it is trusted for, as object identifiers in hexadecimal; null if
 *     none are named
 * @param rejected the purposes it is never trusted for
 */
record Authority(X509Certificate certificate, List<String> trusted, List<String> rejected) {
  private static final int REJECTED_TAG = 0xa0;
  private static final String ANY_PURPOSE = "551d2500";

  static Authority of(X509Certificate certificate, List<Der> settings) throws IOException {
    List<String> trusted = null;
    List<String> rejected = List.of();
    for (Der setting : settings) {
      if (setting.tag == Der.SEQUENCE) {
        trusted = identifiers(setting);
      } else if (setting.tag == REJECTED_TAG) {
        rejected = identifiers(setting);
      }
    }
    return new Authority(certificate, trusted, rejected);
  }

  private static List<String> identifiers(Der list) throws IOException {
    return list.children().stream().map(each -> HexFormat.of().formatHex(each.content)).toList();
  }

  boolean isRejectedFor(Purpose purpose) {
    return names(rejected, purpose) || (trusted != null && !names(trusted, purpose));
  }

  /**
   * If so it ends a chain even without being a root, and its extensions do not limit its purpose.
   */
  boolean isTrustedFor(Purpose purpose) {
    return trusted != null && !isRejectedFor(purpose);
  }

  private static boolean names(List<String> identifiers, Purpose purpose) {
    return identifiers.contains(purpose.identifier) || identifiers.contains(ANY_PURPOSE);
  }
}
