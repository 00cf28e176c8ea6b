package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.node.Node;
import io.vigil.sim.FaultPlan.Fault;
import io.vigil.sim.SentinelGroup.Addressing;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * A Sentinel group under load and under the overlapping faults of a {@link FaultPlan}. When the
 * last fault has ended the group must converge.
 *
 * <p>{@link GroupInvariants} and {@link Ledger} check it while it runs. In the end there must be
 * one primary that all Sentinels name, replicas with its offset and its data, no value that nobody
 * wrote, no partial transaction, and everything that all servers had on disk before the faults.
 */
final class World {
  private static final long MS = 1_000_000;
  private static final long SPLIT_MS = 8_000;
  private static final long PARTED_MS = 3_000;

  /** Clients go on writing for longer than the failover timeout, to see late reconfigurations. */
  private static final long AFTERMATH_MS = 12_000;

  private static final long CONVERGENCE_MS = 60_000;
  private static final String SAVED_KEY = "saved-everywhere";

  private final Scenario scenario;
  private final SimNetwork network;
  private final GroupTotals totals;
  private final Rng faultRng;
  private final Watcher watcher;
  private final Map<String, Node> nodes = new LinkedHashMap<>();
  private final Map<SimMachine, SimDisk> backups = new LinkedHashMap<>();
  private final Ledger ledger;
  private final WriteHistory history;
  private final FaultPlan plan;
  private Addressing addressing;
  private SentinelGroup group;
  private GroupInvariants invariants;
  private Writer writer;
  private Workload workload;
  private boolean losesNothing;
  private boolean usesDefaults;
  private boolean diskLost;

  World(long seed, boolean loud) {
    this(seed, loud, new FaultPlan(Rng.stream(seed, "plan")));
  }

  World(long seed, boolean loud, FaultPlan plan) {
    this.plan = plan;
    scenario = new Scenario(seed, loud);
    network = scenario.network;
    totals = scenario.totals;
    faultRng = scenario.rng("faults");
    watcher = new Watcher(totals, scenario::nowMs);
    ledger = new Ledger(nodes, totals, scenario::nowMs);
    history = new WriteHistory(scenario);
  }

  /** Allows no loss: with default settings, or with a lease and one acknowledgement. */
  World losingNothing(boolean byDefault) {
    usesDefaults = byDefault;
    losesNothing = true;
    ledger.losesNothing(true);
    return this;
  }

  /** Runs the seed to its end. */
  Outcome<GroupTotals> run() {
    return scenario.outcomeOf(
        () -> {
          form();
          saveEverywhere();
          startClients();
          planFaults();
          scenario.run(plan.endMs() + PARTED_MS - scenario.nowMs());
          heal();
          runToConvergence();
          check();
        });
  }

  // ---- the group

  private void form() {
    Rng rng = scenario.rng("configuration");
    boolean bounded = rng.nextInt(2) == 0;
    boolean leased = losesNothing ? !usesDefaults : rng.nextInt(3) == 0;
    ledger.boundsLoss(bounded);
    ledger.isLeased(leased);
    String config =
        String.join(
            "\n",
            "save 5 1\nrepl-timeout 5\nrepl-ping-replica-period 1",
            "repl-backlog-size " + (rng.nextInt(3) == 0 ? "16kb" : "1mb"),
            "repl-diskless-sync " + (rng.nextInt(2) == 0 ? "yes" : "no"),
            bounded ? "min-replicas-to-write 1\nmin-replicas-max-lag 2" : "",
            rng.nextInt(3) == 0 ? "appendonly yes\nauto-aof-rewrite-min-size 4kb" : "",
            leased ? "vigil-min-sentinels-to-write 2" : "",
            "vigil-min-replicas-to-answer " + drawAcknowledgements(rng));
    String scripts =
        "sentinel notification-script mymaster %s\nsentinel client-reconfig-script mymaster %s"
            .formatted(SimScripts.NOTIFICATION, SimScripts.RECONFIGURATION);
    addressing = Deployment.oneOf(rng, Addressing.values());
    int size = rng.nextInt(4) == 0 ? 2 : 3;
    group =
        new SentinelGroup(scenario, size, addressing, config, rng.nextInt(2) == 0 ? "" : scripts);
    group.servers().forEach(server -> nodes.put(server.id(), server.node()));
    invariants = new GroupInvariants(scenario, group, watcher);
    invariants.start(leased);
    watcher.onDataLoss(ledger::disturbed);
    watcher.onPromotion(
        machine -> {
          Node node = nodes.get(machine);
          scenario.after(0, () -> ledger.promoted(machine, node)); // once the command has ended
        });
  }

