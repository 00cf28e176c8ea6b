package io.vigil.cli.cluster;

import io.vigil.admin.discovery.NodeLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Ends the way of one slot that has stopped halfway: looks who has it or keys in it, settles on one
 * owner, and brings the keys there.
 */
final class OpenSlotRepair {
  private final Cluster cluster;
  private final int slot;
  private final Report report;
  private final SlotMover mover;
  private final SlotOwner slotOwner;

  private final List<Node> owners = new ArrayList<>();
  private final List<Node> migrating = new ArrayList<>();
  private final List<Node> importing = new ArrayList<>();
  private Node owner;

  OpenSlotRepair(Cluster cluster, int slot, Report report, SlotMover mover, SlotOwner slotOwner) {
    this.cluster = cluster;
    this.slot = slot;
    this.report = report;
    this.mover = mover;
    this.slotOwner = slotOwner;
  }

  /** Repairs; false if it cannot be told how, once that has been said. */
  boolean run() throws IOException {
    report.info(">>> Fixing open slot " + slot + "\n");
    findOwners();
    findEnds();
    String sources = text(migrating);
    String targets = text(importing);
    if (!sources.isEmpty()) {
      report.plain("Set as migrating in: " + sources + "\n");
    }
    if (!targets.isEmpty()) {
      report.plain("Set as importing in: " + targets + "\n");
    }
    if (owner == null && !chooseOwner()) {
      return false;
    }
    if (close()) {
      return true;
    }
    report.error(
        "[ERR] Sorry, redis-cli can't fix this slot yet (work in progress). Slot is set as"
            + (" migrating in " + sources + ", as importing in " + targets)
            + (", owner is " + owner + "\n"));
    return false;
  }

  private static String text(List<Node> nodes) {
    return String.join(",", nodes.stream().map(Node::toString).toList());
  }

  private void findOwners() throws IOException {
    for (Node node : cluster.masters()) {
      if (node.slots.get(slot)) {
        owners.add(node);
      } else if (slotOwner.keys(node, slot) > 0) {
        report.warning("*** Found keys about slot " + slot + " in non-owner node " + node + "!\n");
        owners.add(node);
      }
    }
    owner = owners.size() == 1 ? owners.getFirst() : null;
  }

  /** Finds the nodes that the slot leaves and those that it comes to. */
  private void findEnds() throws IOException {
    for (Node node : cluster.masters()) {
      if (target(node) != null) {
        migrating.add(node);
      } else if (node.importing.stream().anyMatch(open -> open.slot() == slot)) {
        importing.add(node);
      } else if (node != owner && slotOwner.keys(node, slot) > 0) {
        report.warning("*** Found keys about slot " + slot + " in node " + node + "!\n");
        importing.add(node);
      }
    }
  }

  /** The id of the node that a node gives the slot to; null if it does not. */
  private String target(Node node) {
    return node.migrating.stream()
        .filter(open -> open.slot() == slot)
        .map(NodeLine.OpenSlot::other)
        .findFirst()
        .orElse(null);
  }

  private boolean chooseOwner() throws IOException {
    report.info(">>> No single clear owner for the slot, selecting an owner by # of keys...\n");
    owner = slotOwner.withMostKeys(cluster.nodes, slot);
    if (owner == null) {
      report.error("[ERR] Can't select a slot owner. Impossible to fix.\n");
      return false;
    }
    report.warning("*** Configuring " + owner + " as the slot owner\n");
    for (Node node : owners) {
      if (node != owner) {
        disown(node);
      }
    }
    slotOwner.close(owner, slot);
    slotOwner.take(owner, slot, false);
    migrating.remove(owner);
    importing.remove(owner);
    return true;
  }

  /** Leaves a node that claims the slot with keys to be taken from it. */
  private void disown(Node node) throws IOException {
    mover.disown(cluster, node, slot, owner);
    importing.remove(node);
    importing.add(node);
    migrating.remove(node);
  }

  /** Does what the ends call for; false if there is no telling. */
  private boolean close() throws IOException {
    if (migrating.isEmpty() && !importing.isEmpty()) {
      bringKeysToOwner();
      return true;
    }
    if (migrating.size() != 1) {
      return false;
    }
    Node source = migrating.getFirst();
    if (importing.size() == 1) {
      Node target = importing.getFirst();
      report.info(">>> Case 1: Moving slot " + slot + " from " + source + " to " + target + "\n");
      mover.move(cluster, source, target, slot, true);
      return true;
    }
    if (importing.size() > 1) {
      return chooseTarget(source);
    }
    if (source != owner && slotOwner.keys(source, slot) > 0) {
      return false;
    }
    report.info(">>> Case 4: Closing slot " + slot + " on " + source + "\n");
    slotOwner.close(source, slot);
    return true;
  }

  private void bringKeysToOwner() throws IOException {
    report.info(">>> Case 2: Moving all the " + slot + " slot keys to its owner " + owner + "\n");
    for (Node node : importing) {
      if (node != owner) {
        mover.moveKeys(cluster, node, owner, slot);
        report.info(">>> Setting " + slot + " as STABLE in " + node + "\n");
        slotOwner.close(node, slot);
      }
    }
    for (Node node : cluster.masters()) {
      if (node != owner) {
        mover.setSlot(node, slot, "node", owner);
      }
    }
  }

  /** Of several nodes that wait for the slot, takes the one that the source gives it to. */
  private boolean chooseTarget(Node source) throws IOException {
    Node target = null;
    for (Node node : importing) {
      if (slotOwner.keys(node, slot) > 0) {
        return false;
      }
      if (node.id.equals(target(source))) {
        target = node;
      }
    }
    if (target != null) {
      report.info(
          (">>> Case 3: Moving slot " + slot + " from " + source + " to " + target)
              + " and closing it on all the other importing nodes.\n");
      mover.move(cluster, source, target, slot, true);
    } else {
      report.info(">>> Case 3: Closing slot " + slot + " on both migrating and importing nodes.\n");
      slotOwner.close(source, slot);
    }
    for (Node node : importing) {
      if (node != target) {
        slotOwner.close(node, slot);
      }
    }
    return true;
  }
}
