package io.vigil.core.cluster.gossip;

import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClientEndpoint;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.config.Settings;
import java.util.List;

/**
 * What this node tells others of itself, by its configuration: where it is reached, and its names.
 */
public final class Announcement {
  private final ClusterContext context;
  private final Settings settings;
  private boolean announcesHost;
  private List<Object> configured = List.of();

  Announcement(ClusterContext context) {
    this.context = context;
    this.settings = context.settings();
  }

  /** Calls {@link #follow} if any directive that it reads has changed. */
  public void followChanges() {
    List<Object> now =
        List.of(
            address(),
            settings.clusterAnnounceHostname.get(),
            settings.clusterAnnounceHumanNodename.get(),
            ClientEndpoint.of(settings),
            settings.clusterReplicaNoFailover.get());
    if (!now.equals(configured)) {
      configured = now;
      follow();
    }
  }

  /** What other nodes are told of this one has changed in the configuration. */
  public void follow() {
    ClusterNode self = context.myself();
    if (self == null) {
      return;
    }
    NodeAddress address = address();
    // Where nothing is announced others have told it; what was announced before may be wrong.
    boolean told = address.host().isEmpty() && !announcesHost;
    announcesHost = !address.host().isEmpty();
    self.address(told ? address.withHost(self.address().host()) : address);
    self.hostname(orEmpty(settings.clusterAnnounceHostname.orNull()));
    self.humanName(orEmpty(settings.clusterAnnounceHumanNodename.orNull()));
    self.clientEndpoint(ClientEndpoint.of(settings));
    self.set(NodeFlag.NO_FAILOVER, settings.clusterReplicaNoFailover.get());
    context.changed();
  }

  private static String orEmpty(String orNull) {
    return orNull == null ? "" : orNull;
  }

  /** Where others reach this node; without a host they take that of the connection. */
  NodeAddress address() {
    boolean tls = settings.tlsCluster.get();
    int port = tls ? settings.tlsPort.getInt() : settings.port.getInt();
    int otherPort = tls ? settings.port.getInt() : settings.tlsPort.getInt();
    int busPort = busPort();
    int announcedPort = settings.clusterAnnouncePort.getInt();
    if (tls && settings.clusterAnnounceTlsPort.getInt() != 0) {
      port = settings.clusterAnnounceTlsPort.getInt();
      otherPort = announcedPort;
    } else if (announcedPort != 0) {
      port = announcedPort;
    }
    if (!tls && settings.clusterAnnounceTlsPort.getInt() != 0) {
      otherPort = settings.clusterAnnounceTlsPort.getInt();
    }
    if (settings.clusterAnnounceBusPort.getInt() != 0) {
      busPort = settings.clusterAnnounceBusPort.getInt();
    }
    return new NodeAddress(orEmpty(settings.clusterAnnounceIp.orNull()), port, otherPort, busPort);
  }

  /** The port that this node's bus listens on. */
  public int busPort() {
    int port = settings.tlsCluster.get() ? settings.tlsPort.getInt() : settings.port.getInt();
    int configured = settings.clusterPort.getInt();
    return configured != 0 ? configured : port + NodeAddress.BUS_OFFSET;
  }
}
