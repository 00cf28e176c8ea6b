package io.vigil.cli.cluster;

import io.vigil.core.base.KeySlot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** The nodes that were reached, beginning with the one that was asked for the others. */
final class Cluster {
  final List<Node> nodes = new ArrayList<>();

  /** How many nodes with slots of their own are known but were not reached. */
  int unreachableMasters;

  List<Node> masters() {
    return nodes.stream().filter(node -> !node.isReplica()).toList();
  }

  /** The node with that id, or null. */
  Node byId(String id) {
    String wanted = id.toLowerCase(Locale.ROOT);
    return nodes.stream().filter(node -> node.id.equals(wanted)).findFirst().orElse(null);
  }

  /** The first node whose id begins like that, or null. */
  Node byStartOfId(String start) {
    String wanted = start.toLowerCase(Locale.ROOT);
    return nodes.stream().filter(node -> node.id.startsWith(wanted)).findFirst().orElse(null);
  }

  /**
   * The first master with the fewest replicas, outside the replica's zone if there is one. Null if
   * there is no master but {@code except}.
   */
  Node masterFor(Node replica, Node except) {
    return masters().stream()
        .filter(master -> master != except)
        .min(
            Comparator.comparing(replica::sharesZoneWith)
                .thenComparingInt(master -> master.replicas)
                .thenComparing(master -> hasReplicaBeside(master, replica)))
        .orElse(null);
  }

  private boolean hasReplicaBeside(Node master, Node other) {
    return nodes.stream()
        .anyMatch(node -> master.id.equals(node.primary) && node.sharesZoneWith(other));
  }

  /** Every slot that some node has. */
  BitSet coveredSlots() {
    BitSet covered = new BitSet(KeySlot.COUNT);
    nodes.forEach(node -> covered.or(node.slots));
    return covered;
  }
}
