package io.vigil.core.group.status;

import io.vigil.core.base.Address;
import io.vigil.core.base.JsonObject;
import io.vigil.core.env.Clock;
import io.vigil.core.group.Group;
import io.vigil.core.group.Member;
import io.vigil.core.group.Quorum;
import io.vigil.core.observe.DeploymentStatus;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.observe.Metrics;
import io.vigil.core.observe.NodeStatus;
import io.vigil.core.role.HandOver;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/** This node's view of its group, for the web console and metrics. */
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
            clock,
            activity.env.log(),
            handOver::pausedSinceMs,
            activity::failedOver);
    group.onEvent(recorder::happened);
  }

  @Override
  public void addMetrics(Metrics out) {
    Quorum quorum = Quorum.of(group);
    String[] name = {"master_name", group.name()};
    out.gauge(
        "vigil_group_has_primary",
        "1 if this node knows a primary.",
        group.primaryForClients() == null ? 0 : 1,
        name);
    out.gauge(
        "vigil_group_reachable_voters",
        "Voters that reply to this node, itself included.",
        quorum.reachable(),
        name);
    out.gauge(
        "vigil_group_failover_possible",
        "1 if the nodes that this one reaches could replace the primary.",
        quorum.obstacle() == null ? 1 : 0,
        name);
    out.gauge(
        "vigil_group_clock_offset_seconds",
        "How far this node's clock is ahead of the group's time; negative if it is behind.",
        group.clockOffsetMs() / 1000.0,
        name);
    recorder.history.addMetrics(out, name);
  }

  @Override
  public List<Address> addresses() {
    return group.members().stream()
        .sorted(Comparator.comparing(member -> !member.isSelf()))
        .map(Member::address)
        .toList();
  }

  @Override
  public boolean recordsPoints() {
    return true;
  }

  @Override
  public Supplier<List<JsonObject>> points() {
    return activity.points();
  }

  @Override
  public void requestPoints() {
    activity.start();
  }

  @Override
  public void write(JsonObject out, InfoFields info) {
    Quorum quorum = Quorum.of(group);
    List<Member> members = new ArrayList<>(group.members());
    if (group.outsidePrimary() != null) {
      members.add(group.outsidePrimary());
    }
    Member primary = members.stream().filter(Member::isPrimary).findFirst().orElse(null);
    out.put("mode", "group")
        .putBytes("group", group.name())
        .put("quorum", quorum.needed())
        .putBytes("obstacle", quorum.obstacle())
        .put(
            "nodes",
            members.stream()
                .map(each -> activity.describe(describe(each, primary, info), each.address()))
                .toList())
        .put(
            "consensus",
            new JsonObject().put("voters", quorum.voters()).put("online", quorum.reachable()))
        .put("activity", activity.recent())
        .put("failovers", failovers());
    if (!group.waitingFor().isEmpty()) {
      out.putBytes("problem", group.waitingFor());
    }
  }

  private List<JsonObject> failovers() {
    List<JsonObject> all = new ArrayList<>(activity.failovers());
    if (recorder.unfinished() != null) {
      all.addFirst(recorder.unfinished().toJson().put("outcome", "running"));
    }
    return all;
  }

  private static JsonObject describe(Member member, Member primary, InfoFields info) {
    JsonObject node =
        NodeStatus.node(
            member.address().joined(),
            member.isPrimary() ? "primary" : "replica",
            member.isReachable() ? "up" : "down");
    if (member.isSelf()) {
      NodeStatus.describe(node, info).put("self", true);
    }
    if (primary != null && !member.isPrimary()) {
      node.putBytes("parent", primary.address().joined());
      // Heartbeats report the two offsets at different times.
      node.put("estimatedLagBytes", Math.max(0, primary.offset() - member.offset()));
      if (primary.isSelf()) {
        describeLink(node, member.address(), info);
      }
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
