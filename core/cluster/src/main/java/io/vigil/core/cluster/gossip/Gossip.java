package io.vigil.core.cluster.gossip;

import io.vigil.core.base.Rng;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.bus.BusMessage.Extensions;
import io.vigil.core.cluster.bus.BusMessage.Greeting;
import io.vigil.core.cluster.bus.BusMessage.Rumour;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.propagation.Position;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * What nodes tell each other of third ones. Every greeting carries what its sender knows of a tenth
 * of the nodes, at least of three, drawn by chance, and of all that it suspects: so that within two
 * node timeouts a majority hears from a majority.
 */
public final class Gossip {
  private static final int LEAST = 3;
  private static final int SHARE = 10;
  private static final int MOST_TOLD = 50;

  /** A clock of another node may be so much ahead. */
  private static final int CLOCK_TOLERANCE_MS = 500;

  /** What is taken over of a node that somebody else introduces. */
  private static final int TRUSTED_FLAGS =
      NodeFlag.PRIMARY.bit()
          | NodeFlag.REPLICA.bit()
          | NodeFlag.SUSPECTED.bit()
          | NodeFlag.FAILED.bit()
          | NodeFlag.WANTS_REPLICAS.bit()
          | NodeFlag.NO_FAILOVER.bit();

  private static final int MARKS = BusMessage.EXTENDED | BusMessage.READS_EXTENSIONS;

  private final ClusterContext context;
  private final Bus bus;
  private final Outbox outbox;
  private final FailureDetector failures;
  private final Locator locator;
  private final ForgottenNodes forgotten;
  private final Supplier<MembershipListener> listener;
  private final Rng rng;

  Gossip(
      ClusterContext context,
      Bus bus,
      Outbox outbox,
      FailureDetector failures,
      Locator locator,
      ForgottenNodes forgotten,
      Supplier<MembershipListener> listener,
      Rng rng) {
    this.context = context;
    this.bus = bus;
    this.outbox = outbox;
    this.failures = failures;
    this.locator = locator;
    this.forgotten = forgotten;
    this.listener = listener;
    this.rng = rng;
  }

  // ---- telling

  /** Sends a ping, a pong or a meet; nothing where there is no link. */
  public void greet(BusLink link, Type type) {
    greet(link, type, 0);
  }

  public void greet(BusLink link, Type type, int extraMarks) {
    greet(link, type, extraMarks, "");
  }

  void greet(BusLink link, Type type, int extraMarks, String proof) {
    if (link == null) {
      return;
    }
    boolean first = !link.isInbound() && link.node().pingSentMs() == ClusterNode.NEVER;
    if (type == Type.PING && first) {
      link.node().pingSentMs(context.nowMs());
    }
    Greeting greeting = new Greeting(rumours(), extensions(link.node()).withProof(proof));
    int marks = listener.get().isFencedFor(link.node()) ? MARKS | BusMessage.FENCED : MARKS;
    marks |= type == Type.MEET ? BusMessage.CAN_PROVE : 0;
    bus.send(link, outbox.message(type, marks | extraMarks, greeting));
  }

  /** Sends a pong that nobody asked for: something about this node is new. */
  public void announce(List<ClusterNode> nodes) {
    for (ClusterNode node : nodes) {
      if (node.isPeer()) {
        greet(bus.outbound(node), Type.PONG);
      }
    }
  }

  /** Announces this node to all others once its configuration is saved, or saving has failed. */
  public void saveAndAnnounce() {
    context.file().save(failure -> announce(context.map().nodes()));
  }

  /** Asks some nodes at once how they are. */
  public void ping(List<ClusterNode> nodes) {
    for (ClusterNode node : nodes) {
      if (node.isPeer()) {
        greet(bus.outbound(node), Type.PING);
      }
    }
  }

  /**
   * Tells primaries of nodes that are suspected: whoever shares the suspicion need not wait for the
   * next ping to agree. In large clusters some are told, and the others hear it as they hear all.
   */
  void spreadSuspicion() {
    announce(drawn(context.map().primaries(), MOST_TOLD));
  }

  /** So many of a list, drawn by chance; the list is used up. */
  private List<ClusterNode> drawn(List<ClusterNode> nodes, int wanted) {
    int count = Math.min(wanted, nodes.size());
    for (int i = 0; i < count; i++) {
      int drawn = i + rng.nextInt(nodes.size() - i);
      ClusterNode node = nodes.set(drawn, nodes.get(i));
      nodes.set(i, node);
    }
    return nodes.subList(0, count);
  }

