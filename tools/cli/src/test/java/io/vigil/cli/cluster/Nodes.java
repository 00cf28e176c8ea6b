package io.vigil.cli.cluster;

import java.util.ArrayList;
import java.util.List;

/** Makes nodes for tests. */
final class Nodes {
  private Nodes() {}

  /** Nodes at the given addresses, with a, b, c... as ids. */
  static List<Node> at(String... addresses) {
    List<Node> nodes = new ArrayList<>();
    for (String address : addresses) {
      Node node = new Node(NodeAddress.parse(address));
      node.id = String.valueOf((char) ('a' + nodes.size()));
      nodes.add(node);
    }
    return nodes;
  }

  /** Masters that have so many slots each, in a row. */
  static Cluster withSlots(int... counts) {
    Cluster cluster = new Cluster();
    int first = 0;
    for (int count : counts) {
      Node node = new Node(new NodeAddress("h", 7000 + cluster.nodes.size(), 0));
      node.id = String.valueOf((char) ('a' + cluster.nodes.size()));
      node.slots.set(first, first + count);
      first += count;
      cluster.nodes.add(node);
    }
    return cluster;
  }
}
