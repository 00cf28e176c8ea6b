package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.config.Durability;
import io.vigil.sim.FaultStep.Fault;
import io.vigil.sim.FaultStep.Target;
import io.vigil.sim.SimNetwork.Way;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Injects overlapping faults into a healthy deployment, and repairs them. It keeps to strong mode's
 * one assumption: a majority of each shard keeps its state. Beside a witness, so does a current
 * copy.
 */
final class FaultRound {
  private static final long SHUTDOWN_MS = 30_000;
  private static final long PROXY_PAUSE_MS = 2_000;

  private final Scenario scenario;
  private final StrongDeployment deployment;
  private final HistoryWorkload workload;
  private final Rng rng;
  private final List<SimMachine> shard;
  private final SimMachine primary;
  private final List<SimMachine> replicas;
  private final List<SimMachine> managers;

  /** How many more nodes of each shard may lose their state, by the shard's index. */
  private final int[] tolerance;

  /** Null unless the group is self-managed. */
  private final Outsiders outsiders;

  private final boolean replicated;
  private final Set<SimMachine> lost = new LinkedHashSet<>();
  private final Set<Runnable> networkRepairs = new LinkedHashSet<>();
  private final Map<SimMachine, Runnable> restarts = new LinkedHashMap<>();
  private final Set<SimMachine> shuttingDown = new LinkedHashSet<>();

  /** Their processes may exit, as a primary does when it cannot persist a write. */
  private final Set<SimMachine> failingDisks = new LinkedHashSet<>();

  private final boolean hasFormed;
  private boolean membershipChanged;

  SimMachine actor;
  SimMachine candidate;

  /** {@code replicated} is false while only one node has the data, so that none may lose any. */
  FaultRound(StrongDeployment deployment, HistoryWorkload workload, boolean replicated) {
    this.workload = workload;
    this.deployment = deployment;
    scenario = deployment.scenario;
    rng = deployment.rng;
    outsiders = deployment instanceof SelfManagedGroup group ? group.outsiders : null;
    shard = deployment.activeShard();
    primary = deployment.primary(shard);
    replicas = deployment.shuffled(shard);
    replicas.remove(primary);
    managers = deployment.managers(shard);
    tolerance = deployment.shards.stream().mapToInt(each -> (each.size() - 1) / 2).toArray();
    this.replicated = replicated;
    hasFormed = deployment.problem() == null;
    actor = primary;
    candidate = replicas.getFirst();
  }

  /** False if the fault does not apply here and now. */
  boolean inject(FaultStep step) {
    boolean injected = false;
    for (SimMachine machine : resolve(step.target())) {
      if (deployment.machines().contains(machine)) {
        scenario.print(machine.id(), "-- " + step);
        injected |= inject(step.fault(), machine, step.durationMs());
      }
    }
    return injected;
  }

  private List<SimMachine> resolve(Target target) {
    return switch (target) {
      case PRIMARY -> List.of(primary);
      case LEFT -> replicas.subList(0, replicas.size() / 2);
      case RIGHT -> replicas.subList(replicas.size() / 2, replicas.size());
      case ACTOR -> List.of(actor);
      case CANDIDATE -> List.of(candidate);
      case ANY_SERVER -> List.of(deployment.any(deployment.servers()));
      case MANAGER -> List.of(deployment.any(managers.isEmpty() ? shard : managers));
    };
  }

