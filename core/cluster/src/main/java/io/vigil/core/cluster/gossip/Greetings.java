package io.vigil.core.cluster.gossip;

import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Extensions;
import io.vigil.core.cluster.bus.BusMessage.Greeting;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;

/**
 * What incoming messages say about membership: who the sender is, that it is alive, its address and
 * names, and what it knows of other nodes.
 */
public final class Greetings {
  private final ClusterContext context;
  private final Bus bus;
  private final Gossip gossip;
  private final Locator locator;
  private final Handshakes handshakes;
  private final FailureDetector failures;
  private final ForgottenNodes forgotten;
  private final ClusterMap map;

  Greetings(
      ClusterContext context,
      Bus bus,
      Gossip gossip,
      Locator locator,
      Handshakes handshakes,
      FailureDetector failures,
      ForgottenNodes forgotten) {
    this.context = context;
    this.bus = bus;
    this.gossip = gossip;
    this.locator = locator;
    this.handshakes = handshakes;
    this.failures = failures;
    this.forgotten = forgotten;
    this.map = context.map();
  }

  /** An outbound link has connected. */
  public void connected(ClusterNode node) {
    gossip.greet(bus.outbound(node), node.is(NodeFlag.MEET) ? Type.MEET : Type.PING);
    node.set(NodeFlag.MEET, false);
  }

  /** False if a different node than the one dialed has replied; the link is then closed. */
  public boolean checkIdentity(BusLink link, Header header) {
    boolean dialedById = !link.isInbound() && !link.node().is(NodeFlag.HANDSHAKE);
    if (dialedById && !link.node().id().equals(header.sender())) {
      locator.unexpectedReply(link, header);
      return false;
    }
    return true;
  }

  /** The sender of a message, or null if it is unknown. */
  public ClusterNode senderOf(BusLink link, Header header) {
    if (link.node() != null && !link.node().is(NodeFlag.HANDSHAKE)) {
      return link.node();
    }
    ClusterNode sender = map.find(header.sender());
    if (sender != null && sender != map.myself() && link.node() == null) {
      bus.identify(link, sender);
    }
    return sender;
  }

  /** Called for each message of a peer. */
  public void heard(ClusterNode sender, BusLink link) {
    handshakes.heard(sender, link);
  }

  /** Handles a FAIL message. */
  public void failureReported(ClusterNode sender, String id) {
    failures.heard(sender, id);
  }

  /** Replies to a PING or MEET and advances a handshake; false if that has failed. */
  public boolean admit(
      BusLink link, Type type, Header header, Greeting greeting, ClusterNode sender) {
    if (type == Type.MEET) {
      handshakes.met(link, header, sender, greeting.extensions().proof());
    } else if (type == Type.PING) {
      locator.learnOwnHost(link, false);
      gossip.greet(link, Type.PONG);
    }
    return link.isInbound()
        || !link.node().is(NodeFlag.HANDSHAKE)
        || handshakes.complete(link, header, sender);
  }

  /** A PONG has arrived on an outbound link. */
  public void ponged(BusLink link, Header header) {
    bus.verified(link);
    link.node().pongReceivedMs(context.nowMs());
    link.node().pingSentMs(ClusterNode.NEVER);
    failures.answered(link.node());
    if (header.has(BusMessage.WANTS_PROOF)) {
      handshakes.prove(link);
    }
  }

  public void learnAddress(ClusterNode sender, BusLink link, Header header) {
    if (link != bus.outbound(sender)) {
      locator.move(sender, Locator.addressOf(link, header));
    }
  }

  /** With {@code adoptsShardId}, a replica takes the shard id of its primary. */
  public void learnGossip(
      ClusterNode sender, Header header, Greeting greeting, boolean adoptsShardId) {
    gossip.heard(sender, greeting.rumours());
    learnNames(sender, header, greeting.extensions(), adoptsShardId);
  }

  private void learnNames(
      ClusterNode sender, Header header, Extensions extensions, boolean adoptsShardId) {
    sender.takesExtensions(sender.takesExtensions() || readsExtensions(header, extensions));
    if (!sender.hostname().equals(extensions.hostname())
        || !sender.humanName().equals(extensions.humanName())) {
      sender.hostname(extensions.hostname());
      sender.humanName(extensions.humanName());
      context.changed();
    }
    if (extensions.shardId() != null && ClusterNode.isId(extensions.shardId())) {
      learnShard(sender, extensions.shardId(), adoptsShardId);
    }
    // Without a shard id, this is the short form for peers whose version the sender does not know.
    if (extensions.shardId() != null
        && !sender.clientEndpoint().equals(extensions.clientEndpoint())) {
      sender.clientEndpoint(extensions.clientEndpoint());
      context.changed();
    }
    extensions.forgotten().forEach(forgotten::forgottenElsewhere);
  }

  /**
   * Redis 7.0 says that extensions may follow only where its hostname does; later versions always
   * say so, and send more.
   */
  private static boolean readsExtensions(Header header, Extensions extensions) {
    boolean justHostname =
        !extensions.hostname().isEmpty()
            && extensions.humanName().isEmpty()
            && extensions.shardId() == null
            && extensions.forgotten().isEmpty();
    return header.has(BusMessage.READS_EXTENSIONS)
        || header.has(BusMessage.EXTENDED) && !justHostname;
  }

  private void learnShard(ClusterNode sender, String shardId, boolean adoptsShardId) {
    ClusterNode self = map.myself();
    if (!sender.shardId().equals(shardId)) {
      sender.shardId(shardId);
      context.changed();
    }
    // A demoted primary may have joined another shard, whose data this node does not hold.
    if (self.primary() == sender
        && sender.isPrimary()
        && adoptsShardId
        && !self.shardId().equals(shardId)) {
      self.shardId(shardId);
      context.changed();
      // Until the others know, they would take its promotion for that of another shard's node.
      gossip.announce(map.nodes());
    }
  }
}
