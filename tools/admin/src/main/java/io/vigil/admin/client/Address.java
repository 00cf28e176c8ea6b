package io.vigil.admin.client;

import io.vigil.core.observe.InfoFields;

/** Where a server listens. */
public sealed interface Address {

  /**
   * A host name or literal, and a TCP port. Prints as a prompt shows it, with brackets around an
   * IPv6 literal.
   */
  record Tcp(String host, int port) implements Address {
    @Override
    public String toString() {
      return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }
  }

  /** The path of a unix socket. */
  record Unix(String path) implements Address {
    @Override
    public String toString() {
      return path;
    }
  }

  /** An invalid port becomes 0, which is unreachable. */
  static Tcp of(String host, long port) {
    return new Tcp(host, port < 0 || port > 65_535 ? 0 : (int) port);
  }

  /** Of an instance that INFO or a Sentinel describes. */
  static Tcp of(InfoFields instance) {
    return of(instance.text("ip"), instance.number("port"));
  }

  /** Parses {@code host:port}; null for anything else. */
  static Address parse(String text) {
    var parsed = io.vigil.core.base.Address.parse(text);
    return parsed == null ? null : new Tcp(parsed.host(), parsed.port());
  }
}
