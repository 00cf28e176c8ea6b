package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Shards balance their memory, and each step of a change can be undone. */
@Tag("extended")
class ShardBalanceTest {
  private static final String VALUE = "v".repeat(20_000);
  private static final String SECOND = "10.1.2.1:6379";

  /** Their slots are all in the lower half, which the first group keeps. */
  private static final List<String> TAGS =
      IntStream.range(0, 50)
          .mapToObj(i -> "{t" + i + "}")
          .filter(tag -> KeySlot.of(Arguments.of(tag), 0) < KeySlot.COUNT / 2)
          .limit(6)
          .toList();

  private final Scenario scenario = new Scenario(1);
  private ShardedGroups groups;

  private SimMachine start(int shards) {
    groups = ShardedGroups.start(scenario, shards, "maxmemory 4mb", "repl-backlog-size 16kb");
    return groups.primary(0);
  }

  private void fill(List<String> prefixes, int keys) {
    try (SimClient client = groups.primary(0).connect()) {
      for (int i = 0; i < keys; i++) {
        assertThat(client.call("SET", prefixes.get(i % prefixes.size()) + i, VALUE))
            .isEqualTo("OK");
      }
    }
  }

  private long moves() {
    return groups.nodes().stream()
        .flatMap(node -> node.log().stream())
        .filter(line -> line.contains("Slot migration: export") && line.endsWith("begins."))
        .count();
  }

  @Test
  void slotsMoveByTheirBytesOnceAndStayThere() {
    start(2);
    fill(TAGS, 120);
    scenario.run(1_000);
    groups.awaitBalanced(2);
    long moves = moves();

    assertThat(groups.storedKeys(0)).isBetween(40L, 80L);
    groups.primary(0).kill().start();
    scenario.run(10_000);
    assertThat(moves()).isEqualTo(moves);
    assertThat(groups.status()).contains("state:balanced", "too_large:\r");
  }

  @Test
  void equalSlotCountsAreNeverCalledBalancedWhileOneShardHasAllKeys() {
    start(1);
    fill(TAGS, 120);
    groups.add();
    groups.awaitStatus("shards:2\r");
    for (int i = 0; i < 5_000 && !groups.status().contains("state:balanced"); i++) {
      scenario.run(1);
    }

    assertThat(groups.status()).contains("state:balanced");
    assertThat(groups.storedKeys(1)).isBetween(40L, 80L);
  }

  @Test
  @Tag("slow")
  void aTagThatIsTooLargeToBalanceIsNamed() {
    SimMachine first = start(2);
    fill(TAGS.subList(0, 1), 100);
    groups.awaitStatus("(tag " + TAGS.getFirst() + ")");
    assertThat(groups.status()).contains("state:balanced");
    assertThat(first.info("vigil_shards_too_large")).contains(TAGS.getFirst());

    fill(TAGS.subList(0, 1), 170);
    groups.awaitStatus("waiting_for:more memory or smaller hash tags");
    assertThat(first.info("vigil_shard_waiting_for")).doesNotContain(TAGS.getFirst());
  }

  @Test
  void aDrainStopsBeforeItFillsTheOthersAndCanBeCancelled() {
    SimMachine first = start(2);
    first.require("SHARDS", "PAUSE");
    first.require("SHARDS", "REMOVE", SECOND);
    fill(List.of("k"), 240);
    long moves = moves();
    groups.awaitStatus("moves are paused");

    first.require("SHARDS", "RESUME");
    groups.awaitStatus("SHARDS KEEP 10.1.2.");
    assertThat(moves()).isEqualTo(moves);

    first.require("SHARDS", "KEEP", SECOND);
    groups.awaitBalanced(2);
    assertThat(first.call("DBSIZE")).isEqualTo("240");
    assertThat(groups.status()).contains("slots=8192");
  }

  @Test
  @Tag("slow")
  void whatAFailedMoveWaitsForStaysCurrent() {
    groups = ShardedGroups.start(scenario, 3, "repl-timeout 3", "repl-ping-replica-period 1");
    SimMachine first = groups.primary(0);
    scenario.partition(groups.shard(1), groups.shard(2), 600_000);
    first.require("SHARDS", "REMOVE", SECOND);
    for (int failures = 0; failures < 4; failures++) {
      groups.awaitStatus("state:moving");
      groups.awaitStatus("waiting_for:another attempt");
    }

    SimMachine source = groups.primary(1);
    groups.shard(1).stream().filter(each -> each != source).findFirst().orElseThrow().kill();
    scenario.run(3_000);
    for (int i = 0; i < 30; i++) {
      assertThat(groups.status()).contains("waiting_for:all nodes of the shard " + SECOND);
      scenario.run(100);
    }
  }

  @Test
  void aShardThatHasRepliedIsNoLongerBlamed() {
    start(1).require("SHARDS", "PAUSE");
    groups.add().forEach(node -> node.slowCpu(50));

    String status = groups.status();
    for (int i = 0; i < 2_000 && !status.matches("(?s).*shard1:.*state=joining.*"); i++) {
      scenario.run(10);
      status = groups.status();
    }

    assertThat(status).contains("waiting_for:the shards to finish their moves");
    groups.awaitStatus("moves are paused");
  }

  @Test
  void aPauseStopsAJoinAndOutlastsAFailover() {
    SimMachine first = start(1);
    fill(List.of("k"), 20);
    first.require("SHARDS", "PAUSE");
    groups.add();
    groups.awaitStatus("moves are paused");
    first.kill().start();
    scenario.run(3_000);
    assertThat(moves()).isZero();
    assertThat(groups.awaitPrimary(1).call("DBSIZE")).isEqualTo("20");

    groups.primary(1).require("SHARDS", "RESUME");
    groups.awaitBalanced(2);
  }

  @Test
  void aGroupThatIsAloneAgainRunsEveryCommandAndCanDropTheLine() {
    SimMachine first = start(2);
    SimMachine proxy = scenario.proxy(scenario.newAddress(), ShardedGroups.addresses(0));
    first.call("SADD", "a", "1");
    assertThat(proxy.call("SUNIONSTORE", "b", "a")).startsWith("CROSSSLOT");
    first.require("SHARDS", "REMOVE", SECOND);
    groups.awaitBalanced(1);
    scenario.run(3_000); // The removed shard calls with its old map.

    assertThat(groups.status()).contains("spread:0", "shards:1\r");
    assertThat(proxy.call("SUNIONSTORE", "b", "a")).isEqualTo("1");

    for (SimMachine node : groups.shard(0)) {
      node.kill().config(node.config().replaceAll("vigil-shards .*\n", "")).start();
      scenario.run(2_000);
    }
    for (SimMachine node : List.of(proxy, groups.shard(0).getFirst(), groups.shard(0).getLast())) {
      assertThat(node.call("SUNIONSTORE", "c", "a", "b")).isEqualTo("1");
      assertThat(node.call("SCAN", "0", "COUNT", "1000", "MATCH", "a")).isEqualTo("[0, [a]]");
    }
  }

  @Test
  void aGroupThatIsAloneAgainCanSpreadAgain() {
    SimMachine first = start(2);
    fill(List.of("k"), 20);
    first.require("SHARDS", "REMOVE", SECOND);
    groups.awaitBalanced(1);

    groups.add();
    groups.awaitBalanced(2);

    assertThat(groups.storedKeys(0) + groups.storedKeys(2)).isEqualTo(20);
  }
}
