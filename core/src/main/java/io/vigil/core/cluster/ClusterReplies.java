package io.vigil.core.cluster;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.BusMessage.Type;
import io.vigil.core.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.ToLongFunction;

/** The cluster as CLUSTER SLOTS, SHARDS, LINKS and INFO answer it. */
final class ClusterReplies {
  private final Cluster cluster;
  private final ReplyWriter reply;

  private final ClientRoute route;

  ClusterReplies(Cluster cluster, ReplyWriter reply, ClientRoute route) {
    this.cluster = cluster;
    this.reply = reply;
    this.route = route;
  }

  /** The host that clients are told, by {@code cluster-preferred-endpoint-type}. */
  static String endpoint(Cluster cluster, ClusterNode node, ClientRoute route) {
    return switch (cluster.settings.clusterPreferredEndpointType.get()) {
      case "hostname" -> node.hostname.isEmpty() ? "?" : node.hostname;
      case "unknown-endpoint" -> "";
      default -> route.host(node);
    };
  }

  // ---- SLOTS

  void slots() {
    ReplyWriter.Deferred length = reply.deferred();
    int ranges = 0;
    int first = 0;
    while (first < KeySlot.COUNT) {
      ClusterNode owner = cluster.map.owner(first);
      int end = first + 1;
      while (end < KeySlot.COUNT && cluster.map.owner(end) == owner) {
        end++;
      }
      if (owner != null && owner.hasAddress()) {
        range(owner, first, end - 1);
        ranges++;
      }
      first = end;
    }
    reply.setArray(length, ranges);
  }

  private void range(ClusterNode owner, int first, int last) {
    List<ClusterNode> replicas = new ArrayList<>(owner.replicas);
    replicas.removeIf(
        replica -> replica.is(NodeFlag.FAILED) || !replica.hasAddress() || offset(replica) == 0);
    reply.array(3 + replicas.size());
    reply.integer(first);
    reply.integer(last);
    endpoint(owner);
    replicas.forEach(this::endpoint);
  }

  private void endpoint(ClusterNode node) {
    String preferred = cluster.settings.clusterPreferredEndpointType.get();
    reply.array(4);
    if (preferred.equals("unknown-endpoint")) {
      reply.nil();
    } else {
      reply.bulk(endpoint(cluster, node, route));
    }
    reply.integer(route.port(node));
    reply.bulk(node.id);
    boolean host = !preferred.equals("ip");
    boolean hostname = !preferred.equals("hostname") && !node.hostname.isEmpty();
    String zone = node.clientEndpoint.zone();
    reply.map((host ? 1 : 0) + (hostname ? 1 : 0) + (zone.isEmpty() ? 0 : 1));
    if (host) {
      field("ip", route.host(node));
    }
    if (hostname) {
      field("hostname", node.hostname);
    }
    if (!zone.isEmpty()) {
      field("availability-zone", zone);
    }
  }

  private void field(String name, String value) {
    reply.bulk(name);
    reply.bulk(value);
  }

  private void field(String name, long value) {
    reply.bulk(name);
    reply.integer(value);
  }

  private long offset(ClusterNode node) {
    return node.is(NodeFlag.MYSELF) ? cluster.server.offset() : node.offset;
  }

  // ---- SHARDS

  void shards() {
    List<ClusterNode> primaries = cluster.map.nodes();
    primaries.removeIf(node -> !node.isPrimary());
    reply.array(primaries.size());
    for (ClusterNode primary : primaries) {
      reply.map(2);
      reply.bulk("slots");
      slotRanges(primary.slots);
      reply.bulk("nodes");
      reply.array(1 + primary.replicas.size());
      member(primary);
      primary.replicas.forEach(this::member);
    }
  }

  private void slotRanges(BitSet slots) {
    List<Integer> bounds = new ArrayList<>();
    SlotRanges.forEach(
        slots,
        (first, last) -> {
          bounds.add(first);
          bounds.add(last);
        });
    reply.array(bounds.size());
    bounds.forEach(reply::integer);
  }

