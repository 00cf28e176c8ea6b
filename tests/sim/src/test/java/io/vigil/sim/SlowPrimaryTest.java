package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** As in Redis, a connected primary has all of {@code down-after-milliseconds} for each PING. */
final class SlowPrimaryTest {
  @Test
  void onlyALongerPauseMakesItDown() {
    Scenario scenario = new Scenario(1);
    SimMachine primary = scenario.server("10.0.0.1");
    SimMachine sentinel =
        scenario.sentinel(
            "10.0.1.1",
            "sentinel monitor g 10.0.0.1 6379 1",
            "sentinel down-after-milliseconds g 1000");
    for (int i = 0; i < 20; i++) {
      scenario.run(3_000 + 37 * i);
      primary.pause(950);
    }
    scenario.run(3_000);
    assertThat(sentinel.log()).noneMatch(line -> line.contains("+sdown"));

    primary.pause(1_300);
    scenario.run(1_300);
    assertThat(sentinel.log()).anyMatch(line -> line.contains("+sdown"));
  }
}
