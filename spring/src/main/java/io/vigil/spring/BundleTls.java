package io.vigil.spring;

import java.util.function.Function;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.context.properties.source.InvalidConfigurationPropertyValueException;
import org.springframework.boot.ssl.NoSuchSslBundleException;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundles;
import org.springframework.boot.ssl.SslOptions;
import org.springframework.util.StringUtils;

/** Creates the proxy's TLS engines from an SSL bundle, and follows the bundle's reloads. */
final class BundleTls implements Function<String, SSLEngine> {
  private record Loaded(SSLContext context, SslOptions options) {}

  private final boolean verifyHostNames;
  private final boolean hasCertificate;
  private volatile Loaded loaded;

  /** Without a {@code name}, it trusts what the JVM trusts. */
  BundleTls(String name, ObjectProvider<SslBundles> bundles, boolean verifyHostNames) {
    this.verifyHostNames = verifyHostNames;
    try {
      if (StringUtils.hasText(name)) {
        SslBundle bundle = bundles.getObject().getBundle(name);
        load(bundle);
        // A bundle without any store has managers of its own, which may hold a key.
        hasCertificate =
            bundle.getStores().getKeyStore() != null || bundle.getStores().getTrustStore() == null;
        bundles.getObject().addBundleUpdateHandler(name, this::load);
      } else {
        load(SslBundle.systemDefault());
        hasCertificate = System.getProperty("javax.net.ssl.keyStore") != null;
      }
    } catch (NoSuchSslBundleException | IllegalArgumentException e) {
      throw new InvalidConfigurationPropertyValueException(
          "spring.data.redis.ssl.bundle", name, e.getMessage());
    }
  }

  /** Whether the engines may present a client certificate. */
  boolean hasCertificate() {
    return hasCertificate;
  }

  private void load(SslBundle bundle) {
    Loaded next = new Loaded(bundle.createSslContext(), bundle.getOptions());
    engine(next, "localhost"); // An unknown cipher or protocol fails now, not at each connection.
    loaded = next;
  }

  @Override
  public SSLEngine apply(String host) {
    return engine(loaded, host);
  }

  private SSLEngine engine(Loaded from, String host) {
    SSLEngine engine = from.context.createSSLEngine(host, -1);
    engine.setUseClientMode(true);
    SSLParameters parameters =
        new SSLParameters(from.options.getCiphers(), from.options.getEnabledProtocols());
    parameters.setEndpointIdentificationAlgorithm(verifyHostNames ? "HTTPS" : null);
    engine.setSSLParameters(parameters);
    return engine;
  }
}
