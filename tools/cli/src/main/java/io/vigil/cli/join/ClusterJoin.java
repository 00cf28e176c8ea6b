package io.vigil.cli.join;

import io.vigil.admin.client.Address.Tcp;
import io.vigil.admin.client.Replies;
import io.vigil.admin.discovery.NodeLine;
import io.vigil.admin.discovery.Survey;
import io.vigil.core.cluster.NewCluster;
import io.vigil.core.env.Log;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Phrase;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Gives a running cluster node without slots or a primary its place. Consecutive servers form a
 * shard, unless their zones call for another {@link ShardLayout}. In a new cluster the first of
 * each takes an equal share of the slots; in an existing one no slot changes its owner. Every step
 * can be repeated after a crash.
 */
final class ClusterJoin {

  private final JoinOptions options;
  private final Peers peers;
  private final Log log;
  private final Tcp self;
  private final int size;
  private final int shardCount;
  private final int shardIndex;

  ClusterJoin(JoinOptions options, Peers peers, Log log) {
    this.log = log;
    this.options = options;
    this.peers = peers;
    self = options.self();
    size = options.replicas() + 1;
    shardCount = options.servers().size() / size;
    shardIndex = options.servers().indexOf(self) / size;
  }

  /**
   * Returns the node's role, for the log.
   *
   * @throws IOException with the reason to wait and try again
   */
  String join() throws IOException {
    List<NodeLine> known = peers.clusterNodes(self);
    NodeLine me = myself(known);
    if (me.primary() != null || !me.slots().isEmpty()) {
      return "a member of its cluster";
    }
    Survey<Tcp, List<NodeLine>> survey =
        Survey.of(options.others(options.servers()), peers::clusterNodes);
    Map<Tcp, List<NodeLine>> views = survey.answers();
    List<String> pending = new ArrayList<>();
    survey.failures().values().forEach(why -> pending.add(why.getMessage()));
    for (Map.Entry<Tcp, List<NodeLine>> view : views.entrySet()) {
      try {
        meet(view.getKey(), myself(view.getValue()), known);
      } catch (IOException e) {
        pending.add(e.getMessage());
      }
    }
    List<Tcp> shard = shard(me, views, pending);
    List<NodeLine> mates =
        shard.stream().filter(views::containsKey).map(mate -> myself(views.get(mate))).toList();
    for (NodeLine mate : mates) {
      if (!mate.slots().isEmpty()) {
        forgetPredecessor(views);
        return replicate(mate);
      }
    }
    if (!pending.isEmpty()) {
      throw new IOException(pending.getFirst());
    }
    boolean first = shard.getFirst().equals(self);
    NodeLine leader = first ? me : mates.getFirst();
    if (mates.stream()
        .anyMatch(mate -> mate.primary() != null && !mate.primary().equals(leader.id()))) {
      throw new IOException("this shard has data; a failover must come first");
    }
    if (!first) {
      return replicate(leader);
    }
    copyFunctions(views);
    return takeUnassignedSlots(views.values());
  }

  /** The servers with which this one belongs; {@code pending} has the others' errors. */
  private List<Tcp> shard(NodeLine me, Map<Tcp, List<NodeLine>> views, List<String> pending)
      throws IOException {
    Map<Tcp, String> zones = new LinkedHashMap<>();
    for (Tcp server : Stream.concat(Stream.of(self), views.keySet().stream()).toList()) {
      InfoFields info = InfoFields.parse(peers.call(server, "INFO", "server").utf8());
      if (info.is("availability_zone", "")) {
        return options.servers().subList(shardIndex * size, (shardIndex + 1) * size);
      }
      zones.put(server, info.text("availability_zone"));
    }
    if (!pending.isEmpty()) {
      return onlyVacancy(views);
    }
    ShardLayout layout = new ShardLayout(options.servers(), size, zones, formedShards(me, views));
    List<Tcp> queue = layout.newReplicas();
    // Replicas that chose at the same time could choose the same primary.
    if (queue.indexOf(self) > 0) {
      throw new IOException(queue.getFirst() + " joins first");
    }
    return layout.shardOf(self);
  }

  private Collection<List<Tcp>> formedShards(NodeLine me, Map<Tcp, List<NodeLine>> views) {
    Map<String, List<Tcp>> byPrimary = new LinkedHashMap<>();
    for (Tcp server : options.servers()) {
      NodeLine node = server.equals(self) ? me : myself(views.get(server));
      boolean followed =
          views.values().stream().anyMatch(view -> node.id().equals(myself(view).primary()));
      if (node.primary() != null || !node.slots().isEmpty() || followed) {
        List<Tcp> shard =
            byPrimary.computeIfAbsent(
                Objects.requireNonNullElse(node.primary(), node.id()), any -> new ArrayList<>());
        shard.add(node.primary() == null ? 0 : shard.size(), server);
      }
    }
    return byPrimary.values();
  }

