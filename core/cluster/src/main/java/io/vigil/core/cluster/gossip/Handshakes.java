package io.vigil.core.cluster.gossip;

import io.vigil.core.base.Address;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodeFlag;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Joins two nodes after CLUSTER MEET. Each runs a handshake of its own, under a temporary id.
 *
 * <pre>
 *   A --MEET--> B --PONG--> A     A knows B
 *   B --PING--> A --PONG--> B     B knows A
 *   B --PONG--> A                 A knows that B does
 * </pre>
 *
 * <p>Either handshake can time out while the other succeeds, so A accepts a late reply, and repeats
 * the MEET until the last step. It never repeats it afterwards: a node that later drops its peer
 * with CLUSTER FORGET or RESET must not be pulled back in.
 */
public final class Handshakes {
  /** How long the connection of a timed-out MEET stays open. */
  public static final long LATE_REPLY_MS = 60_000;

  private final ClusterContext context;
  private final Bus bus;
  private final Gossip gossip;
  private final Locator locator;
  private final ForgottenNodes forgotten;
  private final ClusterMap map;
  private final Admission admission;

  /** Timed out and no longer in the map, but the peer may still read the MEET and act on it. */
  private final List<ClusterNode> overdue = new ArrayList<>();

  Handshakes(
      ClusterContext context, Bus bus, Gossip gossip, Locator locator, ForgottenNodes forgotten) {
    this.context = context;
    this.bus = bus;
    this.gossip = gossip;
    this.locator = locator;
    this.forgotten = forgotten;
    this.map = context.map();
    this.admission = new Admission(context, this::accept);
  }

  /** Handles CLUSTER MEET. */
  void start(NodeAddress address) {
    if (!isPending(address, null)) {
      add(NodeFlag.HANDSHAKE.bit() | NodeFlag.MEET.bit(), address, null);
    }
  }

  /** Replies to a MEET message; {@code sender} is null if it is unknown. */
  void met(BusLink link, Header header, ClusterNode sender, String proof) {
    boolean admitted = sender != null || admission.admits(link, header, proof);
    boolean wantsProof = !admitted && proof.isEmpty() && header.has(BusMessage.CAN_PROVE);
    locator.learnOwnHost(link, admitted);
    gossip.greet(link, Type.PONG, wantsProof ? BusMessage.WANTS_PROOF : 0);
    if (sender != null) {
      confirm(sender);
    } else if (admitted) {
      accept(Locator.addressOf(link, header), header.sender());
    }
  }

  private void accept(NodeAddress address, String id) {
    if (!isPending(address, id)) {
      add(NodeFlag.HANDSHAKE.bit(), address, id);
    }
  }

  /**
   * A proof lets its receiver test guesses, so only a node that CLUSTER MEET has named gets one.
   */
  void prove(BusLink link) {
    ClusterNode node = link.node();
    String proof = node.meetSentMs() == ClusterNode.NEVER ? "" : admission.proofFor(node.id());
    if (!proof.isEmpty()) {
      gossip.greet(link, Type.MEET, 0, proof);
    }
  }

  private boolean isPending(NodeAddress address, String expectedId) {
    return map.nodes().stream()
        .filter(node -> node.is(NodeFlag.HANDSHAKE) && node.address().equals(address))
        .anyMatch(node -> Objects.equals(node.expectedId(), expectedId));
  }

  private void add(int flags, NodeAddress address, String expectedId) {
    ClusterNode node = context.newNode(flags);
    node.address(address);
    node.expectedId(expectedId);
    map.add(node);
  }

  /** Tools also introduce a node to itself. */
  private boolean isOtherNode(BusLink link, NodeAddress dialed) {
    return dialed.busPort() != map.myself().address().busPort()
        || !link.remoteHost().equals(link.localHost());
  }

