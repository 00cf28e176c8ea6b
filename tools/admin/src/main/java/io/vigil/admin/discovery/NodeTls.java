package io.vigil.admin.discovery;

import io.vigil.core.config.Settings;
import io.vigil.core.config.TextDirective;
import io.vigil.core.env.TlsOptions.KeyPair;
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

  /** Reads the files. */
  public TlsClient client(boolean trustsAnybody) throws IOException {
    if (own.certificateFile() == null || own.keyFile() == null) {
      throw new IOException("TLS needs tls-cert-file and tls-key-file");
    }
    return new TlsClient(
        new TlsClient.Options(
            own, authorityFile, authorityDirectory, trustsAnybody, null, null, null));
  }

  private static String value(TextDirective directive) {
    return directive.isSet() ? directive.get() : null;
  }
}
