package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Member;
import io.vigil.core.observe.InfoFields;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** Whether a group's standby site could take over, and with how much of the data. */
record SiteChecks(String group, List<Member> nodes, Report report) {
  /** Beyond this lag, a planned switch is refused. */
  private static final long MAX_LAG_MS = 2_000;

  void run() {
    Sites.of(group, nodes).ifPresentOrElse(this::check, this::withoutStandby);
  }

  static void acrossShards(Report report) {
    if (report.sites.stream().map(Sites::active).distinct().count() > 1) {
      report.warning(
          Check.ACTIVE_SITES_DIFFER,
          "shards",
          report.sites.stream()
              .map(each -> each.group() + " in " + each.active())
              .collect(Collectors.joining(", ", "They are active in different sites: ", ".")));
    }
  }

  /** A shard without sites would be missing after a forced switch of the others. */
  static void requireStandby(Group shard, Report report) {
    if (!report.sites.isEmpty() && shard.nodes().stream().allMatch(each -> each.site().isEmpty())) {
      report.warning(Check.NO_STANDBY, shard, "Unlike other shards, it has no standby site.");
    }
  }

  /** A missing or mistyped name leaves all nodes voting. */
  private void withoutStandby() {
    if (nodes.stream().anyMatch(each -> !each.site().isEmpty())) {
      report.warning(
          Check.NO_STANDBY,
          group,
          nodes.stream()
              .map(each -> each + " has " + (each.site().isEmpty() ? "none" : each.site()))
              .sorted()
              .collect(
                  Collectors.joining(", ", "It has no standby site. As vigil-group-site, ", ".")));
    }
  }

  private void check(Sites sites) {
    report.sites.add(sites);
    nodes.forEach(node -> list(node, sites));
    if (!sites.switchingTo().isEmpty()) {
      report.warning(
          Check.SITE_SWITCHING,
          group,
          "The votes are moving to " + sites.switchingTo() + ", so writes may need both sites.");
    }
    if (sites.witness().isPrimary()) {
      standby(sites);
    } else if (isActiveSiteDown(sites)) {
      report.critical(
          Check.ACTIVE_SITE_DOWN,
          group,
          "No majority of the active site, %s, replies. The standby, %s, does not take over by itself."
              .formatted(sites.active(), sites.standby()));
    }
  }

  /** A replication link stays up long after its primary has fallen silent, so heartbeats decide. */
  private boolean isActiveSiteDown(Sites sites) {
    List<InfoFields> active =
        sites.witness().siteMembers().values().stream()
            .filter(each -> each.is("site", sites.active()))
            .toList();
    return nodes.stream().allMatch(each -> each.info.is("vigil_group_primary", ""))
        && 2 * active.stream().filter(each -> each.is("online", "1")).count() <= active.size();
  }

  private void standby(Sites sites) {
    if (2 * sites.online() <= sites.standbys()) {
      report.warning(
          Check.STANDBY_DOWN,
          group,
          "Only %s of %s nodes of the standby site, %s, are online. It is %s behind."
              .formatted(sites.online(), sites.standbys(), sites.standby(), sites.lagText()));
    } else if (sites.lagMs() > MAX_LAG_MS) {
      report.warning(
          Check.STANDBY_LAG,
          group,
          "The standby site, %s, is %s behind. A forced switch would lose those writes."
                  .formatted(sites.standby(), sites.lagText())
              + (sites.obstacle().isEmpty() ? "" : " " + sites.obstacle() + "."));
    } else if (!sites.obstacle().isEmpty()) {
      report.warning(
          Check.CANNOT_SWITCH,
          group,
          "A planned switch would be refused. " + sites.obstacle() + ".");
    }
  }

  private void list(Member node, Sites sites) {
    boolean namesOtherSite =
        node.listed().stream()
            .map(sites.witness().siteMembers()::get)
            .filter(Objects::nonNull)
            .anyMatch(each -> !each.is("site", node.site()));
    if (!node.listed().isEmpty() && !namesOtherSite) {
      report.warning(
          Check.ONE_SITE_LISTED,
          node,
          "Its vigil-group names no node of the other site. If its own site lost all disks, that"
              + " would start again as a separate, empty group.");
    }
  }
}
