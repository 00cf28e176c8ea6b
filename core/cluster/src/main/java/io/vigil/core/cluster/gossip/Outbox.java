package io.vigil.core.cluster.gossip;

import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Body;
import io.vigil.core.cluster.bus.BusMessage.Header;
import io.vigil.core.cluster.bus.BusMessage.Plain;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Supplier;

/** Builds this node's bus messages, whose header describes its current state. */
public final class Outbox {
  private final ClusterContext context;
  private final Bus bus;
  private final Announcement announcement;
  private final Health health;
  private final Supplier<MembershipListener> listener;

  Outbox(
      ClusterContext context,
      Bus bus,
      Announcement announcement,
      Health health,
      Supplier<MembershipListener> listener) {
    this.context = context;
    this.bus = bus;
    this.announcement = announcement;
    this.health = health;
    this.listener = listener;
  }

  /** A message of this node that says all by its type. */
  public BusMessage message(Type type, int marks) {
    return message(type, marks, Plain.PLAIN);
  }

  public BusMessage message(Type type, int marks, Body body) {
    ClusterNode self = context.myself();
    ClusterNode shard = self.isReplica() && self.primary() != null ? self.primary() : self;
    Header header =
        new Header(
            self.id(),
            context.map().currentEpoch(),
            shard.configEpoch(),
            context.server().offset(),
            (BitSet) shard.slots().clone(),
            self.primary() == null ? null : self.primary().id(),
            announcement.address(),
            self.flags(),
            !health.isOk(),
            marks | listener.get().marks());
    return new BusMessage(type, header, body);
  }

  public void broadcast(Type type, int marks, Body body) {
    bus.broadcast(context.map().nodes(), message(type, marks, body));
  }

  /** Sends a message of a client of this node to the clients of others. */
  public void publish(byte[] channel, byte[] message, boolean toShard) {
    ClusterNode self = context.myself();
    ClusterNode primary = self.shardPrimary();
    List<ClusterNode> receivers = toShard ? List.of() : context.map().nodes();
    if (toShard && primary != null) {
      receivers = new ArrayList<>(primary.replicas());
      receivers.add(primary);
    }
    Type type = toShard ? Type.PUBLISH_SHARD : Type.PUBLISH;
    bus.broadcast(receivers, message(type, 0, new BusMessage.Publication(channel, message)));
  }
}