  private String drawAcknowledgements(Rng rng) {
    if (losesNothing) {
      return usesDefaults ? "auto" : "1";
    }
    return Deployment.oneOf(rng, new String[] {"1", "0", "auto", "auto"});
  }

  private void saveEverywhere() {
    SimMachine primary = group.awaitHealthy().primary();
    scenario.await(
        "the first write", 2_000, () -> primary.call("SET", SAVED_KEY, "1").equals("OK"));
    for (SimMachine server : group.awaitHealthy().servers()) {
      server.save();
    }
    scenario.run(2_000); // for the fsync of an AOF
    group.servers().forEach(server -> backups.put(server, server.disk().copy()));
  }

  private void startClients() {
    List<String> sentinels =
        addressing == Addressing.IP
            ? group.sentinels().stream().map(SimMachine::address).toList()
            : List.of("sentinel1.sim", "sentinel2.sim", "sentinel3.sim");
    writer = new Writer(scenario.clients, sentinels, ledger, network::machineAt);
    writer.start();
    workload = new Workload(scenario.clients, scenario.rng("load"), "a", group::locate, history);
    workload.pace(400);
    workload.start();
  }

  // ---- faults

  private void planFaults() {
    for (Fault fault : plan.faults()) {
      scenario.after(fault.atMs() - scenario.nowMs(), () -> strike(fault));
    }
    if (plan.killsVoters()) {
      watcher.onVote(this::killVoter);
    }
  }

  private void strike(Fault fault) {
    totals.faults++;
    scenario.trace.add(fault.kind().ordinal());
    scenario.print("--------", fault);
    SimMachine any = pick(scenario.machines(), fault.pick());
    long durationMs = fault.durationMs();
    switch (fault.kind()) {
      case CRASH_PRIMARY -> {
        splitVotes(fault);
        crash(primary(), durationMs);
      }
      case CRASH_REPLICA -> crash(pick(group.servers(), fault.pick()), durationMs);
      case CRASH_SENTINEL -> crash(pick(group.sentinels(), fault.pick()), durationMs);
      case DIE_IN_WRITE ->
          any.disk().dieInWrite(1 + faultRng.nextInt(4), () -> crash(any, durationMs));
      case CUT_OFF_PRIMARY -> {
        splitVotes(fault);
        cutOff(primary(), true, durationMs);
      }
      case PART_PRIMARY -> {
        splitVotes(fault);
        part(primary(), PARTED_MS + durationMs);
      }
      case CUT_ONE_WAY -> cutOff(any, false, durationMs);
      case STALL -> stall(any, durationMs);
      case STALL_PRIMARY -> stall(primary(), durationMs);
      case SLOW -> slow(any, durationMs);
      case DISK_FULL -> fillDisk(any.disk(), durationMs);
      case NO_NAMES -> forgetNames(durationMs);
      case FAILOVERS_ORDERED -> orderFailovers(fault);
      case QUICK_RESTART -> crash(primary(), durationMs / 10);
      case DISK_LOST -> loseDisk(pick(group.servers(), fault.pick()), durationMs / 4);
      case NEW_ADDRESS -> reschedule(any, durationMs / 4);
    }
  }

  private static SimMachine pick(List<SimMachine> machines, long pick) {
    return machines.get((int) (pick % machines.size()));
  }

  /** A living node that calls itself primary; any node when there is none. */
  private SimMachine primary() {
    return group.servers().stream()
        .filter(SimMachine::isPrimary)
        .findFirst()
        .orElse(group.server(0));
  }

  private void crash(SimMachine machine, long downMs) {
    if (machine.isAlive()) {
      ledger.disturbed(machine.id());
      machine.powerOff();
      scenario.after(downMs, () -> restart(machine));
    }
  }

  private void restart(SimMachine machine) {
    if (!machine.isAlive()) {
      machine.start();
      nodes.computeIfPresent(machine.id(), (_, _) -> machine.node());
    }
  }

  /** At most one server comes back empty, so that some disk always has the saved data. */
  private void loseDisk(SimMachine server, long downMs) {
    crash(server, downMs);
    if (diskLost || faultRng.nextInt(3) == 0) {
      server.restore(backups.get(server));
    } else {
      diskLost = true;
      server.wipe();
    }
  }

  /** Without hostnames the address stays: a member that missed a failover could not be found. */
  private void reschedule(SimMachine machine, long downMs) {
    crash(machine, downMs);
    if (addressing == Addressing.HOSTNAMES) {
      machine.moveTo(scenario.newAddress());
    }
  }

