package io.vigil.transport;

import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLPeerUnverifiedException;

/**
 * The names that a server's certificate may have: the host that was dialed, or one that the user
 * has given. Nodes announce each other by IP address, and often share a certificate; one that is
 * valid for a given name could get the password under that name anyway.
 *
 * @param given the hosts and names that the user has given
 * @param resolves whether a discovered IP address may have a certificate for any name that resolves
 *     to it. Only for the user's own CA: a public one certifies names that anybody can point there.
 * @param advice says how to accept a certificate for that name
 */
public record PeerNames(List<String> given, boolean resolves, UnaryOperator<String> advice) {

  /** Throws unless the certificate, whose chain is verified, may be that of {@code host}. */
  void check(String host, X509Certificate certificate) throws IOException {
    JdkNameCheck jdk = new JdkNameCheck(certificate);
    if (jdk.accepts(host) || given.stream().anyMatch(jdk::accepts)) {
      return;
    }
    List<String> names = CertificateNames.servers(certificate);
    // The JDK matches no name with an underscore, and no wildcard or description as it is written.
    if (names.stream().anyMatch(given::contains) || resolvesTo(names, host)) {
      return;
    }
    throw new SSLPeerUnverifiedException(
        names.isEmpty()
            ? "the certificate names no host. Issue one for " + host
            : "the certificate is for "
                + String.join(", ", names)
                + ", not for "
                + host
                + ". If that is the right server, "
                + advice.apply(names.get(0)));
  }

  private boolean resolvesTo(List<String> names, String host) {
    InetAddress address = resolves && !given.contains(host) ? Addresses.literal(host) : null;
    return address != null && names.stream().anyMatch(name -> resolvesTo(name, address));
  }

  private static boolean resolvesTo(String name, InetAddress address) {
    try {
      return !name.startsWith("*") && List.of(InetAddress.getAllByName(name)).contains(address);
    } catch (UnknownHostException unknown) {
      return false;
    }
  }
}
