package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.LivenessPlan.Outage;
import io.vigil.sim.history.History;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/**
 * Runs a {@link LivenessPlan} and checks that a connected, healthy majority serves:
 *
 * <ul>
 *   <li>Writes resume within {@link LivenessPlan#boundMs}.
 *   <li>The primary that serves then keeps its place.
 *   <li>A strong group is still strong.
 *   <li>In a self-managed group, no node that is cut off, flaps or returns deposes the primary.
 *   <li>Its clients do not notice the outage, except as a pause ({@link SteadyWorkload}).
 * </ul>
 */
final class LivenessWorld {
  static final String TOO_LATE = "No write within the bound";
  static final String ENDED_STRONG_MODE = "Strong mode has ended";
  static final String DEPOSED = "A healthy primary was deposed";

  private static final long START_MS = 40_000;
  private static final long POLL_MS = 100;

  /** Enough for the probe to ask a node that is not the failed one. */
  private static final long LOOKUPS_MS = 2_000;

  private static final long FOREVER_MS = 3_600_000;

  /** How often each outage ran, and the largest share of the bound that one took. */
  static final class Counts implements Totals<Counts> {
    private final Map<Outage, Long> outages = new EnumMap<>(Outage.class);
    private final boolean group;
    private long worstPercent;
    final RelayTotals relay = new RelayTotals();

    /** {@code group} if the runs are those of self-managed groups. */
    Counts(boolean group) {
      this.group = group;
    }

    @Override
    public void add(Counts other) {
      other.outages.forEach((outage, count) -> outages.merge(outage, count, Long::sum));
      worstPercent = Math.max(worstPercent, other.worstPercent);
    }

    @Override
    public String missing() {
      return Totals.zeros(
          Outage.of(group).stream()
              .map(each -> new Count(each.name(), outages.getOrDefault(each, 0L)))
              .toArray(Count[]::new));
    }

    @Override
    public String toString() {
      return outages + "; the slowest recovery took " + worstPercent + "% of its bound";
    }
  }

  private final long seed;
  private final LivenessPlan plan;
  private final Scenario scenario;
  private final Rng rng;
  private final Counts counts;
  private final List<SimMachine> slowMachines = new ArrayList<>();
  private StrongDeployment deployment;
  private List<SimMachine> shard;
  private WriteProbe probe;
  private long recoveryMs;

  /** Null unless the group is self-managed. */
  private GroupOutages groupOutages;

  /** Null unless the group is self-managed and keeps its data. */
  private SteadyWorkload steady;

  LivenessWorld(long seed, LivenessPlan plan, boolean loud) {
    this(new Scenario(seed, loud), plan);
  }

  LivenessWorld(Scenario scenario, LivenessPlan plan) {
    this.seed = scenario.seed;
    this.plan = plan;
    this.scenario = scenario;
    rng = scenario.rng("liveness world");
    counts = new Counts(plan.topology() == Topology.GROUP);
    scenario.network.backOffRetransmissions();
  }

  Outcome<Counts> run() {
    scenario.print("plan", plan);
    String violation = Violation.foundBy(this::runPlan);
    String anomaly = steady == null ? null : steady.history.violation();
    violation = anomaly == null ? violation : anomaly;
    counts.outages.put(plan.outage(), 1L);
    return new Outcome<>(
        seed,
        scenario.trace.hash(),
        scenario.scheduler.executed(),
        counts,
        violation == null ? null : violation + "\n  " + plan);
  }

  /** How long writes took to resume. */
  long recoveryMs() {
    return recoveryMs;
  }

  private void runPlan() {
    start();
    slowDown();
    scenario.run(rng.nextLong(plan.outage().isPlanned() && rng.nextInt(2) == 0 ? 2 : 2_000));
    SimMachine primary = deployment.primary(shard);
    long epoch = epochOf(primary);
    if (deployment instanceof SelfManagedGroup group) {
      groupOutages = new GroupOutages(group, this::loadClients);
      startClients(group);
    }
    inject(primary);
    if (plan.outage().sparesPrimary()) {
      requireUndisturbed(primary, epoch);
    }
    long sinceMs = scenario.nowMs();
    boolean resumed =
        plan.outage().isPlanned()
            ? probe.awaitSuccessor(primary, plan.boundMs())
            : probe.awaitWrite(plan.boundMs());
    if (!resumed) {
      throw new Violation(TOO_LATE + " of " + plan.boundMs() + " ms" + deployment.describe());
    }
    recoveryMs = scenario.nowMs() - sinceMs;
    counts.worstPercent = 100 * recoveryMs / plan.boundMs();
    scenario.print("--------", "writes after " + recoveryMs + " of " + plan.boundMs() + " ms");
    if (steady != null && plan.outage().hitsOnlyPrimary()) {
      steady.awaitReplies(
          each -> each != primary || plan.outage() == Outage.PLANNED, plan.relayBoundMs());
    }
    checkAftermath(probe.lastServer());
    if (groupOutages != null) {
      checkReturn(
          probe.lastServer(), plan.outage().sparesPrimary() ? epoch : epochOf(probe.lastServer()));
    }
    if (steady != null) {
      probe.stop();
      steady.finish(START_MS);
      RelayMemoryCheck.run((SelfManagedGroup) deployment);
      AvailabilityCheck.sample(scenario, shard);
    }
  }