  private void member(ClusterNode node) {
    String zone = node.clientEndpoint.zone();
    int plainPort = route.port(node, false);
    int tlsPort = route.port(node, true);
    boolean named = !node.hostname.isEmpty();
    reply.map(
        6
            + (plainPort != 0 ? 1 : 0)
            + (tlsPort != 0 ? 1 : 0)
            + (named ? 1 : 0)
            + (zone.isEmpty() ? 0 : 1));
    field("id", node.id);
    if (plainPort != 0) {
      field("port", plainPort);
    }
    if (tlsPort != 0) {
      field("tls-port", tlsPort);
    }
    field("ip", route.host(node));
    field("endpoint", endpoint(cluster, node, route));
    if (named) {
      field("hostname", node.hostname);
    }
    field("role", node.isReplica() ? "replica" : "master");
    field("replication-offset", offset(node));
    field("health", health(node));
    if (!zone.isEmpty()) {
      field("availability-zone", zone);
    }
  }

  private String health(ClusterNode node) {
    if (node.is(NodeFlag.FAILED) || !node.hasAddress()) {
      return "fail";
    }
    return node.isReplica() && offset(node) == 0 ? "loading" : "online";
  }

  // ---- LINKS

  void links() {
    List<BusLink> links = new ArrayList<>();
    for (ClusterNode node : cluster.map.nodes()) {
      if (node.link != null) {
        links.add(node.link);
      }
      if (node.inboundLink != null) {
        links.add(node.inboundLink);
      }
    }
    reply.array(links.size());
    links.forEach(this::link);
  }

  private void link(BusLink link) {
    long createdMs = link.createdMs() + cluster.env.clock().wallMs() - cluster.nowMs();
    reply.map(6);
    field("direction", link.isInbound() ? "from" : "to");
    field("node", link.node.id);
    field("create-time", createdMs);
    field("events", link.pendingBytes() > 0 ? "rw" : "r");
    field("send-buffer-allocated", link.connection().written().heldBytes());
    field("send-buffer-used", link.pendingBytes());
  }

  // ---- INFO

  static String info(Cluster cluster) {
    ClusterMap map = cluster.map;
    int[] slots = new int[3];
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      ClusterNode owner = map.owner(slot);
      if (owner != null) {
        slots[owner.is(NodeFlag.FAILED) ? 2 : owner.is(NodeFlag.SUSPECTED) ? 1 : 0]++;
      }
    }
    StringBuilder text = new StringBuilder();
    line(text, "cluster_state", cluster.health.isOk() ? "ok" : "fail");
    line(text, "cluster_slots_assigned", slots[0] + slots[1] + slots[2]);
    line(text, "cluster_slots_ok", slots[0]);
    line(text, "cluster_slots_pfail", slots[1]);
    line(text, "cluster_slots_fail", slots[2]);
    line(text, "cluster_known_nodes", map.count());
    line(text, "cluster_size", cluster.health.size());
    line(text, "cluster_current_epoch", map.currentEpoch);
    line(text, "cluster_my_epoch", map.myself().shardEpoch());
    messages(text, "sent", cluster.bus::sent);
    messages(text, "received", cluster.bus::received);
    line(text, "total_cluster_links_buffer_limit_exceeded", cluster.bus.overflown());
    return text.toString();
  }

  private static void messages(StringBuilder text, String way, ToLongFunction<Type> count) {
    long total = 0;
    for (Type type : Type.values()) {
      long messages = count.applyAsLong(type);
      total += messages;
      if (messages > 0) {
        line(text, "cluster_stats_messages_" + type.word() + "_" + way, messages);
      }
    }
    line(text, "cluster_stats_messages_" + way, total);
  }

  private static void line(StringBuilder text, String name, Object value) {
    text.append(name).append(':').append(value).append("\r\n");
  }
}
