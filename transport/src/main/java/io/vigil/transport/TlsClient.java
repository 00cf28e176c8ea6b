package io.vigil.transport;

import io.vigil.core.env.IoError;
import io.vigil.core.env.TlsOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SNIServerName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/** Puts TLS over the blocking connections of a tool. */
public final class TlsClient {
  private static final int ALERT_RECORD = 21;
  private static final int HANDSHAKE_RECORD = 22;

  /** Where systems keep the authorities that OpenSSL trusts by itself: Debian's way, Red Hat's. */
  private static final List<String> SYSTEM_AUTHORITIES =
      List.of("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt");

  /**
   * What is not wanted is null.
   *
   * @param own certificate and key to show, in PEM
   * @param authorityFile certificates of those that sign servers' certificates
   * @param authorityDirectory a folder of such files; without either those the system trusts
   * @param trustsAnybody whether the server's certificate is not looked at
   * @param serverName the name to ask for where a server has certificates of several
   * @param ciphers of TLS 1.2, as OpenSSL writes them
   * @param cipherSuites of TLS 1.3, by colons
   */
  public record Options(
      TlsOptions.KeyPair own,
      String authorityFile,
      String authorityDirectory,
      boolean trustsAnybody,
      String serverName,
      String ciphers,
      String cipherSuites) {}

  private final SSLSocketFactory sockets;
  private final ClientKeys keys;
  private final String[] ciphers;
  private final List<SNIServerName> names;
  private final PeerNames peerNames;

  /** As the links between nodes, this client accepts a certificate with any name. */
  public TlsClient(Options options) throws IOException {
    this(options, null);
  }

  /**
   * Reads the files.
   *
   * @param peerNames what {@link #verifyName} accepts; null for any name
   * @throws IOException saying what cannot be used
   */
  public TlsClient(Options options, PeerNames peerNames) throws IOException {
    this.peerNames = peerNames;
    TlsFiles files = new TlsFiles(Path::of);
    keys =
        new ClientKeys(
            options.own() == null ? TlsFiles.Identity.NONE : files.identity(options.own()));
    SSLContext context = TlsFiles.context(new KeyManager[] {keys}, trust(options, files));
    sockets = context.getSocketFactory();
    ciphers = CipherNames.enabled(context, options.ciphers(), options.cipherSuites());
    try {
      names =
          options.serverName() == null ? List.of() : List.of(new SNIHostName(options.serverName()));
    } catch (IllegalArgumentException e) {
      throw new IOException("no host name: " + options.serverName(), e);
    }
  }

  /** The hosts that the certificate of this pair names. */
  public static List<String> namesOf(TlsOptions.KeyPair pair) throws IOException {
    return CertificateNames.servers(new TlsFiles(Path::of).identity(pair).chain().get(0));
  }

  /** Throws if the server at a socket from {@link #over} is not certified as {@code host}. */
  public void verifyName(Socket socket, String host) throws IOException {
    if (peerNames != null) {
      peerNames.check(
          host, (X509Certificate) ((SSLSocket) socket).getSession().getPeerCertificates()[0]);
    }
  }

  /** Sends a ClientHello on a new connection; true if a TLS record comes back. */
  public static boolean isSpokenOn(Socket connection) throws IOException {
    SSLEngine engine = TlsFiles.context(null, FixedTrust.anybody()).createSSLEngine();
    engine.setUseClientMode(true);
    ByteBuffer hello = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
    engine.wrap(ByteBuffer.allocate(0), hello);
    connection.getOutputStream().write(hello.array(), 0, hello.position());
    int type = connection.getInputStream().read();
    return type == HANDSHAKE_RECORD || type == ALERT_RECORD;
  }

  private static TrustManager trust(Options options, TlsFiles files) throws IOException {
    if (options.trustsAnybody()) {
      return FixedTrust.anybody();
    }
    String file = options.authorityFile();
    if (file == null && options.authorityDirectory() == null) {
      file =
          SYSTEM_AUTHORITIES.stream()
              .filter(each -> Files.isReadable(Path.of(each)))
              .findFirst()
              .orElse(null);
      if (file == null) {
        return null;
      }
    }
    return files.trust(file, options.authorityDirectory());
  }

  /**
   * Shakes hands over a connection and returns what then carries the plain bytes. Closing it closes
   * the connection.
   *
   * @throws IOException saying why there was no agreement
   */
  public Socket over(Socket connection) throws IOException {
    InetSocketAddress peer = (InetSocketAddress) connection.getRemoteSocketAddress();
    SSLSocket socket =
        (SSLSocket)
            sockets.createSocket(
                connection, peer.getAddress().getHostAddress(), peer.getPort(), true);
    SSLParameters parameters = socket.getSSLParameters();
    parameters.setCipherSuites(ciphers);
    parameters.setServerNames(names);
    socket.setSSLParameters(parameters);
    try {
      socket.startHandshake();
    } catch (IOException e) {
      throw e.getCause() instanceof CertificateException untrusted
          ? new SSLPeerUnverifiedException(untrusted.getMessage())
          : explain(socket, e);
    }
    return socket;
  }

  /**
   * Names the client certificate in a failure before the first reply, if the server asked for it.
   */
  public IOException explain(Socket socket, IOException failure) {
    String rejection = keys.rejection(socket);
    return rejection != null
            && (failure instanceof SSLException || failure instanceof SocketException)
        ? IoError.TLS.exception(rejection, failure)
        : failure;
  }
}
