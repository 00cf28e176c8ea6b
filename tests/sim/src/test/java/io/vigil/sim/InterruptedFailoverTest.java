package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.FailoverDrill.Course;
import io.vigil.sim.FailoverDrill.Mode;
import io.vigil.sim.FailoverDrill.Party;
import io.vigil.sim.FailoverDrill.Stop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Whoever stops during a planned failover, the others finish or undo it in time. */
final class InterruptedFailoverTest {
  @ParameterizedTest
  @CsvSource({
    "SENTINEL, PRIMARY_AND_SENTINEL",
    "SENTINEL_WITH_ONE_REPLICA, SUCCESSOR",
    "FAILOVER_UNMANAGED, SUCCESSOR",
    "CLUSTER_WITH_ONE_REPLICA, SUCCESSOR",
    "GROUP, SUCCESSOR"
  })
  @Tag("extended")
  void onePartyStopsAtSomeSteps(Mode mode, Party party) {
    assertThat(problems(mode, 1_000, 7, party)).isEmpty();
  }

  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void eachPartyStopsAtEachStep(Mode mode) {
    assertThat(problems(mode, 1_000, 1, Party.values())).isEmpty();
  }

  /** A short timeout would hide a recovery that takes two of them. */
  @Tag("slow")
  @ParameterizedTest
  @EnumSource
  void aLongTimeoutPassesOnlyOnce(Mode mode) {
    assertThat(problems(mode, 5_000, 3, Party.values())).isEmpty();
  }

  @Test
  void aNodeThatIsStoppedOnceItShowsItsNewRoleStillPromotesItsSuccessor() {
    FailoverDrill drill = new FailoverDrill(Mode.SENTINEL_WITH_ONE_REPLICA, 5_000);
    SimMachine old = drill.primary();
    SimMachine successor = drill.scenario.machineAt("10.0.0.2");
    drill.scenario.delay(List.of(old), List.of(successor), 100, 60_000);
    drill.order();
    drill.scenario.await("the demotion", 2_000, () -> !old.isPrimary());
    old.terminate();
    drill.scenario.await("the exit", 3_000, () -> !old.isAlive());
    assertThat(successor.isPrimary()).isTrue();
  }

  @Test
  void aLeaderThatRestartsBeforeItIsMissedHoldsNobodyBack() {
    FailoverDrill drill = new FailoverDrill(Mode.SENTINEL, 5_000);
    drill.order();
    drill.scenario.await("the demotion", 2_000, () -> !drill.primary().isPrimary());
    drill.primary().kill();
    SimMachine leader = drill.scenario.machineAt("10.0.1.1").kill();
    drill.scenario.after(2_500, leader::start);
    assertThat(drill.problemAtLimit()).isNull();
  }

  @Test
  void aSuccessorThatIsOnlySlowStillTakesOver() {
    FailoverDrill drill = new FailoverDrill(Mode.FAILOVER_UNMANAGED, 1_000);
    SimMachine successor = drill.scenario.machineAt("10.0.0.2");
    successor.pause(4_000);
    drill.order();
    drill.scenario.run(3_500);
    assertThat(drill.problemAtLimit()).isNull();
    assertThat(successor.isPrimary()).isTrue();
  }

  @ParameterizedTest
  @EnumSource(
      names = {"SENTINEL_WITH_ONE_REPLICA", "FAILOVER_UNDER_SENTINEL", "FAILOVER_UNMANAGED"})
  void aSuccessorThatRestartsWithOldDataDoesNotTakeOver(Mode mode) {
    FailoverDrill drill = new FailoverDrill(mode, 3_000);
    drill.order();
    drill.scenario.awaitLog("Trying a partial resynchronization", 2_000);
    drill.scenario.after(700, drill.scenario.machineAt("10.0.0.2").kill()::start);
    assertThat(drill.problemAtLimit()).isNull();
    assertThat(drill.problemAtLimit()).as("after the Sentinel's next attempt").isNull();
  }

  @Test
  void aRestartedSuccessorRefusesAPrimaryThatHasNotNoticed() {
    FailoverDrill drill = new FailoverDrill(Mode.FAILOVER_UNMANAGED, 1_000);
    String id = drill.primary().info("master_replid");
    String next = "" + (Long.parseLong(drill.primary().info("master_repl_offset")) + 1);
    drill.silence(drill.primary());
    SimMachine successor = drill.scenario.machineAt("10.0.0.2").kill().start();
    drill.scenario.run(500);
    assertThat(successor.call("PSYNC", id, next, "FAILOVER")).contains("restarted with less data");
  }

