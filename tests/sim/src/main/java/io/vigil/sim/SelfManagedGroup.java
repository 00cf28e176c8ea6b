package io.vigil.sim;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.View;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Data nodes that have nothing but {@code vigil-group}, perhaps a proxy, and their operator. */
final class SelfManagedGroup extends StrongDeployment {
  private static final String PORT = Integer.toString(SimMachine.SERVER_PORT);

  private static final String DATA_CONFIG =
      "databases " + PrivateKeys.DATABASES + "\n" + PrivateKeys.USER_CONFIG;

  /** Longer than any outage of a run, so that clients must see no error. */
  private static final long PATIENT_MS = 120_000;

  /** For how long a client waits for a primary. */
  final long timeLimitMs;

  final DrawnSettings settings = DrawnSettings.of(scenario);
  final Outsiders outsiders = new Outsiders(this);

  private final List<SimMachine> nodes = new ArrayList<>();

  /** The host by which the lists name each machine, by its id. */
  private final Map<String, String> hosts = new LinkedHashMap<>();

  /** None or one. */
  private final List<SimMachine> proxies = new ArrayList<>();

  private final List<String> removedVoters = new ArrayList<>();
  private final List<String> vacatedAddresses = new ArrayList<>();
  private final boolean usesNames;
  private final IntFunction<String> ownLines;
  private final SingleGroupCheck formation;

  /** The id of the witness's machine; null if the group has none. */
  private String witness;

  private boolean needsRemoval;
  private boolean acceptedLoss;
  private boolean witnessMoves;

  /** Starts the group, or for {@link StrongPlan.Mode#SWITCHED_ON} the server that becomes one. */
  SelfManagedGroup(Scenario scenario, StrongPlan plan, boolean needsNames) {
    this(scenario, plan, needsNames, _ -> "");
  }

  /** {@code ownLines} gives further configuration for each node, in the order of their starts. */
  SelfManagedGroup(
      Scenario scenario, StrongPlan plan, boolean needsNames, IntFunction<String> ownLines) {
    super(scenario, plan);
    this.ownLines = ownLines;
    usesNames = needsNames || rng.nextInt(2) == 0;
    timeLimitMs = rng.nextInt(4) == 0 ? 300 + rng.nextInt(2_000) : PATIENT_MS;
    shards.add(nodes);
    formation = SingleGroupCheck.watch(scenario);
    scenario.onLog(this::followAdvice);
    for (int i = 0; i < plan.size(); i++) {
      newHost();
    }
    if (scenario.hasWitness) {
      witness = any(List.copyOf(hosts.keySet()));
      WitnessCheck.watch(scenario, () -> nodes);
    }
    if (plan.mode().startsStrong()) {
      startInAnyOrder();
    } else {
      String id = any(hosts.keySet().stream().filter(each -> !each.equals(witness)).toList());
      nodes.add(scenario.server(id, DATA_CONFIG, plan.storage().config));
    }
    if (rng.nextInt(2) == 0) {
      List<Address> listed =
          hosts.values().stream().map(host -> new Address(host, SimMachine.SERVER_PORT)).toList();
      proxies.add(
          scenario.proxy(
              scenario.newAddress(), listed, "vigil-group-client-timeout " + timeLimitMs));
    }
  }

  /**
   * A founder may hold the only view. If damage takes that but leaves its memory of the group, it
   * cannot know that nothing was served, and rightly waits for the operator. In every other case
   * the group must recover by itself.
   */
  private void followAdvice(SimMachine node, String line) {
    if (!acceptedLoss
        && !formation.hasFormed()
        && line.contains("run CONSISTENCY ACCEPT-LOSS")
        && nodes.stream().allMatch(each -> each.isAlive() && !consensus(each).view().isActive())) {
      acceptedLoss = true;
      send(node, "CONSISTENCY", "ACCEPT-LOSS");
    }
  }

  private String newHost() {
    String id = scenario.newAddress();
    String name = "node" + id.substring(id.lastIndexOf('.') + 1) + ".sim";
    scenario.network.name(name, id);
    hosts.put(id, usesNames ? name : id);
    return id;
  }

  private String config() {
    String list =
        hosts.values().stream().map(host -> host + ":" + PORT).collect(Collectors.joining(" "));
    return "vigil-group %s\nvigil-group-timeout %d\nvigil-group-client-timeout %d\n"
            .formatted(list, plan.timeoutMs(), timeLimitMs)
        + (hosts.containsKey(witness)
            ? "vigil-group-witness " + hosts.get(witness) + ":" + PORT + "\n"
            : "")
        + settings.lines()
        + ownLines.apply(nodes.size())
        + (settings.routed() ? "vigil-shards " + list + "\n" : "")
        + (plan.isDurable() ? "" : "vigil-group-durability " + plan.durability().wireName() + "\n");
  }