  private boolean inject(Fault fault, SimMachine machine, long durationMs) {
    List<SimMachine> one = List.of(machine);
    List<SimMachine> all = deployment.machines();
    switch (fault) {
      case ISOLATE -> isolate(one, durationMs);
      case SPLIT -> isolate(minorityWith(machine), durationMs);
      case CUT_OUTGOING -> cut(oneWay(one, all), durationMs);
      case CUT_INCOMING -> cut(oneWay(all, one), durationMs);
      case CUT_FROM_PRIMARY -> cut(Scenario.ways(one, List.of(primary)), durationMs);
      case CUT_FROM_MANAGERS -> cut(Scenario.ways(one, managers), durationMs);
      case CUT_RANDOM_LINKS ->
          cut(oneWay(all, all).stream().filter(_ -> rng.nextInt(5) == 0).toList(), durationMs);
      case DELAY -> delay(Scenario.ways(one, all), durationMs);
      case FLAP -> flap(Scenario.ways(one, all), 1 + rng.nextInt(6));
      case FAIL_DNS -> {
        scenario.network.failNames(machine.id());
        repairAfter(durationMs, () -> scenario.network.knowNames(machine.id()));
      }
      case SLOW_CPU -> machine.slowCpu(1 + rng.nextInt(100));
      case SLOW_COMMAND -> machine.compute(1 + rng.nextInt(3_000));
      case SLOW_FSYNC -> machine.slowFsync(1 + rng.nextInt(300));
      case SET_PRIORITY ->
          deployment.send(
              machine, "CONFIG", "SET", "replica-priority", deployment.any(List.of("1", "200")));
      case CLONE_MACHINE -> outsiders.cloneMachine(machine);
      case CLONE_DISKS -> outsiders.cloneDisks();
      case HEAL_NETWORK -> healNetwork();
      case PAUSE -> machine.pause(durationMs);
      case SLOW_DISK -> machine.slowDisk(20 + rng.nextInt(200));
      case SUSPEND_WRITES -> workload.suspendWrites();
      case JUMP_CLOCK -> machine.jumpClock(rng.nextInt(20_000) - 10_000L);
      case REWRITE_AOF -> deployment.send(machine, "BGREWRITEAOF");
      case PLANNED_FAILOVER -> deployment.plannedFailover(machine);
      case FORCE_PROMOTION -> deployment.forcePromotion(machine);
      default -> {
        return injectIfTolerated(fault, machine, durationMs);
      }
    }
    return true;
  }

  private boolean injectIfTolerated(Fault fault, SimMachine machine, long durationMs) {
    return switch (fault) {
      case KILL, POWER_OFF, LOSE_DISK, NEW_ADDRESS, STRANGER -> crash(fault, machine, durationMs);
      case DAMAGE_FILES -> damage(Deployment.oneOf(rng, DiskDamage.values()), machine, durationMs);
      case FLIP_DIGIT -> damage(DiskDamage.FLIP_DIGIT, machine, durationMs);
      case TRUNCATE_LOG -> damage(DiskDamage.TRUNCATE, machine, durationMs);
      case FULL_DISK, FAIL_FSYNC -> breakDisk(fault, machine, durationMs);
      case POWER_OFF_ALL ->
          deployment.plan.isDurable()
              && crashAll(Fault.POWER_OFF, deployment.machines(), durationMs);
      case LOSE_SENTINEL_FILES ->
          crashAll(
              Fault.LOSE_DISK,
              deployment.sentinels().stream().filter(_ -> rng.nextInt(3) != 0).toList(),
              durationMs);
      case SHUTDOWN -> shutDown(machine);
      case ADD_REPLICA, REPLACE_REPLICA, REMOVE_REPLICA -> changeMembers(fault, machine);
      case MIGRATE_SLOT -> migrateSlot();
      case DISTURB_PROXY -> disturbProxy(machine, durationMs);
      default -> throw new IllegalArgumentException(fault.name());
    };
  }

  // ---- the network

  private List<SimMachine> minorityWith(SimMachine machine) {
    List<SimMachine> side = new ArrayList<>(List.of(machine));
    if (shard.size() > 3 || rng.nextInt(3) == 0) {
      side.add(deployment.any(shard));
    }
    if (!deployment.sentinels().isEmpty()) {
      side.add(deployment.any(managers));
    }
    return side;
  }

  private static List<Way> oneWay(List<SimMachine> from, List<SimMachine> to) {
    List<String> ids = to.stream().map(SimMachine::id).toList();
    return from.stream()
        .flatMap(each -> SimNetwork.ways(each.id(), ids, true, false).stream())
        .toList();
  }

  private void isolate(List<SimMachine> side, long durationMs) {
    List<SimMachine> rest = deployment.machines();
    rest.removeAll(side);
    deployment.proxies().stream().filter(_ -> rng.nextInt(3) != 0).forEach(rest::add);
    cut(Scenario.ways(side, rest), durationMs);
  }

  private void cut(List<Way> ways, long durationMs) {
    ways.forEach(scenario.network::cut);
    repairAfter(durationMs, () -> ways.forEach(scenario.network::mend));
  }

  private void flap(List<Way> ways, int times) {
    long downMs = 1 + rng.nextLong(2 * deployment.plan.timeoutMs());
    cut(ways, downMs);
    if (times > 1) {
      repairAfter(downMs + 1 + rng.nextInt(300), () -> flap(ways, times - 1));
    }
  }

  private void delay(List<Way> ways, long durationMs) {
    long nanos = 1 + rng.nextLong(rng.nextInt(2) == 0 ? 20_000_000 : 300_000_000);
    ways.forEach(way -> scenario.network.slow(way, nanos));
    repairAfter(durationMs, () -> ways.forEach(way -> scenario.network.quicken(way, nanos)));
  }

