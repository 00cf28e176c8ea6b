package io.vigil.sim;

import io.vigil.sim.SentinelGroup.Addressing;

/** Pods that change, swap and reuse IP addresses. */
final class AddressIncidents {
  /** Longer than a Sentinel waits before it reconfigures a misplaced server. */
  private static final long STRANGER_STAYS_MS = 12_000;

  private AddressIncidents() {}

  static void primaryMoves(IncidentContext in) {
    in.crashPrimary().moveTo(in.scenario.newAddress());
    in.scenario.run(in.between(1, 2_000));
    restartMovedPrimary(in);
  }

  static void replicaMoves(IncidentContext in) {
    move(in, in.replica);
  }

  static void sentinelMoves(IncidentContext in) {
    move(in, in.sentinel);
  }

  private static void move(IncidentContext in, SimMachine machine) {
    machine.kill().moveTo(in.scenario.newAddress());
    in.scenario.run(in.between(1, 2_000));
    machine.start();
  }

  static void addressesSwapped(IncidentContext in) {
    in.persistEverything();
    String address = in.primary.address();
    in.primary.kill().moveTo(in.replica.address());
    in.replica.kill().moveTo(address);
    in.scenario.run(in.between(1, 2_000));
    in.primary.start();
    in.replica.start();
  }

  static void replicaTakesPrimaryAddress(IncidentContext in) {
    in.persistEverything();
    String address = in.primary.address();
    in.crashPrimary().moveTo(in.scenario.newAddress());
    in.replica.kill().moveTo(address).start();
    in.workload.start();
    in.awaitFailover();
    in.writeBurst();
    restartMovedPrimary(in);
  }

  static void promotedReplicaTakesPrimaryAddress(IncidentContext in) {
    String address = in.primary.address();
    in.crashPrimary().moveTo(in.scenario.newAddress());
    SimMachine promoted = in.awaitFailover();
    in.scenario.run(in.between(1_000, 2_000));
    in.persistEverything();
    promoted.kill().moveTo(address).start();
    in.scenario.run(3_000);
    in.workload.start();
    in.writeBurst();
    restartMovedPrimary(in);
  }

  /**
   * Without hostnames nobody can find a primary at a new address, so its start script points it at
   * the primary that the Sentinels name.
   */
  private static void restartMovedPrimary(IncidentContext in) {
    if (in.deployment.addressing() != Addressing.HOSTNAMES) {
      String current = in.awaitFailover().address();
      in.primary.config(in.primary.config() + "replicaof " + current + " 6379\n");
    }
    in.primary.start();
  }

  static void strangerTakesReplicaAddress(IncidentContext in) {
    SimMachine stranger = stoppedStranger(in);
    replace(in, in.replica.kill(), stranger);
    in.replica.start();
  }

  static void strangerTakesPrimaryAddress(IncidentContext in) {
    SimMachine stranger = stoppedStranger(in);
    // Clients cannot tell that the address they were given now leads to another server.
    in.allowLoss(write -> write.server() == stranger);
    replace(in, in.crashPrimary(), stranger);
    restartMovedPrimary(in);
  }

  /** An unrelated primary with data on its disk: standalone, or with its own Sentinel. */
  private static SimMachine stoppedStranger(IncidentContext in) {
    in.group.awaitGroupId();
    SimMachine stranger =
        in.scenario.server(
            in.scenario.newAddress(),
            "repl-diskless-sync-delay 0",
            in.coin() ? "appendonly yes" : "");
    in.scenario.run(50);
    stranger.require("SET", "theirs", "1");
    if (in.coin()) {
      String monitor = "sentinel monitor other " + stranger.address() + " 6379 1";
      SimMachine sentinel = in.scenario.sentinel(in.scenario.newAddress(), monitor);
      in.scenario.run(200);
      sentinel.kill();
    }
    stranger.save();
    return stranger.kill();
  }

  private static void replace(IncidentContext in, SimMachine member, SimMachine stranger) {
    String address = member.address();
    member.moveTo(in.scenario.newAddress());
    if (in.coin()) {
      stranger.moveTo(address); // Connections are refused meanwhile, instead of timing out.
    }
    in.scenario.run(in.between(1, 2_000));
    stranger.moveTo(address).start();
    in.scenario.run(STRANGER_STAYS_MS);
    stranger.call("CONSISTENCY", "ACCEPT-LOSS"); // It waits for its own Sentinel, if it had one.
    Violation.check(
        stranger.isPrimary() && stranger.call("INCR", "theirs").equals("2"),
        "The primary of another group was reconfigured");
    stranger.kill();
  }
}
