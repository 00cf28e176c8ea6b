package io.vigil.core.node;

import io.vigil.core.base.ByteString;
import io.vigil.core.persist.load.AofTruncation;
import io.vigil.core.pubsub.PubSub;
import io.vigil.core.replication.replica.ReplicaSide;
import io.vigil.core.role.StallCheck;
import io.vigil.core.sentinel.net.HelloMessage;
import java.util.function.BooleanSupplier;

/** Connects a node's group membership to its Sentinels and its AOF. */
final class GroupWiring {
  private static final ByteString HELLO_CHANNEL = ByteString.of("__sentinel__:hello");

  private GroupWiring() {}

  /** A standalone server's AOF needs no positions. */
  private static boolean belongsToGroup(Node node) {
    return node.stream().isActive()
        || (!node.isClustered() && node.replica().lineage().isManaged());
  }

  private static void receivedHello(StallCheck check, String text) {
    HelloMessage hello = HelloMessage.parse(text);
    if (hello != null) {
      String sender = hello.speakerId() + " " + hello.primaryName();
      check.received(
          new StallCheck.Hello(sender, hello.currentEpoch(), hello.primary(), hello.configEpoch()));
    }
  }

  static void bind(Node node) {
    ConsensusWiring.bind(node);
    if (node.isClustered()) {
      BooleanSupplier isUp = node.cluster::isOk;
      node.replication.service.bindCluster(
          isUp,
          () -> isUp.getAsBoolean() || node.settings.clusterAllowReadsWhenDown.get(),
          node.cluster::isInMinority);
    }
    ReplicaSide replica = node.replica();
    PubSub pubSub = node.services().pubSub();
    if (!node.isClustered()) {
      pubSub.inspect(HELLO_CHANNEL, text -> receivedHello(node.replication.stall, text));
    }
    replica
        .lineage()
        .managers(
            node.isClustered(),
            () -> pubSub.hasSubscriber(HELLO_CHANNEL, each -> each.identity().mayActAsSentinel()));
    replica.lineage().recordWatched(node.loader.damagedFiles()::recordManaged);
    replica.rewind().bind(new AofTruncation(node.env, node.settings, node.aof, node.loader));
    // Hello messages move the offset; a primary that forgot them would seem to have lost data.
    node.aof.recordPositions(
        () -> belongsToGroup(node) ? replica.lineage().stored() : null,
        () -> !node.role().isReplica() && replica.lineage().isManaged());
  }
}