  private void repairAfter(long durationMs, Runnable repair) {
    networkRepairs.add(repair);
    scenario.after(
        durationMs,
        () -> {
          if (networkRepairs.remove(repair)) {
            repair.run();
          }
        });
  }

  private void healNetwork() {
    networkRepairs.clear();
    scenario.network.heal();
    if (outsiders != null) {
      outsiders.hideFromClients();
    }
  }

  // ---- processes and disks

  /** Counts the machine as having lost its state, unless its shard cannot tolerate that. */
  private boolean tryLose(SimMachine machine) {
    int index = deployment.shards.indexOf(deployment.shardOf(machine));
    if (scenario.hasWitness && !deployment.isWitness(machine) && !canSpare(machine)) {
      return false;
    }
    if (index >= 0 && !lost.contains(machine)) {
      if (tolerance[index] == 0 || !replicated) {
        return false;
      }
      tolerance[index]--;
    }
    lost.add(machine);
    return true;
  }

  private boolean canSpare(SimMachine machine) {
    List<SimMachine> gone = new ArrayList<>(lost);
    gone.add(machine);
    return Witnesses.canSpare(shard, gone);
  }

  private boolean crash(Fault fault, SimMachine machine, long durationMs) {
    boolean keepsPower = fault != Fault.POWER_OFF && fault != Fault.LOSE_DISK;
    boolean durable =
        deployment.plan.isDurable()
            || deployment.sentinels().contains(machine)
            || (keepsPower && deployment.plan.durability() == Durability.EVERYSEC);
    if ((fault == Fault.LOSE_DISK || !durable) && !tryLose(machine)) {
      return false;
    }
    shuttingDown.remove(machine);
    vacate(machine);
    if (fault == Fault.KILL || fault == Fault.NEW_ADDRESS || fault == Fault.STRANGER) {
      machine.kill();
    } else {
      isolate(List.of(machine), durationMs); // A host without power resets no connection.
      if (deployment.plan.mode() != StrongPlan.Mode.ASYNC) {
        machine.disk().reorderWrites();
      }
      machine.powerOff();
    }
    if (machine.isPaused()) {
      machine.resume(); // Fails the connections that waited to be accepted.
    }
    if (fault == Fault.LOSE_DISK) {
      deployment.loseDisk(machine);
    } else if (fault == Fault.NEW_ADDRESS) {
      ((SelfManagedGroup) deployment).changeAddress(machine);
    } else if (fault == Fault.STRANGER) {
      outsiders.replace(machine);
    }
    Runnable restart =
        () -> {
          vacate(machine);
          machine.start();
        };
    restarts.put(machine, restart);
    scenario.after(
        durationMs,
        () -> {
          if (restarts.remove(machine, restart)) {
            restart.run();
          }
        });
    return true;
  }

  private void vacate(SimMachine machine) {
    if (outsiders != null) {
      outsiders.vacate(machine);
    }
  }

  /** A log that loses its last second right after a power cut is the one undetectable case. */
  private boolean damage(DiskDamage damage, SimMachine machine, long durationMs) {
    boolean undetectable = machine.hasLostPower() && damage.canShortenLog();
    if (deployment.shardOf(machine) == null || undetectable || !tryLose(machine)) {
      return false;
    }
    scenario.print(machine.id(), "-- " + damage);
    crash(Fault.KILL, machine, durationMs);
    return damage.apply(machine, rng);
  }

  private boolean breakDisk(Fault fault, SimMachine machine, long durationMs) {
    if (deployment.shardOf(machine) == null || !tryLose(machine)) {
      return false;
    }
    failingDisks.add(machine);
    SimDisk disk = machine.disk();
    if (fault == Fault.FAIL_FSYNC) {
      disk.failSyncs(1 + rng.nextInt(3));
    } else {
      disk.full(true);
      scenario.after(durationMs, () -> disk.full(false));
    }
    return true;
  }

  /** They return in any order. */
  private boolean crashAll(Fault fault, List<SimMachine> machines, long durationMs) {
    machines.forEach(each -> crash(fault, each, 1 + rng.nextLong(Math.min(durationMs, 3_000))));
    return !machines.isEmpty();
  }

  private boolean shutDown(SimMachine machine) {
    if (!machine.isAlive()
        || deployment.shardOf(machine) == null
        || (deployment.plan.durability() == Durability.MEMORY && !tryLose(machine))
        || !shuttingDown.add(machine)) {
      return false;
    }
    ClientLink link = new ClientLink(scenario.clients, machine.address(), machine.port(), () -> {});
    String command = deployment.any(List.of("SHUTDOWN SAVE", "SHUTDOWN SAVE NOW"));
    if (command.endsWith("NOW")) {
      deployment.hurried.add(machine);
    }
    link.send(_ -> shuttingDown.remove(machine), command.split(" "));
    return true;
  }

