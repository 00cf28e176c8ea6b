package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.FaultStep.Moment;
import io.vigil.sim.StrongPlan.Mode;
import io.vigil.sim.StrongTotals.Counter;
import io.vigil.sim.history.History;
import java.util.Arrays;
import java.util.List;

/**
 * Runs a {@link StrongPlan} and checks what {@code vigil-consistency strong} promises:
 *
 * <ul>
 *   <li>The clients' history, which ends with a read of every key, is linearizable.
 *   <li>Writes succeed while only a majority is connected.
 *   <li>After the repair every node votes again, and in the end all hold the same data.
 *   <li>A self-managed group forms only once ({@link SingleGroupCheck}), and keeps its users,
 *       scripts and settings ({@link SharedStateCheck}).
 *   <li>Wrong clocks on a minority of it end no TTL early ({@link ExpiryCheck}).
 *   <li>Its clients do not notice failovers ({@link SteadyWorkload}).
 * </ul>
 */
final class StrongWorld {
  private static final long RECOVERY_MS = 40_000;
  private static final long POLL_MS = 100;

  /** What a self-managed group may take beyond its timeout, whatever happened before. */
  private static final long GROUP_RECOVERY_MS = 5_000;

  /** Shorter than a network hop, so that a fault can fall between two messages. */
  private static final long AIM_NANOS = 100_000;

  private static final int MAX_CLOCK_ERROR_PERCENT = 10;

  private final long seed;
  private final StrongPlan plan;
  private final Scenario scenario;
  private final Rng rng;
  private final StrongTotals totals;
  private final SharedStateCheck shared;
  private final ExpiryCheck expiry;
  private StrongDeployment deployment;
  private HistoryWorkload workload;

  /** Null unless the group is self-managed. */
  private SteadyWorkload steady;

  private FaultRound round;
  private Moment awaited;

  /** True if the next round begins before the group has formed. */
  private boolean forming;

  StrongWorld(long seed, StrongPlan plan, boolean loud) {
    this(new Scenario(seed, loud), plan);
  }

  StrongWorld(Scenario scenario, StrongPlan plan) {
    this.seed = scenario.seed;
    this.plan = plan;
    this.scenario = scenario;
    rng = scenario.rng("strong world");
    scenario.clockErrorPercent = rng.nextInt(3) == 0 ? MAX_CLOCK_ERROR_PERCENT : 0;
    totals = new StrongTotals(plan.group());
    shared = new SharedStateCheck(scenario);
    expiry = new ExpiryCheck(scenario);
    if (plan.group() && rng.nextInt(3) == 0) {
      scenario.network.backOffRetransmissions();
    }
    scenario.onLog(this::logged);
  }

  Outcome<StrongTotals> run() {
    scenario.print("plan", plan);
    String violation = Violation.foundBy(this::runPlan);
    if (workload != null) {
      String anomaly = workload.history.violation();
      violation = anomaly == null ? violation : anomaly;
      History.Counts counts = workload.history.counts();
      totals.count(Counter.COMPLETED_REQUESTS, counts.succeeded());
      totals.count(Counter.REFUSED_REQUESTS, counts.refused());
      totals.count(Counter.UNKNOWN_OUTCOMES, counts.unknown());
    }
    totals.count(
        plan.cluster()
            ? Counter.CLUSTERS
            : plan.size() == 3 ? Counter.GROUPS_OF_3 : Counter.GROUPS_OF_5,
        1);
    totals.count(Counter.SIMULATED_SECONDS, scenario.nowMs() / 1_000);
    return new Outcome<>(
        seed,
        scenario.trace.hash(),
        scenario.scheduler.executed(),
        totals,
        violation == null ? null : violation + "\n  " + plan);
  }

  private void runPlan() {
    deployment = StrongDeployment.start(scenario, plan, plan.has(FaultStep.Fault.NEW_ADDRESS));
    workload = new HistoryWorkload(scenario, deployment);
    if (deployment instanceof SelfManagedGroup group) {
      steady =
          new SteadyWorkload(group, workload.history, workload::areWritesSuspended, totals.relay);
    }
    scenario.after(POLL_MS, this::operate);
    forming = plan.mode() == Mode.FORMING;
    awaitHealthyUnlessForming("start");
    if (plan.mode() == Mode.SWITCHED_OFF_AND_ON) {
      switchMode(false);
    }
    if (plan.mode() == Mode.SWITCHED_OFF_AND_ON || plan.mode() == Mode.SWITCHED_ON) {
      switchMode(true);
    }
    if (plan.group() && !forming) {
      SkippedStepCheck.sometimesAwaitSteady(scenario, deployment.servers());
    }
    CacheWorkload cached = new CacheWorkload(scenario, deployment::servers, 0);
    cached.start();
    plan.rounds().forEach(this::runRound);
    cached.finish();
    if (steady != null) {
      steady.finish(GROUP_RECOVERY_MS);
    }
    workload.finish(RECOVERY_MS);
    for (List<SimMachine> shard : deployment.shards) {
      scenario.await(
          "equal data on " + shard, RECOVERY_MS, () -> hasEqualData(Witnesses.dataNodes(shard)));
    }
    if (plan.group()) {
      scenario.awaitNoProblem(GROUP_RECOVERY_MS, () -> shared.problem(deployment.servers()));
      expiry.verify(deployment.primary(deployment.activeShard()));
      totals.count(Counter.SHARED_CHANGES, shared.acknowledged());
      RelayMemoryCheck.run((SelfManagedGroup) deployment);
      round = null; // Its supervisor would restart the node that the check kills.
      AvailabilityCheck.sample(scenario, deployment.servers());
    }
  }

