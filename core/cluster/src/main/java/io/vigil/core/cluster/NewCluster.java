package io.vigil.core.cluster;

import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.topology.NodeAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * What the nodes of a new cluster would otherwise learn from each other: who is there, who follows
 * whom, and which slots each primary serves. With that in its {@code nodes.conf} from the first
 * start on, nobody has to be introduced, and the cluster is whole as soon as its nodes listen.
 *
 * @param shards each has an equal part of the slots
 * @param nodes the first of a shard is its primary
 */
public record NewCluster(int shards, List<Member> nodes) {
  /**
   * A node.
   *
   * @param id 40 hexadecimal digits
   * @param shard its number, from 0
   * @param shardId 40 hexadecimal digits, or null where the nodes are to choose it
   */
  public record Member(String id, int shard, String shardId, String host, int port, int busPort) {}

  /** The port of a node's bus where none is configured. */
  public static int usualBusPort(int port) {
    return port + NodeAddress.BUS_OFFSET;
  }

  /** The slots of a shard begin here, and end before the next shard's. */
  public static int firstSlot(int shard, int shards) {
    return KeySlot.COUNT * shard / shards;
  }

  /** The lines of one node's file, as it writes them itself from then on. */
  public List<String> fileOf(int myself) {
    List<String> lines = new ArrayList<>();
    String[] primaries = new String[shards];
    for (int i = 0; i < nodes.size(); i++) {
      Member node = nodes.get(i);
      boolean leads = primaries[node.shard] == null;
      if (leads) {
        primaries[node.shard] = node.id;
      }
      lines.add(line(node, i == myself, leads ? null : primaries[node.shard]));
    }
    lines.add("vars currentEpoch " + shards + " lastVoteEpoch 0");
    return lines;
  }

  private String line(Member node, boolean myself, String primary) {
    int next = node.shard + 1;
    String slots = " " + firstSlot(node.shard, shards) + "-" + (firstSlot(next, shards) - 1);
    return node.id
        + (" " + node.host + ":" + node.port + "@" + node.busPort)
        + (node.shardId == null ? "" : ",,shard-id=" + node.shardId)
        + (myself ? " myself," : " ")
        + (primary == null ? "master -" : "slave " + primary)
        + (" 0 0 " + next + " connected")
        + (primary == null ? slots : "");
  }
}
