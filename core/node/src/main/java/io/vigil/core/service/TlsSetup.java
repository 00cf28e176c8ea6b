package io.vigil.core.service;

import io.vigil.core.config.Settings;
import io.vigil.core.config.TextDirective;
import io.vigil.core.env.Env;
import io.vigil.core.env.Log;
import io.vigil.core.env.Network;
import io.vigil.core.env.TlsOptions;
import java.io.IOException;

/** Takes what the configuration says of TLS to the network, at the start and when it changes. */
final class TlsSetup {
  /** Directives after whose change the files are read anew. */
  static final String[] NAMES = {
    "tls-session-cache-size",
    "tls-session-cache-timeout",
    "tls-cluster",
    "tls-replication",
    "tls-prefer-server-ciphers",
    "tls-session-caching",
    "tls-cert-file",
    "tls-key-file",
    "tls-key-file-pass",
    "tls-client-cert-file",
    "tls-client-key-file",
    "tls-client-key-file-pass",
    "tls-dh-params-file",
    "tls-ca-cert-file",
    "tls-ca-cert-dir",
    "tls-protocols",
    "tls-ciphers",
    "tls-ciphersuites",
    "tls-auth-clients",
    "vigil-http-tls"
  };

  private final Settings settings;
  private final Network network;
  private final Log log;
  private final TlsReload reload;

  /** Null unless this process is a proxy. */
  private final ServedProxy proxy;

  private boolean done;

  TlsSetup(Settings settings, Env env, TlsReload reload, ServedProxy proxy) {
    this.settings = settings;
    this.network = env.network();
    this.log = env.log();
    this.reload = reload;
    this.proxy = proxy;
  }

  /** True when the configuration asks for TLS anywhere. */
  boolean isWanted() {
    return isWantedBeyondHttp() || settings.vigilHttpTls.get();
  }

  private boolean isWantedBeyondHttp() {
    return settings.tlsPort.getInt() != 0
        || settings.tlsReplication.get()
        || settings.tlsCluster.get();
  }

  /** True once the files have been read. */
  boolean isDone() {
    return done;
  }

  /** Reads the files; false when they cannot be used, which has been logged. */
  boolean apply() {
    String missing = missing();
    if (missing != null) {
      log.warning(missing);
      return false;
    }
    try {
      network.secure(options());
      done = true;
      reload.schedule();
      return true;
    } catch (IOException e) {
      log.warning(e.getMessage());
      return false;
    }
  }

  /** A proxy that accepts no TLS needs a certificate only if the group asks for one. */
  private boolean hasIdentity() {
    return proxy == null
        || settings.tlsPort.getInt() != 0
        || settings.vigilHttpTls.get()
        || settings.tlsCertFile.isSet()
        || settings.tlsKeyFile.isSet();
  }

  private String missing() {
    if (hasIdentity() && !settings.tlsCertFile.isSet()) {
      return "No tls-cert-file configured!";
    }
    if (hasIdentity() && !settings.tlsKeyFile.isSet()) {
      return "No tls-key-file configured!";
    }
    boolean onlyHttp = settings.vigilHttpTls.get() && !isWantedBeyondHttp();
    boolean verifies =
        (!settings.tlsAuthClients.is("no") && !onlyHttp)
            || settings.tlsCluster.get()
            || settings.tlsReplication.get();
    if (verifies && !settings.tlsCaCertFile.isSet() && !settings.tlsCaCertDir.isSet()) {
      return "Either tls-ca-cert-file or tls-ca-cert-dir must be specified when tls-cluster,"
          + " tls-replication or tls-auth-clients are enabled!";
    }
    return null;
  }

  private TlsOptions options() {
    boolean asClient = settings.tlsClientCertFile.isSet() && settings.tlsClientKeyFile.isSet();
    return new TlsOptions(
        hasIdentity()
            ? new TlsOptions.KeyPair(
                settings.tlsCertFile.get(),
                settings.tlsKeyFile.get(),
                orNull(settings.tlsKeyFilePass))
            : null,
        asClient
            ? new TlsOptions.KeyPair(
                settings.tlsClientCertFile.get(),
                settings.tlsClientKeyFile.get(),
                orNull(settings.tlsClientKeyFilePass))
            : null,
        orNull(settings.tlsCaCertFile),
        orNull(settings.tlsCaCertDir),
        orNull(settings.tlsDhParamsFile),
        orNull(settings.tlsProtocols),
        orNull(settings.tlsCiphers),
        orNull(settings.tlsCiphersuites),
        clients(),
        settings.tlsPreferServerCiphers.get(),
        settings.tlsSessionCaching.get() ? settings.tlsSessionCacheSize.getInt() : -1,
        settings.tlsSessionCacheTimeoutSeconds.getInt(),
        proxy == null ? null : proxy.peerNames());
  }

  private TlsOptions.Clients clients() {
    if (settings.tlsAuthClients.is("no")) {
      return TlsOptions.Clients.NEED_NONE;
    }
    return settings.tlsAuthClients.is("optional")
        ? TlsOptions.Clients.MAY_SHOW_ONE
        : TlsOptions.Clients.MUST_SHOW_ONE;
  }

  private static String orNull(TextDirective directive) {
    return directive.isSet() ? directive.get() : null;
  }
}
