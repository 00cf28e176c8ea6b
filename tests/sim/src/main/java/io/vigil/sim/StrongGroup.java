package io.vigil.sim;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;

/** Data nodes under three Sentinels. */
final class StrongGroup extends StrongDeployment {
  private static final String PORT = Integer.toString(SimMachine.SERVER_PORT);
  private static final String TIMEOUTS =
      """
      sentinel down-after-milliseconds mymaster %d
      sentinel failover-timeout mymaster 2000
      """;

  private final SentinelGroup group;
  private final List<String> removedVoters = new ArrayList<>();
  private final Set<SimMachine> wipedSentinels = new LinkedHashSet<>();

  /** What a Sentinel without files is configured with; it may be out of date by then. */
  private SimMachine knownPrimary;

  private boolean removedOutright;

  StrongGroup(Scenario scenario, StrongPlan plan) {
    super(scenario, plan);
    group =
        new SentinelGroup(
            scenario,
            plan.size(),
            SentinelGroup.Addressing.IP,
            plan.serverConfig(),
            TIMEOUTS.formatted(plan.timeoutMs()));
    shards.add(group.servers());
  }

  @Override
  List<SimMachine> activeShard() {
    return group.servers();
  }

  @Override
  List<SimMachine> managers(List<SimMachine> shard) {
    return sentinels();
  }

  @Override
  List<SimMachine> sentinels() {
    return group.sentinels();
  }

  @Override
  void locate(Consumer<String> found) {
    String host = any(sentinels()).address();
    SentinelGroup.locate(scenario, host, found);
  }

  @Override
  void addReplica(List<SimMachine> shard) {
    SimMachine server = startServer("replicaof " + primary(shard).address() + " " + PORT);
    shard.add(server);
    joining.add(server);
  }

  @Override
  void remove(SimMachine server, boolean replaced) {
    group.servers().remove(server);
    joining.remove(server);
    removedVoters.add(server.address() + ":" + PORT);
    removedOutright |= !replaced;
  }

  @Override
  void loseDisk(SimMachine machine) {
    machine.wipe();
    if (!sentinels().contains(machine)) {
      return;
    }
    StringBuilder config = new StringBuilder("port " + machine.port() + "\nprotected-mode no\n");
    config.append("sentinel monitor mymaster %s %s 2\n".formatted(knownPrimary.address(), PORT));
    config.append(TIMEOUTS.formatted(plan.timeoutMs()));
    wipedSentinels.add(machine);
    // If that primary is empty too, nothing else leads a majority of new Sentinels to the data.
    for (SimMachine server : servers()) {
      if (wipedSentinels.size() > 1 && server != knownPrimary) {
        config.append("sentinel known-replica mymaster %s %s\n".formatted(server.address(), PORT));
      }
    }
    machine.config(config.toString());
  }

  @Override
  void plannedFailover(SimMachine replica) {
    SimMachine primary = primary(activeShard());
    switch (rng.nextInt(4)) {
      case 0 -> send(primary, "FAILOVER", "TIMEOUT", "1000");
      case 1 -> send(primary, "FAILOVER", "TO", replica.address(), PORT, "TIMEOUT", "100", "FORCE");
      default -> send(any(sentinels()), "SENTINEL", "FAILOVER", SentinelGroup.NAME);
    }
  }

  @Override
  void forcePromotion(SimMachine replica) {
    send(replica, "REPLICAOF", "NO", "ONE");
  }

  @Override
  void reconcile() {
    SimMachine primary = primary(activeShard());
    // A single replacement must need no command. Among other changes it can look like growth.
    boolean manual = removedOutright || joining.size() > 1;
    for (var voter : consensus(primary).view().voters()) {
      if (manual && removedVoters.contains(voter.name())) {
        send(primary, "CONSISTENCY", "REMOVE", voter.id());
      }
    }
    // Nobody else redirects a new replica whose primary was deposed before it was discovered.
    for (SimMachine server : joining) {
      if (!consensus(server).isVoter() && consensus(primary).isServing()) {
        send(server, "REPLICAOF", primary.address(), PORT);
      }
    }
  }

  @Override
  String managerProblem() {
    SimMachine primary = primary(activeShard());
    return group.primary() == primary ? null : "not all Sentinels name " + primary;
  }

  @Override
  void awaitDiscovery() {
    knownPrimary = group.awaitHealthy().primary();
    joining.clear();
    removedOutright = false;
    wipedSentinels.clear();
  }
}
