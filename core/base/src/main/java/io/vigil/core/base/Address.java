package io.vigil.core.base;

/** Where a node listens: a numeric address or a host name, and a port. */
public record Address(String host, int port) {
  public static final int MAX_PORT = 65_535;

  /** Parses {@code host:port} or {@code [ipv6]:port}; null for anything else. */
  public static Address parse(String text) {
    int colon = text.lastIndexOf(':');
    try {
      int port = colon < 1 ? 0 : Integer.parseInt(text.substring(colon + 1));
      return port < 1 || port > MAX_PORT ? null : new Address(hostOf(text), port);
    } catch (NumberFormatException malformed) {
      return null;
    }
  }

  /** The host of {@code host:port} or {@code [ipv6]:port}; empty if there is no colon. */
  public static String hostOf(String text) {
    return text.substring(0, Math.max(0, text.lastIndexOf(':'))).replace("[", "").replace("]", "");
  }

  /** {@code host:port}, with an IPv6 address in brackets. */
  public String joined() {
    return host.indexOf(':') < 0 ? toString() : "[" + host + "]:" + port;
  }

  /** {@code host port}, as in Sentinel's events and files. */
  public String spaced() {
    return host + " " + port;
  }

  /** {@code host:port} without brackets, as in logs and between data nodes. */
  @Override
  public String toString() {
    return host + ":" + port;
  }
}
