package io.vigil.admin.doctor;

import io.vigil.admin.discovery.Discovery;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Watch;
import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.InfoFields;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A deployment's members, and whether it can lose one of them now, as text or JSON. */
public final class Status {
  /** The exit code when the answer could not be found. */
  public static final int UNKNOWN = Verdict.UNKNOWN.exitCode;

  private static final Set<Check> OUTAGES =
      Set.of(Check.NO_PRIMARY, Check.UNCOVERED_SLOTS, Check.SHARD_UNREACHABLE);

  private enum Verdict {
    OK(0, "yes"),
    DEGRADED(1, "no"),
    DOWN(2, "no, and it is not serving"),
    UNKNOWN(3, "unknown");

    final int exitCode;
    final String answer;

    Verdict(int exitCode, String answer) {
      this.exitCode = exitCode;
      this.answer = answer;
    }
  }

  private final Discovery found;
  private final Report report;
  private final List<Group> groups;
  private final List<StatusRow> rows;
  private final List<String> reasons = new ArrayList<>();
  private final Verdict verdict;

  /** Null without {@code vigil-shards}. */
  private final ShardTable shards;

  Status(Discovery found, List<Group> groups, Report report) {
    this.found = found;
    this.report = report;
    this.groups = groups.stream().sorted(Comparator.comparing(Group::name)).toList();
    this.rows = rows();
    this.shards = report.shards;
    this.verdict = judge();
  }

  /** Each primary with its replicas, and then the other members. */
  private List<StatusRow> rows() {
    Comparator<Member> byAddress = Comparator.comparing(Member::toString);
    Map<Member, StatusRow> all = new LinkedHashMap<>();
    for (Group group : groups) {
      all.putIfAbsent(group.primary(), new StatusRow(found, group.primary(), group));
      group.followers().stream()
          .sorted(Comparator.comparing(found::isWitness).thenComparing(byAddress))
          .forEach(each -> all.putIfAbsent(each, new StatusRow(found, each, group)));
    }
    found.members().stream()
        .sorted(byAddress)
        .forEach(each -> all.putIfAbsent(each, new StatusRow(found, each, null)));
    return List.copyOf(all.values());
  }

  private Verdict judge() {
    if (report.isBlind()) {
      reasons.addAll(report.messages((check, critical) -> critical));
      return Verdict.UNKNOWN;
    }
    // Replicas that cannot reach each other cannot elect one of them.
    List<String> obstacles =
        report.messages((check, critical) -> critical || check == Check.GROUP_LINK_DOWN);
    // A failover within the active site does not depend on the standby.
    List<StatusRow> active = rows.stream().filter(row -> !report.isStandby(row.member())).toList();
    for (StatusRow row : active) {
      Member member = row.member();
      if (member.isReachable() && !member.isKnown() && row.group() != null) {
        reasons.add(
            member + ": " + String.join(" ", member.gaps.stream().map(report::gapText).toList()));
      } else if (!member.isReachable() && !obstacles.isEmpty() && isHeardByOthers(row)) {
        reasons.add(member + ": The others hear it, but not this machine: " + member.failure + ".");
      }
    }
    for (InfoFields shard : shards == null ? List.<InfoFields>of() : shards.shards()) {
      if (!shard.is("primary", "")
          && !shard.is("state", "unreachable")
          && NodeView.nodesOf(shard).stream().map(found::at).noneMatch(Member::isKnown)) {
        reasons.add(ShardTable.name(shard) + ": It serves, but could not be examined from here.");
      }
    }
    if (!reasons.isEmpty()) {
      return Verdict.UNKNOWN;
    }
    boolean down = !report.messages((check, critical) -> OUTAGES.contains(check)).isEmpty();
    for (Group group : groups) {
      Member primary = group.primary();
      if (primary.isKnown() && !primary.isReplica() && !servesWrites(primary)) {
        reasons.add(
            primary
                + ": It refuses writes: "
                + primary.info.text("vigil_writes")
                + "."
                + remedy(primary));
        down = true;
      }
    }
    reasons.addAll(obstacles);
    if (reasons.isEmpty()) {
      active.stream()
          .filter(
              row -> Boolean.FALSE.equals(row.ready()) && row.member().info.has("vigil_group_name"))
          .forEach(row -> reasons.add(row.member() + ": It is not ready. " + whyUnready(row)));
    }
    return down ? Verdict.DOWN : reasons.isEmpty() ? Verdict.OK : Verdict.DEGRADED;
  }

  /** A group that waits to join or has been removed is unready as a whole. */
  private static String whyUnready(StatusRow row) {
    InfoFields primary = (row.group() == null ? row.member() : row.group().primary()).info;
    String awaited = primary.text("vigil_shard_waiting_for");
    return primary.is("vigil_ready", "0") && !awaited.isEmpty()
        ? "Its shard waits for " + awaited + "."
        : "It is still catching up, or is shutting down.";
  }

  private static String remedy(Member primary) {
    boolean leased =
        primary.info.number("vigil_lending_sentinels")
            >= primary.info.number("vigil_min_sentinels_to_write");
    return primary.info.is("vigil_writes", "no-lease") && leased
        ? " It may have been replaced, and too few "
            + (primary.isClustered() ? "other primaries" : "Sentinels")
            + " confirm its replicas. Bring them back, or accept the risk of losing writes with"
            + " CONSISTENCY ACCEPT-LOSS on this node."
            + (primary.isClustered()
                ? " If most primaries are gone, send their replicas CLUSTER FAILOVER TAKEOVER"
                    + " instead."
                : "")
        : "";
  }

