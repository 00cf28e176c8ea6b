package io.vigil.core.node;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Controls;
import io.vigil.core.forwarding.RoundTrips;
import io.vigil.core.group.status.GroupActivity;
import io.vigil.core.group.status.GroupStatus;
import io.vigil.core.group.status.Workload;
import io.vigil.core.link.LinkPolicy;
import io.vigil.core.link.RespLink;
import io.vigil.core.observe.ChartSample;
import io.vigil.core.observe.InfoFields;
import java.util.List;

/** Connects what the console shows of a group to the node's command path and links. */
public final class ConsoleWiring implements GroupActivity.Probes {
  private final Node node;
  private RoundTrips trips;

  private ConsoleWiring(Node node) {
    this.node = node;
  }

  /** Once, for a node of a group. */
  public static GroupStatus bind(Node node) {
    GroupActivity activity =
        new GroupActivity(node.group, node.env, node.settings, new ConsoleWiring(node));
    node.replication.historyRequests(activity::answer);
    return new GroupStatus(node.group, node.env.clock(), node.replication.handOver, activity);
  }

  @Override
  public Workload attach() {
    Workload workload = new Workload(node.services.table(), node.settings);
    node.statistics.meters().set(workload, true);
    trips = new RoundTrips(node.forwarding, workload);
    node.sessions().runner(trips);
    node.replication.afterRelease(trips::afterRelease);
    return workload;
  }

  @Override
  public void tick() {
    trips.tick();
  }

  @Override
  public ChartSample gauges() {
    String info = node.observed.info.render(List.of("memory", "replication"));
    return ChartSample.of("", InfoFields.parse(info), 0);
  }

  @Override
  public RespLink connect(Address peer, LinkPolicy policy, RespLink.Events events) {
    return new Controls(node.replication.consensus()).connect(peer, policy, events);
  }
}
