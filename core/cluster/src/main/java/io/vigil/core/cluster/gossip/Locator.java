package io.vigil.core.cluster.gossip;

import io.vigil.core.base.Sequences;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodeFlag;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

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

  private final ClusterContext context;
  private final Bus bus;
  private final Supplier<MembershipListener> listener;
  private final ClusterMap map;

  /** Open probes. Each link belongs to a placeholder node that is not in the map. */
  private final Map<NodeAddress, ClusterNode> probes = new LinkedHashMap<>();

  /** Addresses that members have left, which another member may have taken; probed in rotation. */
  private final Set<NodeAddress> formerAddresses = new LinkedHashSet<>();

  /** Nodes whose hostname is being looked up. */
  private final Set<ClusterNode> resolving = new LinkedHashSet<>();

  private long probedMs;

  Locator(ClusterContext context, Bus bus, Supplier<MembershipListener> listener) {
    this.context = context;
    this.bus = bus;
    this.listener = listener;
    this.map = context.map();
  }

  /** The addresses from nodes.conf get one period before anything else is tried. */
  void start() {
    probedMs = context.nowMs();
    remember(map.myself().address());
  }

  /** Closes all probes and forgets former addresses. */
  void clear() {
    probes.values().forEach(probe -> bus.drop(bus.outbound(probe), "probe cancelled"));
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
    if (address.equals(node.address()) && !node.is(NodeFlag.NO_ADDRESS)) {
      return;
    }
    remember(node.lastKnownAddress());
    node.moveTo(address);
    bus.drop(bus.outbound(node), "the node has moved");
    context
        .log()
        .warning(
            "Address updated for node " + node + ", now " + address.host() + ":" + address.port());
    if (map.myself().primary() == node) {
      listener.get().primaryChanged();
    }
    context.changed();
  }

  /** Handles the reply to a probe, or a reply from a different node than the one dialed. */
  void unexpectedReply(BusLink link, Header header) {
    ClusterNode dialed = link.node();
    NodeAddress address = addressOf(link, header);
    bus.drop(link, "another node answers here");
    if (map.find(dialed.id()) == dialed) {
      context
          .log()
          .warning(
              "Node "
                  + dialed
                  + " is no longer at "
                  + dialed.address().host()
                  + ":"
                  + dialed.address().port()
                  + ": a node with a different ID replies there.");
      dialed.loseAddress();
      context.changed();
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
    if (context.settings().clusterAnnounceIp.isSet() || host.equals(self.address().host())) {
      return;
    }
    boolean dialedByMember = link.isInbound() && link.node() != null;
    if (meet || self.address().host().isEmpty() || dialedByMember && !isOwnHostInUse()) {
      remember(self.address());
      self.address(self.address().withHost(host));
      context.log().warning("IP address for this node updated to " + host);
      context.changed();
    }
  }

  private boolean isOwnHostInUse() {
    String host = map.myself().address().host();
    return map.nodes().stream()
        .filter(node -> bus.inbound(node) != null && !node.isDoubted())
        .anyMatch(node -> bus.inbound(node).localHost().equals(host));
  }

  private void remember(NodeAddress address) {
    if (!address.host().isEmpty()) {
      Sequences.addLast(formerAddresses, address);
    }
    if (formerAddresses.size() > MAX_FORMER_ADDRESSES) {
      Sequences.removeFirst(formerAddresses);
    }
  }

  // ---- probing

  void tick() {
    if (context.nowMs() - probedMs < PROBE_PERIOD_MS) {
      return;
    }
    probedMs = context.nowMs();
    expireProbes();
    List<ClusterNode> unreachable = map.nodes();
    unreachable.removeIf(node -> !isUnreachable(node));
    if (unreachable.isEmpty()) {
      return;
    }
    for (ClusterNode node : unreachable) {
      probe(node.lostAddress());
      probeHostname(node);
    }
    if (!formerAddresses.isEmpty() && unreachable.stream().anyMatch(ClusterNode::isDoubted)) {
      NodeAddress next = Sequences.first(formerAddresses);
      Sequences.addLast(formerAddresses, next);
      probe(next);
    }
  }

  private static boolean isUnreachable(ClusterNode node) {
    return !node.isConnected() && node.isPeer();
  }

  private void expireProbes() {
    for (ClusterNode probe : probes.values()) {
      if (context.nowMs() - probe.createdMs() > context.exchangeTimeoutMs()) {
        bus.drop(bus.outbound(probe), "probe timed out");
      }
    }
    probes.values().removeIf(probe -> !probe.hasLink());
  }

  /** Resolves first, so that a probe stuck on the old IP does not delay one to the new IP. */
  private void probeHostname(ClusterNode node) {
    if (node.hostname().isEmpty() || !resolving.add(node)) {
      return;
    }
    // A nodes.conf from Redis has no ports for a noaddr node; ours are the best guess.
    NodeAddress known = node.lastKnownAddress();
    NodeAddress ports = known.busPort() == 0 ? map.myself().address() : known;

    context
        .env()
        .dns()
        .resolve(
            node.hostname(),
            (ip, error) -> {
              resolving.remove(node);
              if (ip == null) {
                context.log().debug("Cannot resolve " + node.hostname() + ": " + error);
              } else if (context.isRunning() && isUnreachable(node)) {
                probe(ports.withHost(ip));
              }
            });
  }

  private void probe(NodeAddress address) {
    if (address.host().isEmpty() || probes.containsKey(address) || isDialedAnyway(address)) {
      return;
    }
    ClusterNode placeholder = context.newNode(0);
    placeholder.address(address);
    probes.put(address, placeholder);
    bus.connect(placeholder);
  }

  /** True for the current address of a peer, and for this node's own once a peer has used it. */
  private boolean isDialedAnyway(NodeAddress address) {
    return map.nodes().stream()
        .filter(node -> node.address().equals(address))
        .anyMatch(node -> node != map.myself() || isOwnHostInUse());
  }
}
