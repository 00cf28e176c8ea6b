package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The backlog of a group without {@code repl-backlog-size}. */
@Tag("extended")
class GroupBacklogTest {
  private static final String SIZE = "repl-backlog-size";
  private static final String VALUE = "x".repeat(16_000);
  private static final long MIB = 1 << 20;

  private static OneLineGroup start(long dataLimitMib, String config) {
    Scenario scenario = new Scenario(1);
    scenario.dataLimitBytes = dataLimitMib * MIB;
    return OneLineGroup.start(scenario, 3, "vigil-group-durability memory", config);
  }

  private static long mib(SimMachine node, String field) {
    return Long.parseLong(node.info(field)) / MIB;
  }

  /** Writes new keys until one is refused or evicted, and returns their number. */
  private static int fill(SimMachine node) {
    int keys = 0;
    try (SimClient client = node.connect()) {
      while (client.call("SET", "k" + keys, VALUE).equals("OK")
          && node.node().keyspace().size() > keys) {
        keys++;
      }
    }
    return keys;
  }

  @Test
  void itFollowsTheMemoryLimitUntilItIsSet() {
    SimMachine node = start(2048, "").primary();
    assertThat(mib(node, "repl_backlog_size")).isEqualTo(64);
    assertThat(node.call("CONFIG", "SET", SIZE, "2mb", "maxclients", "x")).startsWith("ERR");
    node.require("CONFIG", "SET", "maxmemory", "64mb");
    assertThat(node.call("CONFIG", "GET", SIZE)).contains("" + 4 * MIB);
    node.require("CONFIG", "REWRITE");
    assertThat(node.config()).doesNotContain(SIZE);

    for (int size : new int[] {4, 1}) {
      node.require("CONFIG", "SET", SIZE, size + "mb");
      node.require("CONFIG", "SET", "maxmemory", "0");
      node.require("CONFIG", "REWRITE");
      assertThat(mib(node, "repl_backlog_size")).isEqualTo(size);
      assertThat(node.config()).contains(SIZE + " " + size + "mb");
    }
  }

  @Test
  void itTakesNothingFromMaxmemory() {
    String cache = "maxmemory 32mb\nmaxmemory-policy allkeys-lru\n";
    int withRedisDefault = fill(start(256, cache + SIZE + " 1mb").primary());
    SimMachine node = start(256, cache).primary();

    assertThat(fill(node)).isEqualTo(withRedisDefault);
    assertThat(mib(node, "repl_backlog_histlen")).isEqualTo(2);
  }

  @Test
  @Tag("slow")
  void itShrinksAsTheDataFillTheHeap() {
    int withRedisDefault = fill(start(48, SIZE + " 1mb").primary());
    OneLineGroup group = start(48, "");
    assertThat(mib(group.primary(), "repl_backlog_size")).isEqualTo(3);

    assertThat(fill(group.primary())).isEqualTo(withRedisDefault);
    assertThat(group.nodes()).allMatch(node -> mib(node, "repl_backlog_histlen") == 1);
  }
}
