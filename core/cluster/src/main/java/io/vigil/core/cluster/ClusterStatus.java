package io.vigil.core.cluster;

import io.vigil.core.base.Address;
import io.vigil.core.base.JsonObject;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.migration.SlotMigration;
import io.vigil.core.cluster.topology.ClientRoute;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.observe.DeploymentStatus;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.observe.Metrics;
import io.vigil.core.observe.NodeStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** This node's view of the cluster, for the web console and metrics. */
public final class ClusterStatus implements DeploymentStatus {
  private static final int MAX_MIGRATIONS = 32;
  private static final long SHOW_FINISHED_SECONDS = 300;

  private final Cluster cluster;

  public ClusterStatus(Cluster cluster) {
    this.cluster = cluster;
  }

  @Override
  public void addMetrics(Metrics out) {
    cluster.failover.history().addMetrics(out);
  }

  /** The nodes, beginning with this one and its shard. */
  @Override
  public List<Address> addresses() {
    ClusterNode self = cluster.map.myself();
    return cluster.map.nodes().stream()
        .filter(node -> !node.is(NodeFlag.HANDSHAKE))
        .sorted(
            Comparator.comparing((ClusterNode node) -> node != self)
                .thenComparing(node -> !node.shardId().equals(self.shardId())))
        .map(this::linkAddress)
        .toList();
  }

  private Address linkAddress(ClusterNode node) {
    return node.address().forReplication(cluster.context.settings());
  }

  /** CLUSTER NODES with the {@link #addresses}: those for clients may be unreachable from here. */
  @Override
  public String nodesText() {
    StringBuilder text = new StringBuilder();
    for (String line :
        cluster
            .context
            .nodesText()
            .forClient(new ClientRoute(false, false, false))
            .lines()
            .toList()) {
      String[] fields = line.split(" ", 3);
      text.append(fields[0]).append(' ').append(linkAddress(cluster.map.find(fields[0])));
      text.append(' ').append(fields[2]).append('\n');
    }
    return text.toString();
  }

  @Override
  public String figures() {
    return "\r\n" + cluster.info();
  }

  @Override
  public void write(JsonObject out, InfoFields info) {
    out.put(
            "nodes",
            cluster.map.nodes().stream()
                .filter(node -> !node.is(NodeFlag.HANDSHAKE))
                .map(node -> describe(node, info))
                .toList())
        .put("migrations", migrations())
        .put("failovers", cluster.failover.history().toJson());
    if (!cluster.isOk()) {
      out.put("problem", "the cluster is down");
    }
  }

  private JsonObject describe(ClusterNode node, InfoFields info) {
    String state = node.is(NodeFlag.FAILED) ? "down" : node.isDoubted() ? "suspected" : "up";
    List<List<Integer>> slots = new ArrayList<>();
    SlotRanges.forEach(node.slots(), (first, last) -> slots.add(List.of(first, last)));
    JsonObject out =
        NodeStatus.node(node.displayAddress(), node.isReplica() ? "replica" : "primary", state)
            .put("id", node.id())
            .putBytes("name", node.humanName().isEmpty() ? node.hostname() : node.humanName())
            .put("slots", slots);
    if (node.primary() == cluster.map.myself()) {
      out.put("link", info.replicas().isEmpty() ? "down" : null);
      for (InfoFields replica : info.replicas()) {
        if (replica.is("ip", node.address().host())
            && replica.number("port") == linkAddress(node).port()) {
          NodeStatus.describeReplica(out, info, replica);
        }
      }
    }
    if (node.primary() != null) {
      // Gossip reports the two offsets at different times.
      out.put("parent", node.primary().id())
          .put(
              "estimatedLagBytes",
              Math.max(
                  0, cluster.context.offsetOf(node.primary()) - cluster.context.offsetOf(node)));
      if (node.primary().isDoubted()) {
        out.put("link", "down");
      }
    }
    return node == cluster.map.myself() ? NodeStatus.describe(out, info).put("self", true) : out;
  }

  private List<JsonObject> migrations() {
    List<JsonObject> all = new ArrayList<>();
    long oldestSeconds = cluster.migrations.nowSeconds() - SHOW_FINISHED_SECONDS;
    cluster.migrations.records().stream()
        .filter(each -> !each.isOver() || each.updatedSeconds() > oldestSeconds)
        .limit(MAX_MIGRATIONS)
        .forEach(each -> all.add(describe(each)));
    String self = cluster.map.myself().id();
    for (int slot = 0; slot < KeySlot.COUNT && all.size() < MAX_MIGRATIONS; slot++) {
      ClusterNode target = cluster.map.migratingTo(slot);
      ClusterNode source = cluster.map.importingFrom(slot);
      if (target != null || source != null) {
        all.add(
            new JsonObject()
                .put("slots", Integer.toString(slot))
                .put("from", source == null ? self : source.id())
                .put("to", target == null ? self : target.id())
                .put("state", target == null ? "importing" : "migrating")
                .put("keys", cluster.context.server().keysIn(slot)));
      }
    }
    return all;
  }

  /** Leaves out the failure message, which can quote a command. */
  private JsonObject describe(SlotMigration migration) {
    return new JsonObject()
        .put("slots", migration.ranges())
        .put("from", migration.sourceId())
        .put("to", migration.targetId())
        .put("state", migration.state().word())
        .put("sentBytes", migration.export() ? migration.copiedBytes() : null)
        .put(
            "keys",
            migration.isOver()
                ? null
                : migration.slots().stream().mapToLong(cluster.context.server()::keysIn).sum());
  }
}
