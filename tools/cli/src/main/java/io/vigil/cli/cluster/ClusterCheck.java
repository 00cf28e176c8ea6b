package io.vigil.cli.cluster;

import io.vigil.core.base.KeySlot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;

/** Looks for what is wrong with a cluster, says it, and has it repaired where that is asked for. */
final class ClusterCheck {
  /** What repairs a cluster; each method says whether it succeeded. */
  interface Repair {
    boolean openSlot(Cluster cluster, int slot) throws IOException;

    boolean coverage(Cluster cluster) throws IOException;

    boolean owners(Cluster cluster, int slot, List<Node> owners) throws IOException;
  }

  private final Report report;
  private final Agreement agreement;
  private final SlotOwner slotOwner;
  private final boolean searchesOwners;
  private final Repair repair;
  private int problems;

  /**
   * @param searchesOwners whether to ask all masters for keys in slots that are not theirs
   * @param repair null to leave everything as it is
   */
  ClusterCheck(
      Report report,
      Agreement agreement,
      SlotOwner slotOwner,
      boolean searchesOwners,
      Repair repair) {
    this.slotOwner = slotOwner;
    this.report = report;
    this.agreement = agreement;
    this.searchesOwners = searchesOwners;
    this.repair = repair;
  }

  /** How many problems of the kind that hinders changes were found. */
  int problems() {
    return problems;
  }

  /** Checks; true if the cluster is sound or has become so. */
  boolean run(Cluster cluster, boolean showsNodes) throws IOException {
    report.info(">>> Performing Cluster Check (using node " + cluster.nodes.getFirst() + ")\n");
    if (showsNodes) {
      showNodes(cluster.nodes);
    }
    boolean isSound = agreement.holds(cluster.nodes);
    if (isSound) {
      report.success("[OK] All nodes agree about slots configuration.\n");
    } else {
      problem("[ERR] Nodes don't agree about configuration!");
    }
    isSound = checkOpenSlots(cluster, isSound);
    isSound = checkCoverage(cluster, isSound);
    return searchesOwners ? checkOwners(cluster, isSound) : isSound;
  }

  void showNodes(List<Node> nodes) throws IOException {
    for (Node node : nodes) {
      report.plain(node.describe("") + "\n");
    }
  }

  private void problem(String text) throws IOException {
    problems++;
    report.error(text + "\n");
  }

  private boolean checkOpenSlots(Cluster cluster, boolean isSound) throws IOException {
    report.info(">>> Check for open slots...\n");
    for (String warning : Checks.openSlotWarnings(cluster)) {
      problem(warning);
    }
    SortedSet<Integer> open = Checks.openSlots(cluster);
    if (open.isEmpty()) {
      return isSound;
    }
    List<String> numbers = open.stream().map(String::valueOf).toList();
    report.error("[WARNING] The following slots are open: " + String.join(",", numbers) + ".\n");
    if (repair == null) {
      return false;
    }
    for (int slot : open) {
      if (!repair.openSlot(cluster, slot)) {
        return false;
      }
    }
    return true;
  }

  private boolean checkCoverage(Cluster cluster, boolean isSound) throws IOException {
    report.info(">>> Check slots coverage...\n");
    if (cluster.coveredSlots().cardinality() == KeySlot.COUNT) {
      report.success("[OK] All " + KeySlot.COUNT + " slots covered.\n");
      return isSound;
    }
    problem("[ERR] Not all " + KeySlot.COUNT + " slots are covered by nodes.\n");
    return repair != null && repair.coverage(cluster);
  }

  private boolean checkOwners(Cluster cluster, boolean wasSound) throws IOException {
    report.info(">>> Check for multiple slot owners...\n");
    boolean isSound = wasSound;
    int disputed = 0;
    for (int slot = 0; slot < KeySlot.COUNT; slot++) {
      List<Node> owners = owners(cluster, slot);
      if (owners.size() < 2) {
        continue;
      }
      report.error("[WARNING] Slot " + slot + " has " + owners.size() + " owners:\n");
      for (Node owner : owners) {
        report.error("    " + owner + "\n");
      }
      isSound = repair != null && repair.owners(cluster, slot, owners);
      if (!isSound) {
        disputed++;
        if (repair != null) {
          report.error("Failed to fix multiple owners for slot " + slot + "\n");
          break;
        }
      }
    }
    if (disputed == 0) {
      report.success("[OK] No multiple owners found.\n");
    }
    return isSound;
  }

  /** The masters that have the slot or keys in it. */
  private List<Node> owners(Cluster cluster, int slot) throws IOException {
    List<Node> owners = new ArrayList<>();
    for (Node node : cluster.masters()) {
      if (node.slots.get(slot) || slotOwner.keys(node, slot) > 0) {
        owners.add(node);
      }
    }
    return owners;
  }
}
