package io.vigil.transport;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import io.vigil.core.env.TlsOptions;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import javax.net.ssl.SNIHostName;

/**
 * Configures OpenSSL from the keys, protocols and ciphers that {@link TlsContexts} has validated,
 * so that both providers accept the same files and directives.
 */
final class OpenSslProvider implements TlsProvider {
  private static final int CTRL_MODE = 33;
  private static final int CTRL_SET_SESS_CACHE_SIZE = 42;
  private static final int CTRL_SET_SESS_CACHE_MODE = 44;
  private static final int CTRL_CHAIN_CERT = 89;
  private static final int CTRL_SET_DH_AUTO = 118;
  private static final int CTRL_SET_MIN_PROTO_VERSION = 123;
  private static final int TLS_1_2 = 0x303;
  private static final int MODE_NO_AUTO_CHAIN = 0x8;
  private static final int MODE_RELEASE_BUFFERS = 0x10;
  private static final long OP_NO_TICKET = 1L << 14;
  private static final long OP_NO_COMPRESSION = 1L << 17;
  private static final long OP_CIPHER_SERVER_PREFERENCE = 1L << 22;
  private static final long OP_NO_TLS_1_2 = 1L << 27;
  private static final long OP_NO_TLS_1_3 = 1L << 29;
  private static final long OP_NO_RENEGOTIATION = 1L << 30;
  private static final int VERIFY_NONE = 0;
  private static final int VERIFY_PEER = 1;
  private static final int VERIFY_FAIL_IF_NO_PEER_CERT = 2;

  /** Admits peers with 1024-bit RSA keys, as the JDK does. */
  private static final int SECURITY_LEVEL = 1;

  /** Java clients reject handshake messages above 32 KiB. */
  private static final int MAX_CA_NAME_BYTES = 30_000;

  /** The cache is outside the heap: at 8 KiB a session, it may take 1/64 as much. */
  private static final long MAX_SESSIONS = Runtime.getRuntime().maxMemory() / 64 / 8192;

  private final TlsContexts settings;
  private long accepting;
  private long acceptingMutual;
  private long connecting;

  OpenSslProvider(TlsContexts settings) throws IOException {
    this.settings = settings;
    OpenSsl.initialize();
    boolean configured = false;
    try (Arena arena = Arena.ofConfined()) {
      accepting = OpenSsl.SSL_CTX_NEW.create(OpenSsl.TLS_METHOD.call(0));
      configureAccepting(accepting, settings.options.clients(), arena);
      acceptingMutual = OpenSsl.SSL_CTX_NEW.create(OpenSsl.TLS_METHOD.call(0));
      configureAccepting(acceptingMutual, TlsOptions.Clients.MUST_SHOW_ONE, arena);
      connecting = OpenSsl.SSL_CTX_NEW.create(OpenSsl.TLS_METHOD.call(0));
      configure(connecting, arena);
      useIdentity(connecting, settings.client);
      OpenSsl.SSL_CTX_SET_VERIFY.call(connecting, VERIFY_PEER);
      configured = true;
    } catch (CertificateEncodingException e) {
      throw new IOException(e.getMessage(), e);
    } finally {
      OpenSsl.clearErrors();
      if (!configured) {
        release();
      }
    }
  }

  private void configureAccepting(long context, TlsOptions.Clients clients, Arena arena)
      throws IOException, CertificateEncodingException {
    configure(context, arena);
    useIdentity(context, settings.server);
    configureClientAuthentication(context, clients);
    configureSessions(context, arena);
  }

  private void configure(long context, Arena arena) throws IOException {
    List<String> protocols = List.of(settings.protocols);
    long options = OP_NO_COMPRESSION | OP_NO_RENEGOTIATION;
    options |= protocols.contains("TLSv1.2") ? 0 : OP_NO_TLS_1_2;
    options |= protocols.contains("TLSv1.3") ? 0 : OP_NO_TLS_1_3;
    options |= settings.options.prefersOwnOrder() ? OP_CIPHER_SERVER_PREFERENCE : 0;
    OpenSsl.SSL_CTX_SET_OPTIONS.call(context, options);
    OpenSsl.SSL_CTX_SET_SECURITY_LEVEL.call(context, SECURITY_LEVEL);
    OpenSsl.check(OpenSsl.SSL_CTX_CTRL.call(context, CTRL_SET_MIN_PROTO_VERSION, TLS_1_2));
    OpenSsl.SSL_CTX_CTRL.call(context, CTRL_MODE, MODE_NO_AUTO_CHAIN | MODE_RELEASE_BUFFERS);
    OpenSsl.SSL_CTX_CTRL.call(context, CTRL_SET_DH_AUTO, 1);
    OpenSsl.check(OpenSsl.SSL_CTX_SET_CIPHER_LIST.call(context, ciphers(true, arena)));
    OpenSsl.check(OpenSsl.SSL_CTX_SET_CIPHERSUITES.call(context, ciphers(false, arena)));
    OpenSsl.SSL_CTX_SET_CERT_VERIFY_CALLBACK.call(context, OpenSslVerifier.CALLBACK);
  }

