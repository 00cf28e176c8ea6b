package io.vigil.core.cluster;

import io.vigil.core.cluster.topology.ClusterNode;
import java.util.BitSet;

/** For tests of one node alone: lets it think that it has heard of others. */
public final class Heard {
  /** The options of a cluster node whose in-sync set no other node is there to confirm. */
  public static final String WITHOUT_BUS = "cluster-enabled yes\nvigil-min-replicas-to-answer 0\n";

  private Heard() {}

  /** The node with this id has just sent something. */
  public static void from(Cluster cluster, String id) {
    cluster.map.find(id).dataReceivedMs(cluster.context.nowMs());
  }

  /** The slot that its only migration has failed at. */
  public static int failedSlot(Cluster cluster) {
    return cluster.migrations.records().iterator().next().failedSlot();
  }

  /** The node with this id says that it serves these slots, under an epoch of its own. */
  public static void claim(Cluster cluster, String id, BitSet slots) {
    ClusterNode node = cluster.map.find(id);
    node.configEpoch(cluster.map.greatestEpoch() + 1);
    cluster.claims.claim(node, node.configEpoch(), slots);
  }
}
