package io.vigil.sim;

import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/** One planned failover in a new deployment. The same mode always takes the same steps. */
final class FailoverDrill {
  private static final long GRACE_MS = 2_000;

  /** The part of the limit in which the final writes must be acknowledged. */
  private static final long WRITE_MS = 150;

  private static final String KEY = ClusterDeployment.TAG;
  private static final String STRONG =
      "vigil-consistency strong\nappendonly yes\nappendfsync always";

  enum Mode {
    SENTINEL,
    SENTINEL_WITH_ONE_REPLICA,
    SENTINEL_WITH_LEASES,
    SENTINEL_STRONG,
    FAILOVER_UNDER_SENTINEL,
    FAILOVER_UNMANAGED,
    CLUSTER,
    CLUSTER_WITH_ONE_REPLICA,
    CLUSTER_STRONG,
    GROUP,
    SHARDS
  }

  enum Party {
    PRIMARY,
    SUCCESSOR,
    OTHER_REPLICA,
    /** The Sentinel that received the command, or the primary of another shard. */
    MANAGER,
    OTHER_SENTINEL,
    PRIMARY_AND_SENTINEL,
    SUCCESSOR_AND_SENTINEL
  }

  enum Stop {
    KILL,
    TERMINATE,
    SILENCE,
    RESTART
  }

  /** What an undisturbed failover does: when any process acts, and which node takes over. */
  record Course(List<Long> stepsMs, int successor) {}

  final Scenario scenario = new Scenario(1);
  private final Mode mode;
  private final long timeoutMs;

  /** The latency between any two machines, so that a step's messages can be caught in flight. */
  private final long hopMs;

  private List<SimMachine> nodes;
  private List<SimMachine> managers = List.of();
  private SentinelGroup sentinels;
  private final SimMachine primary;

  FailoverDrill(Mode mode, long timeoutMs) {
    this(mode, timeoutMs, 5);
  }

  FailoverDrill(Mode mode, long timeoutMs, long hopMs) {
    this.hopMs = hopMs;
    this.mode = mode;
    this.timeoutMs = timeoutMs;
    switch (mode) {
      case SENTINEL, FAILOVER_UNDER_SENTINEL -> startSentinels(3, "");
      case SENTINEL_WITH_ONE_REPLICA -> startSentinels(2, "");
      case SENTINEL_WITH_LEASES -> startSentinels(3, "vigil-min-sentinels-to-write 2");
      case SENTINEL_STRONG -> startSentinels(3, STRONG);
      case FAILOVER_UNMANAGED -> startPair();
      case CLUSTER -> startCluster(2, "");
      case CLUSTER_WITH_ONE_REPLICA -> startCluster(1, "");
      case CLUSTER_STRONG -> startCluster(2, STRONG);
      case GROUP ->
          nodes = OneLineGroup.start(scenario, 3, "vigil-group-timeout " + timeoutMs).nodes();
      case SHARDS -> startShards();
    }
    primary = primaries().getFirst();
    if (mode == Mode.SENTINEL_STRONG || mode == Mode.CLUSTER_STRONG) {
      scenario.await("voters", 20_000, () -> OneLineGroup.consensus(primary).servesWithAllOf(3));
    }
    primary.require("SET", KEY, "kept");
    scenario.run(1_000);
    List<SimMachine> all = scenario.machines();
    for (int i = 1; i < all.size(); i++) {
      scenario.delay(all.subList(0, i), List.of(all.get(i)), hopMs, 600_000);
    }
  }

  private void startSentinels(int size, String config) {
    String timeouts =
        "sentinel failover-timeout mymaster 180000\nsentinel down-after-milliseconds mymaster ";
    sentinels = SentinelGroup.start(scenario, size, config, timeouts + timeoutMs);
    sentinels.awaitGroupId();
    scenario.run(20_000); // Until then, Sentinels poll a new primary more often.
    nodes = sentinels.servers();
    managers = sentinels.sentinels();
  }

  private void startPair() {
    nodes =
        List.of(
            scenario.server("10.0.0.1", "repl-diskless-sync-delay 0"),
            scenario.server("10.0.0.2", "replicaof 10.0.0.1 6379"));
    scenario.run(2_000);
  }

  private void startCluster(int replicas, String config) {
    var cluster =
        new ClusterDeployment(
            scenario,
            replicas,
            config,
            "cluster-node-timeout " + timeoutMs,
            "cluster-require-full-coverage no");
    nodes = cluster.shard();
    managers = cluster.voters();
  }

  private void startShards() {
    var shards = ShardedGroups.start(scenario, 2, "vigil-group-timeout " + timeoutMs);
    nodes = shards.shard(shards.ownerOf(KEY));
    managers = List.of(shards.primary(1 - shards.ownerOf(KEY)));
  }

  SimMachine primary() {
    return primary;
  }

