package io.vigil.backup.store;

import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.Authenticator;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.PasswordAuthentication;
import java.net.Proxy;
import java.net.URI;
import java.net.URISyntaxException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManagerFactory;
import software.amazon.awssdk.core.exception.NonRetryableException;
import software.amazon.awssdk.http.SdkHttpClient;
import software.amazon.awssdk.http.SdkHttpService;
import software.amazon.awssdk.http.urlconnection.UrlConnectionFactory;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.utils.AttributeMap;

/**
 * Opens the SDK's connections. Its own factory reads only {@code HTTP_PROXY}, knows no domains in
 * {@code NO_PROXY}, and ignores {@code AWS_CA_BUNDLE}.
 */
final class HttpConnections implements UrlConnectionFactory {
  private static final int CONNECT_TIMEOUT_MS = 5000;
  private static final int READ_TIMEOUT_MS = 30_000;
  private static final String NO_TUNNEL_LOGIN = "jdk.http.auth.tunneling.disabledSchemes";

  static {
    // By default the JDK does not send a proxy's password with CONNECT.
    System.getProperties().putIfAbsent(NO_TUNNEL_LOGIN, "");
  }

  private final Supplier<SSLSocketFactory> tls;

  /** The JDK reuses a connection only with the same authenticator. */
  private final Map<String, Authenticator> logins = new ConcurrentHashMap<>();

  /** Gives the same connections to the STS clients that the SDK builds for roles. */
  public static final class Service implements SdkHttpService, SdkHttpClient.Builder<Service> {
    @Override
    public Service createHttpClientBuilder() {
      return this;
    }

    @Override
    public SdkHttpClient buildWithDefaults(AttributeMap defaults) {
      try {
        // The S3 client logs the same reloads.
        return UrlConnectionHttpClient.create(new HttpConnections(line -> {}));
      } catch (IOException e) {
        throw new UncheckedIOException(e.getMessage(), e);
      }
    }
  }

  HttpConnections(Consumer<String> log) throws IOException {
    Path bundle =
        AwsSettings.variableOrProfile("AWS_CA_BUNDLE", "ca_bundle").map(Path::of).orElse(null);
    tls =
        bundle == null
            ? HttpsURLConnection::getDefaultSSLSocketFactory
            : new Reloaded<>("AWS_CA_BUNDLE", List.of(bundle), () -> trusting(bundle), log);
  }

  @Override
  public HttpURLConnection createConnection(URI target) {
    URI proxy = proxyFor(target);
    HttpURLConnection connection;
    try {
      connection = (HttpURLConnection) withPath(target).toURL().openConnection(route(proxy));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (proxy != null && proxy.getUserInfo() != null) {
      connection.setAuthenticator(logins.computeIfAbsent(proxy.getUserInfo(), ProxyLogin::new));
    }
    if (connection instanceof HttpsURLConnection https) {
      https.setSSLSocketFactory(tls.get());
    }
    connection.setConnectTimeout(CONNECT_TIMEOUT_MS);
    connection.setReadTimeout(READ_TIMEOUT_MS);
    return connection;
  }

  /** The listing of a bucket in the host name has none, which not every proxy accepts. */
  private static URI withPath(URI target) {
    return target.getRawPath().isEmpty()
        ? URI.create(target.toString().replaceFirst("\\?|$", "/$0"))
        : target;
  }

  private static Proxy route(URI proxy) {
    if (proxy == null) {
      return Proxy.NO_PROXY;
    }
    int port = proxy.getPort() < 0 ? 80 : proxy.getPort();
    return new Proxy(Proxy.Type.HTTP, InetSocketAddress.createUnresolved(proxy.getHost(), port));
  }

  /** Null for a direct connection. */
  private static URI proxyFor(URI target) {
    Optional<String> text =
        target.getScheme().equals("https")
            ? AwsSettings.variable("https_proxy", "HTTPS_PROXY", "http_proxy", "HTTP_PROXY")
            : AwsSettings.variable("http_proxy", "HTTP_PROXY");
    if (text.isEmpty()
        || NoProxy.covers(AwsSettings.variable("no_proxy", "NO_PROXY").orElse(""), target)) {
      return null;
    }
    String problem =
        "HTTPS_PROXY and HTTP_PROXY must have the form http://[USER:PASSWORD@]HOST:PORT";
    try {
      URI proxy = new URI(text.get().contains("://") ? text.get() : "http://" + text.get());
      if (proxy.getHost() == null || !"http".equalsIgnoreCase(proxy.getScheme())) {
        throw NonRetryableException.create(problem);
      }
      return proxy;
    } catch (URISyntaxException e) {
      throw NonRetryableException.create(problem); // The cause would show the password.
    }
  }

  private static final class ProxyLogin extends Authenticator {
    private final String[] parts;

    ProxyLogin(String userInfo) {
      parts = userInfo.split(":", 2);
    }

    @Override
    protected PasswordAuthentication getPasswordAuthentication() {
      return getRequestorType() == RequestorType.PROXY
          ? new PasswordAuthentication(parts[0], (parts.length > 1 ? parts[1] : "").toCharArray())
          : null;
    }
  }

  private static SSLSocketFactory trusting(Path bundle) throws IOException {
    String problem = "cannot read AWS_CA_BUNDLE " + bundle + ": ";
    try (InputStream pem = Files.newInputStream(bundle)) {
      KeyStore authorities = KeyStore.getInstance(KeyStore.getDefaultType());
      authorities.load(null, null);
      for (Certificate ca : CertificateFactory.getInstance("X.509").generateCertificates(pem)) {
        authorities.setCertificateEntry("ca" + authorities.size(), ca);
      }
      if (authorities.size() == 0) {
        throw new IOException("it has no certificate");
      }
      TrustManagerFactory factory =
          TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
      factory.init(authorities);
      SSLContext context = SSLContext.getInstance("TLS");
      context.init(null, factory.getTrustManagers(), null);
      return context.getSocketFactory();
    } catch (IOException e) {
      throw new IOException(problem + SystemErrors.reason(e), e);
    } catch (GeneralSecurityException e) {
      throw new IOException(problem + e.getMessage(), e);
    }
  }
}
