package io.vigil.transport;

import io.vigil.core.env.Host;
import io.vigil.core.env.TlsOptions;
import java.io.IOException;
import java.security.Security;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.X509TrustManager;

/**
 * The validated TLS files and settings, and the JDK's provider for them. Immutable, so a failed
 * reload leaves the previous configuration in place.
 */
final class TlsContexts implements TlsProvider {
  private static final String[] DEFAULT_PROTOCOLS = {"TLSv1.2", "TLSv1.3"};
  private static final int MAX_HTTPS_SESSIONS = 64;
  private static final List<String> PROTOCOLS = List.of("TLSv1", "TLSv1.1", "TLSv1.2", "TLSv1.3");

  /**
   * Changes settings of the whole process, which the JDK reads once, when the first context is
   * made. Clients of OpenSSL may know nothing but the exchange of keys by RSA, which the JDK would
   * refuse; it stays last in the order. They also name the host they want, and the JDK refuses
   * names such as my_redis; nobody here asks.
   */
  private static void admitOldClients() {
    System.setProperty("jdk.tls.rejectClientInitiatedRenegotiation", "true");
    System.setProperty("jdk.tls.server.disableExtensions", "server_name");
    Security.setProperty(
        "jdk.tls.disabledAlgorithms",
        Arrays.stream(Security.getProperty("jdk.tls.disabledAlgorithms").split(","))
            .map(String::strip)
            .filter(rule -> !rule.equals("TLS_RSA_*"))
            .collect(Collectors.joining(", ")));
  }

  private final SSLContext accepting;
  private final SSLContext acceptingMutual;
  private final SSLContext acceptingHttps;
  private final SSLContext connecting;
  final String[] protocols;
  final String[] ciphers;
  final TlsOptions options;
  final X509TrustManager trust;
  final TlsFiles.Identity server;
  final TlsFiles.Identity client;

  /**
   * Reads the files.
   *
   * @throws IOException naming the file that cannot be used, in Redis's words
   */
  TlsContexts(TlsOptions options, Host host) throws IOException {
    if (host.ownsProcess()) {
      admitOldClients();
    }
    this.options = options;
    protocols = protocols(options.protocols());
    TlsFiles files = new TlsFiles(name -> SystemHost.resolve(host, name));
    trust = files.trust(options.authorityFile(), options.authorityDirectory());
    server = options.own() == null ? TlsFiles.Identity.NONE : files.identity(options.own());
    client = options.asClient() == null ? server : files.identity(options.asClient());
    accepting = TlsFiles.context(server.keys(), trust);
    acceptingMutual = TlsFiles.context(server.keys(), trust);
    acceptingHttps = TlsFiles.context(server.keys(), trust);
    connecting = options.asClient() == null ? accepting : TlsFiles.context(client.keys(), trust);
    ciphers = CipherNames.enabled(accepting, options.ciphers(), options.cipherSuites());
    checkParameters(files);
    limitSessions(accepting.getServerSessionContext());
    limitSessions(acceptingMutual.getServerSessionContext());
    // Whoever reaches the HTTP port can create sessions, so few are kept.
    acceptingHttps.getServerSessionContext().setSessionCacheSize(MAX_HTTPS_SESSIONS);
  }

  private void limitSessions(SSLSessionContext sessions) {
    // Nobody comes back within a second of a cache of one: the JDK cannot do without.
    sessions.setSessionCacheSize(options.cachedSessions() < 0 ? 1 : options.cachedSessions());
    sessions.setSessionTimeout(options.cachedSessions() < 0 ? 1 : options.cacheSeconds());
  }

  private static String[] protocols(String names) throws IOException {
    if (names == null) {
      return DEFAULT_PROTOCOLS;
    }
    List<String> chosen = new ArrayList<>();
    for (String name : names.strip().split(" +")) {
      String known =
          PROTOCOLS.stream().filter(each -> each.equalsIgnoreCase(name)).findFirst().orElse(null);
      if (known == null) {
        throw new IOException(
            "Invalid tls-protocols specified. Use a combination of 'TLSv1', 'TLSv1.1', 'TLSv1.2'"
                + " and 'TLSv1.3'.");
      }
      chosen.add(known);
    }
    return chosen.toArray(String[]::new);
  }

  /** The JDK has groups of its own; a file that is none is refused all the same. */
  private void checkParameters(TlsFiles files) throws IOException {
    String file = options.parametersFile();
    if (file == null) {
      return;
    }
    byte[] text;
    try {
      text = files.read(file);
    } catch (IOException e) {
      throw new IOException("Failed to load " + file + ": " + SystemErrors.reason(e), e);
    }
    if (!Pem.has(text, "DH PARAMETERS") && !Pem.has(text, "X9.42 DH PARAMETERS")) {
      throw new IOException(file + ": failed to read DH params.");
    }
  }

  @Override
  public String name() {
    return "JDK";
  }

  @Override
  public TlsStream forAccepted(boolean mutual) throws IOException {
    return new JdkTlsStream(
        mutual
            ? serverEngine(acceptingMutual, TlsOptions.Clients.MUST_SHOW_ONE)
            : serverEngine(accepting, options.clients()));
  }

  /** Probes and browsers have no certificate. */
  SSLEngine forHttps() {
    return serverEngine(acceptingHttps, TlsOptions.Clients.NEED_NONE);
  }

  private SSLEngine serverEngine(SSLContext context, TlsOptions.Clients clients) {
    SSLEngine engine = context.createSSLEngine();
    engine.setUseClientMode(false);
    SSLParameters parameters = parameters(engine);
    parameters.setUseCipherSuitesOrder(options.prefersOwnOrder());
    switch (clients) {
      case NEED_NONE -> parameters.setNeedClientAuth(false);
      case MAY_SHOW_ONE -> parameters.setWantClientAuth(true);
      case MUST_SHOW_ONE -> parameters.setNeedClientAuth(true);
    }
    engine.setSSLParameters(parameters);
    return engine;
  }

  @Override
  public TlsStream forConnecting(String peer) throws IOException {
    // Without a port the JDK resumes no session, so every link proves the present certificates.
    SSLEngine engine = connecting.createSSLEngine(peer, -1);
    engine.setUseClientMode(true);
    SSLParameters parameters = parameters(engine);
    SNIHostName name = TlsProvider.serverName(peer);
    parameters.setServerNames(name == null ? List.of() : List.of(name));
    engine.setSSLParameters(parameters);
    return new JdkTlsStream(engine);
  }

  private SSLParameters parameters(SSLEngine engine) {
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(protocols);
    parameters.setCipherSuites(ciphers);
    return parameters;
  }
}
