package io.vigil.core.consensus;

import io.vigil.core.propagation.Position;

/** Where a data node takes connections. */
public record Endpoint(String host, int port) {
  /** Parses {@code host:port}; null for anything else. */
  public static Endpoint parse(String text) {
    int colon = text.lastIndexOf(':');
    long port = colon < 1 ? -1 : Position.number(text.substring(colon + 1));
    if (port < 1 || port > 65_535) {
      return null;
    }
    return new Endpoint(text.substring(0, colon).replace("[", "").replace("]", ""), (int) port);
  }

  @Override
  public String toString() {
    return host + ":" + port;
  }
}
