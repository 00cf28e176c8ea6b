package io.vigil.core.cluster.commands;

import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.bus.BusMessage.Type;
import io.vigil.core.cluster.gossip.Health;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;

/** The text of CLUSTER INFO. */
record ClusterInfo(ClusterContext context, Bus bus, Health health) {

  String text() {
    ClusterMap map = context.map();
    int[] slots = new int[3];
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      ClusterNode owner = map.owner(slot);
      if (owner != null) {
        slots[owner.is(NodeFlag.FAILED) ? 2 : owner.is(NodeFlag.SUSPECTED) ? 1 : 0]++;
      }
    }
    StringBuilder text = new StringBuilder();
    line(text, "cluster_state", health.isOk() ? "ok" : "fail");
    line(text, "cluster_slots_assigned", slots[0] + slots[1] + slots[2]);
    line(text, "cluster_slots_ok", slots[0]);
    line(text, "cluster_slots_pfail", slots[1]);
    line(text, "cluster_slots_fail", slots[2]);
    line(text, "cluster_known_nodes", map.count());
    line(text, "cluster_size", health.size());
    line(text, "cluster_current_epoch", map.currentEpoch());
    line(text, "cluster_my_epoch", map.myself().shardEpoch());
    messages(text, "sent", bus::sent);
    messages(text, "received", bus::received);
    line(text, "total_cluster_links_buffer_limit_exceeded", bus.overflown());
    nodes(text, "cluster_nodes_", node -> true);
    nodes(text, "cluster_voting_nodes_", node -> node.isPrimary() && node.slotCount() > 0);
    return text.toString();
  }

  private void nodes(StringBuilder text, String prefix, Predicate<ClusterNode> counted) {
    List<ClusterNode> nodes = context.map().nodes().stream().filter(counted).toList();
    line(text, prefix + "pfail", nodes.stream().filter(n -> n.is(NodeFlag.SUSPECTED)).count());
    line(text, prefix + "fail", nodes.stream().filter(n -> n.is(NodeFlag.FAILED)).count());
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
