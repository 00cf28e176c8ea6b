package io.vigil.transport;

import java.net.Socket;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.cert.X509Certificate;
import java.util.Collections;
import java.util.Set;
import java.util.WeakHashMap;
import javax.net.ssl.X509ExtendedKeyManager;

/**
 * A tool's certificate, if any, and the connections on which a server has asked for one. A server
 * that rejects a client resets the connection, which often destroys the alert that says why.
 */
final class ClientKeys extends X509ExtendedKeyManager {
  private final TlsFiles.Identity identity;
  private final Set<Socket> asked =
      Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

  ClientKeys(TlsFiles.Identity identity) {
    this.identity = identity;
  }

  /**
   * The likely cause if the server drops this connection before any reply; null if it is not the
   * certificate.
   */
  String rejection(Socket socket) {
    if (!asked.contains(socket)) {
      return null;
    }
    if (identity.chain().isEmpty()) {
      return "the server requires a client certificate. Pass one with its key";
    }
    X509Certificate own = identity.chain().get(0);
    return "the server did not accept the client certificate "
        + own.getSubjectX500Principal()
        + ", issued by "
        + own.getIssuerX500Principal()
        + " and valid until "
        + own.getNotAfter().toInstant();
  }

  @Override
  public String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    asked.add(socket);
    return identity.chain().isEmpty()
        ? null
        : ((X509ExtendedKeyManager) identity.managers().get(0))
            .chooseClientAlias(keyTypes, issuers, socket);
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return identity.chain().toArray(X509Certificate[]::new);
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return identity.key();
  }

  @Override
  public String[] getClientAliases(String keyType, Principal[] issuers) {
    throw new UnsupportedOperationException();
  }

  @Override
  public String[] getServerAliases(String keyType, Principal[] issuers) {
    throw new UnsupportedOperationException();
  }

  @Override
  public String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    throw new UnsupportedOperationException();
  }
}
