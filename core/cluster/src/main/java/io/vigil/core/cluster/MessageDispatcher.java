package io.vigil.core.cluster;

import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Greeting;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.bus.BusMessage.Plain;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.failover.Failover;
import io.vigil.core.cluster.gossip.Greetings;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.ownership.OwnershipPolicy;
import io.vigil.core.cluster.ownership.SlotClaims;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;

/** Passes each incoming bus message to the parts that it concerns, in the required order. */
record MessageDispatcher(
    ClusterContext context,
    Greetings greetings,
    SlotClaims claims,
    Failover failover,
    OwnershipPolicy policy)
    implements Bus.Listener {

  @Override
  public void connected(ClusterNode node) {
    greetings.connected(node);
  }

  @Override
  public void received(BusLink link, BusMessage message) {
    Header header = message.header();
    if (!greetings.checkIdentity(link, header)) {
      return; // Its epochs may be those of another cluster.
    }
    ClusterNode sender = greetings.senderOf(link, header);
    if (sender != null) {
      sender.dataReceivedMs(context.nowMs());
    }
    if (sender != null && sender.isPeer()) {
      claims.learnEpochs(sender, header);
      sender.progress(header.offset(), header.marks());
      failover.heard(link, sender, message);
      greetings.heard(sender, link);
    }
    if (!message.type().isGreeting() && !isOther(sender)) {
      return;
    }
    switch (message.body()) {
      case Greeting greeting -> greeted(link, sender, message, greeting);
      case BusMessage.Failure failure -> greetings.failureReported(sender, failure.id());
      case BusMessage.Claim claim -> context.whenFree(() -> claims.corrected(claim));
      case BusMessage.Publication publication ->
          context
              .server()
              .deliver(
                  publication.channel(),
                  publication.message(),
                  message.type() == Type.PUBLISH_SHARD);
      case Plain unused -> {
        if (message.type() == Type.VOTE_REQUEST || message.type() == Type.HANDOVER) {
          // Redis reports its new primary only with its next ping, which may be seconds off.
          claims.learnRole(sender, header);
        }
        failover.received(link, sender, message);
      }
    }
  }

  private boolean isOther(ClusterNode sender) {
    return sender != null && sender != context.myself();
  }

  /** Handles PING, PONG and MEET; {@code sender} is null if it is unknown. */
  private void greeted(BusLink link, ClusterNode sender, BusMessage message, Greeting greeting) {
    Type type = message.type();
    Header header = message.header();
    if (isOther(sender)) {
      sender.position(greeting.extensions().position());

      if (type == Type.PING && !context.server().isOccupied()) {
        failover.pinged(sender, header);
      }
    }
    if (!greetings.admit(link, type, header, greeting, sender)) {
      return;
    }
    if (!link.isInbound() && type == Type.PONG) {
      failover.ponged(link, header);
      greetings.ponged(link, header);
    }
    if (!isOther(sender) || context.server().isOccupied()) {
      return; // The next ping repeats the rest.
    }
    sender.set(NodeFlag.NO_FAILOVER, NodeFlag.NO_FAILOVER.in(header.flags()));
    if (type != Type.PONG) {
      greetings.learnAddress(sender, link, header);
    }
    claims.learnRole(sender, header);
    claims.compareSlots(sender, header);
    claims.followIntoShard(sender, greeting.extensions().shardId());
    greetings.learnGossip(sender, header, greeting, !policy.pinsShard());
    claims.followIfSuccessor(sender);
    failover.greeted(sender, header, greeting.extensions());
  }
}