  /** Sends the command. The write before it gives the successor something to catch up on. */
  void order() {
    SimClient client = primary.connect().send("APPEND", KEY, "+");
    switch (mode) {
      case FAILOVER_UNDER_SENTINEL, FAILOVER_UNMANAGED ->
          client.send("FAILOVER", "TO", nodes.get(1).address(), "6379");
      case CLUSTER, CLUSTER_WITH_ONE_REPLICA, CLUSTER_STRONG ->
          nodes.get(1).connect().send("CLUSTER", "FAILOVER");
      case GROUP, SHARDS -> primary.connect().send("FAILOVER");
      default -> managers.getFirst().connect().send("SENTINEL", "FAILOVER", SentinelGroup.NAME);
    }
  }

  /** A step is a hop in which some process logs; it is interrupted at its end. */
  Course rehearse() {
    long startMs = scenario.nowMs();
    SortedSet<Long> stepsMs = new TreeSet<>(List.of(0L));
    scenario.onLog(
        (machine, line) -> stepsMs.add(((scenario.nowMs() - startMs) / hopMs + 1) * hopMs));
    order();
    scenario.run(GRACE_MS);
    Violation.check(!primary.isPrimary() && primaries().size() == 1, "no failover in " + mode);
    return new Course(List.copyOf(stepsMs), nodes.indexOf(primaries().getFirst()));
  }

  /** Empty if this mode has no such party. */
  List<SimMachine> machinesOf(Party party, Course course) {
    SimMachine successor = nodes.get(course.successor());
    return switch (party) {
      case PRIMARY -> List.of(primary);
      case SUCCESSOR -> List.of(successor);
      case OTHER_REPLICA -> nodes.stream().filter(n -> n != primary && n != successor).toList();
      case MANAGER -> managers.stream().limit(1).toList();
      case OTHER_SENTINEL -> sentinels == null ? List.of() : List.of(managers.getLast());
      case PRIMARY_AND_SENTINEL ->
          sentinels == null ? List.of() : List.of(primary, managers.getFirst());
      case SUCCESSOR_AND_SENTINEL ->
          sentinels == null ? List.of() : List.of(successor, managers.getFirst());
    };
  }

  void stop(SimMachine machine, Stop how) {
    switch (how) {
      case KILL -> machine.kill();
      case TERMINATE -> machine.terminate();
      case SILENCE -> silence(machine);
      case RESTART -> scenario.after(700, machine.kill()::start);
    }
  }

  /** As when a machine loses power: no connection is closed. */
  void silence(SimMachine machine) {
    var others = scenario.machines().stream().filter(each -> each != machine).toList();
    scenario.partition(List.of(machine), others, 600_000);
    machine.powerOff();
  }

  /** What is still wrong after the failure timeout plus two seconds; null if nothing is. */
  String problemAtLimit() {
    scenario.run(timeoutMs + GRACE_MS - WRITE_MS);
    List<SimMachine> primaries = primaries();
    if (mode == Mode.FAILOVER_UNMANAGED && primaries.isEmpty() && isPlainLossOfPrimary()) {
      return null;
    }
    if (primaries.size() != 1) {
      return "the primaries are " + primaries;
    }
    SimMachine current = primaries.getFirst();
    if (sentinels != null && sentinels.primary() != current) {
      return "not every Sentinel names " + current;
    }
    List<SimClient> writers = new ArrayList<>();
    for (SimMachine entry : entries(current)) {
      writers.add(entry.connect().send("SET", KEY, "kept", "GET"));
    }
    scenario.run(Math.max(WRITE_MS, 20 * hopMs)); // A forwarded write takes several hops.
    for (SimClient writer : writers) {
      String reply = SimClient.text(writer.read(0));
      if (!reply.startsWith("kept") && !reply.endsWith(" " + current.address() + ":6379")) {
        return "a write got " + reply;
      }
    }
    return nodes.stream()
        .filter(each -> each.isAlive() && each != current && sourceOf(each) != current)
        .map(each -> each + " follows " + sourceOf(each) + " instead of " + current)
        .findFirst()
        .orElse(null);
  }

  /** The primary stopped before the roles changed, or its successor after: nothing is half done. */
  private boolean isPlainLossOfPrimary() {
    return !primary.isAlive()
        || primary.log().stream().anyMatch(line -> line.contains("Successful partial resync"));
  }

  /** The nodes that must run a write, forward it or reply with MOVED. */
  private List<SimMachine> entries(SimMachine current) {
    return sentinels != null || mode == Mode.FAILOVER_UNMANAGED
        ? List.of(current)
        : scenario.machines().stream().filter(SimMachine::isAlive).toList();
  }

  private SimMachine sourceOf(SimMachine replica) {
    return replica.isPrimary()
        ? replica
        : scenario.machineAt(replica.node().role().primary().host());
  }

  private List<SimMachine> primaries() {
    return nodes.stream().filter(SimMachine::isPrimary).toList();
  }
}
