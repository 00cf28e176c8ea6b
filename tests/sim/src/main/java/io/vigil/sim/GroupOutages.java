package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.LivenessPlan.Outage;
import io.vigil.sim.SimNetwork.Way;
import java.util.Comparator;
import java.util.List;

/** Injects those outages of a {@link LivenessPlan} that only a self-managed group has. */
final class GroupOutages {
  private static final long RESTART_MS = 40_000;

  private final SelfManagedGroup group;
  private final Runnable beforeShutdown;
  private final Scenario scenario;
  private final Rng rng;
  private final long timeoutMs;
  private final SimMachine primary;
  private final List<SimMachine> replicas;

  GroupOutages(SelfManagedGroup group, Runnable beforeShutdown) {
    this.beforeShutdown = beforeShutdown;
    this.group = group;
    scenario = group.scenario;
    rng = group.rng;
    timeoutMs = group.plan.timeoutMs();
    primary = group.primary(group.activeShard());
    replicas = group.shuffled(group.activeShard());
    replicas.remove(primary);
  }

  /** Returns at the moment from which the bound counts. */
  void inject(Outage outage) {
    switch (outage) {
      case RESTART -> primary.kill().start();
      case LOST_DISK -> primary.kill().wipe().start();
      case NEW_ADDRESS -> {
        group.changeAddress(primary.kill());
        primary.start();
      }
      case ISOLATION -> cut(primary, replicasAndPerhapsProxies(), true, true);
      case LOST_OUTPUT -> cut(primary, replicasAndPerhapsProxies(), true, false);
      case LOST_INPUT -> cut(primary, replicasAndPerhapsProxies(), false, true);
      case PRIMARY_IN_MINORITY ->
          cut(primary, replicas.subList(0, replicas.size() / 2 + 1), true, true);
      case ONE_HUB -> {
        List<SimMachine> spokes = group.shuffled(group.servers());
        // A witness cannot lead, and makes a majority only with a single other node.
        spokes.remove((spokes.size() > 3 ? Witnesses.dataNodes(replicas) : replicas).getFirst());
        Scenario.ways(spokes, spokes).forEach(scenario.network::cut);
      }
      case PLANNED -> group.send(group.any(group.servers()), "SENTINEL", "FAILOVER", "mymaster");
      case SHUTDOWN -> group.send(primary, "SHUTDOWN");
      case POWER_CUT -> {
        group.servers().forEach(SimMachine::powerOff);
        for (SimMachine node : group.shuffled(group.servers()).subList(0, majority())) {
          scenario.run(rng.nextLong(timeoutMs));
          node.start();
        }
      }
      case LOST_MAJORITY -> loseMajority();
      case CUT_OFF_REPLICA -> disturb(replicas.getFirst(), (2 + rng.nextInt(3)) * timeoutMs);
      case FLAPPING_REPLICA -> flap(replicas.getFirst());
      case CLONES -> {
        group.servers().forEach(group.outsiders::cloneMachine);
        group.outsiders.cloneDisks();
        scenario.run(2 * timeoutMs);
      }
      case ROLLING_RESTART -> group.shuffled(group.endpoints()).forEach(this::restartGracefully);
      default -> throw new IllegalArgumentException(outage.name());
    }
  }

  private void restartGracefully(SimMachine node) {
    beforeShutdown.run();
    node.terminate();
    scenario.await("the exit of " + node, RESTART_MS, () -> !node.isAlive());
    scenario.run(rng.nextInt(50));
    node.start();
    scenario.awaitNoProblem(RESTART_MS, group::problem);
  }

  private List<SimMachine> replicasAndPerhapsProxies() {
    return rng.nextInt(2) == 0 ? replicas : group.endpoints();
  }

  private int majority() {
    return group.servers().size() / 2 + 1;
  }

  private List<Way> cut(SimMachine node, List<SimMachine> others, boolean out, boolean in) {
    List<Way> ways =
        SimNetwork.ways(node.id(), others.stream().map(SimMachine::id).toList(), out, in);
    ways.forEach(scenario.network::cut);
    return ways;
  }

  /** The empty nodes are a majority of the list, first among themselves and then with the rest. */
  private void loseMajority() {
    List<SimMachine> nodes = group.shuffled(group.servers());
    nodes.sort(Comparator.comparing(each -> nodes.size() == 3 && !Witnesses.is(each)));
    List<SimMachine> wiped = nodes.subList(0, majority());
    List<SimMachine> survivors = nodes.subList(majority(), nodes.size());
    scenario.run(2 * timeoutMs); // Even a slow survivor has the formed view by then.
    scenario.partition(wiped, survivors, 3 * timeoutMs);
    wiped.forEach(node -> node.kill().wipe());
    wiped.forEach(SimMachine::start);
    scenario.run(6 * timeoutMs);
    for (SimMachine node : nodes) {
      Violation.check(
          !StrongDeployment.consensus(node).isServing(), node + " serves without a majority");
    }
    group.primary(Witnesses.dataNodes(survivors)).require("CONSISTENCY", "ACCEPT-LOSS");
  }

  private void flap(SimMachine replica) {
    for (int left = 3 + rng.nextInt(3); left > 0; left--) {
      disturb(replica, 1 + rng.nextLong(2 * timeoutMs));
      scenario.run(rng.nextLong(rng.nextInt(2) == 0 ? 20 : timeoutMs / 2));
    }
  }

  /** Lets one of the faults that make a replica suspect its primary last for a while. */
  private void disturb(SimMachine replica, long durationMs) {
    int kind = rng.nextInt(9);
    scenario.print(replica.id(), "-- disturbance " + kind + " for " + durationMs + " ms");
    if (kind < 6) {
      List<SimMachine> others = kind < 3 ? List.of(primary) : group.servers();
      List<Way> ways = cut(replica, others, kind % 3 != 1, kind % 3 != 2);
      scenario.run(durationMs);
      ways.forEach(scenario.network::mend);
    } else if (kind == 6) {
      replica.pause(durationMs);
      scenario.run(durationMs + 1);
    } else {
      replica.kill();
      if (kind == 8) {
        replica.wipe();
      }
      scenario.run(durationMs);
      replica.start();
    }
  }

  /** Brings every node back. */
  void repair() {
    scenario.print("--------", "repair");
    group.outsiders.stop();
    scenario.network.heal();
    for (SimMachine node : group.servers()) {
      if (!node.isAlive()) {
        node.start();
      } else if (node.isPaused()) {
        node.resume();
      }
    }
  }
}
