package io.vigil.core.cluster.topology;

import io.vigil.core.base.Address;
import io.vigil.core.config.Settings;

/**
 * What a node announces for clients only: {@code cluster-announce-client-*} and {@code
 * availability-zone}. Unset parts are empty or 0.
 */
public record ClientEndpoint(String ipv4, String ipv6, int port, int tlsPort, String zone) {
  public static final ClientEndpoint NONE = new ClientEndpoint("", "", 0, 0, "");

  public static ClientEndpoint of(Settings settings) {
    return new ClientEndpoint(
        settings.clusterAnnounceClientIpv4.get(),
        settings.clusterAnnounceClientIpv6.get(),
        settings.clusterAnnounceClientPort.getInt(),
        settings.clusterAnnounceClientTlsPort.getInt(),
        settings.availabilityZone.get());
  }

  /** Reads Valkey's {@code name=value} fields of an address in nodes.conf. */
  static ClientEndpoint parse(String[] fields) throws NodesText.Damaged {
    return new ClientEndpoint(
        value(fields, "client-ipv4="),
        value(fields, "client-ipv6="),
        parsePort(fields, "client-tcp-port="),
        parsePort(fields, "client-tls-port="),
        value(fields, "availability-zone="));
  }

  private static int parsePort(String[] fields, String prefix) throws NodesText.Damaged {
    String digits = value(fields, prefix);
    return digits.isEmpty() ? 0 : NodesText.number(digits, Address.MAX_PORT, prefix + digits);
  }

  private static String value(String[] fields, String prefix) {
    for (String field : fields) {
      if (field.startsWith(prefix)) {
        return field.substring(prefix.length());
      }
    }
    return "";
  }

  /** The fields for nodes.conf, each after a comma. */
  String fields() {
    return field("client-ipv4=", ipv4)
        + field("client-ipv6=", ipv6)
        + field("client-tcp-port=", port == 0 ? "" : Integer.toString(port))
        + field("client-tls-port=", tlsPort == 0 ? "" : Integer.toString(tlsPort))
        + field("availability-zone=", zone);
  }

  private static String field(String prefix, String value) {
    return value.isEmpty() || !NodesText.isWord(value) ? "" : "," + prefix + value;
  }
}
