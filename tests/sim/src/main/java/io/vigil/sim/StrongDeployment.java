package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.View;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/** The machines of a {@link StrongWorld} and their operator. A group is one shard. */
abstract class StrongDeployment {
  /** The hash tag of all keys. */
  static final String TAG = "b";

  private static final long COMMAND_TIMEOUT_MS = 1_000;

  final Scenario scenario;
  final StrongPlan plan;
  final Rng rng;
  final List<List<SimMachine>> shards = new ArrayList<>();

  /** New nodes that the operator has yet to attach to their primary. */
  final List<SimMachine> joining = new ArrayList<>();

  /** Nodes that have been sent SHUTDOWN NOW. */
  final List<SimMachine> hurried = new ArrayList<>();

  boolean strong;

  StrongDeployment(Scenario scenario, StrongPlan plan) {
    this.scenario = scenario;
    this.plan = plan;
    this.rng = scenario.rng("operator");
    this.strong = plan.mode().startsStrong();
  }

  /** Starts the machines; {@code changesAddresses} if a group must use DNS names. */
  static StrongDeployment start(Scenario scenario, StrongPlan plan, boolean changesAddresses) {
    return switch (plan.topology()) {
      case SENTINEL -> new StrongGroup(scenario, plan);
      case CLUSTER -> new StrongCluster(scenario, plan);
      case GROUP -> new SelfManagedGroup(scenario, plan, changesAddresses);
    };
  }

  /** The shard that has the keys. */
  abstract List<SimMachine> activeShard();

  /** Those who decide on a failover of the shard. */
  abstract List<SimMachine> managers(List<SimMachine> shard);

  abstract List<SimMachine> sentinels();

  /** Finds a host to send requests to, as a client library does. It may never report one. */
  abstract void locate(Consumer<String> found);

  abstract void addReplica(List<SimMachine> shard);

  /** Drops a stopped node for good. If it is being replaced, its vote needs no command. */
  abstract void remove(SimMachine server, boolean replaced);

  /** Deletes the data of a stopped machine. */
  abstract void loseDisk(SimMachine machine);

  abstract void plannedFailover(SimMachine replica);

  abstract void forcePromotion(SimMachine replica);

  /** Repeats the commands of unfinished changes of membership. */
  abstract void reconcile();

  /** Null if the managers agree with the data nodes. */
  abstract String managerProblem();

  /** Waits until the managers know enough for the next failover. */
  abstract void awaitDiscovery();

  boolean isWitness(SimMachine node) {
    return false;
  }

  List<SimMachine> servers() {
    return shards.stream().flatMap(List::stream).toList();
  }

  /** They are not among the {@link #machines}. */
  List<SimMachine> proxies() {
    return List.of();
  }

  List<SimMachine> machines() {
    List<SimMachine> all = new ArrayList<>(servers());
    all.addAll(sentinels());
    return all;
  }

  /** Null for a Sentinel or a removed node. */
  List<SimMachine> shardOf(SimMachine machine) {
    return shards.stream().filter(shard -> shard.contains(machine)).findFirst().orElse(null);
  }

  /** The running primary with the latest epoch, or any node if there is none. */
  SimMachine primary(List<SimMachine> shard) {
    return shard.stream()
        .filter(SimMachine::isPrimary)
        .max(Comparator.comparingLong(each -> consensus(each).view().epoch()))
        .orElse(shard.getFirst());
  }

  static Consensus consensus(SimMachine server) {
    return server.node().replication().consensus();
  }

  SimMachine startServer(String config) {
    return scenario.server(
        scenario.newAddress(), plan.serverConfig(), "vigil-consistency " + mode(), config);
  }

  private String mode() {
    return strong ? "strong" : "async";
  }

  /** Sets the mode on the running nodes, in any order. */
  void switchMode(boolean on) {
    strong = on;
    for (SimMachine server : shuffled(servers())) {
      scenario.print(server.id(), "-- " + mode());
      server.require("CONFIG", "SET", "vigil-consistency", mode());
      server.require("CONFIG", "REWRITE");
      scenario.run(rng.nextInt(100));
    }
  }

  /** Null if each shard serves, and exactly its nodes vote. */
  String problem() {
    for (List<SimMachine> shard : shards) {
      SimMachine primary = primary(shard);
      View view = consensus(primary).view();
      if (!primary.isPrimary() || (strong && !consensus(primary).isViewFinal())) {
        return "no node of " + shard + " serves";
      }
      if (view.voters().size() != (strong ? shard.size() : 0)) {
        return primary + " has " + view.voters().size() + " voters for the nodes " + shard;
      }
      for (SimMachine server : shard) {
        boolean linked =
            server.isAlive() && (server == primary || server.node().replica().isConnected());
        if (!linked
            || consensus(server).isAmnesic()
            || consensus(server).isVoter() != strong
            || !consensus(server).view().equals(view)) {
          return server + " has not joined " + primary;
        }
      }
    }
    return managerProblem();
  }

  /** One line for each data node, for the report of an outage. */
  String describe() {
    StringBuilder text = new StringBuilder();
    for (SimMachine server : servers()) {
      Consensus node = consensus(server);
      text.append(
          "\n    %s %s %s epoch %d voter %b of %d %s"
              .formatted(
                  server,
                  !server.isAlive() ? "down" : server.isPrimary() ? "primary" : "replica",
                  node.state(),
                  node.view().epoch(),
                  node.isVoter(),
                  node.view().voters().size(),
                  node.problem()));
    }
    return text.toString();
  }

  /** Sends a command without waiting. Under faults it may be refused or lost. */
  void send(SimMachine machine, String... command) {
    ClientLink link = new ClientLink(scenario.clients, machine.address(), machine.port(), () -> {});
    link.send(
        reply ->
            scenario.print(
                machine.id(), "-- " + String.join(" ", command) + ": " + SimClient.text(reply)),
        command);
    scenario.after(COMMAND_TIMEOUT_MS, link::close);
  }

  <T> T any(List<T> choices) {
    return choices.get(rng.nextInt(choices.size()));
  }

  <T> List<T> shuffled(List<T> items) {
    List<T> result = new ArrayList<>();
    items.forEach(item -> result.add(rng.nextInt(result.size() + 1), item));
    return result;
  }
}
