package io.vigil.admin.doctor;

import io.vigil.admin.client.Address;
import io.vigil.admin.discovery.Discovery;
import io.vigil.admin.discovery.Member;
import io.vigil.admin.discovery.Watch;
import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.observe.NodeStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.LongFunction;

/**
 * One member in {@code vigil status}. A value that is unknown or does not apply is null.
 *
 * @param group null for a Sentinel, and for a node that is in none
 */
record StatusRow(Discovery found, Member member, Group group) {
  static final List<String> HEADINGS =
      List.of(
          "ADDRESS", "ROLE", "VOTE", "ZONE", "VERSION", "LAG", "MEMORY", "CLOCK", "LAST CONTACT");

  List<String> cells() {
    Boolean vote = vote();
    String limit = shown(memoryLimitBytes(), bytes -> " / " + size(bytes), "");
    return List.of(
        member.toString(),
        member.shownRole(),
        vote == null ? "-" : vote ? "yes" : "no",
        member.zone().isEmpty() ? "-" : member.zone(),
        member.version().isEmpty() ? "-" : member.version(),
        member.isDataNode() && member.isReplica() && !member.isLinked()
            ? "link down"
            : shown(lagBytes(), StatusRow::size, "-"),
        shown(memoryBytes(), bytes -> size(bytes) + limit, "-"),
        shown(clockOffsetMs(), ms -> (ms < 0 ? "-" : ms > 0 ? "+" : "") + time(Math.abs(ms)), "-"),
        shown(lastContactMs(), ms -> time(ms) + " ago", "-"));
  }

  JsonObject json() {
    return Report.json(member)
        .put("group", group == null ? null : group.name())
        .put("vote", vote())
        .put("ready", ready())
        .put("linkUp", member.isDataNode() && member.isReplica() ? member.isLinked() : null)
        .put("lagBytes", lagBytes())
        .put("memoryBytes", memoryBytes())
        .put("memoryLimitBytes", memoryLimitBytes())
        .put("clockOffsetMs", clockOffsetMs())
        .put("lastContactMs", lastContactMs());
  }

  /** The verdict of its {@code /health}. */
  Boolean ready() {
    return member.isKnown() && member.info.has("vigil_ready")
        ? Boolean.valueOf(member.info.is("vigil_ready", "1"))
        : null;
  }

  /** Whether it counts towards the majority that replaces a primary. */
  private Boolean vote() {
    if (member.isSentinel() || !sentinelViews(Watch::peers).isEmpty()) {
      return true;
    }
    if (member.isKnown() && member.info.is("vigil_consistency", "strong")) {
      return member.info.is("vigil_is_voter", "1");
    }
    if (found.dataNodes().stream().anyMatch(node -> node.voters().contains(member.address))) {
      return true;
    }
    if (group == null || group.isStrong()) {
      return member.isKnown() ? Boolean.FALSE : null;
    }
    return member == group.primary() && found.dataNodes().stream().anyMatch(Member::isClustered);
  }

  private Long lagBytes() {
    boolean follows = group != null && member.isKnown() && member.isLinked() && !member.isWitness();
    return follows && group.primary().isKnown()
        ? Long.valueOf(Math.max(0, group.primary().offset() - member.offset()))
        : null;
  }

  private Long memoryBytes() {
    return member.isDataNode() ? Long.valueOf(member.info.number("used_memory")) : null;
  }

  private Long memoryLimitBytes() {
    long limit =
        member.isDataNode() && !member.isWitness() ? NodeStatus.memoryLimitBytes(member.info) : 0;
    return limit == 0 ? null : Long.valueOf(limit);
  }

  /** Against the median of the members. A group measures that itself, and more exactly. */
  private Long clockOffsetMs() {
    if (member.isKnown() && member.info.has("vigil_group_clock_offset_ms")) {
      return member.info.number("vigil_group_clock_offset_ms");
    }
    List<Member> timed =
        found.members().stream().filter(each -> each.isKnown() && each.clock != null).toList();
    long[] ahead = timed.stream().mapToLong(each -> each.clock.maxMs()).sorted().toArray();
    return timed.contains(member)
        ? Long.valueOf(member.clock.maxMs() - ahead[ahead.length / 2])
        : null;
  }

  /** Since any other member last heard from it. */
  private Long lastContactMs() {
    List<InfoFields> views = new ArrayList<>(sentinelViews(Watch::dataNodes));
    views.addAll(sentinelViews(Watch::peers));
    List<Long> ages = new ArrayList<>();
    for (Member other : found.dataNodes()) {
      other.peers.stream().filter(each -> found.at(each) == member).forEach(views::add);
      long nowMs = other.firstTimeMs;
      other.clusterView.stream()
          .filter(
              each -> !each.isMyself() && each.pongMs() > 0 && found.at(each.address()) == member)
          .forEach(each -> ages.add(Math.max(0, nowMs - each.pongMs())));
    }
    views.forEach(view -> ages.add(view.number("last-ok-ping-reply")));
    if (ages.isEmpty()) {
      addReplicationAges(ages);
    }
    return ages.stream().min(Long::compare).orElse(null);
  }

  private void addReplicationAges(List<Long> ages) {
    for (Member other : found.dataNodes()) {
      if (other.isLinked() && found.at(other.source()) == member) {
        ages.add(1000 * other.info.number("master_last_io_seconds_ago"));
      }
      other.info.replicas().stream()
          .filter(each -> Address.of(each).equals(member.address))
          .forEach(each -> ages.add(1000 * each.number("lag")));
    }
  }

  /** What the Sentinels say of this member in one of their lists. */
  private List<InfoFields> sentinelViews(Function<Watch, List<InfoFields>> list) {
    return found.watches().stream()
        .flatMap(watch -> list.apply(watch).stream())
        .filter(each -> found.at(each) == member)
        .toList();
  }

  private static String shown(Long value, LongFunction<String> format, String absent) {
    return value == null ? absent : format.apply(value);
  }

  static String size(long bytes) {
    int unit = Math.clamp((63 - Long.numberOfLeadingZeros(bytes)) / 10, 0, 4);
    return unit == 0
        ? bytes + " B"
        : String.format(
            Locale.ROOT, "%.1f %ciB", bytes / Math.pow(1024, unit), "KMGT".charAt(unit - 1));
  }

  private static String time(long ms) {
    if (ms < 1000) {
      return ms + " ms";
    }
    return ms < 120_000 ? String.format(Locale.ROOT, "%.1f s", ms / 1e3) : ms / 60_000 + " min";
  }
}
