package io.vigil.core.cluster;

import io.vigil.core.cluster.BusMessage.Extensions;
import io.vigil.core.cluster.BusMessage.Greeting;
import io.vigil.core.cluster.BusMessage.Header;
import io.vigil.core.cluster.BusMessage.Type;

/**
 * What a node learns from a ping, a pong or a meet about the one that sent it: that it is there,
 * where it is, whom it follows and which slots it serves.
 */
final class Greetings {
  private final Cluster cluster;
  private final ClusterMap map;

  Greetings(Cluster cluster) {
    this.cluster = cluster;
    this.map = cluster.map;
  }

  /** {@code sender} is null where nobody of that id is known. */
  void received(BusLink link, BusMessage message, ClusterNode sender) {
    Type type = message.type();
    Header header = message.header();
    Greeting greeting = (Greeting) message.body();
    if (sender != null && sender != map.myself()) {
      sender.position = greeting.extensions().position();
      if (type == Type.PING && !cluster.server.isOccupied()) {
        cluster.fence.pinged(sender, header);
      }
    }
    if (type != Type.PONG) {
      cluster.locator.learnOwnHost(link, type == Type.MEET);
      cluster.gossip.greet(link, Type.PONG);
      if (type == Type.MEET) {
        cluster.handshakes.accept(link, header, sender);
      }
    }
    if (!link.isInbound()
        && link.node.is(NodeFlag.HANDSHAKE)
        && !cluster.handshakes.complete(link, header, sender)) {
      return;
    }
    if (!link.isInbound() && type == Type.PONG) {
      cluster.upstream.replied(link, header);
      cluster.fencing.replied(link.node, header);
      link.verified = true;
      link.node.pongReceivedMs = cluster.nowMs();
      link.node.pingSentMs = ClusterNode.NEVER;
      cluster.failures.answered(link.node);
    }
    if (sender == null || sender == map.myself() || cluster.server.isOccupied()) {
      return; // What it says of itself it says again with the next ping.
    }
    sender.set(NodeFlag.NO_FAILOVER, NodeFlag.NO_FAILOVER.in(header.flags()));
    if (type != Type.PONG) {
      updateAddress(sender, link, header);
    }
    learnRole(sender, header);
    compareSlots(sender, header);
    cluster.gossip.heard(sender, greeting.rumours());
    learnNames(sender, header, greeting.extensions());
    cluster.strong.heard(sender);
  }

  private void updateAddress(ClusterNode node, BusLink link, Header header) {
    if (link != node.link) {
      cluster.locator.move(node, Locator.addressOf(link, header));
    }
  }

  /** Takes over whom a node follows, or that it follows nobody. */
  void learnRole(ClusterNode sender, Header header) {
    if (header.primary() == null) {
      if (!sender.isPrimary()) {
        map.lead(sender);
        cluster.changed();
      }
      return;
    }
    if (predatesPromotion(sender, header)) {
      return;
    }
    boolean forgotten = cluster.claims.hasForgotten(sender, header);
    if (sender.isPrimary()) {
      map.releaseAll(sender);
      map.becomeReplica(sender);
      cluster.changed();
    }
    if (forgotten) {
      cluster.claims.recall(header);
    }
    ClusterNode primary = map.find(header.primary());
    if (primary != null && sender.primary != primary && primary != sender) {
      map.follow(sender, primary);
      cluster.changed();
    }
  }

  /**
   * True if a primary claims to follow its own replica under an older epoch. Either the message was
   * delayed, or the sender restarted with an outdated nodes.conf and that replica will correct it.
   */
  private boolean predatesPromotion(ClusterNode sender, Header header) {
    ClusterNode named = map.find(header.primary());
    return sender.slotCount > 0
        && header.configEpoch() < sender.configEpoch
        && named != null
        && named.primary == sender
        && !named.isDoubted();
  }

  private void compareSlots(ClusterNode sender, Header header) {
    ClusterNode shard = sender.shardPrimary();
    if (shard != null && !shard.slots.equals(header.slots())) {
      if (sender.isPrimary()) {
        cluster.claims.claim(sender, header.configEpoch(), header.slots());
      }
      cluster.claims.correct(sender, header.configEpoch(), header.slots());
    }
    cluster.claims.resolveCollision(sender);
  }

  private void learnNames(ClusterNode sender, Header header, Extensions extensions) {
    sender.takesExtensions |= readsExtensions(header, extensions);
    if (!sender.hostname.equals(extensions.hostname())
        || !sender.humanName.equals(extensions.humanName())) {
      sender.hostname = extensions.hostname();
      sender.humanName = extensions.humanName();
      cluster.changed();
    }
    if (extensions.shardId() != null && ClusterNode.isId(extensions.shardId())) {
      learnShard(sender, extensions.shardId());
    }
    // Without a shard id, this is the short form for peers whose version the sender does not know.
    if (extensions.shardId() != null
        && !sender.clientEndpoint.equals(extensions.clientEndpoint())) {
      sender.clientEndpoint = extensions.clientEndpoint();
      cluster.changed();
    }
    extensions.forgotten().forEach(cluster::forgottenElsewhere);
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

  private void learnShard(ClusterNode sender, String shardId) {
    ClusterNode self = map.myself();
    if (!sender.shardId.equals(shardId)) {
      sender.shardId = shardId;
      cluster.changed();
    }
    if (self.primary == sender && !cluster.strong.isMember() && !self.shardId.equals(shardId)) {
      self.shardId = shardId;
      cluster.changed();
    }
  }
}
