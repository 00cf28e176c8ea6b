package io.vigil.core.shards.guard;

import io.vigil.core.base.Address;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.config.Settings;
import io.vigil.core.keyspace.SlotKeys;
import io.vigil.core.relay.Greeting;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.router.Directory;
import io.vigil.core.router.KnownShard;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Shows the shards to the clients of {@code vigil-shards-cluster-port} as a Redis Cluster. Every
 * node of a shard serves its slots, so one that is reachable is shown as its primary during an
 * election, and an outdated primary does no harm.
 */
public final class ClusterFacade {
  private static final CommandError READ_ONLY =
      new CommandError("ERR The shards manage themselves: see SHARDS STATUS");

  /** Clients then ask another node, as they do with Redis. */
  private static final CommandError STARTING =
      new CommandError("LOADING This node does not know its place among the shards yet");

  private final Directory directory;
  private final Settings settings;
  private final Supplier<Address> self;

  /** A node as clients dial it. */
  private record Node(String id, Address address, boolean reachable) {}

  /** A shard's nodes that have a cluster port, its primary first. */
  private record View(BitSet slots, List<Node> nodes) {}

  /** {@code self} is this node's address in its group, or null while that is unknown. */
  public ClusterFacade(Directory directory, Settings settings, Supplier<Address> self) {
    this.directory = directory;
    this.settings = settings;
    this.self = self;
  }

  void onChange(Runnable listener) {
    directory.onChange(listener);
  }

  /** The error for a slot that this shard does not own; null while its owner is unknown. */
  String redirection(int slot) {
    KnownShard owner = directory.ownerOf(slot);
    if (owner == null || isOwn(owner)) {
      return null;
    }
    List<Node> nodes = nodesOf(owner);
    return nodes.isEmpty()
        ? "CLUSTERDOWN No node with vigil-shards-cluster-port is known among " + owner.name()
        : "MOVED " + slot + " " + nodes.get(0).address;
  }

  private boolean isOwn(KnownShard shard) {
    return self.get() != null && shard.nodes().contains(self.get());
  }

  private List<Node> nodesOf(KnownShard shard) {
    List<Node> nodes = new ArrayList<>();
    for (Address node : shard.nodes()) {
      boolean own = node.equals(self.get());
      int port = own ? settings.vigilShardsClusterPort.getInt() : shard.clusterPort(node);
      if (port != 0) {
        nodes.add(
            node.equals(shard.primary()) ? 0 : nodes.size(),
            new Node(idOf(node), new Address(node.host(), port), own || shard.isReachable(node)));
      }
    }
    nodes.sort(Comparator.comparing(node -> !node.reachable));
    return nodes;
  }

  private String ownId() {
    if (self.get() == null) {
      throw STARTING;
    }
    return idOf(self.get());
  }

  private static String idOf(Address node) {
    return Greeting.idOf(String.valueOf(node));
  }

  /**
   * Clients need every slot, and this node even before its shard has joined. So a slot without a
   * known node is shown with this shard, which holds its commands or redirects them.
   */
  private List<View> views() {
    List<View> views = new ArrayList<>();
    BitSet rest = new BitSet();
    rest.set(0, KeySlot.COUNT);
    List<Node> own = List.of();
    int ownIndex = 0;
    for (KnownShard shard : directory.shards()) {
      View view = new View(directory.slotsOf(shard), nodesOf(shard));
      if (isOwn(shard)) {
        own = view.nodes;
        ownIndex = views.size();
      } else if (!view.nodes.isEmpty()) {
        views.add(view);
        rest.andNot(view.slots);
      }
    }
    if (own.isEmpty() && self.get() != null) {
      Address address = new Address(self.get().host(), settings.vigilShardsClusterPort.getInt());
      own = List.of(new Node(idOf(self.get()), address, true));
    }
    if (!own.isEmpty()) {
      views.add(ownIndex, new View(rest, own));
    } else if (!rest.isEmpty()) {
      throw STARTING;
    }
    return views;
  }

  // ---- commands

  /** Gives some commands another meaning on the cluster port. */
  public CommandSpec adapt(CommandSpec spec) {
    int database = settings.vigilShardsDatabase.getInt();
    return switch (spec.name()) {
      case "cluster" -> spec.withSubcommands(this::adaptSubcommand);
      case "asking" -> onPort(spec, in -> in.reply().ok());
      case "select" -> onPort(spec, ClusterFacade::select);
      case "reset" ->
          onPort(
              spec,
              in -> {
                spec.handler().run(in);
                in.session().database(database);
              });
      default -> spec;
    };
  }

  private CommandSpec adaptSubcommand(CommandSpec spec) {
    if (spec.name().equals("keyslot")) { // Clients of the main port need it to check hash tags.
      return spec.withHandler(
          in -> ((DataInvocation) in).reply().integer(KeySlot.of(in.arguments(), 2)));
    }
    return onPort(
        spec,
        in -> {
          ReplyWriter reply = in.reply();
          switch (spec.name()) {
            case "slots" -> slots(reply);
            case "shards" -> shards(reply);
            case "nodes" -> reply.verbatim("txt", nodes());
            case "info" -> reply.verbatim("txt", info());
            case "myid" -> reply.bulk(ownId());
            case "countkeysinslot" -> reply.integer(count(in));
            case "getkeysinslot" -> keys(in);
            case "links" -> reply.emptyArray();
            default -> throw READ_ONLY;
          }
        });
  }

