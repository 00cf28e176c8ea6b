package io.vigil.core.cluster.failover;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.local.LocalServer;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;

/**
 * Points this replica's replication link at the right node: its primary or, during an election, a
 * replica that has more data.
 *
 * <p>Another server may have taken that node's address. So every new link sends PSYNC only after a
 * PONG with the expected node id has come from the same IP. This needs nothing from the peer that
 * Redis lacks, and no ACL permission.
 */
final class Upstream {
  private final ClusterContext context;
  private final Failover failover;
  private final LocalServer server;

  /** The IP that the replication link last connected to; null if none since the source changed. */
  private String peerHost;

  private Runnable pendingSync;
  private boolean suspended;

  /** The source announces a hostname as its IP, and the link used an outdated DNS answer. */
  private boolean wrongHost;

  private boolean busReconnected;

  Upstream(ClusterContext context, Failover failover) {
    this.context = context;
    this.failover = failover;
    this.server = context.server();
  }

  private ClusterNode source() {
    ClusterNode sibling = failover.fencing.catchUpSource();
    return sibling != null ? sibling : context.myself().primary();
  }

  private boolean follows(NodeAddress address) {
    Address link = address.forReplication(context.settings());
    return (link.host() + ":" + link.port()).equals(server.followed());
  }

  /** Applies any change of the source, of its address or of the fence. */
  void update() {
    ClusterNode source = source();
    boolean redial = wrongHost || busReconnected && server.isDialing();
    wrongHost = false;
    busReconnected = false;
    if (source != null && source.hasAddress() && (redial || !follows(source.address()))) {
      peerHost = null;
      pendingSync = null;
      suspended = false;
      Address link = source.address().forReplication(context.settings());
      server.follow(link.host(), link.port());
    }
    boolean catchingUp = failover.fencing.catchUpSource() != null && follows(source.address());
    boolean fenced = failover.fence.isActive() && !catchingUp;
    if (fenced != suspended) {
      suspended = fenced;
      server.suspend(fenced);
    }
  }

  /** The replication link has connected to {@code peerAddress}; {@code sync} sends its PSYNC. */
  void verify(String peerAddress, Runnable sync) {
    peerHost = Address.hostOf(peerAddress);
    pendingSync = sync;
    ClusterNode source = source();
    if (source != null) {
      failover.gossip.greet(failover.bus.outbound(source), Type.PING);
    }
  }

  /** A PONG with the expected id has arrived on an outbound link, possibly its first. */
  void replied(BusLink link, Header header) {
    ClusterNode node = link.node();
    if (node != source()) {
      return;
    }
    busReconnected |= !node.isConnected();
    wrongHost = peerHost != null && !peerHost.equals(link.remoteHost());
    boolean samePort =
        header.address().forReplication(context.settings()).port()
            == node.address().forReplication(context.settings()).port();
    if (pendingSync != null && !wrongHost && samePort && follows(node.address())) {
      Runnable sync = pendingSync;
      pendingSync = null;
      sync.run();
    }
  }
}
