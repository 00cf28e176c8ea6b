package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Sentinels' own election on slow disks, short of CPU, and for many groups at once. */
@Tag("extended")
class SentinelElectionTest {
  private static final long DOWN_AFTER_MS = 1_000;

  private final Scenario scenario = new Scenario(1);

  private static long count(List<SimMachine> sentinels, String event) {
    return sentinels.stream()
        .flatMap(each -> each.log().stream())
        .filter(line -> line.startsWith(event))
        .count();
  }

  @ParameterizedTest
  @CsvSource({"5, 0, 1000", "600, 0, 6000", "20, 300, 6000"})
  void groupsThatFailTogetherAreElectedTogether(long fsyncMs, long lagMs, long withinMs) {
    int groups = 8;
    List<SimMachine> primaries = new ArrayList<>();
    StringBuilder config = new StringBuilder();
    for (int i = 1; i <= groups; i++) {
      primaries.add(scenario.server("10.0.3." + i, "repl-diskless-sync-delay 0", "hz 1"));
      scenario.server("10.0.4." + i, "replicaof 10.0.3." + i + " 6379", "hz 1");
      config.append("sentinel monitor g%d 10.0.3.%d 6379 2\n".formatted(i, i));
      config.append("sentinel down-after-milliseconds g%d 3000\n".formatted(i));
    }
    scenario.run(200);
    List<SimMachine> sentinels =
        IntStream.rangeClosed(1, 3)
            .mapToObj(i -> scenario.sentinel("10.0.1." + i, config.toString()))
            .toList();
    scenario.run(5_000);
    for (SimMachine sentinel : sentinels) {
      sentinel.slowFsync(fsyncMs);
      sentinel.slowCpu(lagMs);
    }

    primaries.forEach(SimMachine::kill);

    scenario.await(
        "all failovers", 3_000 + withinMs, () -> count(sentinels, "+switch-master") == 3L * groups);
    assertThat(count(sentinels, "+elected-leader")).isEqualTo(groups);
  }

  @ParameterizedTest
  @CsvSource({"async, 3, 600", "async, 2, 600", "strong, 3, 600", "strong, 2, 2000"})
  void slowDisksCostOneRoundOfSaves(String consistency, int alive, long fsyncMs) {
    SentinelGroup group =
        SentinelGroup.start(
            scenario,
            3,
            "appendonly yes\nappendfsync always\nvigil-consistency " + consistency,
            "sentinel failover-timeout mymaster 180000");
    scenario.run(5_000);
    group.sentinels().forEach(each -> each.slowFsync(fsyncMs));
    group.sentinels().subList(alive, 3).forEach(SimMachine::kill);
    scenario.run(2_000);

    group.server(0).kill();

    scenario.await(
        "a new primary",
        DOWN_AFTER_MS + 4 * fsyncMs + 1_000,
        () -> group.primary() != null && group.primary() != group.server(0));
    assertThat(count(group.sentinels(), "+elected-leader")).isEqualTo(1);
  }

  @Test
  void sentinelsThatStartBeforeThePrimaryReplaceItPromptly() {
    String config = "sentinel monitor g 10.0.3.1 6379 1\nsentinel down-after-milliseconds g 1000\n";
    List<SimMachine> sentinels =
        IntStream.rangeClosed(1, 3)
            .mapToObj(i -> scenario.sentinel("10.0.1." + i, config))
            .toList();
    scenario.run(10_000);
    assertThat(count(sentinels, "-failover-abort-no-good-slave")).isEqualTo(3);

    SimMachine primary = scenario.server("10.0.3.1", "repl-diskless-sync-delay 0");
    scenario.server("10.0.3.2", "replicaof 10.0.3.1 6379");
    scenario.run(20_000);
    primary.kill();
    scenario.await("a failover", 10_000, () -> count(sentinels, "+switch-master") == 3);
  }

  @Test
  void anElectionThatTimedOutIsRepeatedSoon() {
    SentinelGroup group =
        SentinelGroup.start(scenario, 2, "", "sentinel failover-timeout mymaster 180000");
    group.set("quorum", 1);
    scenario.partition(group.sentinels().subList(0, 1), group.sentinels().subList(1, 3), 15_000);
    scenario.partition(group.sentinels().subList(1, 2), group.sentinels().subList(2, 3), 15_000);

    group.server(0).kill();

    scenario.await("a failover", 25_000, () -> group.primary() == group.server(1));
  }
}
