package io.vigil.sim;

import static io.vigil.sim.StrongDeployment.consensus;
import static io.vigil.sim.StrongGroupTest.DURABLE;
import static io.vigil.sim.StrongGroupTest.STRONG;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Strong mode ends when the serving primary or every node is switched, and in no other way. */
final class StrongModeEndTest {
  private static final String VOLATILE = STRONG + "\nappendonly yes";

  private final Scenario scenario = new Scenario(1);
  private SentinelGroup group;

  private SimMachine start(String config) {
    group = SentinelGroup.start(scenario, 3, config, "");
    scenario.await("three voters", 20_000, () -> StrongGroupTest.hasVoters(group.server(0), 3));
    group.server(0).require("SET", "key", "value");
    return group.server(0);
  }

  private static void restartAsAsync(SimMachine server) {
    server.kill().config(server.config() + "\nvigil-consistency async\n").start();
  }

  private SimMachine awaitSuccessorOf(SimMachine former) {
    scenario.await(
        "a successor",
        15_000,
        () ->
            group.primary() != null
                && group.primary() != former
                && consensus(group.primary()).isServing());
    return group.primary();
  }

  @Test
  void aLeavingVoterIsNominatedLastAndThenRemoved() {
    SimMachine primary = start(DURABLE);
    SimMachine leaving = group.server(1);
    leaving.require("CONFIG", "SET", "replica-priority", "1");
    primary.pause(3_000);
    leaving.require("CONFIG", "SET", "vigil-consistency", "async");

    SimMachine successor = awaitSuccessorOf(primary);

    assertThat(successor).isSameAs(group.server(2));
    scenario.await("two voters", 10_000, () -> StrongGroupTest.hasVoters(successor, 2));
  }

  @ParameterizedTest
  @ValueSource(strings = {VOLATILE, STRONG + "\nsave \"\""})
  void aPrimaryThatLostItsVoteDoesNotServeAloneAfterARestartAsAsync(String config) {
    SimMachine primary = start(config);
    scenario.partition(List.of(primary), scenario.machines(), 4_000);

    restartAsAsync(primary);

    assertThat(primary.call("SET", "key", "alone")).isNotEqualTo("OK");
    assertThat(awaitSuccessorOf(primary).call("GET", "key")).isEqualTo("value");
    scenario.await("its demotion", 15_000, () -> !consensus(primary).takesPart());
    assertThat(primary.isPrimary()).isFalse();
  }

  @Test
  void aPrimaryThatHasJustBeenCutOffCannotEndStrongMode() {
    SimMachine primary = start(DURABLE);
    scenario.partition(List.of(primary), scenario.machines(), 60_000);

    primary.require("CONFIG", "SET", "vigil-consistency", "async");

    assertThat(primary.call("SET", "key", "alone")).isNotEqualTo("OK");
    assertThat(consensus(awaitSuccessorOf(primary)).view().voters()).hasSize(3);
  }

  @ParameterizedTest
  @ValueSource(strings = {DURABLE, VOLATILE})
  void aGroupThatIsRestartedAsAsyncBecomesAsynchronous(String config) {
    start(config);

    group.servers().forEach(StrongModeEndTest::restartAsAsync);

    scenario.await(
        "the end of strong mode",
        15_000,
        () -> group.servers().stream().noneMatch(each -> consensus(each).takesPart()));
    SimMachine primary = group.awaitHealthy().primary();
    assertThat(primary.call("GET", "key")).isEqualTo("value");
    primary.require("SET", "key", "later");
  }

  @Test
  void aPrimaryThatIsMerelyBehindIsNotAdvisedToAcceptLoss() {
    SimMachine primary = start(DURABLE);
    group.sentinels().forEach(SimMachine::kill);

    primary.kill().wipe().start();
    scenario.run(12_000);

    assertThat(primary.log()).anyMatch(line -> line.contains("serves no data"));
    assertThat(primary.log()).noneMatch(line -> line.contains("ACCEPT-LOSS"));
  }
}
