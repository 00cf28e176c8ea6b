package io.vigil.transport;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import javax.net.ssl.HandshakeCompletedListener;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * The JDK's host name verification, as for HTTPS, of a certificate whose chain is already verified.
 *
 * <p>The JDK offers it only through its trust manager, which takes the name from a socket. So that
 * it serves several names, and OpenSSL's connections too, the manager trusts just this certificate
 * and gets a socket that only carries a name.
 */
final class JdkNameCheck {
  private final X509Certificate certificate;
  private final X509ExtendedTrustManager manager;

  JdkNameCheck(X509Certificate certificate) throws IOException {
    this.certificate = certificate;
    try {
      KeyStore store = KeyStore.getInstance("JKS");
      store.load(null, null);
      store.setCertificateEntry("peer", certificate);
      TrustManagerFactory factory = TrustManagerFactory.getInstance("PKIX");
      factory.init(store);
      manager = (X509ExtendedTrustManager) factory.getTrustManagers()[0];
    } catch (GeneralSecurityException e) {
      throw new SSLException("cannot check the certificate's name: " + e.getMessage(), e);
    }
  }

  /** True if the certificate is valid for this host name or IP address. */
  boolean accepts(String host) {
    try {
      manager.checkServerTrusted(new X509Certificate[] {certificate}, "UNKNOWN", new Named(host));
      return true;
    } catch (CertificateException otherName) {
      return false;
    }
  }

  /** Answers what the trust manager asks of a socket during a handshake with a host. */
  private static final class Named extends SSLSocket {
    private final String host;

    Named(String host) {
      this.host = host;
    }

    @Override
    public boolean isConnected() {
      return true;
    }

    @Override
    public SSLParameters getSSLParameters() {
      SSLParameters parameters = new SSLParameters();
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
      return parameters;
    }

    @Override
    public SSLSession getHandshakeSession() {
      return (SSLSession)
          Proxy.newProxyInstance(
              Named.class.getClassLoader(),
              new Class<?>[] {SSLSession.class},
              (session, method, arguments) ->
                  switch (method.getName()) {
                    case "getPeerHost" -> host;
                    case "getProtocol" -> "TLSv1.3";
                    default -> throw new UnsupportedOperationException(method.getName());
                  });
    }

    @Override
    public String[] getSupportedCipherSuites() {
      throw new UnsupportedOperationException();
    }

    @Override
    public String[] getEnabledCipherSuites() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void setEnabledCipherSuites(String[] suites) {
      throw new UnsupportedOperationException();
    }

    @Override
    public String[] getSupportedProtocols() {
      throw new UnsupportedOperationException();
    }

    @Override
    public String[] getEnabledProtocols() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void setEnabledProtocols(String[] protocols) {
      throw new UnsupportedOperationException();
    }

    @Override
    public SSLSession getSession() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void addHandshakeCompletedListener(HandshakeCompletedListener listener) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void removeHandshakeCompletedListener(HandshakeCompletedListener listener) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void startHandshake() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void setUseClientMode(boolean mode) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean getUseClientMode() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void setNeedClientAuth(boolean need) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean getNeedClientAuth() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void setWantClientAuth(boolean want) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean getWantClientAuth() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void setEnableSessionCreation(boolean flag) {
      throw new UnsupportedOperationException();
    }

    @Override
    public boolean getEnableSessionCreation() {
      throw new UnsupportedOperationException();
    }
  }
}
