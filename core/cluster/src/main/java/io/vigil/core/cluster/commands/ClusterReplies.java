package io.vigil.core.cluster.commands;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusLink;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClientRoute;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;

/** The cluster as CLUSTER SLOTS, SHARDS and LINKS answer it. */
record ClusterReplies(ClusterContext context, Bus bus, ReplyWriter reply, ClientRoute route) {

  // ---- SLOTS

  void slots() {
    ReplyWriter.Deferred length = reply.deferred();
    int ranges = 0;
    int first = 0;
    while (first < KeySlot.COUNT) {
      ClusterNode owner = context.map().owner(first);
      int end = first + 1;
      while (end < KeySlot.COUNT && context.map().owner(end) == owner) {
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
    List<ClusterNode> replicas = new ArrayList<>(owner.replicas());
    replicas.removeIf(
        replica ->
            replica.is(NodeFlag.FAILED) || !replica.hasAddress() || context.offsetOf(replica) == 0);
    // Clients compare the replies of several nodes, which may have met the replicas in any order.
    replicas.sort(Comparator.comparing(ClusterNode::id));
    reply.array(3 + replicas.size());
    reply.integer(first);
    reply.integer(last);
    endpoint(owner);
    replicas.forEach(this::endpoint);
  }

  private void endpoint(ClusterNode node) {
    String preferred = context.settings().clusterPreferredEndpointType.get();
    reply.array(4);
    if (preferred.equals("unknown-endpoint")) {
      reply.nil();
    } else {
      reply.bulk(route.endpoint(node, context.settings()));
    }
    reply.integer(route.port(node));
    reply.bulk(node.id());
    boolean host = !preferred.equals("ip");
    boolean hostname = !preferred.equals("hostname") && !node.hostname().isEmpty();
    String zone = node.clientEndpoint().zone();
    reply.map((host ? 1 : 0) + (hostname ? 1 : 0) + (zone.isEmpty() ? 0 : 1));
    if (host) {
      field("ip", route.host(node));
    }
    if (hostname) {
      field("hostname", node.hostname());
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

  // ---- SHARDS

  void shards() {
    List<ClusterNode> primaries = context.map().nodes();
    primaries.removeIf(node -> !node.isPrimary());
    reply.array(primaries.size());
    for (ClusterNode primary : primaries) {
      reply.map(2);
      reply.bulk("slots");
      slotRanges(primary.slots());
      reply.bulk("nodes");
      reply.array(1 + primary.replicas().size());
      member(primary);
      primary.replicas().forEach(this::member);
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
    String zone = node.clientEndpoint().zone();
    int plainPort = route.port(node, false);
    int tlsPort = route.port(node, true);
    boolean named = !node.hostname().isEmpty();
    reply.map(
        6
            + (plainPort != 0 ? 1 : 0)
            + (tlsPort != 0 ? 1 : 0)
            + (named ? 1 : 0)
            + (zone.isEmpty() ? 0 : 1));
    field("id", node.id());
    if (plainPort != 0) {
      field("port", plainPort);
    }
    if (tlsPort != 0) {
      field("tls-port", tlsPort);
    }
    field("ip", route.host(node));
    field("endpoint", route.endpoint(node, context.settings()));
    if (named) {
      field("hostname", node.hostname());
    }
    field("role", node.isReplica() ? "replica" : "master");
    field("replication-offset", context.offsetOf(node));
    field("health", health(node));
    if (!zone.isEmpty()) {
      field("availability-zone", zone);
    }
  }

  private String health(ClusterNode node) {
    if (node.is(NodeFlag.FAILED) || !node.hasAddress()) {
      return "fail";
    }
    return node.isReplica() && context.offsetOf(node) == 0 ? "loading" : "online";
  }

  // ---- LINKS

  void links() {
    List<BusLink> links = new ArrayList<>();
    for (ClusterNode node : context.map().nodes()) {
      if (node.hasLink()) {
        links.add(bus.outbound(node));
      }
      if (bus.inbound(node) != null) {
        links.add(bus.inbound(node));
      }
    }
    reply.array(links.size());
    links.forEach(this::link);
  }

  private void link(BusLink link) {
    reply.map(6);
    field("direction", link.isInbound() ? "from" : "to");
    field("node", link.node().id());
    field("create-time", link.createdWallMs());
    field("events", link.pendingBytes() > 0 ? "rw" : "r");
    field("send-buffer-allocated", link.connection().written().heldBytes());
    field("send-buffer-used", link.pendingBytes());
  }
}
