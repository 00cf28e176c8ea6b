package io.vigil.cli.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Which slots leave their nodes when so many are wanted elsewhere. */
final class ReshardPlan {
  /** A slot that leaves a node. */
  record Move(Node source, int slot) {}

  private ReshardPlan() {}

  /** Takes the first slots of each node, in proportion to how many it has. */
  static List<Move> of(List<Node> sources, int wanted) {
    List<Node> largestFirst = new ArrayList<>(sources);
    largestFirst.sort(Comparator.comparingInt((Node node) -> -node.slots.cardinality()));
    int all = sources.stream().mapToInt(node -> node.slots.cardinality()).sum();
    List<Move> moves = new ArrayList<>();
    for (Node source : largestFirst) {
      float exact = (float) wanted / all * source.slots.cardinality();
      // What rounding leaves over comes from the largest.
      int share = (int) (source == largestFirst.getFirst() ? Math.ceil(exact) : Math.floor(exact));
      source.slots.stream()
          .limit(Math.max(0, Math.min(share, wanted - moves.size())))
          .forEach(slot -> moves.add(new Move(source, slot)));
    }
    return moves;
  }

  /** The same slots by the node that they leave. */
  static Map<Node, List<Integer>> bySource(List<Move> moves) {
    Map<Node, List<Integer>> slots = new LinkedHashMap<>();
    for (Move move : moves) {
      slots.computeIfAbsent(move.source, any -> new ArrayList<>()).add(move.slot);
    }
    return slots;
  }
}
