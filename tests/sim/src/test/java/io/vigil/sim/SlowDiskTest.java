package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** One slow disk delays no client of a group, and the work that moved to jobs survives crashes. */
@Tag("extended")
class SlowDiskTest {
  private static final long FSYNC_MS = 2_000;

  private final Scenario scenario = new Scenario(1);
  private OneLineGroup group;
  private List<SimClient> clients;
  private long count;

  private SimMachine start(String level) {
    group = OneLineGroup.start(scenario, 3, "vigil-group-durability " + level);
    clients = group.nodes().stream().map(SimMachine::connect).toList();
    writeFor(500);
    return group.primary();
  }

  /** Writes through every node, and returns the longest wait for a reply. */
  private long writeFor(long durationMs) {
    long longestMs = 0;
    for (long endMs = scenario.nowMs() + durationMs; scenario.nowMs() < endMs; scenario.run(100)) {
      for (SimClient client : clients) {
        long sentMs = scenario.nowMs();
        assertThat(client.call("INCR", "n")).isEqualTo(Long.toString(++count));
        longestMs = Math.max(longestMs, scenario.nowMs() - sentMs);
      }
    }
    return longestMs;
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "everysec", "memory"})
  void rewritesSavesAndNewUsersDelayNobody(String level) {
    SimMachine slow = start(level);
    slow.slowFsync(FSYNC_MS);
    slow.require("FLUSHALL");
    count = 0;
    slow.require("ACL", "SETUSER", "app", "on", ">pw");
    assertThat(slow.call("BGREWRITEAOF")).startsWith("Background");

    assertThat(writeFor(40_000)).isLessThan(FSYNC_MS / 2);
    assertThat(slow.log()).contains("Background AOF rewrite finished successfully");
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "everysec", "memory"})
  void aHandOverWaitsForNoFsyncOfTheOldPrimary(String level) {
    SimMachine slow = start(level);
    slow.slowFsync(FSYNC_MS);
    writeFor(2_500);
    slow.require("SENTINEL", "FAILOVER", "mymaster");

    assertThat(writeFor(15_000)).isLessThan(FSYNC_MS / 2);
    assertThat(group.awaitWhole().primary()).isNotSameAs(slow);
  }

  @Test
  void aSlowVoteCountsOnceItIsSaved() {
    SimMachine primary = start("always");
    group.others(primary).forEach(each -> each.slowFsync(FSYNC_MS));
    long killedMs = scenario.nowMs();
    primary.kill();

    scenario.await(
        "an election",
        30_000,
        () ->
            group.others(primary).stream()
                .anyMatch(each -> OneLineGroup.consensus(each).leadership() != null));
    assertThat(scenario.nowMs() - killedMs)
        .as("two votes of two fsyncs")
        .isGreaterThan(4 * FSYNC_MS);
  }

  @ParameterizedTest
  @ValueSource(strings = {"always", "everysec"})
  void noCrashDuringARewriteLosesAnAcknowledgedWrite(String level) {
    start(level);
    for (int crashMs = 0; crashMs < 400; crashMs += 40) {
      SimClient writer = group.primary().connect();
      group.nodes().forEach(each -> each.slowDisk(40));
      group.nodes().forEach(each -> each.connect().send("BGREWRITEAOF"));
      scenario.after(
          crashMs,
          () ->
              group
                  .nodes()
                  .forEach(level.equals("always") ? SimMachine::powerOff : SimMachine::kill));
      while (writer.call("INCR", "n").equals(Long.toString(count + 1))) {
        count++;
      }
      group.nodes().forEach(SimMachine::start);

      long found = Long.parseLong(group.awaitWhole().primary().call("GET", "n"));
      assertThat(found).isBetween(count, count + 1);
      count = found;
    }
    group
        .nodes()
        .forEach(
            each ->
                assertThat(each.log())
                    .noneMatch(line -> line.contains("damaged") || line.contains("may have lost")));
  }

  @Test
  void aFailedFsyncAtTheStartOfARewriteIsRepairedByTheNext() {
    SimMachine primary = start("always");
    SimMachine replica = group.others(primary).getFirst();
    scenario.run(3_000);
    replica.disk().failSyncs(1);
    replica.call("BGREWRITEAOF");
    writeFor(3_000);
    assertThat(replica.log()).anyMatch(line -> line.startsWith("The AOF cannot be continued"));

    replica.powerOff().start();
    group.awaitWhole();
    assertThat(replica.log()).noneMatch(line -> line.contains("may have lost"));
  }

  @Test
  void theSimulatorNoticesAWait() {
    SimMachine node = start("always");
    node.require("SAVE");

    assertThatThrownBy(() -> node.node().persistence().save())
        .hasMessageContaining("waits for its disk");
  }
}
