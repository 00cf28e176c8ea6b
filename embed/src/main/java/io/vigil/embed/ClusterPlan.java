package io.vigil.embed;

import io.vigil.core.cluster.NewCluster;
import java.util.ArrayList;
import java.util.List;

/**
 * The configuration of all nodes of a cluster. Each finds a file that tells it of all others and of
 * their slots, as if it had long been with them, so that nobody has to be introduced.
 *
 * @param primaries so many shards, each of a primary and its replicas
 * @param ports of the nodes, shard by shard, the primary first; then of their buses
 */
record ClusterPlan(
    int primaries,
    int replicas,
    long nodeTimeoutMs,
    MemberOptions members,
    List<Integer> ports,
    List<String> ids) {
  private static final String NODES_FILE = "nodes.conf";

  int nodes() {
    return primaries * (1 + replicas);
  }

  int shardOf(int node) {
    return node / (1 + replicas);
  }

  int firstSlot(int shard) {
    return NewCluster.firstSlot(shard, primaries);
  }

  Blueprint node(int index) {
    List<String> lines = new ArrayList<>();
    lines.add("cluster-enabled yes");
    lines.add(Blueprint.line("cluster-config-file", NODES_FILE));
    lines.add(Blueprint.line("cluster-port", busPort(index)));
    lines.add(Blueprint.line("cluster-node-timeout", nodeTimeoutMs));
    lines.add("cluster-allow-replica-migration no"); // A shard keeps its nodes.
    Blueprint node = members.server(ports.get(index), nodes(), lines);
    node.disk().addLines(NODES_FILE, cluster().fileOf(index));
    return node;
  }

  List<Integer> busPorts() {
    return ports.subList(nodes(), ports.size());
  }

  private int busPort(int node) {
    return ports.get(nodes() + node);
  }

  private NewCluster cluster() {
    List<NewCluster.Member> all = new ArrayList<>();
    for (int node = 0; node < nodes(); node++) {
      int shard = shardOf(node);
      String shardId = ids.get(nodes() + shard);
      all.add(
          new NewCluster.Member(
              ids.get(node), shard, shardId, Blueprint.LOOPBACK, ports.get(node), busPort(node)));
    }
    return new NewCluster(primaries, all);
  }
}
