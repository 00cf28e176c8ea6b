package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node of a group writes its save points slowly, unless a client waits to save. */
@Tag("extended")
final class GroupSaveTest {
  private static final long STEP_MS = 150;

  private final Scenario scenario = new Scenario(1);

  @ParameterizedTest
  @ValueSource(strings = {"SAVE", "BGSAVE"})
  void aRequestedSaveEndsTheThrottling(String command) {
    SimMachine node = OneLineGroup.start(scenario, 3, "save 60 1").primary();
    for (int i = 0; i < 400; i++) {
      node.require("SET", "key" + i, "x".repeat(50_000));
    }
    node.require("CONFIG", "SET", "rdbcompression", "no");
    scenario.run(45_000);
    scenario.await("a save", 16_000, () -> node.info("rdb_bgsave_in_progress").equals("1"));
    scenario.run(STEP_MS);

    assertThat(node.call(command)).contains("already in progress");
    scenario.run(STEP_MS);

    assertThat(node.info("rdb_bgsave_in_progress")).isEqualTo("0");
    assertThat(node.info("rdb_last_bgsave_status")).isEqualTo("ok");
  }
}
