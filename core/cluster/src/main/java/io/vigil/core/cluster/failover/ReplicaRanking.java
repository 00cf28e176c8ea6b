package io.vigil.core.cluster.failover;

import io.vigil.core.cluster.gossip.Health;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeFlag;
import io.vigil.core.propagation.Position;
import java.util.Comparator;
import java.util.Map;
import java.util.function.BinaryOperator;
import java.util.function.Predicate;

/** Compares the replicas of this node's shard by how much of its data they hold. */
record ReplicaRanking(ClusterNode self, long offset, Position own) {

  /** How many siblings run for election before this replica because they have more data. */
  int rank(Predicate<ClusterNode> yieldsTo) {
    return countCandidates(sibling -> yieldsTo.test(sibling) && hasMoreData(sibling));
  }

  /** How many run before it because they have the same offset and a smaller id. */
  int ties() {
    return countCandidates(
        sibling ->
            !sibling.isDoubted()
                && sibling.offset() == offset
                && sibling.id().compareTo(self.id()) < 0);
  }

  private int countCandidates(Predicate<ClusterNode> test) {

    return (int)
        self.primary().replicas().stream()
            .filter(sibling -> sibling != self && !sibling.is(NodeFlag.NO_FAILOVER))
            .filter(test)
            .count();
  }

  /** Redis nodes report no position, only an offset. */
  private boolean hasMoreData(ClusterNode sibling) {
    return sibling.position() == null
        ? sibling.offset() > offset
        : isAhead(sibling.position(), own);
  }

  /** The fenced sibling that is furthest ahead of this replica, or null if none is ahead. */
  ClusterNode catchUpSource(Map<ClusterNode, Position> finalPositions) {
    ClusterNode best = null;
    Position furthest = own;
    for (ClusterNode sibling : self.primary().replicas()) {
      Position position = finalPositions.get(sibling);
      if (position != null
          && !sibling.isDoubted()
          && sibling.hasAddress()
          && isSameDataSet(position, furthest)
          && isAhead(position, furthest)) {
        best = sibling;
        furthest = position;
      }
    }
    return best;
  }

  private static boolean isAhead(Position theirs, Position ours) {
    return theirs.has(Position.SYNCED) && theirs.isAfter(ours);
  }

  private static boolean isSameDataSet(Position theirs, Position ours) {
    return theirs.replicationId().equals(ours.replicationId())
        || !theirs.group().isEmpty() && theirs.group().equals(ours.group());
  }

  /**
   * The replica that this primary should hand over to, or null. Gossip lags, so one last seen
   * unsynced is still a candidate; it checks for itself.
   */
  ClusterNode successor(Predicate<String> acceptsNodeId) {
    return self.replicas().stream()
        .filter(replica -> Health.answers(replica) && !replica.is(NodeFlag.NO_FAILOVER))
        .filter(replica -> acceptsNodeId.test(replica.id()))
        .reduce(
            BinaryOperator.maxBy(
                Comparator.comparing(ClusterNode::mayBeSynced)
                    .thenComparingLong(ClusterNode::offset)))
        .orElse(null);
  }
}
