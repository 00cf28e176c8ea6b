package io.vigil.cli.cluster;

import io.vigil.core.base.KeySlot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/** {@code fix}: repairs what the check finds. */
record ClusterRepair(
    ClusterOptions options,
    Report report,
    Questions questions,
    SlotMover mover,
    SlotOwner slotOwner)
    implements ClusterCheck.Repair {

  /** Part of a repair, which a node may refuse. */
  private interface Step {
    boolean run() throws IOException;
  }

  private boolean succeeds(Step step) throws IOException {
    try {
      return step.run();
    } catch (Refusal refusal) {
      refusal.show(report);
      return false;
    }
  }

  /** Does nothing to slots that may be those of a master out of reach, unless told so. */
  private void requireAllMasters(Cluster cluster, String what) throws IOException {
    if (cluster.unreachableMasters > 0 && !options.fixWithUnreachableMasters) {
      report.warning(
          ("*** Fixing " + what + " with " + cluster.unreachableMasters)
              + " unreachable masters is dangerous: redis-cli will assume that slots about masters"
              + " that are not reachable are not covered, and will try to reassign them to the"
              + " reachable nodes. This can cause data loss and is rarely what you want to do. If"
              + " you really want to proceed use the --cluster-fix-with-unreachable-masters"
              + " option.\n");
      throw new CommandEnd(null);
    }
  }

  @Override
  public boolean openSlot(Cluster cluster, int slot) throws IOException {
    requireAllMasters(cluster, "open slots");
    return succeeds(() -> new OpenSlotRepair(cluster, slot, report, mover, slotOwner).run());
  }

  @Override
  public boolean coverage(Cluster cluster) throws IOException {
    requireAllMasters(cluster, "slots coverage");
    report.info(">>> Fixing slots coverage...\n");
    return succeeds(() -> cover(cluster) > 0);
  }

  /** Finds owners for slots without one, as the user allows; returns for how many. */
  private int cover(Cluster cluster) throws IOException {
    Map<Integer, List<Node>> holders = holdersOfUncoveredSlots(cluster);
    int covered = 0;
    if (isAllowed(
        holders,
        0,
        0,
        "The following uncovered slots have no keys across the cluster:\n",
        "Fix these slots by covering with a random node?")) {
      List<Node> masters = cluster.masters();
      Node any = masters.get(RandomGenerator.getDefault().nextInt(masters.size()));
      for (int slot : slots(holders, 0, 0)) {
        cover(slot, any);
        covered++;
      }
    }
    if (isAllowed(
        holders,
        1,
        1,
        "The following uncovered slots have keys in just one node:\n",
        "Fix these slots by covering with those nodes?")) {
      for (int slot : slots(holders, 1, 1)) {
        cover(slot, holders.get(slot).getFirst());
        covered++;
      }
    }
    if (isAllowed(
        holders,
        2,
        Integer.MAX_VALUE,
        "The following uncovered slots have keys in multiple nodes:\n",
        "Fix these slots by moving keys into a single node?")) {
      for (int slot : slots(holders, 2, Integer.MAX_VALUE)) {
        gather(cluster, slot, holders.get(slot));
        covered++;
      }
    }
    return covered;
  }

  /** The masters that have keys in each slot that nobody owns. */
  private Map<Integer, List<Node>> holdersOfUncoveredSlots(Cluster cluster) throws IOException {
    BitSet covered = cluster.coveredSlots();
    Map<Integer, List<Node>> holders = new TreeMap<>();
    for (int slot = covered.nextClearBit(0);
        slot < KeySlot.COUNT;
        slot = covered.nextClearBit(slot + 1)) {
      List<Node> nodes = new ArrayList<>();
      for (Node node : cluster.masters()) {
        if (slotOwner.keys(node, slot) > 0) {
          nodes.add(node);
        }
      }
      holders.put(slot, nodes);
    }
    return holders;
  }

  /** The slots that so many nodes have keys in. */
  private static List<Integer> slots(Map<Integer, List<Node>> holders, int least, int most) {
    return holders.entrySet().stream()
        .filter(entry -> entry.getValue().size() >= least && entry.getValue().size() <= most)
        .map(Map.Entry::getKey)
        .toList();
  }

  /** Shows such slots, if there are any, and asks; {@code --cluster-yes} is no answer to this. */
  private boolean isAllowed(
      Map<Integer, List<Node>> holders, int least, int most, String title, String question)
      throws IOException {
    BitSet slots = new BitSet();
    slots(holders, least, most).forEach(slots::set);
    if (slots.isEmpty()) {
      return false;
    }
    report.plain(title + Slots.text(slots) + "\n");
    return questions.confirm(question);
  }

  private void cover(int slot, Node owner) throws IOException {
    report.info(">>> Covering slot " + slot + " with " + owner + "\n");
    slotOwner.take(owner, slot, false);
  }

  /** Gives a slot to the node with most of its keys, and brings the others there. */
  private void gather(Cluster cluster, int slot, List<Node> holders) throws IOException {
    Node owner = slotOwner.withMostKeys(holders, slot);
    report.info(">>> Covering slot " + slot + " moving keys to " + owner + "\n");
    slotOwner.take(owner, slot, true);
    for (Node node : holders) {
      if (node != owner) {
        mover.setSlot(node, slot, "node", owner);
        // Else the node would send MIGRATE on to the owner.
        mover.setSlot(node, slot, "importing", owner);
        mover.moveKeys(cluster, node, owner, slot);
        slotOwner.close(node, slot);
      }
    }
  }

  @Override
  public boolean owners(Cluster cluster, int slot, List<Node> owners) throws IOException {
    report.info(">>> Fixing multiple owners for slot " + slot + "...\n");
    return succeeds(() -> settle(cluster, slot, owners));
  }

  private boolean settle(Cluster cluster, int slot, List<Node> owners) throws IOException {
    Node owner = slotOwner.withMostKeys(owners, slot);
    report.info(">>> Setting slot " + slot + " owner: " + owner + "\n");
    List<Node> others = owners.stream().filter(node -> node != owner).toList();
    for (Node node : others) {
      mover.disown(cluster, node, slot, owner);
    }
    slotOwner.take(owner, slot, false);
    for (Node node : cluster.masters()) {
      if (!owners.contains(node)) {
        slotOwner.drop(cluster, node, slot);
        mover.setSlot(node, slot, "node", owner);
      }
    }
    for (Node node : others) {
      if (slotOwner.keys(node, slot) > 0) {
        mover.moveKeys(cluster, node, owner, slot);
      }
      slotOwner.close(node, slot);
    }
    return true;
  }
}
