package io.vigil.sim;

import java.util.function.Consumer;

/** One failure or operator action that hits a healthy group. It ends with every process running. */
enum Incident {
  QUICK_RESTART(RestartIncidents::quickRestart),
  QUICK_RESTART_FROM_OLD_FILES(RestartIncidents::quickRestartFromOldFiles),
  QUICK_RESTART_EMPTY(RestartIncidents::quickRestartEmpty),
  CRASH_LOOP(RestartIncidents::crashLoop),
  SLOW_RESTART(RestartIncidents::slowRestart),
  REPLICA_RESTART(RestartIncidents::replicaRestart),
  EMPTY_REPLICA_RETURNS_FIRST(RestartIncidents::emptyReplicaReturnsFirst),
  PRIMARY_DIES_DURING_FIRST_SYNC(RestartIncidents::primaryDiesDuringFirstSync),
  REPLICAS_RESTART_ONE_STALE(RestartIncidents::replicasRestartOneStale),
  PRIMARY_FILES_DAMAGED(RestartIncidents::primaryFilesDamaged),
  REPLICA_FILES_DAMAGED(RestartIncidents::replicaFilesDamaged),

  SENTINEL_FAILOVER(PlannedIncidents::sentinelFailover),
  SERVER_FAILOVER(PlannedIncidents::serverFailover),
  FAILOVER_AFTER_CLIENT_PAUSE(PlannedIncidents::failoverAfterClientPause),
  FAILOVER_THEN_RESTARTS(PlannedIncidents::failoverThenRestarts),
  SHUTDOWN(PlannedIncidents::shutdown),

  PRIMARY_RESUMES_DURING_PROMOTION(IsolationIncidents::primaryResumesDuringPromotion),
  ONE_SENTINEL_LOSES_PRIMARY(IsolationIncidents::oneSentinelLosesPrimary),
  ALL_SENTINELS_LOSE_PRIMARY(IsolationIncidents::allSentinelsLosePrimary),
  PRIMARY_PARTITIONED(IsolationIncidents::primaryPartitioned),
  PRIMARY_PAUSED_IN_SCRIPT(IsolationIncidents::primaryPausedInScript),

  PRIMARY_MOVES(AddressIncidents::primaryMoves),
  REPLICA_MOVES(AddressIncidents::replicaMoves),
  SENTINEL_MOVES(AddressIncidents::sentinelMoves),
  ADDRESSES_SWAPPED(AddressIncidents::addressesSwapped),
  REPLICA_TAKES_PRIMARY_ADDRESS(AddressIncidents::replicaTakesPrimaryAddress),
  PROMOTED_REPLICA_TAKES_PRIMARY_ADDRESS(AddressIncidents::promotedReplicaTakesPrimaryAddress),
  STRANGER_TAKES_REPLICA_ADDRESS(AddressIncidents::strangerTakesReplicaAddress),
  STRANGER_TAKES_PRIMARY_ADDRESS(AddressIncidents::strangerTakesPrimaryAddress);

  private final Consumer<IncidentContext> script;

  Incident(Consumer<IncidentContext> script) {
    this.script = script;
  }

  void run(IncidentContext context) {
    script.accept(context);
  }
}
