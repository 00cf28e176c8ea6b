package io.vigil.cli.join;

import static io.vigil.admin.discovery.Connector.checked;

import io.vigil.admin.client.Address.Tcp;
import io.vigil.admin.client.RedisConnection;
import io.vigil.admin.discovery.NodeClient;
import io.vigil.admin.discovery.NodeTls;
import io.vigil.core.config.Settings;
import io.vigil.transport.TlsClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

/**
 * Sends single commands to other nodes. Words hold one byte per character. A call throws if the
 * node is unreachable or replies with an error; the message names the node.
 */
interface Peers extends NodeClient<Tcp, IOException> {
  int TIMEOUT_MS = 5000;

  /** Connects with the password and the TLS files of this node. */
  static Peers over(Settings settings) throws IOException {
    TlsClient tls =
        NodeConfiguration.usesTls(settings) ? NodeTls.of(settings).verifyingClient() : null;
    return (node, command) -> {
      try (RedisConnection connection =
          tls == null
              ? RedisConnection.open(node, TIMEOUT_MS)
              : RedisConnection.open(node, tls, TIMEOUT_MS).verifyName()) {
        if (settings.requirePass.isSet()) {
          byte[] password = settings.requirePass.get().getBytes(StandardCharsets.ISO_8859_1);
          checked(connection.call(RedisConnection.authentication("default", password)));
        }
        return checked(connection.call(RedisConnection.rawWords(command)));
      } catch (IOException e) {
        throw new IOException(node + ": " + e.getMessage(), e);
      }
    };
  }
}
