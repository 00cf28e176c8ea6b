package io.vigil.cli.cluster;

import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Where a node is: {@code host:port} or {@code host:port@busPort}.
 *
 * @param busPort the port that nodes speak to each other on, 0 if not told
 */
record NodeAddress(String host, int port, int busPort) {
  private static final int BUS_DISTANCE = 10_000;

  /** The address that a text gives; null if it has no port. */
  static NodeAddress parse(String text) {
    int at = text.lastIndexOf('@');
    String client = at < 0 ? text : text.substring(0, at);
    int colon = client.lastIndexOf(':');
    if (colon < 0) {
      return null;
    }
    return new NodeAddress(
        client.substring(0, colon),
        LeadingNumber.of(client.substring(colon + 1)),
        at < 0 ? 0 : LeadingNumber.of(text.substring(at + 1)));
  }

  /** The address in arguments: one {@code host:port} or a host and a port; null if neither. */
  static NodeAddress of(List<byte[]> arguments) {
    String first = new String(arguments.getFirst(), StandardCharsets.UTF_8);
    NodeAddress address =
        arguments.size() == 1
            ? parse(first)
            : new NodeAddress(
                first, LeadingNumber.of(new String(arguments.get(1), StandardCharsets.UTF_8)), 0);
    return address == null || address.port == 0 ? null : address;
  }

  /** Whether the port of the bus does not follow from the other one. */
  boolean hasUnusualBusPort() {
    return busPort != 0 && busPort != port + BUS_DISTANCE;
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
