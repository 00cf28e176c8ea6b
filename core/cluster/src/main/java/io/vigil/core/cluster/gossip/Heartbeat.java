package io.vigil.core.cluster.gossip;

import io.vigil.core.base.Rng;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps a link to every node and a question on its way to each often enough: within half the node
 * timeout all have been heard of, from themselves or by gossip. Who leaves a question unanswered is
 * suspected.
 */
public final class Heartbeat {
  private static final int TICKS_PER_SECOND = 10;

  /** Where many fail together, others are told of them in one go. */
  private static final int TELL_AGAIN_MS = 1000;

  /** Of so many nodes drawn by chance the one that was silent longest is pinged each second. */
  private static final int DRAWN = 5;

  private static final int PRIMARY_PING_MS = 1000;
  private static final int PING_SPACING_MS = 25;
  private static final int HANDOVER_PING_MS = 250;

  private final ClusterContext context;
  private final Bus bus;
  private final Gossip gossip;
  private final Handshakes handshakes;
  private final FailureDetector failures;
  private final Supplier<MembershipListener> listener;
  private final Rng rng;
  private long ticks;
  private long linkBytes;

  /** A node is suspected, and others have yet to hear of it. */
  private boolean untold;

  private long toldMs = ClusterNode.NEVER;

  Heartbeat(
      ClusterContext context,
      Bus bus,
      Gossip gossip,
      Handshakes handshakes,
      FailureDetector failures,
      Supplier<MembershipListener> listener,
      Rng rng) {
    this.context = context;
    this.bus = bus;
    this.gossip = gossip;
    this.handshakes = handshakes;
    this.failures = failures;
    this.listener = listener;
    this.rng = rng;
  }

  /** Bytes of messages, in and out, that links held at the last tick. */
  public long linkBytes() {
    return linkBytes;
  }

  /**
   * Does what is due, a tenth of a second after the last time; true when a node is suspected now.
   */
  public boolean tick() {

    ticks++;
    handshakes.tick();
    keepLinks();
    failures.tick();
    if (ticks % TICKS_PER_SECOND == 0) {
      pingTheMostSilent();
    }
    boolean suspicion = false;
    for (ClusterNode node : context.map().nodes()) {
      if (node.isPeer()) {
        suspicion |= watch(node);
      }
    }
    untold |= suspicion && context.myself().isPrimary();
    if (untold && context.nowMs() - toldMs >= TELL_AGAIN_MS) {
      untold = false;
      toldMs = context.nowMs();
      gossip.spreadSuspicion();
    }
    return suspicion;
  }

  private void keepLinks() {
    linkBytes = 0;
    for (ClusterNode node : context.map().nodes()) {
      if (node.is(NodeFlag.MYSELF)) {
        continue;
      }
      bus.limit(node);
      linkBytes += heldBytes(bus.outbound(node)) + heldBytes(bus.inbound(node));
      if (!node.hasLink()) {
        // Counts as asked: where nobody can be reached, silence must not go unnoticed.
        node.pingSentMs(
            node.pingSentMs() == ClusterNode.NEVER ? context.nowMs() : node.pingSentMs());
        if (node.hasAddress()) {
          bus.connect(node);
        }
      }
    }
  }

  private static long heldBytes(BusLink link) {
    return link == null ? 0 : link.heldBytes();
  }

  private void pingTheMostSilent() {
    List<ClusterNode> nodes = context.map().nodes();
    ClusterNode silent = null;
    for (int i = 0; i < DRAWN; i++) {
      ClusterNode node = nodes.get(rng.nextInt(nodes.size()));
      boolean free = node.hasLink() && node.pingSentMs() == ClusterNode.NEVER && node.isPeer();
      if (free && (silent == null || node.pongReceivedMs() < silent.pongReceivedMs())) {
        silent = node;
      }
    }
    if (silent != null) {
      gossip.greet(bus.outbound(silent), Type.PING);
    }
  }

  /**
   * The node timeout starts with a ping, so the primaries that decide a failover ping each other
   * sooner, whatever gossip says. Their interval grows with the cluster, which bounds the traffic.
   */
  private boolean isPingDue(ClusterNode node, long nowMs) {
    boolean bothVote = node.slotCount() > 0 && context.myself().slotCount() > 0;
    long intervalMs = Math.max(PRIMARY_PING_MS, (long) PING_SPACING_MS * context.map().count());
    return nowMs - node.pongReceivedMs() > context.timeoutMs() / 2
        || (bothVote && nowMs - node.dataReceivedMs() > intervalMs)
        || (watchesHandover(node) && nowMs - node.dataReceivedMs() > HANDOVER_PING_MS);
  }

  /** A shard takes no writes during a manual failover, so the voters watch all of its nodes. */
  private boolean watchesHandover(ClusterNode node) {
    ClusterNode primary = node.shardPrimary();
    return context.myself().slotCount() > 0
        && primary != null
        && primary.has(BusMessage.PAUSED)
        && !primary.isDoubted();
  }

  /** Pings a node, or wonders why it does not answer; true when it is suspected now. */
  private boolean watch(ClusterNode node) {
    long nowMs = context.nowMs();
    boolean waits = node.pingSentMs() != ClusterNode.NEVER;
    long silentMs = failures.silentMs(node);
    if (node.hasLink() && waits && bus.outbound(node).isStale(bus.linkPolicy(), silentMs)) {
      // Perhaps it is the connection: the next one is made at the next tick.
      bus.drop(bus.outbound(node), "no answer");
    }
    boolean old = !waits && (isPingDue(node, nowMs) || handshakes.isMeetDue(node));
    if (node.hasLink() && (old || listener.get().awaitsOffset(node))) {
      gossip.greet(bus.outbound(node), Type.PING);
      return false;
    }
    if (node.is(NodeFlag.SUSPECTED) && ticks % TICKS_PER_SECOND == 0) {
      failures.judge(node); // Fewer may be a majority by now.
    }
    return waits && failures.suspect(node, silentMs);
  }
}
