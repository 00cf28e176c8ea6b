package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.observe.Exposition;
import io.vigil.core.observe.Metrics;
import org.junit.jupiter.api.Test;

/** Figures of a group on which monitoring relies. */
class GroupFiguresTest {
  private final Scenario scenario = new Scenario(1);

  private SimMachine start(String... config) {
    return OneLineGroup.start(scenario, 3, config).primary();
  }

  private static long number(SimMachine node, String field) {
    return Long.parseLong(node.info(field));
  }

  @Test
  void slowCommandsLeaveTheLinksTested() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    scenario.run(1_000);
    group.primary().compute(1_500);
    for (int ms = 0; ms < 2_500; ms += 5) {
      scenario.run(5);
      for (SimMachine node : group.nodes()) {
        assertThat(node.node().group().health().verdict().obstacle()).isNull();
      }
    }
  }

  @Test
  void testConnectionsAreNotCounted() {
    SimMachine node = start();
    scenario.run(2_000);
    long before = number(node, "total_connections_received");
    scenario.run(15_000);
    assertThat(number(node, "total_connections_received")).isEqualTo(before + 1);
  }

  @Test
  void usedMemoryLeavesOutTheBacklogThatMaxmemoryDoesNotCover() {
    SimMachine node = start("vigil-group-durability memory");
    for (int i = 0; i < 60; i++) {
      node.require("SET", "key", "v".repeat(100_000));
    }
    scenario.run(500);
    assertThat(number(node, "mem_total_replication_buffers")).isGreaterThan(3_000_000);
    assertThat(number(node, "used_memory")).isLessThan(2_500_000);
    assertThat(number(node, "mem_not_counted_for_evict")).isBetween(0L, 500_000L);
  }

  @Test
  void metricsNameTheErrorCodesThatScriptsSpellOut() {
    SimMachine node = start();
    node.call("EVAL", "return redis.error_reply('LIMIT reached for ' .. KEYS[1])", "1", "CART");
    node.call("EVAL", "return redis.error_reply('NO' .. KEYS[1] .. ' here')", "1", "CART");
    node.call(
        "FUNCTION",
        "LOAD",
        "#!lua name=l\nredis.register_function('f', function() return {err = 'LOCKED now'} end)");
    node.call("FCALL", "f", "0");
    Metrics metrics = new Metrics();
    Exposition.add(node.telemetry().info(), metrics);
    assertThat(metrics.text())
        .contains("{err=\"LIMIT\"} 1", "{err=\"LOCKED\"} 1", "{err=\"other\"} 1")
        .doesNotContain("CART");
  }
}
