package io.vigil.core.cluster;

import io.vigil.core.base.PlantedBug;
import io.vigil.core.cluster.BusMessage.Header;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * Tracks node addresses, which may change, be swapped or be reused by unrelated servers.
 *
 * <p>While a node is unreachable, its announced hostname and the addresses that members used before
 * are probed with a PING. The node id in the reply says who is there. A probe never sends MEET, so
 * it cannot join two clusters.
 */
final class Locator {
  private static final int PROBE_PERIOD_MS = 1000;
  private static final int MAX_FORMER_ADDRESSES = 16;

  private final Cluster cluster;
  private final ClusterMap map;

  /** Open probes. Each link belongs to a placeholder node that is not in the map. */
  private final Map<NodeAddress, ClusterNode> probes = new LinkedHashMap<>();

  /** Addresses that members have left, which another member may have taken; probed in rotation. */
  private final SequencedSet<NodeAddress> formerAddresses = new LinkedHashSet<>();

  private long probedMs;

  Locator(Cluster cluster) {
    this.cluster = cluster;
    this.map = cluster.map;
  }

  /** The addresses from nodes.conf get one period before anything else is tried. */
  void start() {
    probedMs = cluster.nowMs();
    remember(map.myself().address);
  }

  /** Closes all probes and forgets former addresses. */
  void clear() {
    probes.values().forEach(probe -> cluster.bus.drop(probe.link, "probe cancelled"));
    probes.clear();
    formerAddresses.clear();
  }

  // ---- learning addresses

  /** The sender's address: the one it announces, or else that of the connection. */
  static NodeAddress addressOf(BusLink link, Header header) {
    NodeAddress announced = header.address();
    return announced.host().isEmpty() ? announced.withHost(link.remoteHost()) : announced;
  }

  /** Records the address of {@code node}, and reconnects if it is new. */
  void move(ClusterNode node, NodeAddress address) {
    if (address.equals(node.address) && !node.is(NodeFlag.NO_ADDRESS)) {
      return;
    }
    remember(node.lastKnownAddress());
    node.address = address;
    node.lostAddress = NodeAddress.NONE;
    node.set(NodeFlag.NO_ADDRESS, false);
    cluster.bus.drop(node.link, "the node has moved");
    cluster.log.warning(
        "Address updated for node " + node + ", now " + address.host() + ":" + address.port());
    if (map.myself().primary == node) {
      cluster.upstream.update();
    }
    cluster.changed();
  }

  /** Handles the reply to a probe, or a reply from a different node than the one dialed. */
  void unexpectedReply(BusLink link, Header header) {
    ClusterNode dialed = link.node;
    NodeAddress address = addressOf(link, header);
    cluster.bus.drop(link, "another node answers here");
    if (map.find(dialed.id) == dialed) {
      cluster.log.warning(
          "Node "
              + dialed
              + " is no longer at "
              + dialed.address.host()
              + ":"
              + dialed.address.port()
              + ": a node with a different ID replies there.");
      dialed.lostAddress = dialed.address;
      dialed.address = NodeAddress.NONE;
      dialed.set(NodeFlag.NO_ADDRESS, true);
      cluster.changed();
    }
    ClusterNode found = map.find(header.sender());
    if (found != null && isUnreachable(found)) {
      move(found, address);
    }
  }

  /**
   * Learns this node's own IP from the address that a peer dialed. A host with several addresses
   * keeps the current one as long as any member still uses it.
   */
  void learnOwnHost(BusLink link, boolean meet) {
    ClusterNode self = map.myself();
    String host = link.localHost();
    if (cluster.settings.clusterAnnounceIp.isSet() || host.equals(self.address.host())) {
      return;
    }
    boolean dialedByMember = link.isInbound() && link.node != null;
    if (meet || self.address.host().isEmpty() || dialedByMember && !isOwnHostInUse()) {
      remember(self.address);
      self.address = self.address.withHost(host);
      cluster.log.warning("IP address for this node updated to " + host);
      cluster.changed();
    }
  }

  private boolean isOwnHostInUse() {
    String host = map.myself().address.host();
    return map.nodes().stream()
        .filter(node -> node.inboundLink != null && !node.isDoubted())
        .anyMatch(node -> node.inboundLink.localHost().equals(host));
  }

  private void remember(NodeAddress address) {
    if (!address.host().isEmpty()) {
      formerAddresses.addLast(address);
    }
    if (formerAddresses.size() > MAX_FORMER_ADDRESSES) {
      formerAddresses.removeFirst();
    }
  }

  // ---- probing

  void tick() {
    if (cluster.nowMs() - probedMs < PROBE_PERIOD_MS) {
      return;
    }
    probedMs = cluster.nowMs();
    expireProbes();
    List<ClusterNode> unreachable = map.nodes();
    unreachable.removeIf(node -> !isUnreachable(node));
    if (unreachable.isEmpty() || cluster.env.hasBug(PlantedBug.CLUSTER_ADDRESSES_NOT_PROBED)) {
      return;
    }
    for (ClusterNode node : unreachable) {
      probe(node.lostAddress);
      probeHostname(node);
    }
    if (!formerAddresses.isEmpty() && unreachable.stream().anyMatch(ClusterNode::isDoubted)) {
      NodeAddress next = formerAddresses.getFirst();
      formerAddresses.addLast(next);
      probe(next);
    }
  }

  private static boolean isUnreachable(ClusterNode node) {
    return !node.isConnected() && !node.is(NodeFlag.MYSELF) && !node.is(NodeFlag.HANDSHAKE);
  }

  private void expireProbes() {
    for (ClusterNode probe : probes.values()) {
      if (cluster.nowMs() - probe.createdMs > cluster.exchangeTimeoutMs()) {
        cluster.bus.drop(probe.link, "probe timed out");
      }
    }
    probes.values().removeIf(probe -> probe.link == null);
  }

  /** Resolves first, so that a probe stuck on the old IP does not delay one to the new IP. */
  private void probeHostname(ClusterNode node) {
    if (node.hostname.isEmpty() || node.resolving) {
      return;
    }
    // A nodes.conf from Redis has no ports for a noaddr node; ours are the best guess.
    NodeAddress known = node.lastKnownAddress();
    NodeAddress ports = known.busPort() == 0 ? map.myself().address : known;
    node.resolving = true;
    cluster
        .env
        .dns()
        .resolve(
            node.hostname,
            (ip, error) -> {
              node.resolving = false;
              if (ip == null) {
                cluster.log.debug("Cannot resolve " + node.hostname + ": " + error);
              } else if (cluster.isRunning() && isUnreachable(node)) {
                probe(ports.withHost(ip));
              }
            });
  }

  private void probe(NodeAddress address) {
    if (address.host().isEmpty() || probes.containsKey(address) || isDialedAnyway(address)) {
      return;
    }
    ClusterNode placeholder = cluster.newNode(0);
    placeholder.address = address;
    probes.put(address, placeholder);
    cluster.bus.connect(placeholder);
  }

  /** True for the current address of a peer, and for this node's own once a peer has used it. */
  private boolean isDialedAnyway(NodeAddress address) {
    return map.nodes().stream()
        .filter(node -> node.address.equals(address))
        .anyMatch(node -> node != map.myself() || isOwnHostInUse());
  }
}