  private List<Rumour> rumours() {
    List<ClusterNode> known = context.map().nodes();
    List<ClusterNode> fit = new ArrayList<>();
    List<Rumour> rumours = new ArrayList<>();
    for (ClusterNode node : known) {
      if (!node.isPeer()) {
        continue;
      }
      if (node.is(NodeFlag.SUSPECTED)) {
        rumours.add(rumour(node));
      } else if (node.hasLink()
          || node.slotCount() > 0 && (node.hasAddress() || node.isDoubted())) {
        fit.add(node);
      }
    }
    for (ClusterNode node : drawn(fit, Math.max(LEAST, known.size() / SHARE))) {
      rumours.add(rumour(node));
    }
    return rumours;
  }

  private Rumour rumour(ClusterNode node) {
    return new Rumour(
        node.id(),
        context.wallSeconds(node.pingSentMs()),
        context.wallSeconds(node.pongReceivedMs()),
        node.address(),
        node.flags());
  }

  /** Versions before 7.2 know hostnames only, and log a line for anything else. */
  private Extensions extensions(ClusterNode receiver) {
    ClusterNode self = context.myself();
    boolean all = receiver != null && receiver.takesExtensions();
    return all
        ? new Extensions(
            self.hostname(),
            self.humanName(),
            self.shardId(),
            forgotten.list(context.nowMs()),
            positionFor(receiver),
            self.clientEndpoint(),
            receiver.has(BusMessage.READS_POSITION) ? listener.get().inSyncFor(receiver) : null,
            "")
        : new Extensions(self.hostname(), "", null, List.of());
  }

  private Position positionFor(ClusterNode receiver) {
    boolean sameShard = receiver.shardPrimary() == context.myself().shardPrimary();
    return sameShard && receiver.has(BusMessage.READS_POSITION)
        ? context.server().position()
        : null;
  }

  // ---- hearing

  /** Takes in what a node of the cluster says of others. */
  void heard(ClusterNode sender, List<Rumour> rumours) {
    for (Rumour rumour : rumours) {
      ClusterNode node = context.map().find(rumour.id());
      if (node != null) {
        heardOf(node, sender, rumour);
      } else {
        introduce(rumour);
      }
    }
  }

  /** Of itself a node takes over only when it last answered, which CLUSTER NODES shows. */
  private void heardOf(ClusterNode node, ClusterNode sender, Rumour rumour) {
    boolean doubted = NodeFlag.SUSPECTED.in(rumour.flags()) || NodeFlag.FAILED.in(rumour.flags());
    boolean self = node.is(NodeFlag.MYSELF);
    if (sender.isPrimary() && !self) {
      failures.told(sender, node, doubted);
    }
    if (doubted) {
      return;
    }
    if (node.pingSentMs() == ClusterNode.NEVER && failures.reports(node) == 0) {
      // It answered somebody else: there is no need to ask it again.
      long answeredMs = context.monotonicMs(rumour.pongReceivedSeconds());
      if (rumour.pongReceivedSeconds() != 0
          && answeredMs > node.pongReceivedMs()
          && answeredMs <= context.nowMs() + CLOCK_TOLERANCE_MS) {
        node.pongReceivedMs(Math.min(answeredMs, context.nowMs()));
      }
    }
    boolean moved =
        !NodeFlag.NO_ADDRESS.in(rumour.flags())
            && !rumour.address().host().isEmpty()
            && !node.lastKnownAddress().equals(rumour.address());
    if ((node.isDoubted() || !node.hasAddress()) && !node.isConnected() && moved && !self) {
      locator.move(node, rumour.address());
    }
  }

  /** A node of the cluster knows one that this node does not. */
  private void introduce(Rumour rumour) {
    boolean welcome =
        ClusterNode.isId(rumour.id())
            && !rumour.address().host().isEmpty()
            && !NodeFlag.NO_ADDRESS.in(rumour.flags())
            && !NodeFlag.HANDSHAKE.in(rumour.flags())
            && !forgotten.contains(rumour.id(), context.nowMs());
    if (welcome) {
      ClusterNode node =
          new ClusterNode(rumour.id(), rumour.flags() & TRUSTED_FLAGS, context.nowMs());
      node.address(rumour.address());
      context.map().add(node);
    }
  }
}
