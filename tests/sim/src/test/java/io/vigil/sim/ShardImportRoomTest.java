package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Moves into a shard that is short of memory. */
@Tag("extended")
class ShardImportRoomTest extends ShardFixture {
  private void fill(int shard, String tag, int keys, String... options) {
    try (SimClient client = groups.primary(shard).connect()) {
      for (int i = 0; i < keys; i++) {
        String command = "SET {" + tag + "}" + i + " " + "v".repeat(8_000);
        client.call((command + " " + String.join(" ", options)).trim().split(" "));
      }
    }
  }

  private List<String> evictions() {
    return groups.nodes().stream().map(node -> node.info("evicted_keys")).distinct().toList();
  }

  @Test
  void aTargetThatHasShrunkSinceThePlanRefusesBeforeAnyKeyIsSent() {
    start(2, "maxmemory-policy volatile-lru", "repl-backlog-size 16kb");
    fill(0, a, 100, "EX", "3600");
    fill(1, b, 100);
    SimMachine target = groups.primary(0);
    scenario.onLog(
        (node, line) -> {
          if (line.contains("Slot migration: export") && line.endsWith("begins.")) {
            target.node().observed().settings.maxMemoryBytes.adjust(1_400_000);
          }
        });

    target.require("SHARDS", "REMOVE", "10.1.2.1:6379");
    scenario.await(
        "a refusal",
        20_000,
        () -> groups.primary(1).log().stream().anyMatch(l -> l.contains("OOM The slots need")));

    assertThat(evictions()).containsExactly("0");
    assertThat(groups.storedKeys(0)).isEqualTo(100);
    assertThat(groups.storedKeys(1)).isEqualTo(100);
  }

  @Test
  void aFullCacheCanShrink() {
    start(2, "maxmemory-policy allkeys-lru", "maxmemory 2mb", "repl-backlog-size 16kb");
    fill(0, a, 300);
    fill(1, b, 100);

    removeSecondShard();

    assertThat(groups.primary(0).call("KEYS", "{" + b + "}*")).contains("{" + b + "}99");
    assertThat(groups.storedKeys(0)).isBetween(150L, 256L);
  }
}
