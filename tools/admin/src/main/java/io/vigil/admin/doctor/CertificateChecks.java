package io.vigil.admin.doctor;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Access;
import io.vigil.admin.discovery.Gap;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Survey;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import javax.net.ssl.SSLSocket;

/** Open connections outlive an expired certificate, but a failover needs new ones. */
record CertificateChecks(Access access, Report report) {
  private static final Duration NOTICE = Duration.ofDays(30);
  private static final String EXPIRY_FIELD = "vigil_tls_cert_expires_in_seconds";
  private static final long CLOCK_SLACK_SECONDS = 60;

  void run(List<Member> members) throws IOException {
    Map<Member, List<X509Certificate>> chains = Survey.of(members, this::chain).answers();
    List<X509Certificate> authorities = authorities();
    for (Member member : members) {
      List<X509Certificate> seen = new ArrayList<>(chains.get(member));
      for (X509Certificate certificate : chains.get(member)) {
        authorities.stream()
            .filter(
                each -> each.getSubjectX500Principal().equals(certificate.getIssuerX500Principal()))
            .max(Comparator.comparing(X509Certificate::getNotAfter))
            .ifPresent(seen::add);
      }
      seen.forEach(certificate -> check(member, certificate));
      checkReported(member, seen);
      String refusal = member.info.text("vigil_tls_reload_error");
      if (!refusal.isEmpty()) {
        report.warning(
            Check.TLS_FILES_REFUSED, member, "It keeps its previous TLS files: " + refusal + ".");
      }
    }
  }

  /** A handshake does not show the certificate that a node dials with, nor its CA file. */
  private void checkReported(Member member, List<X509Certificate> seen) {
    if (!member.info.has(EXPIRY_FIELD)) {
      return;
    }
    Duration left = Duration.ofSeconds(member.info.number(EXPIRY_FIELD));
    Instant latest = Instant.now().plus(left).plusSeconds(left.isZero() ? 0 : CLOCK_SLACK_SECONDS);
    if (left.compareTo(NOTICE) < 0
        && seen.stream().allMatch(each -> each.getNotAfter().toInstant().isAfter(latest))) {
      report.add(
          left.isZero(),
          Check.CERTIFICATE_EXPIRY,
          member,
          "One of its certificates or their issuers "
              + (left.isZero() ? "has expired" : "expires within " + (left.toHours() + 1) + " h")
              + "; see INFO tls.");
    }
  }

  private void check(Member member, X509Certificate certificate) {
    Instant expiry = certificate.getNotAfter().toInstant();
    Duration left = Duration.between(Instant.now(), expiry);
    if (left.compareTo(NOTICE) < 0) {
      report.add(
          left.isNegative(),
          Check.CERTIFICATE_EXPIRY,
          member,
          "The certificate "
              + certificate.getSubjectX500Principal()
              + (left.isNegative() ? " expired at " : " expires at ")
              + expiry
              + ".");
    }
  }

  private List<X509Certificate> chain(Member member) {
    if (access.inspector() == null
        || !access.mayDial(member.address)
        || !(access.route(member.address) instanceof Address.Tcp tcp)) {
      return List.of();
    }
    int port = access.tls() != null ? tcp.port() : (int) member.config.number("tls-port");
    if (port == 0) {
      return List.of();
    }
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(tcp.host(), port), access.timeoutMs(member.address));
      socket.setSoTimeout(access.timeoutMs(member.address));
      return x509(
          List.of(
              ((SSLSocket) access.inspector().over(socket)).getSession().getPeerCertificates()));
    } catch (IOException e) {
      if (member.isReachable()) {
        member.gaps.add(new Gap("", "Cannot read its certificate: " + e.getMessage()));
      }
      return List.of();
    }
  }

  private List<X509Certificate> authorities() throws IOException {
    if (access.authorityFile() == null) {
      return List.of();
    }
    try (InputStream in = Files.newInputStream(Path.of(access.authorityFile()))) {
      return x509(CertificateFactory.getInstance("X.509").generateCertificates(in));
    } catch (CertificateException e) {
      report.note("The expiry of the CA certificates was not checked: " + e.getMessage());
      return List.of();
    }
  }

  private static List<X509Certificate> x509(Collection<? extends Certificate> certificates) {
    return certificates.stream().map(X509Certificate.class::cast).toList();
  }
}
