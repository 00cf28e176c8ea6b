package io.vigil.transport;

import java.io.IOException;
import java.util.function.Function;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLException;

/** Outgoing TLS with an application's own engines, which it creates for a host name. */
record SuppliedTls(Function<String, SSLEngine> engines) implements TlsProvider {
  @Override
  public String name() {
    return "application";
  }

  @Override
  public TlsStream forAccepted(boolean mutual) throws IOException {
    throw new SSLException("the application's TLS is only for outgoing connections");
  }

  @Override
  public TlsStream forConnecting(String peer) throws IOException {
    try {
      SSLEngine engine = engines.apply(peer);
      engine.setUseClientMode(true);
      return new JdkTlsStream(engine);
    } catch (RuntimeException e) {
      throw new SSLException("cannot create a TLS engine: " + e, e);
    }
  }
}