  private boolean disturbProxy(SimMachine node, long durationMs) {
    List<SimMachine> proxies = deployment.proxies();
    if (proxies.isEmpty() || !proxies.getFirst().isAlive()) {
      return false;
    }
    switch (rng.nextInt(5)) {
      case 0 -> proxies.getFirst().kill();
      case 1 -> proxies.getFirst().terminate();
      case 2 -> proxies.getFirst().pause(Math.min(durationMs, PROXY_PAUSE_MS));
      case 3 -> cut(Scenario.ways(proxies, List.of(node)), durationMs);
      default -> cut(Scenario.ways(proxies, shard), durationMs);
    }
    return true;
  }

  /** Restarts nodes that were shut down. Any other exit is a violation. */
  void supervise() {
    for (SimMachine machine : deployment.machines()) {
      if (!machine.isAlive() && !restarts.containsKey(machine)) {
        Violation.check(
            shuttingDown.remove(machine) || failingDisks.contains(machine),
            machine + " has exited: " + machine.log().getLast());
        machine.start();
      }
    }
  }

  // ---- the operator

  private boolean changeMembers(Fault fault, SimMachine machine) {
    if (deployment.plan.group() && !hasFormed) {
      return false; // Until then the lists must be the same.
    }
    if (fault == Fault.REMOVE_REPLICA
        && scenario.hasWitness
        && shard.stream().filter(each -> each != machine && !deployment.isWitness(each)).count()
            < 2) {
      return false;
    }
    if (fault != Fault.ADD_REPLICA) {
      if (!replicas.contains(machine) || machine.isPrimary() || !tryLose(machine)) {
        return false;
      }
      restarts.remove(machine);
      shuttingDown.remove(machine);
      deployment.remove(machine.kill(), fault == Fault.REPLACE_REPLICA);
    }
    if (fault != Fault.REMOVE_REPLICA) {
      deployment.addReplica(shard);
    }
    membershipChanged = true;
    return true;
  }

  private boolean migrateSlot() {
    if (deployment instanceof StrongCluster cluster) {
      cluster.migrateSlot();
      return true;
    }
    return false;
  }

  // ---- the end

  /** Ends every fault. */
  void repair() {
    scenario.print("--------", "repair");
    if (outsiders != null) {
      outsiders.stop();
    }
    healNetwork();
    deployment.machines().stream().filter(SimMachine::isPaused).forEach(SimMachine::resume);
    for (SimMachine machine : deployment.machines()) {
      machine.slowDisk(0);
      machine.slowCpu(0);
      machine.slowFsync(0);
    }
    for (SimMachine machine : failingDisks) {
      machine.disk().full(false);
      machine.disk().failSyncs(0);
    }
    restarts.values().forEach(Runnable::run);
    restarts.clear();
  }

  void awaitShutdowns() {
    scenario.runUntil(SHUTDOWN_MS, shuttingDown::isEmpty);
  }

  /**
   * Isolates as many data nodes and Sentinels as must be tolerated, counting those that lost their
   * state. Returns them, or nothing if no majority is certain to remain.
   */
  List<SimMachine> isolateMinority(long durationMs) {
    List<SimMachine> sentinels = deployment.sentinels();
    List<SimMachine> minority = new ArrayList<>(sentinels.stream().filter(lost::contains).toList());
    boolean otherShardLost =
        lost.stream().anyMatch(each -> !shard.contains(each) && !sentinels.contains(each));
    if (!hasFormed || membershipChanged || otherShardLost || minority.size() > 1) {
      return List.of();
    }
    if (minority.isEmpty() && !sentinels.isEmpty()) {
      minority.add(deployment.any(sentinels));
    }
    shard.stream().filter(lost::contains).forEach(minority::add);
    List<SimMachine> intact = deployment.shuffled(shard);
    intact.add(rng.nextInt(2), deployment.primary(shard));
    intact.stream()
        .distinct()
        .filter(each -> !lost.contains(each))
        .limit(tolerance[deployment.shards.indexOf(shard)])
        .forEach(minority::add);
    if (scenario.hasWitness && !Witnesses.canSpare(shard, minority)) {
      return List.of();
    }
    scenario.print("--------", "isolate the minority " + minority);
    isolate(minority, durationMs);
    return minority;
  }
}
