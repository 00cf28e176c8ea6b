package io.vigil.transport;

import io.vigil.core.env.Log;
import java.io.IOException;
import javax.net.ssl.SNIHostName;

/** Creates the TLS streams of one configuration. Used inside the core. */
interface TlsProvider {
  /** The name for the log. */
  String name();

  /**
   * With {@code mutual} the peer needs a certificate whatever the options say, and cannot resume a
   * session that began without that requirement.
   */
  TlsStream forAccepted(boolean mutual) throws IOException;

  TlsStream forConnecting(String peer) throws IOException;

  /** Frees native memory. Existing streams keep working; no new one may be created. */
  default void release() {}

  /** OpenSSL where it is allowed, installed and accepts the configuration; otherwise the JDK. */
  static TlsProvider choose(TlsContexts jdk, boolean nativeAllowed, Log log) throws IOException {
    if (!nativeAllowed || forcesJdk(System.getenv("VIGIL_TLS_PROVIDER"))) {
      return jdk;
    }
    try {
      // By name, because it is compiled for Java 25.
      return Class.forName("io.vigil.transport.OpenSslProvider")
          .asSubclass(TlsProvider.class)
          .getDeclaredConstructor(TlsContexts.class)
          .newInstance(jdk);
    } catch (ReflectiveOperationException e) {
      if (e.getCause() instanceof IOException reason) {
        log.warning("Using the JDK's slower TLS instead of OpenSSL: " + reason.getMessage());
        return jdk;
      }
      throw new IllegalStateException("Cannot create the OpenSSL provider", e);
    }
  }

  private static boolean forcesJdk(String choice) throws IOException {
    if (choice == null || choice.isEmpty() || choice.equalsIgnoreCase("auto")) {
      return false;
    }
    if (!choice.equalsIgnoreCase("jdk")) {
      throw new IOException("VIGIL_TLS_PROVIDER is '" + choice + "'; it must be auto or jdk");
    }
    return true;
  }

  /** The name to send by SNI; null for an IP address or a name that SNI does not allow. */
  static SNIHostName serverName(String peer) {
    if (Addresses.literal(peer) != null) {
      return null;
    }
    try {
      return new SNIHostName(peer.endsWith(".") ? peer.substring(0, peer.length() - 1) : peer);
    } catch (IllegalArgumentException ignored) {
      return null; // A name such as my_redis is still reachable without SNI.
    }
  }
}