  private static boolean hasEqualData(List<SimMachine> shard) {
    byte[] digest = shard.getFirst().node().keyspace().digest();
    return shard.stream()
        .skip(1)
        .allMatch(each -> Arrays.equals(digest, each.node().keyspace().digest()));
  }

  private void operate() {
    if (round != null) {
      round.supervise();
    }
    deployment.reconcile();
    scenario.after(3 * POLL_MS, this::operate);
  }

  private void switchMode(boolean on) {
    workload.startAt(deployment.primary(deployment.activeShard()));
    deployment.switchMode(on);
    forming = plan.group();
    awaitHealthyUnlessForming("switch");
    totals.count(Counter.MODE_SWITCHES, 1);
  }

  private void runRound(List<FaultStep> steps) {
    deployment.awaitDiscovery();
    awaitHealthyUnlessForming("discovery");
    List<SimMachine> shard = deployment.activeShard();
    round = new FaultRound(deployment, workload, !forming || plan.mode() == Mode.FORMING);
    forming = false;
    workload.startAt(deployment.primary(shard));
    burstSteady();
    for (FaultStep step : steps) {
      if (plan.group() && rng.nextInt(2) == 0) {
        shared.change(rng.nextInt(3) == 0 ? deployment.any(shard) : deployment.primary(shard));
      }
      if (plan.group()) {
        // After a removal, five voters may shrink to three.
        int fewestVoters = plan.has(FaultStep.Fault.REMOVE_REPLICA) ? 3 : plan.size();
        expiry.disturb(deployment.primary(shard), shard, fewestVoters);
      }
      await(step.moment());
      totals.count(step.fault(), round.inject(step) ? 1 : 0);
    }
    await(Moment.ELECTION);
    scenario.run(rng.nextInt(800));
    round.repair();
    if (rng.nextInt(3) == 0) {
      checkMajority();
    }
    round.awaitShutdowns();
    awaitHealthy("repair");
    requireWrite("after the repair");
    totals.count(Counter.MOVED_SLOTS, deployment.activeShard() == shard ? 0 : 1);
  }

  private void burstSteady() {
    if (steady != null) {
      steady.burst();
    }
  }

  private void checkMajority() {
    List<SimMachine> minority = round.isolateMinority(RECOVERY_MS);
    if (!minority.isEmpty()) {
      requireWrite("with all connected but " + minority);
      totals.count(Counter.MAJORITY_CHECKS, 1);
      round.repair();
    }
  }

  private void requireWrite(String situation) {
    if (!workload.canWrite(plan.group() ? plan.timeoutMs() + GROUP_RECOVERY_MS : RECOVERY_MS)) {
      throw new Violation("Unavailable " + situation + deployment.describe());
    }
  }

  private void awaitHealthyUnlessForming(String event) {
    if (!forming) {
      awaitHealthy(event);
    }
  }

  private void awaitHealthy(String event) {
    for (long waitedMs = 0; deployment.problem() != null; waitedMs += POLL_MS) {
      if (waitedMs >= RECOVERY_MS) {
        throw new Violation(
            "Unhealthy after the " + event + ": " + deployment.problem() + deployment.describe());
      }
      scenario.run(POLL_MS);
    }
  }

  private void await(Moment moment) {
    switch (moment) {
      case NOW -> {}
      case SOON -> {
        workload.burst();
        burstSteady();
        scenario.run(5 + rng.nextInt(30));
      }
      case LATER -> scenario.run(rng.nextLong((plan.group() ? 2 : 3) * plan.timeoutMs()));
      default -> awaitLog(moment);
    }
  }

  /** Gives up after the time that a failover takes. */
  private void awaitLog(Moment moment) {
    Scheduler scheduler = scenario.scheduler;
    long deadlineMs = scenario.nowMs() + (plan.group() ? 1 : 2) * plan.timeoutMs() + 300;
    awaited = moment;
    while (awaited != null && scenario.nowMs() < deadlineMs) {
      scheduler.runUntil(scheduler.nowNanos() + AIM_NANOS);
    }
    awaited = null;
    if (rng.nextInt(2) == 0) {
      scheduler.runUntil(scheduler.nowNanos() + rng.nextLong(AIM_NANOS << (3 + rng.nextInt(6))));
    }
  }

  private void logged(SimMachine machine, String line) {
    Moment moment = round == null ? null : Moment.of(line);
    if (moment == Moment.CANDIDACY) {
      round.candidate = machine;
    } else if (moment == Moment.ELECTION) {
      totals.count(Counter.ELECTIONS, 1);
    }
    if (moment == Moment.ELECTION || moment == Moment.SLOT_MOVED) {
      workload.tryNewOwner(machine);
    }
    if (moment != null && (moment == awaited || awaited == Moment.NEXT_EVENT)) {
      round.actor = machine;
      awaited = null;
    }
  }
}
