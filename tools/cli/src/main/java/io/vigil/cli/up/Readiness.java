package io.vigil.cli.up;

import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Survey;
import io.vigil.core.observe.InfoFields;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * How far a group or cluster has started.
 *
 * @param serves whether clients can read and write
 * @param problem why not, or else which redundancy is missing; null if there is none
 */
record Readiness(boolean serves, String problem) {
  private static final int VOTERS_FOR_FAILOVER = 3;

  static Readiness check(GroupFolder folder, Admin admin, Set<Integer> primaryPorts) {
    GroupLayout layout = folder.layout();
    Map<Member, InfoFields> reports = new LinkedHashMap<>();
    Map<Member, NodeView> views = Survey.of(layout.nodes(), admin::info).answers();
    for (Member node : layout.nodes()) {
      Map<String, String> fields = new LinkedHashMap<>(views.get(node).info().all());
      if (!fields.containsKey("role") && admin.refusesPassword(node)) {
        return new Readiness(
            false,
            node + " has another password. Set it as 'password' in group.properties and restart.");
      }
      if (layout.isCluster()) {
        fields.putAll(NodeView.of(admin.call(node, "CLUSTER", "INFO")).info().all());
      }
      reports.put(node, new InfoFields(fields));
    }
    Readiness groups = of(reports, primaryPorts, layout.replicas() + 1);
    if (!layout.isSharded() || !groups.serves) {
      return groups;
    }
    if (primaryPorts.size() < layout.primaries()) {
      return new Readiness(
          false, primaryPorts.size() + " of " + layout.primaries() + " shards have a primary");
    }
    List<InfoFields> wanted =
        reports.keySet().stream()
            .filter(node -> primaryPorts.contains(node.port()))
            .limit(folder.wantedShards())
            .map(reports::get)
            .toList();
    Readiness shards = ofShards(wanted);
    return shards.problem == null ? groups : shards;
  }

  /**
   * Clients must wait for the first join, which a cross-slot command would prevent, but not for a
   * drain.
   *
   * @param primaries the INFO of each shard that is to remain
   */
  static Readiness ofShards(List<InfoFields> primaries) {
    InfoFields first = primaries.getFirst();
    long expected = primaries.stream().filter(info -> !Resizing.hasBeenRemoved(info)).count();
    long count = first.number("vigil_shards_count");
    if (count > expected || (count == expected && first.is("vigil_shards_state", "balanced"))) {
      return new Readiness(true, null);
    }
    String awaited = first.text("vigil_shard_waiting_for");
    return new Readiness(
        first.is("vigil_shards_spread", "1") || !first.is("vigil_shards_cross_slot_commands", ""),
        "the first group waits for " + (awaited.isEmpty() ? "the other shards" : awaited));
  }

  /** {@code reports} has each node's INFO and CLUSTER INFO fields, none if it does not reply. */
  static Readiness of(Map<Member, InfoFields> reports, Set<Integer> primaryPorts, int shardSize) {
    if (primaryPorts.isEmpty()) {
      return new Readiness(false, whyNoPrimary(reports));
    }
    Readiness result = new Readiness(true, null);
    for (var report : reports.entrySet()) {
      Member node = report.getKey();
      boolean primary = primaryPorts.contains(node.port());
      String outage = outage(report.getValue(), primary);
      if (outage != null) {
        return new Readiness(false, node + " " + outage);
      }
      if (!isRedundant(report.getValue(), primary, shardSize)) {
        result = new Readiness(true, node + " is not in sync with its group");
      }
    }
    return result;
  }

  private static String whyNoPrimary(Map<Member, InfoFields> reports) {
    for (var report : reports.entrySet()) {
      String awaited = report.getValue().text("vigil_group_waiting_for");
      if (!awaited.isEmpty()) {
        return report.getKey() + " has no primary: " + awaited;
      }
    }
    return "no primary replies";
  }

  private static String outage(InfoFields info, boolean primary) {
    if (info.is("cluster_state", "fail")) {
      return "reports that the cluster is down";
    }
    if (!primary) {
      return null;
    }
    if (!info.is("role", "master")) {
      return info.all().isEmpty() ? "does not reply" : "is not a primary yet";
    }
    if (info.is("loading", "1")) {
      return "is loading its data";
    }
    if (info.number("vigil_lending_sentinels") < info.number("vigil_min_sentinels_to_write")) {
      return "has no write lease from enough Sentinels";
    }
    String consensus = info.all().getOrDefault("vigil_consensus_state", "off");
    return consensus.equals("off") || consensus.equals("serving")
        ? null
        : "is in the consensus state " + consensus;
  }

  private static boolean isRedundant(InfoFields info, boolean primary, int shardSize) {
    if (!primary) {
      return info.is("master_link_status", "up");
    }
    if (info.has("vigil_group_site")) {
      return info.number("vigil_group_standbys_online") > 0
          && info.is("vigil_group_switching_to", "")
          && info.number("vigil_voters_online") == info.number("vigil_voters");
    }
    return !info.is("vigil_consistency", "strong")
        || info.number("vigil_voters_online") >= Math.min(shardSize, VOTERS_FOR_FAILOVER);
  }
}
