package io.vigil.sim;

import io.vigil.sim.Deployment.Safety;
import java.util.List;

/** A primary that is replaced while it is alive and clients can reach it. */
final class IsolationIncidents {
  /** Takes a lock, then runs for more than one event-loop iteration. */
  private static final String SLOW_LOCK =
      """
      local got = redis.call('SET', KEYS[1], 'first', 'NX')
      for i = 1, 1100000 do end
      redis.log(redis.LOG_WARNING, KEYS[1])
      for i = 1, 1100000 do end
      return got
      """;

  /** After a vote, a Sentinel starts no failover for twice its {@code failover-timeout}. */
  private static final long RETRY_DELAY_MS = 20_000;

  private IsolationIncidents() {}

  static void primaryResumesDuringPromotion(IncidentContext in) {
    delayPromotion(in);
    in.primaryFailsNow();
    in.primary.pause(10_000);
    String event = in.rng.nextInt(3) == 0 ? "+elected-leader" : "+selected-slave";
    in.scenario.awaitLog(event, 10_000);
    in.primary.resume();
    in.workload.burst(300);
    in.scenario.run(500);
  }

  /** With quorum 1, the others vote for it although they still renew the primary's lease. */
  static void oneSentinelLosesPrimary(IncidentContext in) {
    in.group.set("quorum", 1);
    loseSight(in, List.of(in.sentinel));
    in.group.set("quorum", 2);
  }

  static void allSentinelsLosePrimary(IncidentContext in) {
    loseSight(in, in.group.sentinels());
  }

  private static void loseSight(IncidentContext in, List<SimMachine> sentinels) {
    if (sentinels.stream().anyMatch(IsolationIncidents::hasVotedInVain)) {
      in.scenario.run(RETRY_DELAY_MS);
    }
    delayPromotion(in);
    in.primaryFailsNow();
    // Down-after counts from the first PING that gets no reply, which may be a second away.
    long durationMs = in.downAfterMs + in.between(1_100, 2_000);
    in.scenario.partition(sentinels, List.of(in.primary), durationMs);
    in.scenario.awaitLog("+try-failover", 10_000);
    in.workload.burst(300);
    in.scenario.run(durationMs);
  }

  private static boolean hasVotedInVain(SimMachine sentinel) {
    return sentinel.log().reversed().stream()
        .takeWhile(line -> !line.contains("+switch-master"))
        .anyMatch(line -> line.contains("+vote-for-leader"));
  }

  /** Widens the window between the choice of a replica and its promotion. */
  private static void delayPromotion(IncidentContext in) {
    in.scenario.delay(in.group.sentinels(), in.replicas, in.between(1, 40), in.downAfterMs + 1_000);
  }

  /** Clients time out and retry on the same primary, where their write is now a no-op. */
  static void primaryPartitioned(IncidentContext in) {
    in.primaryFailsNow();
    long durationMs = in.between(700, in.downAfterMs + 3_000);
    in.scenario.partition(List.of(in.primary), in.scenario.machines(), durationMs);
    in.scenario.run(durationMs);
  }

  static void primaryPausedInScript(IncidentContext in) {
    String lock = "lock:" + in.scenario.nowMs();
    in.scenario.onLog(
        (_, line) -> {
          if (line.equals(lock)) {
            in.primaryFailsNow();
            in.primary.pause(20_000);
          }
        });
    SimClient first = in.primary.connect().send("EVAL", SLOW_LOCK, "1", lock);
    in.awaitFailover();
    in.primary.resume();
    boolean granted = SimClient.text(first.read()).equals("OK");
    first.close();
    String second = in.group.awaitHealthy().primary().call("SET", lock, "second", "NX");
    Violation.check(
        in.deployment.safety() == Safety.ASYNCHRONOUS || !(granted && second.equals("OK")),
        "Two clients hold one lock");
  }
}