  private static CommandSpec onPort(CommandSpec spec, Consumer<DataInvocation> handler) {
    return spec.withHandler(
        context -> {
          if (context instanceof DataInvocation in && in.client().isClusterClient()) {
            handler.accept(in);
          } else {
            spec.handler().run(context);
          }
        });
  }

  /** Cluster clients know the spread database as 0, whichever number it has. */
  private static void select(DataInvocation in) {
    if (in.integer32(1) != 0) {
      throw new CommandError("ERR SELECT is not allowed in cluster mode: use the main port");
    }
    in.reply().ok();
  }

  private static int slot(DataInvocation in) {
    long slot = in.integer(2);
    if (slot < 0 || slot >= KeySlot.COUNT) {
      throw new CommandError("ERR Invalid slot");
    }
    return (int) slot;
  }

  private long count(DataInvocation in) {
    KnownShard owner = directory.ownerOf(slot(in));
    return owner != null && isOwn(owner) ? in.database().slotKeys().count(slot(in)) : 0;
  }

  private void keys(DataInvocation in) {
    long most = in.integer(3);
    if (most < 0) {
      throw new CommandError("ERR Invalid slot or number of keys");
    }
    SlotKeys keys = in.database().slotKeys();
    List<byte[]> found = keys.list(slot(in), Math.min(most, count(in)));
    in.reply().array(found.size());
    found.forEach(in.reply()::bulk);
  }

  private void slots(ReplyWriter reply) {
    record Range(int first, int last, List<Node> nodes) {}
    List<Range> ranges = new ArrayList<>();
    for (View view : views()) {
      List<Node> nodes = new ArrayList<>(view.nodes);
      nodes.subList(1, nodes.size()).removeIf(node -> !node.reachable);
      SlotRanges.forEach(view.slots, (first, last) -> ranges.add(new Range(first, last, nodes)));
    }
    ranges.sort(Comparator.comparingInt(Range::first));
    reply.array(ranges.size());
    for (Range range : ranges) {
      reply.array(2 + range.nodes.size());
      reply.integer(range.first);
      reply.integer(range.last);
      for (Node node : range.nodes) {
        reply.array(4);
        reply.bulk(node.address.host());
        reply.integer(node.address.port());
        reply.bulk(node.id);
        reply.map(0);
      }
    }
  }

  private void shards(ReplyWriter reply) {
    List<View> views = views();
    reply.array(views.size());
    for (View view : views) {
      List<String> bounds = SlotRanges.words(view.slots);
      reply.map(2);
      reply.bulk("slots");
      reply.array(bounds.size());
      bounds.forEach(bound -> reply.integer(Integer.parseInt(bound)));
      reply.bulk("nodes");
      reply.array(view.nodes.size());
      for (Node node : view.nodes) {
        reply.map(7);
        List.of("id", node.id, "ip", node.address.host(), "endpoint", node.address.host())
            .forEach(reply::bulk);
        reply.bulk(settings.tlsReplication.get() ? "tls-port" : "port");
        reply.integer(node.address.port());
        reply.field("role", node == view.nodes.get(0) ? "master" : "replica");
        reply.field("replication-offset", 0);
        reply.field("health", node.reachable ? "online" : "fail");
      }
    }
  }

  private String nodes() {
    String ownId = ownId();
    StringBuilder text = new StringBuilder();
    for (View view : views()) {
      Node primary = view.nodes.get(0);
      for (Node node : view.nodes) {
        text.append(node.id).append(' ').append(node.address).append("@0 ");
        text.append(node.id.equals(ownId) ? "myself," : "");
        text.append(node == primary ? "master" : "slave").append(node.reachable ? " " : ",fail ");
        text.append(node == primary ? "-" : primary.id).append(" 0 0 ").append(epoch());
        text.append(node.reachable ? " connected" : " disconnected");
        if (node == primary) {
          SlotRanges.forEach(
              view.slots, (from, to) -> text.append(" " + from + (to == from ? "" : "-" + to)));
        }
        text.append('\n');
      }
    }
    return text.toString();
  }

  private long epoch() {
    return directory.map() == null ? 0 : directory.map().version();
  }

  /** A shard that is down fails only its own commands, so the state depends on coverage alone. */
  private String info() {
    List<View> views = views();
    int assigned = views.stream().mapToInt(view -> view.slots.cardinality()).sum();
    int failed =
        views.stream()
            .filter(view -> !view.nodes.get(0).reachable)
            .mapToInt(view -> view.slots.cardinality())
            .sum();
    return String.join(
        "\r\n",
        "cluster_state:" + (assigned == KeySlot.COUNT ? "ok" : "fail"),
        "cluster_slots_assigned:" + assigned,
        "cluster_slots_ok:" + (assigned - failed),
        "cluster_slots_pfail:0",
        "cluster_slots_fail:" + failed,
        "cluster_known_nodes:" + views.stream().mapToInt(view -> view.nodes.size()).sum(),
        "cluster_size:" + views.stream().filter(view -> !view.slots.isEmpty()).count(),
        "cluster_current_epoch:" + epoch(),
        "cluster_my_epoch:" + epoch(),
        "");
  }
}
