package io.vigil.sim;

import io.vigil.core.base.Rng;
import io.vigil.core.node.Node;
import io.vigil.sim.Deployment.Safety;
import io.vigil.sim.WriteHistory.Write;
import java.util.List;
import java.util.function.Predicate;

/** The roles at the start of an {@link Incident}, shared steps, and the loss that it may cause. */
final class IncidentContext {
  private static final long FAILOVER_TIMEOUT_MS = 15_000;

  final Scenario scenario;
  final SentinelGroup group;
  final Deployment deployment;
  final Workload workload;
  final WriteHistory history;
  final Rng rng;
  final long downAfterMs;
  final SimMachine primary;
  final List<SimMachine> replicas;

  /** A random replica. */
  final SimMachine replica;

  /** A random Sentinel. */
  final SimMachine sentinel;

  private Predicate<Write> mayBeLost = _ -> false;

  IncidentContext(
      Scenario scenario,
      SentinelGroup group,
      Deployment deployment,
      Workload workload,
      WriteHistory history) {
    this.scenario = scenario;
    this.group = group;
    this.deployment = deployment;
    this.workload = workload;
    this.history = history;
    downAfterMs = deployment.downAfterMs();
    rng = scenario.rng("incident at " + scenario.nowMs());
    primary = group.primary();
    replicas = group.servers().stream().filter(server -> server != primary).toList();
    replica = replicas.get(rng.nextInt(replicas.size()));
    sentinel = group.sentinel(rng.nextInt(SentinelGroup.SENTINELS));
  }

  /**
   * Marks the moment at which the primary fails. Unless replies wait for a replica, the writes of
   * this primary that no replica has yet may be lost. Without this call no write may be.
   */
  void primaryFailsNow() {
    if (deployment.safety().waitsForReplicas()) {
      primaryRestarts();
      return;
    }
    Node process = primary.node();
    long replicated =
        replicas.stream().mapToLong(each -> each.node().stream().offset()).max().orElseThrow();
    allowLoss(write -> write.process() == process && write.offset() > replicated);
    primaryRestarts();
  }

  /**
   * A primary whose files do not say that it has Sentinels takes writes until a replica or Sentinel
   * connects. If it is then demoted, it saves them aside.
   */
  void primaryRestarts() {
    Node process = primary.node();
    int logged = primary.log().size();
    allowLoss(
        write ->
            deployment.safety() != Safety.LEASE_AND_ACK
                && write.server() == primary
                && write.process() != process
                && primary.log().stream()
                    .skip(logged)
                    .anyMatch(line -> line.contains("vigil-tail-")));
  }

  void allowLoss(Predicate<Write> writes) {
    mayBeLost = mayBeLost.or(writes);
  }

  boolean mayBeLost(Write write) {
    return mayBeLost.test(write);
  }

  /** Kills the primary or cuts its power, with writes in flight. */
  SimMachine crashPrimary() {
    primaryFailsNow();
    return coin() ? primary.kill() : primary.powerOff();
  }

  /** Stops the workload and gets all data into files, so that several servers can be killed. */
  void persistEverything() {
    workload.stop();
    scenario.run(50);
    if (!deployment.storage().isAof()) {
      group.servers().stream().filter(SimMachine::isAlive).forEach(SimMachine::save);
    }
  }

  /** Waits until all Sentinels name another primary, and returns it. */
  SimMachine awaitFailover() {
    scenario.await(
        "a failover",
        FAILOVER_TIMEOUT_MS,
        () -> group.primary() != null && group.primary() != primary);
    return group.primary();
  }

  /** Writes quickly for a short, random time. The burst continues a little into the next step. */
  void writeBurst() {
    long durationMs = between(30, 100);
    workload.burst(durationMs + 30);
    scenario.run(durationMs);
  }

  long between(long least, long most) {
    return least + rng.nextLong(most - least + 1);
  }

  boolean coin() {
    return rng.nextInt(2) == 0;
  }
}
