package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Watch;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** What the loss of one {@code availability-zone} would take with it. */
record ZoneChecks(List<Group> groups, Report report) {
  void run() {
    List<Member> nodes = groups.stream().flatMap(group -> group.nodes().stream()).toList();
    Set<String> zones = zones(nodes);
    List<String> unknown =
        nodes.stream().filter(each -> each.zone().isEmpty()).map(Member::toString).toList();
    if (!zones.isEmpty() && !unknown.isEmpty()) {
      report.note(
          "Zones were not compared for nodes without an availability-zone: "
              + String.join(", ", unknown)
              + ".");
    }
    Set<String> activeZones = zones(withoutStandbys(nodes));
    for (Group group : groups) {
      replicas(
          new Group(
              group.name(), group.primary(), withoutStandbys(group.replicas()), group.watches()),
          activeZones);
      if (group.isStrong()) {
        List<Member> voters =
            group.nodesAndWitnesses().stream()
                .filter(each -> each.info.is("vigil_is_voter", "1"))
                .toList();
        long all = group.primary().info.number("vigil_voters");
        majority(group, "voters", voters, Math.max(all, voters.size()), 0);
      }
      majority(
          group,
          "Sentinels",
          group.watches().stream().map(Watch::sentinel).toList(),
          group.knownSentinels(),
          group.watches().stream()
              .mapToLong(each -> each.primary().number("quorum"))
              .min()
              .orElse(0));
    }
    if (groups.stream().anyMatch(Group::isShard)) {
      majority(
          "cluster", "primaries", groups.stream().map(Group::primary).toList(), groups.size(), 0);
    }
  }

  /** A standby site takes no part in an automatic failover. */
  private List<Member> withoutStandbys(List<Member> members) {
    return members.stream().filter(each -> !report.isStandby(each)).toList();
  }

  private static Set<String> zones(List<Member> members) {
    return members.stream()
        .map(Member::zone)
        .filter(zone -> !zone.isEmpty())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  private void replicas(Group group, Set<String> allZones) {
    String zone = group.primary().zone();
    List<Member> beside =
        group.replicas().stream().filter(each -> each.zone().equals(zone)).toList();
    if (zone.isEmpty() || beside.isEmpty()) {
      return;
    }
    if (group.replicas().stream().allMatch(each -> beside.contains(each) || each.isBarred())) {
      report.warning(
          Check.SAME_ZONE,
          group,
          "The primary and every replica that may replace it are in zone "
              + zone
              + ". If that zone fails, there is no failover.");
    } else if (group.nodes().size() > group.replicas().size()
        && !zones(group.nodes()).containsAll(allZones)) {
      report.warning(
          Check.SAME_ZONE,
          group,
          beside.getFirst()
              + " shares zone "
              + zone
              + " with its primary, although another zone has no copy. Both would fail together.");
    }
  }

  private void majority(Object subject, String kind, List<Member> voters, long all, long quorum) {
    for (String zone : zones(voters)) {
      long lost = voters.stream().filter(each -> each.zone().equals(zone)).count();
      // That a single voter is indispensable is reported elsewhere.
      if (lost > 1 && all - lost < Math.max(all / 2 + 1, quorum)) {
        report.warning(
            Check.ZONE_MAJORITY,
            subject,
            "Zone "
                + zone
                + " has "
                + lost
                + " of "
                + all
                + " "
                + kind
                + ". If it fails, the rest cannot elect a primary.");
      }
    }
  }
}
