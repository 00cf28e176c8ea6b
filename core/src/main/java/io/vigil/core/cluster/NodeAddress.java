package io.vigil.core.cluster;

/**
 * Where a node is reached.
 *
 * @param host a numeric address; empty where it is not known
 * @param port for clients: that with TLS in a cluster that is encrypted
 * @param otherPort the plain port if {@code port} uses TLS, else the TLS port; 0 for none
 * @param busPort for other nodes
 */
record NodeAddress(String host, int port, int otherPort, int busPort) {
  static final int MOST_PORT = 65_535;

  static final NodeAddress NONE = new NodeAddress("", 0, 0, 0);

  /** The bus listens so far above the port for clients, unless told otherwise. */
  static final int BUS_OFFSET = 10_000;

  /** The host of {@code ip:port} or {@code [ipv6]:port}. */
  static String hostOf(String address) {
    String host = address.substring(0, Math.max(0, address.lastIndexOf(':')));
    return host.startsWith("[") ? host.substring(1, host.length() - 1) : host;
  }

  NodeAddress withHost(String other) {
    return new NodeAddress(other, port, otherPort, busPort);
  }
}
