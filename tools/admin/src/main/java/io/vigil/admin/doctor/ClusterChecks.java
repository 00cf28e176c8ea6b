package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Discovery;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.NodeLine;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Slot coverage, and whether the primaries could elect a replica. */
record ClusterChecks(Discovery found, Report report) {
  /** Returns the shards. */
  List<Group> run() {
    // A node's own line is more current than gossip about it.
    Map<String, NodeLine> entries = new LinkedHashMap<>();
    for (Member member : found.dataNodes()) {
      for (NodeLine entry : member.clusterView) {
        entries.merge(entry.id(), entry, (known, next) -> next.isMyself() ? next : known);
        if (entry.isDown() && found.at(entry.address()).hasReplied()) {
          report.warning(
              Check.SEEN_AS_DOWN,
              member,
              "It marks " + entry.address() + " as failing, although that address replies.");
        }
        if (!entry.open().isEmpty()) {
          report.warning(
              Check.OPEN_SLOTS,
              member,
              "A failover would interrupt the migration of slots "
                  + String.join(", ", entry.open().stream().map(each -> "" + each.slot()).toList())
                  + ".");
        }
      }
    }
    List<NodeLine> owners =
        entries.values().stream().filter(each -> !each.slots().isEmpty()).toList();
    List<NodeLine> alive =
        owners.stream()
            .filter(each -> !each.isDown() && found.at(each.address()).isReachable())
            .toList();
    coverage(alive);
    long voters = alive.stream().filter(each -> !isCutOff(each)).count();
    if (voters - 1 <= owners.size() / 2) {
      report.critical(
          Check.NO_CLUSTER_MAJORITY,
          "cluster",
          voters
              + " of "
              + owners.size()
              + " primaries can vote. If one of them fails, the rest are no majority.");
    }
    return owners.stream().map(owner -> shard(owner, entries.values())).toList();
  }

  private boolean isCutOff(NodeLine node) {
    return found.dataNodes().stream()
        .flatMap(each -> each.clusterView.stream())
        .anyMatch(each -> each.id().equals(node.id()) && each.flags().contains("fail"));
  }

  private void coverage(List<NodeLine> owners) {
    BitSet missing = new BitSet();
    missing.set(0, KeySlot.COUNT);
    owners.forEach(owner -> missing.andNot(owner.slots()));
    List<String> ranges = new ArrayList<>();
    SlotRanges.forEach(
        missing, (first, last) -> ranges.add(first == last ? "" + first : first + "-" + last));
    if (!ranges.isEmpty()) {
      report.critical(
          Check.UNCOVERED_SLOTS,
          "cluster",
          "No reachable primary serves slots " + String.join(", ", ranges) + ".");
    }
  }

  private Group shard(NodeLine owner, Collection<NodeLine> entries) {
    List<Member> replicas =
        entries.stream()
            .filter(each -> owner.id().equals(each.primary()) && !isCutOff(each))
            .map(each -> found.at(each.address()))
            .toList();
    return new Group("shard " + owner.address(), found.at(owner.address()), replicas, List.of());
  }
}