  /**
   * While servers are down, only gossip can tell which primary lacks a replica. Empty if unclear.
   */
  private List<Tcp> onlyVacancy(Map<Tcp, List<NodeLine>> views) {
    for (List<NodeLine> view : views.values()) {
      List<NodeLine> others = view.stream().filter(node -> !wasHere(node)).toList();
      List<NodeLine> owners = others.stream().filter(node -> !node.slots().isEmpty()).toList();
      List<String> vacant =
          owners.stream()
              .map(NodeLine::id)
              .filter(
                  id ->
                      others.stream().filter(node -> id.equals(node.primary())).count() < size - 1)
              .toList();
      if (owners.size() == shardCount && vacant.size() == 1) {
        return views.keySet().stream()
            .filter(server -> vacant.contains(myself(views.get(server)).id()))
            .toList();
      }
    }
    return List.of();
  }

  /** Functions do not move with slots, however this shard comes to get some. */
  private void copyFunctions(Map<Tcp, List<NodeLine>> views) throws IOException {
    Map<String, String> libraries = new TreeMap<>();
    for (Map.Entry<Tcp, List<NodeLine>> view : views.entrySet()) {
      if (!myself(view.getValue()).slots().isEmpty()) {
        librariesOf(view.getKey()).forEach(libraries::putIfAbsent);
      }
    }
    for (String code : libraries.values()) {
      peers.call(self, "FUNCTION", "LOAD", "REPLACE", code);
    }
  }

  private Map<String, String> librariesOf(Tcp server) throws IOException {
    try {
      return Replies.libraries(peers.call(server, "FUNCTION", "LIST", "WITHCODE"));
    } catch (IOException e) {
      if (e.getMessage().contains("NOPERM") || Phrase.UNKNOWN_COMMAND.isIn(e.getMessage())) {
        log.warning("cannot copy the functions of " + e.getMessage());
        return Map.of();
      }
      throw e;
    }
  }

  private void meet(Tcp server, NodeLine entry, List<NodeLine> known) throws IOException {
    if (known.stream().noneMatch(node -> node.id().equals(entry.id()))) {
      String ip = InetAddress.getByName(server.host()).getHostAddress();
      peers.call(
          self,
          "CLUSTER",
          "MEET",
          ip,
          Integer.toString(server.port()),
          entry.endpoint().split("[@,]")[1]);
      throw new IOException("meeting " + server);
    }
  }

  private String replicate(NodeLine primary) throws IOException {
    peers.call(self, "CLUSTER", "REPLICATE", primary.id());
    return "a replica of " + primary.id();
  }

  private String takeUnassignedSlots(Collection<List<NodeLine>> views) throws IOException {
    int from = NewCluster.firstSlot(shardIndex, shardCount);
    int to = NewCluster.firstSlot(shardIndex + 1, shardCount);
    if (views.stream()
        .flatMap(List::stream)
        .anyMatch(node -> !node.slots().get(from, to).isEmpty())) {
      return "a primary without slots; assign some with vigil-cli --cluster rebalance";
    }
    peers.call(self, "CLUSTER", "ADDSLOTSRANGE", Integer.toString(from), Integer.toString(to - 1));
    return "the primary of slots " + from + "-" + (to - 1);
  }

  /** A node that lost its volume returns under a new ID; the old one would be listed forever. */
  private void forgetPredecessor(Map<Tcp, List<NodeLine>> views) throws IOException {
    Map<Tcp, List<NodeLine>> all = new LinkedHashMap<>(views);
    all.put(self, peers.clusterNodes(self));
    Set<String> live = new HashSet<>();
    all.values().forEach(view -> live.add(myself(view).id()));
    for (Map.Entry<Tcp, List<NodeLine>> view : all.entrySet()) {
      for (NodeLine node : view.getValue()) {
        if (wasHere(node) && !live.contains(node.id()) && node.slots().isEmpty()) {
          peers.call(view.getKey(), "CLUSTER", "FORGET", node.id());
        }
      }
    }
  }

  /** A node whose address a stranger has taken is listed with port 0. */
  private boolean wasHere(NodeLine node) {
    return List.of(node.endpoint().split(",")).contains(self.host())
        && (node.endpoint().contains(":" + self.port() + "@") || node.flags().contains("noaddr"));
  }

  private static NodeLine myself(List<NodeLine> nodes) {
    return NodeLine.myself(nodes).orElseThrow();
  }
}