  /** The first reply gives the id of a node known only by address; false if it is not admitted. */
  boolean complete(BusLink link, Header header, ClusterNode sender) {
    ClusterNode called = link.node();
    boolean initiated = called.expectedId() == null;
    boolean banned = overdue.remove(called) && forgotten.contains(header.sender(), context.nowMs());
    boolean expected = initiated || called.expectedId().equals(header.sender());
    if (sender != null || banned || !expected || !ClusterNode.isId(header.sender())) {
      if (sender != null && sender != map.myself()) {
        alreadyKnown(link, header, sender, initiated);
      } else if (sender != null && isOtherNode(link, called.address())) {
        context
            .log()
            .warning(
                "The node at "
                    + new Address(called.address().host(), called.address().busPort())
                    + " has this node's ID, so it cannot join. If its cluster-config-file is a"
                    + " copy, stop it and delete that file.");
      }
      forgotten.remove(called);
      return false;
    }
    map.rename(called, header.sender());
    context.log().debug("Handshake with node " + called + " completed.");
    called.set(NodeFlag.HANDSHAKE, false);
    called.set(NodeFlag.PRIMARY, called.isPrimary() || NodeFlag.PRIMARY.in(header.flags()));
    called.set(NodeFlag.REPLICA, called.isReplica() || NodeFlag.REPLICA.in(header.flags()));
    context.changed();
    if (initiated) {
      called.meetSentMs(context.nowMs());
    } else {
      confirm(called);
    }
    return true;
  }

  private void alreadyKnown(BusLink link, Header header, ClusterNode sender, boolean initiated) {
    context
        .log()
        .verbose("Handshake: we already know node " + sender + ", updating the address if needed.");
    locator.move(sender, Locator.addressOf(link, header));
    if (initiated && !showsMembership(bus.inbound(sender))) {
      sender.meetSentMs(context.nowMs());
    }
  }

  /** The next regular ping would do, but a RESET before it would be undone by a repeated MEET. */
  private void confirm(ClusterNode node) {
    gossip.announce(List.of(node));
  }

  /** A handshake or a probe sends one message per connection; only a member is sent more. */
  private static boolean showsMembership(BusLink link) {
    return link != null && link.isInbound() && link.messagesReceived() > 1;
  }

  /** Called for each message of a known node. */
  void heard(ClusterNode sender, BusLink link) {
    if (showsMembership(link)) {
      sender.meetSentMs(ClusterNode.NEVER);
    } else if (!link.isInbound() && link == bus.outbound(sender) && isMeetDue(sender)) {
      // Only right after a reply, which proves that no other node has taken the address.
      sender.meetSentMs(context.nowMs());
      gossip.greet(link, Type.MEET);
    }
  }

  /** True if the node has had the time for its own handshake and still does not know this one. */
  boolean isMeetDue(ClusterNode node) {
    return node.meetSentMs() != ClusterNode.NEVER
        && context.nowMs() - node.meetSentMs() > context.exchangeTimeoutMs();
  }

  /** Ends handshakes that timed out. Counts ticks, so a pause of this node is not included. */
  void tick() {
    admission.tick();
    for (ClusterNode node : overdue) {
      if (context.nowMs() - node.createdMs() > context.exchangeTimeoutMs() + LATE_REPLY_MS) {
        bus.drop(bus.outbound(node), "handshake timed out");
      }
    }
    overdue.removeIf(node -> !node.hasLink());
    for (ClusterNode node : map.nodes()) {
      if (node.is(NodeFlag.HANDSHAKE)) {
        node.handshakeMs(node.handshakeMs() + ClusterContext.TICK_MS);
        if (node.handshakeMs() > context.exchangeTimeoutMs()) {
          expire(node);
        }
      }
    }
  }

  private void expire(ClusterNode node) {
    if (node.expectedId() == null && node.hasLink() && bus.outbound(node).wasOpened()) {
      map.remove(node);
      overdue.add(node);
    } else {
      forgotten.remove(node);
    }
  }

  /** Stops waiting for late replies. */
  void clear() {
    admission.clear();
    overdue.forEach(node -> bus.drop(bus.outbound(node), "handshake cancelled"));
    overdue.clear();
  }
}
