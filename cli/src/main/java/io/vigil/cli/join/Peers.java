package io.vigil.cli.join;

import io.vigil.core.config.Settings;
import io.vigil.core.config.TextDirective;
import io.vigil.core.env.TlsOptions.KeyPair;
import io.vigil.core.resp.Reply;
import io.vigil.transport.TlsClient;
import io.vigil.transport.client.Address.Tcp;
import io.vigil.transport.client.RedisConnection;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** Sends single commands to other nodes. */
interface Peers {
  int TIMEOUT_MS = 5000;

  /** Throws if the node is unreachable or replies with an error; the message names the node. */
  Reply call(Tcp node, String... command) throws IOException;

  /** Connects with the password and the TLS files of this node. */
  static Peers over(Settings settings) throws IOException {
    TlsClient tls = NodeConfiguration.usesTls(settings) ? tlsClient(settings) : null;
    return (node, command) -> {
      try (RedisConnection connection =
          tls == null
              ? RedisConnection.open(node, TIMEOUT_MS)
              : RedisConnection.open(node, tls, TIMEOUT_MS)) {
        if (settings.requirePass.isSet()) {
          byte[] password = settings.requirePass.get().getBytes(StandardCharsets.ISO_8859_1);
          checked(connection.call(RedisConnection.authentication("default", password)));
        }
        return checked(connection.call(command));
      } catch (IOException e) {
        throw new IOException(node + ": " + e.getMessage(), e);
      }
    };
  }

  private static Reply checked(Reply reply) throws IOException {
    if (reply instanceof Reply.Failure) {
      throw new IOException(reply.utf8());
    }
    return reply;
  }

  private static TlsClient tlsClient(Settings settings) throws IOException {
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
    if (own.certificateFile() == null || own.keyFile() == null) {
      throw new IOException("TLS needs tls-cert-file and tls-key-file");
    }
    return new TlsClient(
        new TlsClient.Options(
            own,
            value(settings.tlsCaCertFile),
            value(settings.tlsCaCertDir),
            false,
            null,
            null,
            null));
  }

  private static String value(TextDirective directive) {
    return directive.isSet() ? directive.get() : null;
  }
}
