package io.vigil.admin.discovery;

import io.vigil.core.config.Settings;
import io.vigil.core.config.TextDirective;
import io.vigil.core.env.TlsOptions.KeyPair;
import io.vigil.transport.PeerNames;
import io.vigil.transport.TlsClient;
import java.io.IOException;

/** The files with which a node dials its peers over TLS. */
public record NodeTls(KeyPair own, String authorityFile, String authorityDirectory) {
  public static NodeTls of(Settings settings) {
    KeyPair own =
        settings.tlsClientCertFile.isSet()
            ? new KeyPair(
                value(settings.tlsClientCertFile),
                value(settings.tlsClientKeyFile),
                value(settings.tlsClientKeyFilePass))
            : new KeyPair(
                value(settings.tlsCertFile),
                value(settings.tlsKeyFile),
                value(settings.tlsKeyFilePass));
    return new NodeTls(own, value(settings.tlsCaCertFile), value(settings.tlsCaCertDir));
  }

  /** Reads the files. The client accepts any name, as the node's own links do. */
  public TlsClient client(boolean trustsAnybody) throws IOException {
    return new TlsClient(options(trustsAnybody));
  }

  /** Reads the files. A server's certificate must name its address, or share a name with ours. */
  public TlsClient verifyingClient() throws IOException {
    TlsClient.Options options = options(false);
    return new TlsClient(
        options,
        new PeerNames(TlsClient.namesOf(own), true, name -> "add that address to its certificate"));
  }

  private TlsClient.Options options(boolean trustsAnybody) throws IOException {
    if (own.certificateFile() == null || own.keyFile() == null) {
      throw new IOException("TLS needs tls-cert-file and tls-key-file");
    }
    return new TlsClient.Options(
        own, authorityFile, authorityDirectory, trustsAnybody, null, null, null);
  }

  private static String value(TextDirective directive) {
    return directive.isSet() ? directive.get() : null;
  }
}
