package io.vigil.core.cluster.bus;

import io.vigil.core.base.Address;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.config.Settings;
import io.vigil.core.env.Connection;
import io.vigil.core.env.ConnectionEvents;
import io.vigil.core.env.Env;
import io.vigil.core.link.Dialer;
import io.vigil.core.link.LinkPolicy;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The links to all other nodes, and what has gone over them. */
public final class Bus implements BusLink.Events {

  private static final int NO_TYPE = -1;

  private static final int ALL_TYPES = -2;

  /** A link is stalled once its peer has taken nothing for this many ticks. */
  private static final int STALLED_TICKS = 3;

  private static final long MAX_STALLED_BYTES = 64 << 20;

  private final ClusterContext context;
  private final Env env;
  private final Settings settings;
  private final Supplier<Listener> listener;
  private final Map<ClusterNode, BusLink> outbound = new LinkedHashMap<>();
  private final Map<ClusterNode, BusLink> inbound = new LinkedHashMap<>();
  private final long[] sent = new long[BusMessage.Type.values().length];
  private final long[] received = new long[BusMessage.Type.values().length];

  /** Links whose other side has not said who it is. */
  private final List<BusLink> strangers = new ArrayList<>();

  private MemoryBudget budget = new MemoryBudget();
  private int droppedType = NO_TYPE;
  private boolean closesOnDrop;
  private long overflown;

  /** Hears of links and messages. */
  public interface Listener {
    /** A link to {@code node} is up. */
    void connected(ClusterNode node);

    void received(BusLink link, BusMessage message);
  }

  public Bus(ClusterContext context, Supplier<Listener> listener) {
    this.context = context;
    this.env = context.env();
    this.settings = context.settings();
    this.listener = listener;
  }

  public void budget(MemoryBudget value) {
    budget = value;
  }

  // ---- links

  /** The link that this node made to {@code node}, or null. */
  public BusLink outbound(ClusterNode node) {
    return outbound.get(node);
  }

  /** The link that {@code node} made to this one, or null. */
  public BusLink inbound(ClusterNode node) {
    return inbound.get(node);
  }

  /** The node that was dialed has replied on {@code link} with the expected id. */
  public void verified(BusLink link) {
    if (link == outbound(link.node)) {
      link.node.linkState(ClusterNode.LinkState.VERIFIED);
    }
  }

  /** Takes a connection that another node has made. */
  public ConnectionEvents accept(Connection connection) {
    connection.keepAlive((int) Math.max(1, settings.clusterNodeTimeoutMs.get() / 1000 * 2));
    BusLink link = new BusLink(this, null, env.clock());
    connection.serveBetweenSlowCommands();
    link.accept(connection);
    strangers.add(link);
    return link;
  }

  /** Starts to connect to a node, over a new link. */
  public void connect(ClusterNode node) {
    BusLink link = new BusLink(this, node, env.clock());
    outbound.put(node, link);
    node.linkState(ClusterNode.LinkState.UNVERIFIED);
    link.dial(
        new Dialer(env, settings.bindSourceAddr.orNull(), settings.tlsCluster.get()),
        new Address(node.address().host(), node.address().busPort()),
        linkPolicy());
  }

  public LinkPolicy linkPolicy() {
    return LinkPolicy.clusterBus(settings.clusterNodeTimeoutMs.get(), outbound.size());
  }

  /** {@code link}, made by another node, is one of {@code node}; an older one of it goes. */
  public void identify(BusLink link, ClusterNode node) {
    drop(inbound(node), "replaced by another link");
    strangers.remove(link);
    inbound.put(node, link);
    link.node = node;
  }

  /** Closes a link, which may be null, and forgets it. */
  public void drop(BusLink link, String reason) {
    if (link != null) {
      forget(link);
      link.close(reason);
    }
  }

  /** Closes both links of a node. */
  public void disconnect(ClusterNode node, String reason) {
    drop(outbound(node), reason);
    drop(inbound(node), reason);
  }

  private void forget(BusLink link) {
    if (link.node == null) {
      strangers.remove(link);
    } else if (outbound.remove(link.node, link)) {
      link.node.linkState(ClusterNode.LinkState.NONE);
    } else {
      inbound.remove(link.node, link);
    }
  }

