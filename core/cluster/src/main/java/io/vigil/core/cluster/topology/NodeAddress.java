package io.vigil.core.cluster.topology;

import io.vigil.core.base.Address;
import io.vigil.core.config.Settings;

/**
 * Where a node is reached.
 *
 * @param client for clients, with the TLS port in an encrypted cluster. The host is numeric, or
 *     empty if unknown.
 * @param otherPort the plain port if {@code client} uses TLS, else the TLS port; 0 for none
 * @param busPort for other nodes
 */
public record NodeAddress(Address client, int otherPort, int busPort) {
  public static final NodeAddress NONE = new NodeAddress("", 0, 0, 0);

  /** The bus listens so far above the port for clients, unless told otherwise. */
  public static final int BUS_OFFSET = 10_000;

  public NodeAddress(String host, int port, int otherPort, int busPort) {
    this(new Address(host, port), otherPort, busPort);
  }

  public String host() {
    return client.host();
  }

  public int port() {
    return client.port();
  }

  /**
   * The address for replication and slot migration, whose transport may differ from that of the
   * bus. With only one known port, it has that one.
   */
  public Address forReplication(Settings settings) {
    boolean differs = settings.tlsReplication.get() != settings.tlsCluster.get();
    return differs && otherPort != 0 ? new Address(host(), otherPort) : client;
  }

  public NodeAddress withHost(String other) {
    return new NodeAddress(other, port(), otherPort, busPort);
  }
}