  private long ciphers(boolean ofTls12, Arena arena) {
    String names =
        Arrays.stream(settings.ciphers)
            .filter(suite -> suite.contains("_WITH_") == ofTls12)
            .map(CipherNames::ofOpenSsl)
            .collect(Collectors.joining(":"));
    return arena.allocateFrom(names).address();
  }

  private static void useIdentity(long context, TlsFiles.Identity identity)
      throws IOException, CertificateEncodingException {
    if (identity.chain().isEmpty()) {
      return;
    }
    for (int i = 0; i < identity.chain().size(); i++) {
      long certificate = decode(OpenSsl.D2I_X509, identity.chain().get(i).getEncoded());
      long result =
          i == 0
              ? OpenSsl.SSL_CTX_USE_CERTIFICATE.call(context, certificate)
              : OpenSsl.SSL_CTX_CTRL.call(context, CTRL_CHAIN_CERT, 1, certificate);
      OpenSsl.X509_FREE.call(certificate);
      OpenSsl.check(result);
    }
    long key = decode(OpenSsl.D2I_AUTOPRIVATEKEY, identity.key().getEncoded());
    long result = OpenSsl.SSL_CTX_USE_PRIVATEKEY.call(context, key);
    OpenSsl.EVP_PKEY_FREE.call(key);
    OpenSsl.check(result);
    OpenSsl.check(OpenSsl.SSL_CTX_CHECK_PRIVATE_KEY.call(context));
  }

  private static long decode(OpenSsl decoder, byte[] der) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocateFrom(JAVA_BYTE, der);
      long cursor = arena.allocateFrom(JAVA_LONG, bytes.address()).address();
      long object = decoder.call(0, cursor, der.length);
      bytes.fill((byte) 0); // It may be a private key.
      if (object == 0) {
        throw OpenSsl.takeError();
      }
      return object;
    }
  }

  private void configureClientAuthentication(long context, TlsOptions.Clients clients)
      throws IOException, CertificateEncodingException {
    int mode =
        switch (clients) {
          case NEED_NONE -> VERIFY_NONE;
          case MAY_SHOW_ONE -> VERIFY_PEER;
          case MUST_SHOW_ONE -> VERIFY_PEER | VERIFY_FAIL_IF_NO_PEER_CERT;
        };
    OpenSsl.SSL_CTX_SET_VERIFY.call(context, mode);
    // Clients with several certificates choose by the names of the CAs.
    X509Certificate[] issuers = settings.trust.getAcceptedIssuers();
    int nameBytes = 0;
    for (X509Certificate issuer : issuers) {
      nameBytes += Short.BYTES + issuer.getSubjectX500Principal().getEncoded().length;
    }
    if (mode == VERIFY_NONE || nameBytes > MAX_CA_NAME_BYTES) {
      return;
    }
    for (X509Certificate issuer : issuers) {
      long certificate = decode(OpenSsl.D2I_X509, issuer.getEncoded());
      long result = OpenSsl.SSL_CTX_ADD_CLIENT_CA.call(context, certificate);
      OpenSsl.X509_FREE.call(certificate);
      OpenSsl.check(result);
    }
  }

  private void configureSessions(long context, Arena arena) throws IOException {
    TlsOptions options = settings.options;
    MemorySegment id = arena.allocateFrom("vigil");
    OpenSsl.check(
        OpenSsl.SSL_CTX_SET_SESSION_ID_CONTEXT.call(context, id.address(), id.byteSize()));
    int size = options.cachedSessions();
    OpenSsl.SSL_CTX_SET_NUM_TICKETS.call(context, size < 0 ? 0 : 1);
    if (size < 0) {
      OpenSsl.SSL_CTX_CTRL.call(context, CTRL_SET_SESS_CACHE_MODE, 0);
      OpenSsl.SSL_CTX_SET_OPTIONS.call(context, OP_NO_TICKET);
    } else {
      long limit = size == 0 ? MAX_SESSIONS : Math.min(size, MAX_SESSIONS);
      OpenSsl.SSL_CTX_CTRL.call(context, CTRL_SET_SESS_CACHE_SIZE, limit);
      OpenSsl.SSL_CTX_SET_TIMEOUT.call(context, options.cacheSeconds());
    }
  }

  @Override
  public String name() {
    return OpenSsl.text(OpenSsl.OPENSSL_VERSION.call(0));
  }

  @Override
  public TlsStream forAccepted(boolean mutual) {
    return new OpenSslStream(mutual ? acceptingMutual : accepting, settings.trust, false, null);
  }

  @Override
  public TlsStream forConnecting(String peer) {
    SNIHostName name = TlsProvider.serverName(peer);
    return new OpenSslStream(
        connecting, settings.trust, true, name == null ? null : name.getAsciiName());
  }

  @Override
  public void release() {
    OpenSsl.SSL_CTX_FREE.call(accepting);
    OpenSsl.SSL_CTX_FREE.call(acceptingMutual);
    OpenSsl.SSL_CTX_FREE.call(connecting);
    accepting = 0;
    acceptingMutual = 0;
    connecting = 0;
  }
}