  /** Closes the links of a node that holds back more than {@code cluster-link-sendbuf-limit}. */
  public void limit(ClusterNode node) {
    limit(outbound(node));
    limit(inbound(node));
  }

  private void limit(BusLink link) {
    long limit = settings.clusterLinkSendbufLimitBytes.get();
    if (link != null && limit != 0 && link.pendingBytes() > limit) {
      overflow(link);
    }
  }

  /**
   * Called each tick. Without {@code cluster-link-sendbuf-limit}, stalled links share a quarter of
   * the memory for buffers, and the longest queues go first.
   */
  public void limitStalledLinks() {
    List<BusLink> stalled = new ArrayList<>();
    for (BusLink link : outbound.values()) { // Inbound links carry only replies.
      link.checkProgress();
      if (link.idleChecks() >= STALLED_TICKS && settings.clusterLinkSendbufLimitBytes.get() == 0) {
        stalled.add(link);
      }
    }
    stalled.sort(Comparator.comparingLong(BusLink::backlogBytes));
    long leftBytes = Math.min(budget.capacityBytes() / 4, MAX_STALLED_BYTES);
    for (BusLink link : stalled) {
      leftBytes -= link.backlogBytes();
      if (leftBytes < 0) {
        overflow(link);
      }
    }
  }

  private void overflow(BusLink link) {
    overflown++;
    env.log()
        .warning(
            "Freeing cluster link("
                + (link.isInbound() ? "from" : "to")
                + " node "
                + link.node
                + ", used memory: "
                + link.pendingBytes()
                + ") due to exceeding send buffer memory limit.");
    drop(link, "cluster-link-sendbuf-limit");
  }

  public void closeAll() {
    context.map().nodes().forEach(node -> disconnect(node, "shutdown"));
    List.copyOf(strangers).forEach(link -> drop(link, "shutdown"));
  }

  // ---- messages

  /** Sends a message; where there is no link it is lost, as on a link that breaks. */
  public void send(BusLink link, BusMessage message) {
    if (link != null) {
      send(link, message.type(), BusCodec.encode(message));
    }
  }

  /** Sends a message to each of {@code nodes} that is known and has a link. */
  public void broadcast(List<ClusterNode> nodes, BusMessage message) {
    byte[] bytes = BusCodec.encode(message);
    for (ClusterNode node : nodes) {
      if (node.hasLink() && node.isPeer()) {
        BusLink link = outbound(node);
        // Between ticks, and for a peer that is only slow: well before clients are throttled.
        if (link.backlogBytes() > 0 && link.backlogBytes() > budget.capacityBytes() / 2) {
          overflow(link);
        } else {
          send(link, message.type(), bytes);
        }
      }
    }
  }

  private void send(BusLink link, BusMessage.Type type, byte[] bytes) {
    sent[type.ordinal()]++;
    if (type == BusMessage.Type.PING || type == BusMessage.Type.MEET) {
      link.expectPong();
    }
    link.send(bytes);
  }

  /** Messages sent of a type. */
  public long sent(BusMessage.Type type) {
    return sent[type.ordinal()];
  }

  /** Messages received of a type. */
  public long received(BusMessage.Type type) {
    return received[type.ordinal()];
  }

  /** Links closed since too much waited on them. */
  public long overflown() {
    return overflown;
  }

  /** Passes over messages of a type, by its number, or of none: a lever of DEBUG. */
  public void dropType(int type) {
    droppedType = type;
  }

  /** Whether a link over which such a message comes is closed: a lever of DEBUG. */
  public void closeOnDrop(boolean value) {
    closesOnDrop = value;
  }

  // ---- what links tell

  @Override
  public MemoryBudget budget() {
    return budget;
  }

  @Override
  public void opened(BusLink link) {
    listener.get().connected(link.node);
  }

  @Override
  public void received(BusLink link, BusMessage message) {
    received[message.type().ordinal()]++;
    if (message.type().ordinal() != droppedType && droppedType != ALL_TYPES) {
      listener.get().received(link, message);
    } else if (closesOnDrop) {
      drop(link, "dropped packet");
    }
  }

  @Override
  public void refused(BusLink link, String reason) {
    env.log().warning(reason);
  }

  @Override
  public void closed(BusLink link, String reason) {
    forget(link);
    env.log().debug("Connection with Node " + link.node + " closed: " + reason);
  }
}