  /** One line for each primary whose failover can lose acknowledged writes. */
  private List<String> asynchronous() {
    return groups.stream()
        .filter(each -> Guarantee.whyAsynchronous(each) != null)
        .map(
            each ->
                each
                    + ": Replication is asynchronous because "
                    + Guarantee.whyAsynchronous(each)
                    + ".")
        .toList();
  }

  private static boolean servesWrites(Member primary) {
    return !primary.info.has("vigil_writes") || primary.info.is("vigil_writes", "ok");
  }

  /** As through a tunnel to one node. Only a group's heartbeats are frequent enough to tell. */
  private boolean isHeardByOthers(StatusRow row) {
    return found.dataNodes().stream()
        .flatMap(node -> node.peers.stream())
        .anyMatch(peer -> found.at(peer) == row.member() && !Watch.isDown(peer));
  }

  public int exitCode() {
    return verdict.exitCode;
  }

  /** Why it cannot lose a node, one reason to a line. */
  public String reasons() {
    return Report.printable(reasons);
  }

  public String text() {
    List<List<String>> table = new ArrayList<>();
    table.add(new ArrayList<>(StatusRow.HEADINGS));
    rows.forEach(row -> table.add(new ArrayList<>(row.cells())));
    if (rows.stream().anyMatch(row -> siteOf(row) != null)) {
      addColumn(table, "SITE", this::siteOf);
    }
    if (groups.size() > 1) {
      addColumn(table, "GROUP", row -> row.group() == null ? null : row.group().name());
    }
    List<String> lines = aligned(table);
    lines.add("");
    if (report.witness != null) {
      lines.add("Witness: " + report.witness);
    }
    if (shards != null) {
      lines.addAll(aligned(shards.rows()));
      lines.addAll(List.of("", shards.summary()));
    }
    for (Sites sites : report.sites) {
      lines.add("Sites" + (shards == null ? "" : " of " + sites.group()) + ": " + sites.summary());
    }
    if (!report.sites.isEmpty()) {
      Boolean answer = canSwitch();
      lines.add("Can switch sites now: " + (answer == null ? "unknown" : answer ? "yes" : "no"));
      switchObstacles().forEach(reason -> lines.add("  " + reason));
    }
    lines.addAll(report.messages((check, critical) -> check == Check.FILE_IGNORED));
    lines.addAll(asynchronous());
    lines.add("Can lose a node now: " + verdict.answer);
    reasons.forEach(reason -> lines.add("  " + reason));
    return Report.printable(lines);
  }

  private boolean hasSingleCopy() {
    return !report
        .messages(
            (check, critical) -> check == Check.SINGLE_COPY || check == Check.ONLY_COPY_MISSING)
        .isEmpty();
  }

  /** One shard that cannot switch holds back all. */
  private List<String> switchObstacles() {
    List<String> obstacles =
        new ArrayList<>(
            report.messages(
                (check, critical) ->
                    check == Check.NO_STANDBY || check == Check.SHARD_UNREACHABLE));
    for (Sites each : report.sites) {
      if (!each.obstacle().isEmpty()) {
        obstacles.add((shards == null ? "" : each.group() + ": ") + each.obstacle() + ".");
      }
    }
    return obstacles;
  }

  /** Null if it is unknown. */
  private Boolean canSwitch() {
    if (!switchObstacles().isEmpty()) {
      return false;
    }
    long answers = report.sites.stream().filter(each -> each.canSwitch() != null).count();
    return answers < (shards == null ? 1 : shards.shards().size()) ? null : Boolean.TRUE;
  }

  private String siteOf(StatusRow row) {
    String site = report.siteOf(row.member());
    return site.isEmpty() ? null : site;
  }

  private void addColumn(
      List<List<String>> table, String heading, Function<StatusRow, String> cell) {
    table.getFirst().add(heading);
    for (int i = 0; i < rows.size(); i++) {
      table.get(i + 1).add(Objects.requireNonNullElse(cell.apply(rows.get(i)), "-"));
    }
  }

  private static List<String> aligned(List<List<String>> table) {
    String format =
        IntStream.range(0, table.getFirst().size())
            .map(i -> table.stream().mapToInt(cells -> cells.get(i).length()).max().orElseThrow())
            .mapToObj(width -> "%-" + width + "s")
            .collect(Collectors.joining("  "));
    return table.stream()
        .map(cells -> String.format(format, cells.toArray()))
        .collect(Collectors.toCollection(ArrayList::new));
  }

  public String json() {
    return toJson().put("shards", shards == null ? null : shards.json()).toString();
  }

  /** Without the shards, which the console has from the report. */
  JsonObject toJson() {
    return new JsonObject()
        .put("status", verdict.name().toLowerCase(Locale.ROOT))
        .put("canLoseNode", verdict == Verdict.OK)
        .put("reasons", reasons)
        .put("asynchronous", asynchronous())
        .put("witness", Objects.toString(report.witness, null))
        .put("singleCopy", report.witness == null ? null : hasSingleCopy())
        .put("canSwitchSites", report.sites.isEmpty() ? null : canSwitch())
        .put("switchObstacles", report.sites.isEmpty() ? null : switchObstacles())
        .put(
            "sites",
            report.sites.isEmpty() ? null : report.sites.stream().map(Sites::json).toList())
        .put("members", rows.stream().map(row -> row.json().put("site", siteOf(row))).toList());
  }
}
