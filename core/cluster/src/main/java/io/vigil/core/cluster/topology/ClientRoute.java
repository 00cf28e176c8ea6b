package io.vigil.core.cluster.topology;

import io.vigil.core.config.Settings;

/** How a client is connected, which decides the address that it is given for each node. */
public record ClientRoute(boolean tlsCluster, boolean tlsClient, boolean ipv6) {
  public String host(ClusterNode node) {
    String announced = ipv6 ? node.clientEndpoint.ipv6() : node.clientEndpoint.ipv4();
    return announced.isEmpty() ? node.address.host() : announced;
  }

  /** The port of the client's own transport, or else that of the cluster's. */
  public int port(ClusterNode node) {
    int port = port(node, tlsClient);
    return port != 0 ? port : port(node, tlsCluster);
  }

  /** The node's TLS or plain port; 0 if it has none. */
  public int port(ClusterNode node, boolean tls) {
    int announced = tls ? node.clientEndpoint.tlsPort() : node.clientEndpoint.port();
    if (announced != 0) {
      return announced;
    }
    return tls == tlsCluster ? node.address.port() : node.address.otherPort();
  }

  /** The host that clients are given, by {@code cluster-preferred-endpoint-type}. */
  public String endpoint(ClusterNode node, Settings settings) {
    return switch (settings.clusterPreferredEndpointType.get()) {
      case "hostname" -> node.hostname.isEmpty() ? "?" : node.hostname;
      case "unknown-endpoint" -> "";
      default -> host(node);
    };
  }
}