  @ParameterizedTest
  @CsvSource({
    "SENTINEL, SUCCESSOR",
    "SENTINEL_WITH_ONE_REPLICA, SUCCESSOR_AND_SENTINEL",
    "FAILOVER_UNDER_SENTINEL, SUCCESSOR"
  })
  @Tag("extended")
  void writesResumeIfTheSuccessorGoesSilentBeforeItCatchesUp(Mode mode, Party party) {
    Course course = new FailoverDrill(mode, 1_000).rehearse();
    FailoverDrill drill = new FailoverDrill(mode, 1_000);
    List<SimMachine> machines = drill.machinesOf(party, course);
    drill.silence(machines.getFirst());
    drill.order();
    drill.scenario.awaitLog("FAILOVER requested", 1_000);
    machines.stream().skip(1).forEach(drill::silence);
    assertThat(drill.problemAtLimit()).isNull();
  }

  @Test
  void thePrimaryReturnsIfItsOnlyReplicaGoesSilentJustAfterTakingOver() {
    FailoverDrill drill = new FailoverDrill(Mode.SENTINEL_WITH_ONE_REPLICA, 3_000);
    drill.order();
    drill.scenario.awaitLog("Successful partial resynchronization", 2_000);
    drill.silence(drill.scenario.machineAt("10.0.0.2"));
    assertThat(drill.problemAtLimit()).isNull();
  }

  @Test
  void thePrimaryReturnsIfItsSuccessorRestartsEmptyWithTheLeader() {
    FailoverDrill drill = new FailoverDrill(Mode.SENTINEL_WITH_LEASES, 3_000);
    drill.order();
    drill.scenario.awaitLog("Successful partial resynchronization", 2_000);
    drill.scenario.run(20);
    for (String host : List.of("10.0.0.2", "10.0.1.1")) {
      drill.scenario.after(700, drill.scenario.machineAt(host).kill()::start);
    }
    assertThat(drill.problemAtLimit()).isNull();
  }

  @Test
  void twoSentinelsOnSlowLinksDoNotKeepSplittingTheirVotes() {
    FailoverDrill drill = new FailoverDrill(Mode.FAILOVER_UNDER_SENTINEL, 3_000, 40);
    drill.order();
    drill.scenario.run(40);
    drill.primary().kill();
    drill.scenario.machineAt("10.0.1.1").kill();
    assertThat(drill.problemAtLimit()).isNull();
  }

  @Tag("extended")
  @ParameterizedTest
  @CsvSource({
    "CLUSTER, SUCCESSOR, SILENCE, 15000",
    "CLUSTER, PRIMARY, SILENCE, 15000",
    "CLUSTER, SUCCESSOR, RESTART, 1500",
    "CLUSTER_WITH_ONE_REPLICA, SUCCESSOR, RESTART, 1500",
    "CLUSTER_STRONG, SUCCESSOR, RESTART, 1500",
    "SENTINEL, OTHER_REPLICA, RESTART, 1000",
    "FAILOVER_UNDER_SENTINEL, OTHER_REPLICA, RESTART, 1000"
  })
  void aNodeGoesSilentOrRestarts(Mode mode, Party party, Stop how, long timeoutMs) {
    assertThat(problems(mode, timeoutMs, 1, List.of(how), party)).isEmpty();
  }

