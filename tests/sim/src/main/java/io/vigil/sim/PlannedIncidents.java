package io.vigil.sim;

/** Failovers that an operator asks for. They lose nothing, whatever the settings. */
final class PlannedIncidents {
  private static final long HANDOVER_MS = 1_500;
  private static final long CLEANUP_MS = 15_000;
  private static final long PAUSE_MS = 6_000;

  private PlannedIncidents() {}

  static void sentinelFailover(IncidentContext in) {
    checkHandover(in, () -> askSentinel(in));
  }

  static void serverFailover(IncidentContext in) {
    checkHandover(in, () -> in.primary.require("FAILOVER"));
  }

  /** What the preStop hook of a Helm chart does. The pause outlasts a hello period. */
  static void failoverAfterClientPause(IncidentContext in) {
    in.group.set("down-after-milliseconds", PAUSE_MS);
    in.primary.require("CLIENT", "PAUSE", Long.toString(PAUSE_MS), "WRITE");
    in.scenario.run(in.between(0, 2_500));
    sentinelFailover(in);
    in.group.set("down-after-milliseconds", in.downAfterMs);
    in.scenario.run(PAUSE_MS); // The pause and the longer leases end.
  }

  /** The old primary misses writes, then both restart: their config files decide the roles. */
  static void failoverThenRestarts(IncidentContext in) {
    if (in.coin()) {
      askSentinel(in);
    } else {
      in.primary.require("FAILOVER");
    }
    in.scenario.run(HANDOVER_MS);
    SimMachine promoted = in.group.awaitHealthy().primary();
    in.persistEverything();
    in.primary.kill();
    in.workload.start();
    in.writeBurst();
    in.persistEverything();
    promoted.kill().start();
    in.primary.start();
  }

  static void shutdown(IncidentContext in) {
    in.primaryRestarts();
    in.primary.connect().send("SHUTDOWN");
    in.scenario.await("the shutdown", CLEANUP_MS, () -> !in.primary.isAlive());
    in.scenario.run(in.between(1, 2_000));
    in.primary.start();
  }

  private static void askSentinel(IncidentContext in) {
    in.sentinel.require("SENTINEL", "FAILOVER", SentinelGroup.NAME);
  }

  /** It is quick, clients are disconnected without an error, and the roles reach the files. */
  private static void checkHandover(IncidentContext in, Runnable request) {
    SimClient blocked = in.primary.connect().send("BRPOP", "nothing", "0");
    SimClient idle = in.primary.connect();
    idle.call("PING");
    in.history.forbidErrors();
    request.run();
    in.scenario.await(
        "the handover", HANDOVER_MS, () -> in.replicas.stream().anyMatch(SimMachine::isPrimary));
    String reply = SimClient.text(blocked.read(CLEANUP_MS));
    Violation.check(
        reply.equals(SimClient.CLOSED), "A client got an error instead of a disconnect: " + reply);
    in.scenario.await("the old primary to disconnect clients", CLEANUP_MS, idle::isClosed);
    in.scenario.await(
        "the new roles in the config files",
        CLEANUP_MS,
        () ->
            in.group.servers().stream()
                .allMatch(server -> server.config().contains("replicaof") != server.isPrimary()));
  }
}
