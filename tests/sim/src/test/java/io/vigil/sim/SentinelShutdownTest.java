package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary under Sentinel that hands over before it exits. */
final class SentinelShutdownTest {
  private final Scenario scenario = new Scenario(1);
  private final SentinelGroup group =
      SentinelGroup.start(scenario, 3, "vigil-hand-over-at-shutdown yes", "");
  private final SimMachine old = group.primary();

  @ParameterizedTest
  @ValueSource(ints = {1, 40, 90})
  void itStaysUntilEverySentinelNamesItsSuccessor(int delayMs) {
    scenario.delay(group.sentinels(), group.servers(), delayMs, 10_000);
    old.terminate();
    // Every message takes that delay in turn. It would give up on the Sentinels after 3.2 s.
    scenario.await("the exit", 3_000, () -> !old.isAlive());
    assertThat(group.primary()).isNotNull().isNotSameAs(old);
  }

  @Test
  void itExitsAlthoughTheSentinelsDie() {
    old.terminate();
    scenario.await("the hand-over", 1_000, () -> !old.isPrimary());
    group.sentinels().forEach(SimMachine::kill);
    scenario.await("the exit", 3_500, () -> !old.isAlive());
    assertThat(old.log().getLast()).contains("ready to exit");
  }
}
