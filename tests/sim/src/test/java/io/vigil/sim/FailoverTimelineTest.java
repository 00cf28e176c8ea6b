package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.JsonObject;
import io.vigil.core.observe.FailoverHistory;
import io.vigil.core.observe.Metrics;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The timelines and metrics that Sentinels record of failovers. */
class FailoverTimelineTest {
  private final Scenario scenario = new Scenario(1);
  private final SentinelGroup group = SentinelGroup.start(scenario, 3, "", "");

  /** The first request makes the Sentinel fetch what the second one shows. */
  private String status(SimMachine sentinel) {
    sentinel.sentinelNode().sentinel().writeStatus(new JsonObject(), "");
    scenario.run(100);
    JsonObject status = new JsonObject();
    sentinel.sentinelNode().sentinel().writeStatus(status, "");
    return status.toString().replace("\"", "");
  }

  private static double metric(SimMachine sentinel, String name) {
    Metrics metrics = new Metrics();
    sentinel.sentinelNode().sentinel().addMetrics(metrics);
    String line =
        metrics
            .text()
            .lines()
            .filter(each -> each.startsWith(name + "{"))
            .findFirst()
            .orElseThrow();
    return Double.parseDouble(line.substring(line.lastIndexOf(' ')));
  }

  @Test
  void everySentinelShowsTheLeadersTimeline() {
    scenario.partition(List.of(group.server(0)), List.of(group.server(1)), 60_000);
    group.server(0).require("SET", "key", "value");
    scenario.run(100);
    group.server(0).kill();
    // A console may ask at any step.
    for (int ms = 0; ms < 3_000; ms += 5) {
      group
          .sentinels()
          .forEach(each -> each.sentinelNode().sentinel().writeStatus(new JsonObject(), ""));
      scenario.run(5);
    }
    scenario.run(5_000);
    for (SimMachine sentinel : group.sentinels()) {
      assertThat(status(sentinel))
          .containsOnlyOnce("outcome:")
          .contains("to:10.0.0.3:6379")
          .containsPattern("10.0.0.2:6379 was \\d+ bytes behind")
          .containsSubsequence(
              "Last reply",
              "SDOWN",
              "ODOWN",
              "label:Vote",
              "label:Vote",
              "Promoted",
              "Reconfigured",
              "Finished");
      assertThat(metric(sentinel, "vigil_failovers_total")).isEqualTo(1);
      assertThat(metric(sentinel, "vigil_failover_duration_seconds_sum")).isBetween(1.0, 2.0);
    }
  }

  @Test
  void aFailoverWithoutACandidateRunsUntilThePrimaryReturns() {
    group.server(1).kill();
    group.server(2).kill();
    group.server(0).pause(8_000);
    scenario.run(6_000);
    assertThat(status(group.sentinel(0))).contains("outcome:running", "obstacle:No replica");
    scenario.run(6_000);
    assertThat(status(group.sentinel(0)))
        .contains("outcome:abandoned", "Recovered")
        .doesNotContain("running");
    assertThat(group.sentinels())
        .allMatch(each -> metric(each, "vigil_failovers_total") == 0)
        .anyMatch(each -> metric(each, "vigil_failover_aborts_total") > 0);
  }

  @Test
  void oneSentinelsSuspicionLeavesNoEntry() {
    scenario.partition(List.of(group.server(0)), List.of(group.sentinel(0)), 3_000);
    scenario.run(2_500);
    assertThat(status(group.sentinel(0))).contains("SDOWN");
    scenario.run(10_000);
    assertThat(status(group.sentinel(0))).contains("failovers:[]");
  }

  @Test
  void plannedFailoversAreCountedBeyondTheHistory() {
    for (int i = 0; i <= FailoverHistory.CAPACITY; i++) {
      group.sentinel(0).require("SENTINEL", "FAILOVER", SentinelGroup.NAME);
      scenario.run(3_000);
      group.awaitHealthy();
    }
    assertThat(Pattern.compile("label:Requested").matcher(status(group.sentinel(1))).results())
        .hasSize(FailoverHistory.CAPACITY);
    assertThat(metric(group.sentinel(1), "vigil_failovers_total"))
        .isEqualTo(FailoverHistory.CAPACITY + 1);
  }
}
