package io.vigil.sim;

import io.vigil.core.base.Rng;
import java.util.List;
import java.util.stream.Stream;

/**
 * A Sentinel group under load that goes through {@link Incident}s one at a time. Because failures
 * do not overlap as they do in {@link World}, the full guarantees apply after each one: the group
 * recovers, takes writes, and has lost at most the unreplicated tail of a failed primary. Where
 * replies wait for replicas, as they do by default, it has lost nothing.
 */
final class IncidentWorld {
  private static final int INCIDENTS_PER_SEED = 3;

  /** After this long a Sentinel polls INFO only every ten seconds. */
  private static final long SETTLED_MS = 20_000;

  private final Scenario scenario;
  private final Deployment deployment;
  private final List<Incident> incidents;
  private final WriteHistory history;
  private SentinelGroup group;
  private Workload workload;

  IncidentWorld(Scenario scenario, Deployment deployment, List<Incident> incidents) {
    this.scenario = scenario;
    this.deployment = deployment;
    this.incidents = incidents;
    this.history = new WriteHistory(scenario);
  }

  /** A random deployment with random incidents. */
  static IncidentWorld draw(long seed, boolean loud) {
    Scenario scenario = new Scenario(seed, loud);
    Rng rng = scenario.rng("plan");
    Stream<Incident> incidents = Stream.generate(() -> Deployment.oneOf(rng, Incident.values()));
    return new IncidentWorld(
        scenario, Deployment.draw(rng), incidents.limit(INCIDENTS_PER_SEED).toList());
  }

  Outcome<GroupTotals> run() {
    return scenario.outcomeOf(this::runIncidents);
  }

  private void runIncidents() {
    scenario.print("--------", deployment);
    Rng rng = scenario.rng("configuration");
    String config =
        deployment.serverConfig() + "repl-diskless-sync " + (rng.nextInt(2) == 0 ? "yes" : "no");
    group =
        new SentinelGroup(
            scenario,
            deployment.servers(),
            deployment.addressing(),
            config,
            deployment.sentinelConfig());
    GroupInvariants invariants =
        new GroupInvariants(scenario, group, new Watcher(scenario.totals, scenario::nowMs));
    invariants.start(deployment.safety().needsLease());
    workload = new Workload(scenario.clients, scenario.rng("load"), "a", group::locate, history);
    workload.pace(200);
    group.awaitHealthy();
    if (rng.nextInt(6) == 0) {
      scenario.run(SETTLED_MS + rng.nextLong(10_000));
      group.awaitHealthy();
    }
    for (Incident incident : incidents) {
      try {
        runIncident(incident);
        invariants.checkData();
      } catch (Violation found) {
        throw new Violation(incident + ": " + found.getMessage() + " in " + deployment, found);
      }
    }
  }

  private void runIncident(Incident incident) {
    IncidentContext context = new IncidentContext(scenario, group, deployment, workload, history);
    workload.start();
    scenario.run(context.between(0, 1_500));
    context.writeBurst();
    scenario.print("--------", incident);
    scenario.totals.faults++;
    scenario.totals.incidents.add(incident);
    incident.run(context);

    workload.start();
    group.awaitHealthy();
    // A restarted primary holds writes until its replicas have attached or are SDOWN.
    long timeoutMs = deployment.downAfterMs() + 3_000;
    long before = history.count();
    scenario.await("writes after recovery", timeoutMs, () -> history.count() > before + 1);
    workload.stop();
    history.verify(group.awaitHealthy().primary(), context::mayBeLost);
    group.awaitHealthy();
  }
}