  /** Returns as the last one starts, so that faults can still hit the formation. */
  private void startInAnyOrder() {
    int maxGapMs = any(List.of(1, 1, 50, 700));
    for (String id : shuffled(List.copyOf(hosts.keySet()))) {
      scenario.run(nodes.isEmpty() ? 0 : rng.nextInt(maxGapMs));
      SimMachine single = scenario.machineAt(id);
      if (single == null) {
        nodes.add(scenario.server(id, DATA_CONFIG, config()));
      } else {
        single.kill().config(single.config() + config()).start();
      }
    }
  }

  /** The single server gets the group's line, and the others start empty. */
  @Override
  void switchMode(boolean on) {
    if (!on) {
      throw new IllegalArgumentException("A group is always strong");
    }
    scenario.run(200);
    strong = true;
    startInAnyOrder();
  }

  @Override
  List<SimMachine> activeShard() {
    return nodes;
  }

  /** Unlike the node itself, the operator knows this before the node has started. */
  @Override
  boolean isWitness(SimMachine node) {
    return node.id().equals(witness);
  }

  /** Where an application may connect. */
  List<SimMachine> endpoints() {
    return Stream.concat(nodes.stream(), proxies.stream()).toList();
  }

  @Override
  List<SimMachine> proxies() {
    return proxies;
  }

  @Override
  List<SimMachine> managers(List<SimMachine> shard) {
    return List.of();
  }

  @Override
  List<SimMachine> sentinels() {
    return List.of();
  }

  /** Reads what a node would reply to a Sentinel client, which saves a connection. */
  @Override
  void locate(Consumer<String> found) {
    SimMachine asked = any(nodes);
    if (!strong) {
      found.accept(asked.address());
    } else if (asked.isAlive() && !asked.isPaused() && asked.node().group().primary() != null) {
      found.accept(asked.node().group().primary().host());
    }
  }

  @Override
  void addReplica(List<SimMachine> shard) {
    String id = newHost();
    witness = witnessMoves ? id : witness;
    witnessMoves = false;
    nodes.add(scenario.server(id, DATA_CONFIG, config()));
    joining.add(nodes.getLast());
  }

  @Override
  void remove(SimMachine server, boolean replaced) {
    nodes.remove(server);
    joining.remove(server);
    removedVoters.add(hosts.remove(server.id()) + ":" + PORT);
    needsRemoval |= !replaced || server.id().equals(witness);
    witnessMoves |= replaced && server.id().equals(witness);
  }

  @Override
  void loseDisk(SimMachine machine) {
    machine.wipe();
  }

  /** Moves a stopped node, perhaps to an address that another node has had. */
  void changeAddress(SimMachine machine) {
    String former = machine.address();
    boolean reuses = !vacatedAddresses.isEmpty() && rng.nextInt(2) == 0;
    machine.moveTo(reuses ? vacatedAddresses.removeFirst() : scenario.newAddress());
    vacatedAddresses.add(former);
  }

  @Override
  void plannedFailover(SimMachine replica) {
    SimMachine primary = primary(nodes);
    switch (rng.nextInt(4)) {
      case 0 -> send(primary, "FAILOVER", "TIMEOUT", "1000");
      case 1 ->
          send(primary, "FAILOVER", "TO", hosts.get(replica.id()), PORT, "TIMEOUT", "100", "FORCE");
      default -> send(any(nodes), "SENTINEL", "FAILOVER", SentinelGroup.NAME);
    }
  }

  @Override
  void forcePromotion(SimMachine replica) {
    if (rng.nextInt(2) == 0) {
      send(replica, "REPLICAOF", "NO", "ONE");
    } else {
      send(replica, "REPLICAOF", any(nodes).address(), PORT);
    }
  }

  @Override
  void reconcile() {
    proxies.stream().filter(proxy -> !proxy.isAlive()).forEach(SimMachine::start);
    SimMachine primary = primary(nodes);
    // A single replacement in a group of three or five must need no command.
    boolean manual = needsRemoval || joining.size() > 1 || nodes.size() % 2 == 0;
    for (View.Voter voter : consensus(primary).view().voters()) {
      if (manual && removedVoters.contains(voter.name())) {
        send(primary, "CONSISTENCY", "REMOVE", voter.id());
      }
    }
  }

  @Override
  String managerProblem() {
    SimMachine primary = primary(nodes);
    for (SimMachine node : strong ? nodes : List.<SimMachine>of()) {
      Address named = node.node().group().primary();
      if (named == null || scenario.machineAt(named.host()) != primary) {
        return node + " names " + named + " instead of " + primary;
      }
      if (witness != null && !consensus(primary).leadership().hasCaughtUp(consensus(node).id())) {
        return node + " has not caught up with " + primary;
      }
    }
    return null;
  }

  @Override
  void awaitDiscovery() {
    joining.clear();
    needsRemoval = false;
  }

  @Override
  String describe() {
    StringBuilder text = new StringBuilder(super.describe());
    for (SimMachine node : nodes) {
      if (node.isAlive() && node.node().group() != null) {
        text.append("\n    " + node + " waits for: " + node.node().group().waitingFor());
      }
    }
    return text.toString();
  }
}
