package io.vigil.core.group.status;

import io.vigil.core.base.Address;
import io.vigil.core.base.ByteText;
import io.vigil.core.base.JsonObject;
import io.vigil.core.env.Clock;
import io.vigil.core.group.Group;
import io.vigil.core.group.GroupSites;
import io.vigil.core.group.Member;
import io.vigil.core.group.health.SpareVerdict;
import io.vigil.core.observe.DeploymentStatus;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.observe.Metrics;
import io.vigil.core.observe.NodeStatus;
import io.vigil.core.role.HandOver;
import io.vigil.core.router.KnownShard;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** This node's view of its group and the other shards, for the web console and metrics. */
public final class GroupStatus implements DeploymentStatus {
  private final GroupActivity activity;
  private final Group group;
  private final FailoverRecorder recorder;

  public GroupStatus(Group group, Clock clock, HandOver handOver, GroupActivity activity) {
    this.group = group;
    this.activity = activity;
    this.recorder =
        new FailoverRecorder(
            group::members,
            group.witness()::address,
            clock,
            activity.env.log(),
            handOver::pausedSinceMs,
            activity::failedOver);
    group.onEvent(recorder::happened);
  }

  @Override
  public void addMetrics(Metrics out) {
    SpareVerdict verdict = group.health().verdict();
    String[] name = {"master_name", group.name()};
    out.gauge(
        "vigil_group_has_primary",
        "1 if this node knows a primary.",
        group.primaryForClients() == null ? 0 : 1,
        name);
    out.gauge(
        "vigil_group_reachable_voters",
        "Voters that reply to this node, itself included.",
        verdict.reachable(),
        name);
    out.gauge(
        "vigil_group_failover_possible",
        "1 if the group can lose any one node now.",
        verdict.canLoseNode() ? 1 : 0,
        name);
    out.gauge(
        "vigil_group_clock_offset_seconds",
        "How far this node's clock is ahead of the group's time; negative if it is behind.",
        group.clockOffsetMs() / 1000.0,
        name);
    group.health().addMetrics(out);
    recorder.history.addMetrics(out, name);
  }

  @Override
  public List<Address> addresses() {
    Stream<Address> own =
        group.members().stream()
            .sorted(Comparator.comparing(member -> !member.isSelf()))
            .map(Member::address);
    Stream<Address> others =
        activity.otherShards().stream()
            .filter(KnownShard::isLocated)
            .flatMap(shard -> shard.nodes().stream());
    return group.members().isEmpty() ? List.of() : Stream.concat(own, others).toList();
  }

  @Override
  public List<Address> silent() {
    Stream<Address> own =
        group.members().stream().filter(each -> !each.isReachable()).map(Member::address);
    Stream<Address> others =
        activity.otherShards().stream()
            .flatMap(shard -> shard.nodes().stream().filter(each -> !shard.isReachable(each)));
    return group.isLoading() ? List.of() : Stream.concat(own, others).toList();
  }

  @Override
  public boolean recordsPoints() {
    return true;
  }

  @Override
  public Supplier<List<JsonObject>> points(String shard) {
    return activity.points(histories(chosen(shard)));
  }

  @Override
  public void requestPoints() {
    activity.start();
  }

  @Override
  public void write(JsonObject out, InfoFields info) {
    SpareVerdict verdict = group.health().verdict();
    List<Member> members = new ArrayList<>(group.members());
    if (group.outsidePrimary() != null) {
      members.add(group.outsidePrimary());
    }
    Member primary = members.stream().filter(Member::isPrimary).findFirst().orElse(null);
    List<JsonObject> nodes = new ArrayList<>();
    for (Member each : members) {
      JsonObject node = describe(each, primary, info).put("defect", defectOf(each, verdict));
      nodes.add(activity.describe(node, each.address()));
    }
    activity.otherShards().forEach(shard -> describe(shard, nodes));
    out.put("mode", "group")
        .putBytes("group", group.name())
        .put("quorum", verdict.majority())
        .putBytes("obstacle", verdict.obstacle())
        .put("singleCopy", group.witness().hasSingleCopy() ? true : null)
        .put("nodes", nodes)
        .put(
            "consensus",
            new JsonObject()
                .put("voters", verdict.voters().size())
                .put("online", verdict.reachable()));
    GroupSites sites = group.sites();
    if (!sites.active().isEmpty() && !group.isLoading()) {
      out.put(
          "sites",
          new JsonObject()
              .put("active", sites.active())
              .put("standby", sites.standby())
              .put("switchingTo", sites.switchingTo())
              .putBytes("switchObstacle", sites.verdict(sites.standby()).obstacle())
              .put("canForce", sites.canForce())
              .put("lagMs", sites.standbyLagMs()));
    }
    if (!group.waitingFor().isEmpty()) {
      out.putBytes("problem", group.waitingFor());
    }
  }

