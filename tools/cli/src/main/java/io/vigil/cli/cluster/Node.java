package io.vigil.cli.cluster;

import io.vigil.admin.discovery.NodeLine;
import io.vigil.admin.discovery.NodeLine.OpenSlot;
import io.vigil.core.base.KeySlot;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.stream.Stream;

/** A node as it describes itself, and what a plan makes of it. */
final class Node {

  final NodeAddress given;
  NodeAddress told;
  String id;
  List<String> flags = List.of();

  /** The id of the node that this one copies; null for one that has slots of its own. */
  String primary;

  /** Its {@code availability-zone}; empty if it has none or has not been asked. */
  String zone = "";

  long epoch;
  final BitSet slots = new BitSet(KeySlot.COUNT);
  final List<OpenSlot> migrating = new ArrayList<>();
  final List<OpenSlot> importing = new ArrayList<>();

  /** How many nodes copy this one. */
  int replicas;

  /** Whether its part of a plan has not been carried out. */
  boolean isPlanned;

  Node(NodeAddress address) {
    given = address;
    told = address;
  }

  /** Where other servers find it: the user may have typed what only this machine understands. */
  NodeAddress forServers() {
    return told.host().isEmpty() || told.port() == 0 ? given : told;
  }

  boolean isReplica() {
    return primary != null;
  }

  boolean sharesZoneWith(Node other) {
    return !zone.isEmpty() && zone.equals(other.zone);
  }

  /** Takes over what a node says, of itself or of this one. */
  void describe(NodeLine line) {
    id = line.id();
    flags = line.flags();
    epoch = line.epoch();
    if (flags.contains("slave")) {
      primary = line.primary();
    }
    if (!line.isMyself()) {
      return;
    }
    told = NodeAddress.parse(line.endpoint());
    slots.clear();
    migrating.clear();
    importing.clear();
    slots.or(line.slots());
    line.open().forEach(open -> (open.leaves() ? migrating : importing).add(open));
  }

  /** Whether a slot is on its way between the nodes, or from or to this one if it is the same. */
  boolean hasOpenSlotWith(Node other) {
    return Stream.concat(migrating.stream(), importing.stream())
        .anyMatch(open -> this == other || open.other().equals(other.id));
  }

  /** All flags but the one that says who speaks. */
  String flagText() {
    return String.join(",", flags.stream().filter(flag -> !flag.equals("myself")).toList());
  }

  /** The lines that describe the node, without the last line end. */
  String describe(String indent) {
    StringBuilder text = new StringBuilder(indent);
    text.append(isReplica() ? "S: " : "M: ").append(id).append(' ').append(given);
    if (!isPlanned || !isReplica()) {
      text.append('\n').append(indent).append("   slots:").append(Slots.text(slots));
      text.append(" (").append(slots.cardinality()).append(" slots) ").append(flagText());
    }
    if (isReplica()) {
      text.append('\n').append(indent).append("   replicates ").append(primary);
    } else if (replicas > 0) {
      text.append('\n').append(indent).append("   ").append(replicas);
      text.append(" additional replica(s)");
    }
    return text.toString();
  }

  @Override
  public String toString() {
    return given.toString();
  }
}
