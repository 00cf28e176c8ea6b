package io.vigil.sim;

/** Servers that restart with all, some or none of their data. */
final class RestartIncidents {
  /** What an election and a promotion may add to down-after. */
  private static final long ELECTION_MS = 500;

  private RestartIncidents() {}

  static void quickRestart(IncidentContext in) {
    in.crashPrimary();
    restartWithinDownAfter(in);
  }

  static void quickRestartFromOldFiles(IncidentContext in) {
    in.primary.save();
    SimDisk backup = in.primary.disk().copy();
    in.writeBurst();
    in.crashPrimary().restore(backup);
    restartWithinDownAfter(in);
  }

  static void quickRestartEmpty(IncidentContext in) {
    in.crashPrimary().wipe();
    restartWithinDownAfter(in);
  }

  static void primaryFilesDamaged(IncidentContext in) {
    in.primary.save();
    in.primaryFailsNow();
    Deployment.oneOf(in.rng, DiskDamage.values()).apply(in.primary.kill(), in.rng);
    restartWithinDownAfter(in);
  }

  static void replicaFilesDamaged(IncidentContext in) {
    in.replica.save();
    Deployment.oneOf(in.rng, DiskDamage.values()).apply(in.replica.kill(), in.rng);
    in.scenario.run(in.between(1, 2_000));
    in.replica.start();
  }

  private static void restartWithinDownAfter(IncidentContext in) {
    in.scenario.run(in.between(1, in.coin() ? 100 : in.downAfterMs));
    in.primary.start();
    in.workload.burst(150);
    in.scenario.run(in.downAfterMs + ELECTION_MS);
    boolean promoted = in.replicas.stream().anyMatch(SimMachine::isPrimary);
    Violation.check(
        promoted || in.group.awaitHealthy().primary() == in.primary,
        "The restarted primary was replaced later than down-after");
  }

  /** The second and third start must not take the files of the first for current data. */
  static void crashLoop(IncidentContext in) {
    in.crashPrimary();
    if (in.coin()) {
      in.primary.wipe();
    }
    in.workload.stop();
    for (int i = 0; i < 2; i++) {
      in.scenario.run(in.between(1, 200));
      in.primary.start();
      in.scenario.run(in.between(1, 200));
      in.primary.kill();
    }
    in.primary.start();
  }

  static void slowRestart(IncidentContext in) {
    in.crashPrimary();
    if (in.coin()) {
      in.primary.wipe();
    }
    in.scenario.run(in.downAfterMs + (in.coin() ? in.between(0, 200) : in.between(200, 2_000)));
    in.primary.start();
  }

  static void replicaRestart(IncidentContext in) {
    String fullSyncs = in.primary.info("sync_full");
    boolean hasAof =
        in.deployment.storage().isAof() && "0".equals(in.replica.info("aof_rewrite_in_progress"));
    in.replica.kill();
    in.scenario.run(in.between(1, 2_000));
    in.replica.start();
    in.group.awaitHealthy();
    Violation.check(
        !hasAof || fullSyncs.equals(in.primary.info("sync_full")),
        "A replica needed a full sync after a restart from AOF");
  }

  static void emptyReplicaReturnsFirst(IncidentContext in) {
    in.persistEverything();
    in.primary.kill();
    in.replica.kill().wipe().start();
    restartPrimaryLate(in);
  }

  static void primaryDiesDuringFirstSync(IncidentContext in) {
    in.persistEverything();
    in.primary.require(
        "CONFIG", "SET", "repl-diskless-sync", "yes", "repl-diskless-sync-delay", "30");
    in.replica.kill().wipe().start();
    in.scenario.run(in.between(10, 1_000));
    in.primary.kill();
    restartPrimaryLate(in);
  }

  private static void restartPrimaryLate(IncidentContext in) {
    in.scenario.run(in.downAfterMs + in.between(1_000, 3_000));
    in.primary.start();
  }

  /** Only the positions in the replicas' files tell which of them has the most data. */
  static void replicasRestartOneStale(IncidentContext in) {
    if (in.replicas.size() > 1) {
      in.persistEverything();
      in.replica.kill();
      in.workload.start();
      in.writeBurst();
    }
    in.persistEverything();
    in.group.servers().forEach(SimMachine::kill);
    in.replicas.forEach(SimMachine::start);
    in.awaitFailover();
    in.primary.start();
  }
}
