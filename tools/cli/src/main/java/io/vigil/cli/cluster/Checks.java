package io.vigil.cli.cluster;

import io.vigil.admin.discovery.NodeLine;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** What is wrong with a cluster, told from what its nodes say. */
final class Checks {
  private Checks() {}

  /**
   * Who has which slots as one node sees it, in a form that is equal for equal views; null if it
   * knows of nobody who has any.
   */
  static String view(List<NodeLine> lines) {
    List<String> shares = new ArrayList<>();
    for (NodeLine line : lines) {
      if (!line.slots().isEmpty()) {
        shares.add(line.id() + ":" + Slots.text(line.slots()));
      }
    }
    Collections.sort(shares);
    return shares.isEmpty() ? null : String.join("|", shares);
  }

  /** A warning for each node that has slots on their way out, or in. */
  static List<String> openSlotWarnings(Cluster cluster) {
    List<String> warnings = new ArrayList<>();
    for (Node node : cluster.nodes) {
      if (!node.migrating.isEmpty()) {
        warnings.add(warning(node, "migrating", node.migrating));
      }
      if (!node.importing.isEmpty()) {
        warnings.add(warning(node, "importing", node.importing));
      }
    }
    return warnings;
  }

  private static String warning(Node node, String state, List<NodeLine.OpenSlot> slots) {
    List<String> numbers = slots.stream().map(open -> Integer.toString(open.slot())).toList();
    return "[WARNING] Node "
        + node
        + " has slots in "
        + state
        + " state "
        + String.join(",", numbers)
        + ".";
  }

  /** Every slot that is on its way at some node. */
  static SortedSet<Integer> openSlots(Cluster cluster) {
    SortedSet<Integer> slots = new TreeSet<>();
    for (Node node : cluster.nodes) {
      node.migrating.forEach(open -> slots.add(open.slot()));
      node.importing.forEach(open -> slots.add(open.slot()));
    }
    return slots;
  }
}