  /**
   * @param other null for this node's own group
   * @param history null while it has not been fetched
   */
  private record Shard(List<String> nodes, KnownShard other, GroupHistory history) {
    /** As the doctor names it. */
    String name() {
      return nodes.stream().sorted().findFirst().orElse("?");
    }
  }

  private List<Shard> shards() {
    List<Shard> shards = new ArrayList<>();
    shards.add(shard(group.members().stream().map(Member::address).toList(), null));
    activity.otherShards().forEach(each -> shards.add(shard(each.nodes(), each)));
    shards.sort(Comparator.comparing(Shard::name));
    return shards;
  }

  private Shard shard(List<Address> nodes, KnownShard other) {
    return new Shard(
        nodes.stream().map(Address::joined).toList(), other, activity.historyOf(other));
  }

  /** The shard that has this node, or else all. */
  private List<Shard> chosen(String node) {
    List<Shard> all = shards();
    return all.stream()
        .filter(each -> each.nodes.contains(node))
        .findFirst()
        .map(List::of)
        .orElse(all);
  }

  private static List<GroupHistory> histories(List<Shard> shards) {
    return shards.stream().map(Shard::history).filter(Objects::nonNull).toList();
  }

  @Override
  public void writeActivity(JsonObject out, String shard) {
    List<Shard> all = shards();
    List<Shard> chosen = chosen(shard);
    List<JsonObject> failovers = new ArrayList<>(HistoryView.failovers(histories(chosen)));
    if (recorder.unfinished() != null && chosen.stream().anyMatch(each -> each.other == null)) {
      failovers.add(0, recorder.unfinished().toJson().put("outcome", "running"));
    }
    out.put("shards", all.size() > 1 ? all.stream().map(this::describe).toList() : null)
        .putBytes("shard", chosen.size() < all.size() ? chosen.get(0).name() : null)
        .put("activity", activity.recent(histories(chosen)))
        .put("failovers", failovers)
        .put("audit", HistoryView.audit(histories(chosen)));
  }

  private JsonObject describe(Shard shard) {
    return new JsonObject()
        .putBytes("name", shard.name())
        .put("nodes", shard.nodes.stream().map(ByteText::decode).toList())
        .put("measured", shard.history != null)
        .put("load", shard.history == null ? null : activity.latestPoint(shard.history));
  }

  /** The router watches every node, so this is current within seconds. The doctor adds the rest. */
  private static void describe(KnownShard shard, List<JsonObject> nodes) {
    Address primary = shard.primary();
    for (Address address : shard.nodes()) {
      boolean leads = address.equals(primary);
      String state = shard.isReachable(address) ? "up" : shard.isLocated() ? "down" : "unknown";
      nodes.add(
          NodeStatus.node(address.joined(), leads ? "primary" : "replica", state)
              .putBytes("parent", leads || primary == null ? null : primary.joined()));
    }
  }

  /** Null unless it is sick, or among the reasons why the group cannot lose a node. */
  private static String defectOf(Member member, SpareVerdict verdict) {
    boolean lacksSpares = verdict.outcome() == SpareVerdict.Outcome.TOO_FEW_SPARES;
    return verdict.defects().stream()
        .filter(each -> each.voter().name().equals(member.address().joined()))
        .filter(each -> member.isReachable() && (lacksSpares || each.kind().isSickness()))
        .map(each -> each.kind().code())
        .findFirst()
        .orElse(null);
  }

  private JsonObject describe(Member member, Member primary, InfoFields info) {
    boolean isWitness = member.address().equals(group.witness().address());
    JsonObject node =
        NodeStatus.node(
            member.address().joined(),
            member.isPrimary() ? "primary" : isWitness ? "witness" : "replica",
            member.isReachable() ? "up" : "down");
    if (member.isSelf()) {
      NodeStatus.describe(node, info).put("self", true);
    }
    if (primary != null && !member.isPrimary() && !isWitness) {
      node.putBytes("parent", primary.address().joined());
      // Heartbeats report the two offsets at different times.
      node.put("estimatedLagBytes", Math.max(0, primary.offset() - member.offset()));
      if (primary.isSelf()) {
        describeLink(node, member.address(), info);
      }
    }
    if (!group.sites().active().isEmpty()) {
      node.put("site", group.sites().siteOf(member));
    }
    return node.put("voter", member.isVoter());
  }

  private static void describeLink(JsonObject node, Address address, InfoFields info) {
    for (InfoFields replica : info.replicas()) {
      if (replica.is("ip", address.host()) && replica.number("port") == address.port()) {
        NodeStatus.describeReplica(node, info, replica);
      }
    }
  }
}
