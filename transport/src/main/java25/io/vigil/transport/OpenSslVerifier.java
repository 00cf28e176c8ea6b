package io.vigil.transport;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.net.ssl.SSLException;
import javax.net.ssl.X509TrustManager;

/**
 * Verifies one peer's chain with the Java trust manager, so both providers trust the same peers.
 */
final class OpenSslVerifier {
  private static final int ERR_CERT_REJECTED = 28;
  private static final int MAX_CHAIN_LENGTH = 10;

  /** The JDK's name for the key exchange of TLS 1.3. */
  private static final String AUTH_TYPE = "UNKNOWN";

  private static final ThreadLocal<OpenSslVerifier> CURRENT = new ThreadLocal<>();

  /** The address of {@link #verify}. */
  static final long CALLBACK = link();

  private final X509TrustManager trust;
  private final boolean peerIsServer;
  private Throwable failure;

  OpenSslVerifier(X509TrustManager trust, boolean peerIsServer) {
    this.trust = trust;
    this.peerIsServer = peerIsServer;
  }

  @SuppressWarnings("restricted") // Loaded only with native access.
  private static long link() {
    FunctionDescriptor type = FunctionDescriptor.of(JAVA_INT, JAVA_LONG, JAVA_LONG);
    try {
      MethodHandle target =
          MethodHandles.lookup().findStatic(OpenSslVerifier.class, "verify", type.toMethodType());
      return Linker.nativeLinker().upcallStub(target, type, Arena.global()).address();
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Cannot link the verification callback", e);
    }
  }

  /** Returns the result of {@code SSL_do_handshake}, or throws if the peer was rejected. */
  int handshake(long ssl) throws IOException {
    CURRENT.set(this);
    int result = (int) OpenSsl.SSL_DO_HANDSHAKE.call(ssl);
    CURRENT.set(null);
    if (failure instanceof Error error) {
      throw error;
    }
    if (failure instanceof RuntimeException unexpected) {
      throw unexpected; // Not a verdict on the peer: TlsStream.work logs it.
    }
    if (failure != null) {
      throw new SSLException(failure.getMessage(), failure);
    }
    return result;
  }

  /** Called by OpenSSL; returns 1 to accept the peer. */
  static int verify(long store, long unused) {
    OpenSslVerifier verifier = CURRENT.get();
    if (verifier == null) {
      return 0;
    }
    try {
      verifier.check(OpenSsl.X509_STORE_CTX_GET0_UNTRUSTED.call(store));
      return 1;
    } catch (Throwable e) { // Anything thrown into native code would abort the JVM.
      verifier.failure = e;
      OpenSsl.X509_STORE_CTX_SET_ERROR.call(store, ERR_CERT_REJECTED);
      return 0;
    }
  }

  /** {@code stack} is the chain as the peer sent it, its own certificate first. */
  private void check(long stack) throws IOException, CertificateException {
    X509Certificate[] chain = new X509Certificate[(int) OpenSsl.OPENSSL_SK_NUM.call(stack)];
    if (chain.length > MAX_CHAIN_LENGTH) {
      throw new CertificateException("certificate chain too long");
    }
    for (int i = 0; i < chain.length; i++) {
      chain[i] = toJava(OpenSsl.OPENSSL_SK_VALUE.call(stack, i));
    }
    if (peerIsServer) {
      trust.checkServerTrusted(chain, AUTH_TYPE);
    } else {
      trust.checkClientTrusted(chain, AUTH_TYPE);
    }
  }

  static X509Certificate toJava(long certificate) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment der = arena.allocate(OpenSsl.check(OpenSsl.I2D_X509.call(certificate, 0)));
      long cursor = arena.allocateFrom(JAVA_LONG, der.address()).address();
      OpenSsl.check(OpenSsl.I2D_X509.call(certificate, cursor));
      return (X509Certificate)
          CertificateFactory.getInstance("X.509")
              .generateCertificate(new ByteArrayInputStream(der.toArray(JAVA_BYTE)));
    } catch (CertificateException e) {
      throw new SSLException(e.getMessage(), e);
    }
  }
}
