package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.sim.ClusterIncidents.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;

/**
 * A cluster under a mixed {@link Workload} goes through {@link ClusterIncidents}, one at a time.
 * {@link ClusterWorld} overlaps its faults; without overlap, more must hold after each:
 *
 * <ul>
 *   <li>The cluster heals by itself, and every node knows every address.
 *   <li>No acknowledged write is lost, unless {@code vigil-min-replicas-to-answer} is 0.
 *   <li>Even then, no write is lost that had reached the replicas before the incident.
 *   <li>A planned failover loses nothing, and clients see no error but MOVED.
 * </ul>
 */
final class ClusterIncidentWorld implements Workload.Listener {
  private static final int INCIDENTS = 3;

  /** Far longer than replication takes on a healthy network. */
  private static final long REPLICATED_MS = 100;

  private final long seed;
  private final Scenario scenario;
  private final Rng rng;
  private final List<Kind> plan;
  private final boolean waitsForReplicas;
  private final Counts counts = new Counts();
  private final List<Operation> mustSurvive = new ArrayList<>();
  private ClusterDeployment cluster;

  /** The incident in progress, or null. */
  private Kind incident;

  static final class Counts implements Totals<Counts> {
    long incidents;
    long verifiedWrites;

    @Override
    public void add(Counts other) {
      incidents += other.incidents;
      verifiedWrites += other.verifiedWrites;
    }

    @Override
    public String missing() {
      return Totals.zeros(new Count("incidents", incidents), new Count("writes", verifiedWrites));
    }

    @Override
    public String toString() {
      return incidents + " incidents, " + verifiedWrites + " acknowledged writes verified";
    }
  }

  /** Runs {@code kinds}, or incidents drawn from the seed if there are none. */
  ClusterIncidentWorld(long seed, boolean loud, Kind... kinds) {
    this.seed = seed;
    scenario = new Scenario(seed, loud);
    rng = scenario.rng("cluster");
    waitsForReplicas = rng.nextInt(3) != 0;
    plan =
        kinds.length > 0
            ? List.of(kinds)
            : Stream.generate(() -> draw(Kind.values())).limit(INCIDENTS).toList();
  }

  @SafeVarargs
  private <T> T draw(T... choices) {
    return choices[rng.nextInt(choices.length)];
  }

  Outcome<Counts> run() {
    String violation = Violation.foundBy(this::runPlan);
    return new Outcome<>(
        seed,
        scenario.trace.hash(),
        scenario.scheduler.executed(),
        counts,
        violation == null ? null : plan + " " + violation);
  }

  private void runPlan() {
    cluster =
        new ClusterDeployment(
            scenario,
            draw(1, 2, 2),
            draw("appendonly yes", "appendonly no"),
            draw("cluster-announce-hostname %s", "cluster-announce-ip %s"),
            "cluster-replica-validity-factor " + draw(0, 10),
            "vigil-min-replicas-to-answer " + (waitsForReplicas ? draw("auto", "auto", "1") : "0"));
    scenario.print("config", cluster.primary().config());
    ClusterIncidents incidents = new ClusterIncidents(scenario, cluster);
    SimMachine[] nodes = cluster.nodes().toArray(SimMachine[]::new);
    Workload workload =
        new Workload(
            scenario.clients,
            scenario.rng("workload"),
            ClusterDeployment.TAG,
            found -> found.accept(draw(nodes).address()),
            this);
    workload.pace(20);
    workload.start();
    for (Kind kind : plan) {
      awaitWrites();
      ClusterDeployment.expectOk(cluster.primary(), "SAVE");
      SimDisk backup = cluster.primary().disk().copy();
      awaitWrites();
      incident = kind;
      scenario.print("--------", kind);
      scenario.run(REPLICATED_MS);
      incidents.run(kind, backup);
      scenario.run(500);
      cluster.awaitHealthy();
      incident = null;
      counts.incidents++;
    }
    awaitWrites();
    workload.stop();
    scenario.run(1_000);
    verify();
  }

  private void awaitWrites() {
    int wanted = mustSurvive.size() + 15;
    scenario.await("acknowledged writes", 5_000, () -> mustSurvive.size() >= wanted);
  }

  @Override
  public void acknowledged(Operation operation, String host) {
    if (waitsForReplicas || incident == null || incident == Kind.PLANNED_FAILOVER) {
      mustSurvive.add(operation);
    }
  }

  @Override
  public void rejected(Operation operation, String error, long connectedAtMs) {
    boolean redirection = error.startsWith("MOVED ");
    if (redirection ? error.contains(" :") : incident == Kind.PLANNED_FAILOVER) {
      throw new Violation("During " + incident + " a client got: " + error);
    }
  }

  private void verify() {
    SimMachine primary = cluster.primary();
    try (SimClient client = primary.connect()) {
      for (Operation operation : mustSurvive) {
        if (!operation.isApplied(probe -> client.send(probe).read())) {
          throw new Violation("An acknowledged write is lost: " + operation);
        }
        counts.verifiedWrites++;
      }
    }
    for (SimMachine replica : cluster.replicas()) {
      scenario.await(
          replica + " to equal its primary",
          REPLICATED_MS,
          () ->
              Arrays.equals(
                  replica.node().keyspace().digest(), primary.node().keyspace().digest()));
    }
  }
}