  /** Mostly those who vote for another: a candidate that dies only loses its own election. */
  private void killVoter(String machine, boolean forItself) {
    if (faultRng.nextInt(4) < (forItself ? 1 : 3)) {
      long whenNanos = faultRng.nextLong(4 * MS);
      long downMs = 20 + faultRng.nextLong(300);
      SimMachine voter = scenario.machineAt(network.addressOf(machine));
      scenario.scheduler.after(whenNanos, () -> crash(voter, downMs));
    }
  }

  private void cutOff(SimMachine machine, boolean bothWays, long durationMs) {
    boolean outgoing = bothWays || faultRng.nextInt(2) == 0;
    boolean incoming = bothWays || !outgoing;
    network.cut(SimNetwork.ways(machine.id(), everyMachine(), outgoing, incoming), durationMs);
  }

  /** The primary loses its group, but not the client. */
  private void part(SimMachine machine, long durationMs) {
    scenario.partition(List.of(machine), scenario.machines(), durationMs);
    ledger.parted(machine.id());
    scenario.after(durationMs, () -> ledger.joined(machine.id()));
  }

  /** One Sentinel hears only the third, so that it stands in the epoch in which another stands. */
  private void splitVotes(Fault fault) {
    if (plan.splitsVotes()) {
      List<String> others = everyMachine();
      others.remove(pick(group.sentinels(), fault.pick() + 1).id());
      String lonely = pick(group.sentinels(), fault.pick()).id();
      network.cut(SimNetwork.ways(lonely, others, true, true), SPLIT_MS);
    }
  }

  private void stall(SimMachine machine, long durationMs) {
    machine.pause(durationMs);
    watcher.stalled(machine.id(), durationMs);
  }

  private void slow(SimMachine machine, long durationMs) {
    long extraNanos = (10 + faultRng.nextLong(400)) * MS;
    network.slow(
        SimNetwork.ways(machine.id(), everyMachine(), true, false), extraNanos, durationMs);
  }

  private void fillDisk(SimDisk disk, long durationMs) {
    disk.full(true);
    scenario.after(durationMs, () -> disk.full(false));
  }

  private void forgetNames(long durationMs) {
    everyMachine().forEach(network::failNames);
    scenario.after(durationMs, () -> everyMachine().forEach(network::knowNames));
  }

  /** Each Sentinel is told to fail over, within a second and a half and in any order. */
  private void orderFailovers(Fault fault) {
    for (long i = 0; i < SentinelGroup.SENTINELS; i++) {
      SimMachine sentinel = pick(group.sentinels(), fault.pick() + i);
      scenario.after(i * faultRng.nextInt(750), () -> writer.orderFailover(sentinel.address()));
    }
  }

  private List<String> everyMachine() {
    List<String> machines = new ArrayList<>(List.of(Scenario.CLIENT));
    scenario.machines().forEach(machine -> machines.add(machine.id()));
    return machines;
  }

  // ---- the end

  private void heal() {
    network.heal();
    watcher.onVote((_, _) -> {});
    for (SimMachine machine : scenario.machines()) {
      ledger.joined(machine.id());
      machine.disk().full(false);
      machine.disk().dieInWrite(0, () -> {});
      restart(machine);
    }
  }

  private void runToConvergence() {
    scenario.run(AFTERMATH_MS);
    scenario.awaitNoProblem(CONVERGENCE_MS - AFTERMATH_MS, group::divergence);
    long wanted = Math.max(500, writer.acknowledgedCount() + 1);
    scenario.await(
        wanted + " acknowledged writes", 30_000, () -> writer.acknowledgedCount() >= wanted);
    writer.stop();
    workload.stop();
    totals.acknowledgedWrites = writer.acknowledgedCount();
    totals.failedWrites = writer.failedCount();
    totals.longestSilenceMs = writer.longestSilenceMs();
    scenario.awaitNoProblem(1_000, group::divergence);
  }

  private void check() {
    invariants.checkData();
    Node leader = primary().node();
    Violation.check(
        Ledger.valueOf(leader, SAVED_KEY) != null, "Lost the data that every server had saved");
    totals.lostWrites = writer.check(key -> Ledger.valueOf(leader, key));
    boolean mayLose = totals.failovers > 0 || totals.crashes > 0;
    if (totals.lostWrites > 0 && !mayLose) {
      throw new Violation(totals.lostWrites + " acknowledged writes lost without any failover");
    }
    history.verify(primary(), _ -> mayLose && !losesNothing);
  }
}