  private void startClients(SelfManagedGroup group) {
    if (plan.outage() != Outage.LOST_MAJORITY) {
      History history = new History(rng, List.of(StrongDeployment.TAG), scenario::nowMs);
      steady = new SteadyWorkload(group, history, () -> false, counts.relay);
      loadClients();
    }
  }

  /** Returns while requests are under way. */
  private void loadClients() {
    steady.burst();
    scenario.run(1 + rng.nextInt(20));
  }

  private static long epochOf(SimMachine node) {
    return StrongDeployment.consensus(node).view().epoch();
  }

  private void requireUndisturbed(SimMachine primary, long epoch) {
    boolean leads = StrongDeployment.consensus(primary).leadership() != null;
    Violation.check(leads && epochOf(primary) == epoch, DEPOSED + deployment.describe());
  }

  /** The other nodes come back and vote again, without an election. */
  private void checkReturn(SimMachine primary, long epoch) {
    groupOutages.repair();
    awaitHealthy("after the repair");
    requireUndisturbed(primary, epoch);
  }

  private void awaitHealthy(String when) {
    for (long waitedMs = 0; deployment.problem() != null; waitedMs += POLL_MS) {
      if (waitedMs >= START_MS) {
        throw new Violation(
            "Unhealthy " + when + ": " + deployment.problem() + deployment.describe());
      }
      deployment.reconcile();
      scenario.run(POLL_MS);
    }
  }

  private void start() {
    deployment =
        StrongDeployment.start(scenario, plan.deployment(), plan.outage() == Outage.NEW_ADDRESS);
    awaitHealthy("at the start");
    deployment.awaitDiscovery();
    for (SimMachine sentinel : deployment.sentinels()) {
      sentinel.require("SENTINEL", "SET", SentinelGroup.NAME, "failover-timeout", "180000");
    }
    shard = deployment.activeShard();
    probe = new WriteProbe(deployment);
    Violation.check(probe.awaitWrite(START_MS), "No write at the start");
  }

  private void slowDown() {
    for (SimMachine machine : deployment.machines()) {
      boolean slow =
          switch (plan.slow()) {
            case ALL -> true;
            case DATA_NODES -> deployment.shardOf(machine) != null;
            case SOME -> rng.nextInt(2) == 0;
          };
      if (slow) {
        slowMachines.add(machine);
        machine.slowFsync(plan.fsyncMs());
        machine.slowCpu(plan.lagMs());
      }
    }
  }

  private void inject(SimMachine primary) {
    scenario.print("--------", plan.outage());
    switch (plan.outage()) {
      case CRASH -> primary.kill();
      case FREEZE -> primary.pause(FOREVER_MS);
      case HEALED_PARTITION -> partition();
      case LEAVING_VOTERS -> {
        primary.pause(FOREVER_MS);
        shard.stream()
            .filter(each -> each != primary)
            .forEach(each -> deployment.send(each, "CONFIG", "SET", "vigil-consistency", "async"));
      }
      case EDITED_FILE -> {
        primary.kill().config(primary.config() + "\nvigil-consistency async\n").start();
        primary.slowCpu(slowMachines.contains(primary) ? plan.lagMs() : 0);
      }
      default -> groupOutages.inject(plan.outage());
    }
  }

  /** Ends just after a retransmission, so that the next one is far away. */
  private void partition() {
    List<SimMachine> servers = deployment.servers();
    long durationMs = (rng.nextInt(2) == 0 ? 6_200 : 12_600) + rng.nextLong(2_000);
    scenario.partition(servers, servers, durationMs);
    scenario.run(durationMs);
    scenario.print("--------", "healed");
  }

  private void checkAftermath(SimMachine winner) {
    scenario.run(plan.timeoutMs() + 4 * plan.fsyncMs());
    if (plan.strong()) {
      Violation.check(
          StrongDeployment.consensus(winner).view().isActive(),
          ENDED_STRONG_MODE + deployment.describe());
    }
    Violation.check(
        probe.awaitWrite(Math.max(LOOKUPS_MS, plan.boundMs())),
        "Writes stopped again" + deployment.describe());
    // After a partition or a restart, a failover that had begun may still complete.
    // An asynchronous primary hands over to a replica with a much faster disk.
    boolean mayHandOver = !plan.strong() && plan.slow() == LivenessPlan.Slow.SOME;
    boolean settled =
        !mayHandOver
            && plan.outage() != Outage.HEALED_PARTITION
            && plan.outage() != Outage.EDITED_FILE;
    Violation.check(
        !settled || probe.lastServer() == winner,
        "The new primary " + winner + " was replaced" + deployment.describe());
  }
}