  @Tag("extended")
  @ParameterizedTest
  @CsvSource({"2, 1500", "7, 1500", "7, 1900", "7, 3000", "12, 1500", "12, 3000", "17, 3000"})
  void aClusterSuccessorThatWakesLateCostsNoWrite(long stepMs, long pauseMs) {
    FailoverDrill drill = new FailoverDrill(Mode.CLUSTER_WITH_ONE_REPLICA, 1_000);
    SimMachine old = drill.primary();
    SimMachine successor = drill.machinesOf(Party.SUCCESSOR, new Course(List.of(), 1)).getFirst();
    String key = ClusterDeployment.TAG + "count";
    drill.order();
    drill.scenario.run(stepMs);
    successor.pause(pauseMs);
    drill.scenario.run(pauseMs);
    List<SimClient> writers = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      writers.add(old.connect().send("INCR", key));
      drill.scenario.run(3);
    }
    drill.scenario.run(6_000);
    long acknowledged =
        writers.stream().filter(each -> SimClient.text(each.read(0)).matches("\\d+")).count();
    assertThat((old.isPrimary() ? old : successor).call("INCRBY", key, "0"))
        .isEqualTo(Long.toString(acknowledged));
  }

  @Tag("extended")
  @ParameterizedTest
  @ValueSource(longs = {0, 5, 15})
  void norDoesOneThatWakesJustAsThePrimaryTakesItsNewEpoch(long afterRequestMs) {
    FailoverDrill rehearsal = new FailoverDrill(Mode.CLUSTER_WITH_ONE_REPLICA, 1_000);
    SimMachine successor =
        rehearsal.machinesOf(Party.SUCCESSOR, new Course(List.of(), 1)).getFirst();
    rehearsal.order();
    long orderedMs = rehearsal.scenario.nowMs();
    rehearsal.scenario.awaitLog("Manual failover requested", 1_000);
    rehearsal.scenario.run(afterRequestMs);
    long pausedMs = rehearsal.scenario.nowMs();
    long stepMs = pausedMs - orderedMs;
    successor.pause(5_000);
    rehearsal.scenario.awaitLog("Elected again", 5_000);
    for (long shiftMs = -24; shiftMs <= 4; shiftMs += 4) {
      aClusterSuccessorThatWakesLateCostsNoWrite(
          stepMs, rehearsal.scenario.nowMs() - pausedMs + shiftMs);
    }
  }

  /** Plain replication, at the moment when the successor has been promoted but not yet heard. */
  private static FailoverDrill withReplyInFlight() {
    FailoverDrill drill = new FailoverDrill(Mode.FAILOVER_UNMANAGED, 1_000, 40);
    drill.order();
    drill.scenario.awaitLog("MASTER MODE enabled", 2_000);
    return drill;
  }

  @Test
  void aRestartedPrimaryFollowsASuccessorThatHasTakenOver() {
    FailoverDrill drill = withReplyInFlight();
    SimClient writer = drill.primary().kill().start().connect().send("SET", "lock", "1");
    assertThat(drill.problemAtLimit()).isNull();
    assertThat(SimClient.text(writer.read(0))).contains("READONLY");
    assertThat(drill.primary().disk().exists("dump.rdb.successor")).isFalse();
  }

  @ParameterizedTest
  @CsvSource({"SELECT 0, false", "SAVE, false", "CONFIG SET appendonly yes, true"})
  void aRestartBeforeTheSuccessorIsAskedLosesNoWrite(String persist, boolean leadsAgain) {
    FailoverDrill drill = new FailoverDrill(Mode.FAILOVER_UNMANAGED, 1_000, 40);
    SimMachine old = drill.primary();
    old.require(persist.split(" "));
    old.require("CONFIG", "REWRITE");
    drill.scenario.run(1_000);
    old.require("SET", "unsaved", "1");
    drill.order();
    drill.scenario.await("the record", 2_000, () -> old.disk().exists("dump.rdb.successor"));
    old.kill().start();
    assertThat(drill.problemAtLimit()).isNull();
    assertThat(old.isPrimary()).isEqualTo(leadsAgain);
    drill.scenario.run(6_000);
    assertThat(old.call("GET", "unsaved")).isEqualTo("1");
  }

  @Test
  void aLostReplyMakesNoSecondPrimary() {
    FailoverDrill drill = new FailoverDrill(Mode.FAILOVER_UNMANAGED, 1_000, 40);
    SimMachine successor = drill.scenario.machineAt("10.0.0.2");
    drill.primary().require("CONFIG", "SET", "repl-timeout", "3");
    drill.order();
    drill.scenario.awaitLog("Trying a partial resynchronization", 2_000);
    successor.pause(6_000);
    drill.scenario.run(6_000);
    assertThat(drill.problemAtLimit()).isNull();
    assertThat(successor.isPrimary()).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"FAILOVER ABORT", "REPLICAOF NO ONE"})
  void onlyTheOperatorCanRuleOutASilentSuccessor(String command) {
    FailoverDrill drill = withReplyInFlight();
    drill.silence(drill.scenario.machineAt("10.0.0.2"));
    SimMachine old = drill.primary().kill().start();
    drill.scenario.awaitLog("The failover target 10.0.0.2:6379 does not reply", 3_000);
    drill.scenario.run(130_000);
    assertThat(old.isPrimary()).isFalse();
    old.require(command.split(" "));
    assertThat(old.call("SET", "lock", "1")).isEqualTo("OK");
  }

  private static List<String> problems(Mode mode, long timeoutMs, int stride, Party... parties) {
    return problems(mode, timeoutMs, stride, List.of(Stop.KILL, Stop.TERMINATE), parties);
  }

  /** Each step gives one case for each way to stop; every {@code stride}th case runs. */
  private static List<String> problems(
      Mode mode, long timeoutMs, int stride, List<Stop> stops, Party... parties) {
    FailoverDrill rehearsal = new FailoverDrill(mode, timeoutMs);
    Course course = rehearsal.rehearse();
    List<String> problems = new ArrayList<>();
    for (Party party : parties) {
      int cases =
          rehearsal.machinesOf(party, course).isEmpty()
              ? 0
              : stops.size() * course.stepsMs().size();
      for (int i = 0; i < cases; i += stride) {
        long stepMs = course.stepsMs().get(i / stops.size());
        Stop how = stops.get(i % stops.size());
        FailoverDrill drill = new FailoverDrill(mode, timeoutMs);
        drill.order();
        drill.scenario.run(stepMs);
        drill.machinesOf(party, course).forEach(machine -> drill.stop(machine, how));
        String problem = drill.problemAtLimit();
        if (problem != null) {
          problems.add("%s of %s at %d ms: %s".formatted(how, party, stepMs, problem));
        }
      }
    }
    return problems;
  }
}
