package io.vigil.core.sentinel.status;

import io.vigil.core.base.Address;
import io.vigil.core.base.JsonObject;
import io.vigil.core.link.Credentials;
import io.vigil.core.link.Peers;
import io.vigil.core.observe.ChartSample;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.observe.NodeStatus;
import io.vigil.core.sentinel.group.Group;
import io.vigil.core.sentinel.monitor.DataNode;
import io.vigil.core.sentinel.monitor.Instance;
import io.vigil.core.sentinel.monitor.MonitoredPrimary;
import io.vigil.core.sentinel.monitor.OtherSentinel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** One group as the web console shows it. */
public final class GroupStatus {
  private final Group parts;
  private final MonitoredPrimary group;
  private final Map<DataNode, InfoFields> members = new LinkedHashMap<>();
  private final Map<String, JsonObject> nodes = new LinkedHashMap<>();

  /** The promoted replica while the others are still being reconfigured. */
  private final DataNode primary;

  public GroupStatus(Group parts) {
    this.parts = parts;
    this.group = parts.primary();
    this.primary = currentPrimary(group);
    members.put(group, group.sampler().info());
    group.replicas().forEach(replica -> members.put(replica, replica.sampler().info()));
  }

  public static DataNode currentPrimary(MonitoredPrimary group) {
    return group.currentAddress().equals(group.address()) ? group : group.failover().promoted();
  }

  /** The group's data nodes and Sentinels, to which this Sentinel logs in. */
  public static Peers peers(MonitoredPrimary group) {
    Address self = Address.parse(group.ownAddress());
    if (self == null) {
      self = new Address("", group.sentinel().settings().announcedPort());
    }
    Credentials ofSentinels = group.sentinel().settings().credentials();
    Credentials ofNodes =
        new Credentials(group.options().authUser(), group.options().authPassword());
    Map<Address, Credentials> logins = new LinkedHashMap<>();
    logins.put(self, ofSentinels);
    logins.put(group.address(), ofNodes);
    group.replicas().forEach(each -> logins.put(each.address(), ofNodes));
    group.sentinels().forEach(each -> logins.put(each.address(), ofSentinels));
    return new Peers(self, logins);
  }

  /** Writes the status, and requests what the next one will show. */
  public void write(JsonObject out) {
    members.forEach(this::addMember);
    members.forEach(this::addReplicasOf);
    // A primary lists a replica as online while that is still loading, so the replica's word
    // counts.
    members.forEach(
        (member, info) -> {
          if (isCurrent(member)) {
            NodeStatus.describe(nodes.get(member.address().joined()), info);
          }
        });
    List<JsonObject> all = new ArrayList<>(nodes.values());
    all.add(NodeStatus.node(group.ownAddress(), "sentinel", "up").put("self", true));
    for (OtherSentinel other : group.sentinels()) {
      all.add(NodeStatus.node(other.address().joined(), "sentinel", state(other)));
    }
    JsonObject consensus = NodeStatus.consensus(members.get(primary));
    ChartSample sample = primary.sampler().sample();
    var readiness = parts.quorumCheck().readiness();
    out.putBytes("group", group.name())
        .put("quorum", group.options().quorum())
        .putBytes("obstacle", readiness.ok() ? null : readiness.text())
        .put("nodes", all)
        .put("sample", sample == null ? null : sample.toJson())
        .put("consensus", parts.mode().policy().consensusStatus(consensus))
        .put("failovers", parts.recorder().history().toJson());
    members.keySet().forEach(node -> node.sampler().refresh(node == primary));
    parts.recorder().exchange().fetch();
  }

  private void addMember(DataNode member, InfoFields info) {
    JsonObject node =
        NodeStatus.node(
            member.address().joined(), member == primary ? "primary" : "replica", state(member));
    if (member != primary) {
      node.put("link", "down")
          .putBytes(
              "parent",
              isCurrent(member) && info.has("master_host")
                  ? id(info.text("master_host"), info.number("master_port"))
                  : primary.address().joined());
    }
    nodes.put(member.address().joined(), node);
  }

  /** Adds lag, and the chained replicas that Sentinels do not monitor. */
  private void addReplicasOf(DataNode member, InfoFields info) {
    if (!isCurrent(member)) {
      return;
    }
    for (InfoFields replica : info.replicas()) {
      JsonObject node =
          nodes.computeIfAbsent(
              id(replica.text("ip"), replica.number("port")),
              id ->
                  NodeStatus.node(id, "replica", "up")
                      .putBytes("parent", member.address().joined()));
      NodeStatus.describeReplica(node, info, replica);
    }
  }

  private String id(String host, long port) {
    Address address = new Address(host, (int) port);
    return members.keySet().stream()
        .map(each -> each.address())
        .filter(each -> group.sentinel().names().areSame(each, address))
        .findFirst()
        .orElse(address)
        .joined();
  }

  private static boolean isCurrent(DataNode member) {
    return member.takesOrders() && !member.subjectivelyDown();
  }

  private static String state(Instance instance) {
    if (instance.subjectivelyDown()) {
      return "down";
    }
    return instance.link().isConnected() ? "up" : "suspected";
  }
}
