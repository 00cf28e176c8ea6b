package io.vigil.transport;

import io.vigil.core.base.Sequences;
import io.vigil.core.env.Host;
import io.vigil.core.env.LoadedTls;
import io.vigil.core.env.TlsOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/** One loaded version of the TLS files, which can tell when they change and check its successor. */
final class WatchedTlsFiles implements LoadedTls {
  /** Puts a version into use. */
  interface Installer {
    void install(WatchedTlsFiles files) throws IOException;
  }

  final TlsContexts contexts;
  private final TlsOptions options;
  private final Host host;
  private final Installer installer;
  private final String digest;
  private final Certificates certificates;
  private final Trust trust;
  private Refusal refusal;

  WatchedTlsFiles(TlsOptions options, Host host, Installer installer) throws IOException {
    this.options = options;
    this.host = host;
    this.installer = installer;
    digest = readDigest(); // First, so that a change during the load is noticed later.
    contexts = new TlsContexts(options, host);
    List<X509Certificate> authorities = List.of(contexts.trust.getAcceptedIssuers());
    Stream<X509Certificate> roots =
        Stream.of(path(contexts.server), path(contexts.client))
            .filter(path -> !path.isEmpty())
            .map(Sequences::last)
            .filter(authorities::contains);
    trust = new Trust(fingerprints(authorities.stream()), fingerprints(roots));
    certificates =
        new Certificates(
            summary(contexts.server.chain().stream().limit(1)),
            options.asClient() == null ? null : summary(contexts.client.chain().stream().limit(1)),
            summary(Stream.of(contexts.trust.getAcceptedIssuers())),
            Math.min(expiryMs(contexts.server), expiryMs(contexts.client)));
  }

  /** Of the certificate that expires first; null if there is none. */
  private static Certificate summary(Stream<X509Certificate> certificates) {
    X509Certificate first =
        certificates.min(Comparator.comparingLong(WatchedTlsFiles::expiryMs)).orElse(null);
    if (first == null) {
      return null;
    }
    String serial = first.getSerialNumber().toString(16).toUpperCase(Locale.ROOT);
    return new Certificate(serial.length() % 2 == 0 ? serial : "0" + serial, expiryMs(first));
  }

  private static long expiryMs(X509Certificate certificate) {
    return certificate.getNotAfter().toInstant().toEpochMilli();
  }

  private long expiryMs(TlsFiles.Identity identity) {
    return path(identity).stream()
        .mapToLong(WatchedTlsFiles::expiryMs)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** The end of a signature tells certificates apart. No authentication relies on it. */
  private static List<String> fingerprints(Stream<X509Certificate> certificates) {
    return certificates
        .map(X509Certificate::getSignature)
        .map(bytes -> HexFormat.of().formatHex(bytes, Math.max(0, bytes.length - 8), bytes.length))
        .distinct()
        .toList();
  }

  /** Follows the issuers, since a bundle may also hold expired certificates that nobody needs. */
  private List<X509Certificate> path(TlsFiles.Identity identity) {
    List<X509Certificate> issuers = new ArrayList<>(identity.chain());
    issuers.addAll(List.of(contexts.trust.getAcceptedIssuers()));
    List<X509Certificate> path = new ArrayList<>();
    X509Certificate next = identity.chain().isEmpty() ? null : identity.chain().get(0);
    while (next != null) {
      X509Certificate signed = next;
      path.add(signed);
      issuers.remove(signed);
      next =
          AuthorityTrust.isSelfSigned(signed)
              ? null
              : issuers.stream()
                  .filter(each -> AuthorityTrust.hasSigned(each, signed))
                  .max(Comparator.comparingLong(WatchedTlsFiles::expiryMs))
                  .orElse(null);
    }
    return path;
  }

  @Override
  public Certificates certificates() {
    return certificates;
  }

  @Override
  public Trust trust() {
    return trust;
  }

  @Override
  public Refusal refusal() {
    return refusal;
  }

  @Override
  public void refusal(Refusal refusal) {
    this.refusal = refusal;
  }

  @Override
  public String digest() {
    return digest;
  }

  @Override
  public String readDigest() {
    CRC32C checksum = new CRC32C();
    try {
      for (Path file : files()) {
        checksum.update(TlsFiles.read(file));
      }
      return Long.toHexString(checksum.getValue());
    } catch (IOException e) {
      return e.toString(); // This counts as a change, and the reload reports it.
    }
  }

  private List<Path> namedFiles() {
    Stream<String> own =
        Stream.of(options.own(), options.asClient())
            .filter(Objects::nonNull)
            .flatMap(pair -> Stream.of(pair.certificateFile(), pair.keyFile()));
    return Stream.concat(own, Stream.ofNullable(options.authorityFile()))
        .map(name -> SystemHost.resolve(host, name))
        .toList();
  }

  /** Leaves out pipes, which can be read only once. */
  private List<Path> files() throws IOException {
    List<Path> files = new ArrayList<>(namedFiles());
    if (options.authorityDirectory() != null) {
      try (Stream<Path> listed =
          Files.list(SystemHost.resolve(host, options.authorityDirectory()))) {
        listed
            .filter(file -> file.getFileName().toString().matches("[0-9a-f]{8}\\.\\d+"))
            .sorted()
            .forEach(files::add);
      }
    }
    return files.stream().filter(Files::isRegularFile).toList();
  }

  @Override
  public LoadedTls renewed(Use use) throws IOException {
    for (Path file : namedFiles()) {
      if (!Files.isRegularFile(file)) {
        throw new IOException(file + " is missing or is not a regular file");
      }
    }
    WatchedTlsFiles next = new WatchedTlsFiles(options, host, installer);
    for (Path file : files()) {
      if (Pem.isCutShort(TlsFiles.read(file))) {
        throw new IOException(file + " is incomplete");
      }
    }
    if (certificates.authority() != null && next.certificates.authority() == null) {
      throw new IOException(TlsFiles.NO_HASHED_FILES);
    }
    requireValid(next.path(next.contexts.server), path(contexts.server));
    requireValid(next.path(next.contexts.client), path(contexts.client));
    new RenewalCheck(contexts, next.contexts, use).run();
    return next;
  }

  @Override
  public void install() throws IOException {
    installer.install(this);
  }

  private static void requireValid(List<X509Certificate> next, List<X509Certificate> before)
      throws IOException {
    for (X509Certificate each : next) {
      if (!before.contains(each)) {
        AuthorityTrust.checkDates(each);
      }
    }
  }
}
