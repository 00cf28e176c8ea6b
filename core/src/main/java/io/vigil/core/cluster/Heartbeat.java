package io.vigil.core.cluster;

import io.vigil.core.base.Rng;
import io.vigil.core.cluster.BusMessage.Type;
import io.vigil.core.link.LinkPolicy;
import java.util.List;

/**
 * Keeps a link to every node and a question on its way to each often enough: within half the node
 * timeout all have been heard of, from themselves or by gossip. Who leaves a question unanswered is
 * suspected.
 */
final class Heartbeat {
  private static final int TICKS_PER_SECOND = 10;

  /** Where many fail together, others are told of them in one go. */
  private static final int TELL_AGAIN_MS = 1000;

  /** Of so many nodes drawn by chance the one that was silent longest is pinged each second. */
  private static final int DRAWN = 5;

  private final Cluster cluster;
  private final Rng rng;
  private long ticks;
  private long linkBytes;

  /** A node is suspected, and others have yet to hear of it. */
  private boolean untold;

  private long toldMs = ClusterNode.NEVER;

  Heartbeat(Cluster cluster, Rng rng) {
    this.cluster = cluster;
    this.rng = rng;
  }

  /** Bytes of messages, in and out, that links held at the last tick. */
  long linkBytes() {
    return linkBytes;
  }

  /**
   * Does what is due, a tenth of a second after the last time; true when a node is suspected now.
   */
  boolean tick() {
    cluster.failures.recorder.tick();
    ticks++;
    cluster.handshakes.tick();
    keepLinks();
    if (ticks % TICKS_PER_SECOND == 0) {
      pingTheMostSilent();
    }
    boolean suspicion = false;
    for (ClusterNode node : cluster.map.nodes()) {
      if (!node.is(NodeFlag.MYSELF) && !node.is(NodeFlag.HANDSHAKE)) {
        suspicion |= watch(node);
      }
    }
    untold |= suspicion && cluster.map.myself().isPrimary();
    if (untold && cluster.nowMs() - toldMs >= TELL_AGAIN_MS) {
      untold = false;
      toldMs = cluster.nowMs();
      cluster.gossip.spreadSuspicion();
    }
    return suspicion;
  }

  private void keepLinks() {
    linkBytes = 0;
    for (ClusterNode node : cluster.map.nodes()) {
      if (node.is(NodeFlag.MYSELF)) {
        continue;
      }
      cluster.bus.limit(node);
      linkBytes += heldBytes(node.link) + heldBytes(node.inboundLink);
      if (node.link == null) {
        // Counts as asked: where nobody can be reached, silence must not go unnoticed.
        node.pingSentMs = node.pingSentMs == ClusterNode.NEVER ? cluster.nowMs() : node.pingSentMs;
        if (node.hasAddress()) {
          cluster.bus.connect(node);
        }
      }
    }
  }

  private static long heldBytes(BusLink link) {
    return link == null ? 0 : link.heldBytes();
  }

  private void pingTheMostSilent() {
    List<ClusterNode> nodes = cluster.map.nodes();
    ClusterNode silent = null;
    for (int i = 0; i < DRAWN; i++) {
      ClusterNode node = nodes.get(rng.nextInt(nodes.size()));
      boolean free =
          node.link != null
              && node.pingSentMs == ClusterNode.NEVER
              && !node.is(NodeFlag.MYSELF)
              && !node.is(NodeFlag.HANDSHAKE);
      if (free && (silent == null || node.pongReceivedMs < silent.pongReceivedMs)) {
        silent = node;
      }
    }
    if (silent != null) {
      cluster.gossip.greet(silent.link, Type.PING);
    }
  }

  /** Pings a node, or wonders why it does not answer; true when it is suspected now. */
  private boolean watch(ClusterNode node) {
    long nowMs = cluster.nowMs();
    long halfMs = cluster.timeoutMs() / 2;
    boolean waits = node.pingSentMs != ClusterNode.NEVER;
    long silentMs = Math.min(nowMs - node.pingSentMs, nowMs - node.dataReceivedMs);
    if (node.link != null
        && waits
        && node.link.isStale(LinkPolicy.clusterBus(cluster.timeoutMs()), silentMs)) {
      // Perhaps it is the connection: the next one is made at the next tick.
      cluster.bus.drop(node.link, "no answer");
    }
    boolean old =
        !waits && (nowMs - node.pongReceivedMs > halfMs || cluster.handshakes.isMeetDue(node));
    if (node.link != null && (old || cluster.handover.successor() == node)) {
      cluster.gossip.greet(node.link, Type.PING);
      return false;
    }
    if (node.is(NodeFlag.SUSPECTED) && ticks % TICKS_PER_SECOND == 0) {
      cluster.failures.judge(node); // Fewer may be a majority by now.
    }
    return waits && cluster.failures.suspect(node, silentMs);
  }
}
