package io.vigil.core.cluster;

import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;

/**
 * What one node holds for true at one moment, copied out for those who compare nodes.
 *
 * @param ok whether it serves clients
 * @param id its own id
 * @param members all nodes that it knows and whose id it knows, itself included
 */
public record ClusterView(boolean ok, String id, List<Member> members) {
  /**
   * A node, as another sees it.
   *
   * @param primary the id of the primary that it follows; null of a primary
   * @param epoch the epoch under which it claims its slots
   * @param failed most primaries hold it for gone
   */
  public record Member(String id, String primary, long epoch, BitSet slots, boolean failed) {}

  /** What {@code cluster}, which must have been opened, holds for true now. */
  public static ClusterView of(Cluster cluster) {
    List<Member> members = new ArrayList<>();
    for (ClusterNode node : cluster.map.nodes()) {
      if (!node.is(NodeFlag.HANDSHAKE)) {
        String primary = node.primary() == null ? null : node.primary().id();
        BitSet slots = (BitSet) node.slots().clone();
        members.add(
            new Member(node.id(), primary, node.configEpoch(), slots, node.is(NodeFlag.FAILED)));
      }
    }
    return new ClusterView(cluster.health.isOk(), cluster.map.myself().id(), members);
  }

  /** The node itself. */
  public Member self() {
    for (Member member : members) {
      if (member.id().equals(id)) {
        return member;
      }
    }
    throw new IllegalStateException("a node that does not know itself");
  }
}
