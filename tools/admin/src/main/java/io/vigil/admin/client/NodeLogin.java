package io.vigil.admin.client;

import io.vigil.core.link.Credentials;
import io.vigil.core.link.NodeProof;
import io.vigil.core.link.ProofKeys;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.HexFormat;

/** Logs in to the node of a group as its other nodes do, without sending a secret. */
public final class NodeLogin {
  private static final int NONCE_BYTES = 20;

  private NodeLogin() {}

  /** Returns the proof at its end. */
  public static NodeProof prove(
      RedisConnection connection, Address.Tcp dialed, NodeProof.Secrets secrets)
      throws IOException {
    byte[] nonce = new byte[NONCE_BYTES];
    new SecureRandom().nextBytes(nonce);
    NodeProof proof =
        new NodeProof(
            secrets,
            new ProofKeys(),
            HexFormat.of().formatHex(nonce),
            new io.vigil.core.base.Address(dialed.host(), dialed.port()),
            dialed.toString());
    String message = proof.hello();
    while (message != null) {
      Reply reply =
          connection.call(RedisConnection.rawWords("AUTH", Credentials.NODE_USER, message));
      message = proof.next((reply instanceof Reply.Failure ? "-" : "+") + reply.asText());
    }
    return proof;
  }
}
