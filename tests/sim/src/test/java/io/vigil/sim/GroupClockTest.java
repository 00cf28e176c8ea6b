package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A wrong clock on a minority of a group changes no TTL. */
class GroupClockTest {
  private static final long AHEAD = 600_000;
  private static final long BEHIND = -600_000;

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = OneLineGroup.start(scenario, 3);
  private final SimMachine primary = group.primary();
  private final SimMachine first = group.others(primary).getFirst();
  private final SimMachine second = group.others(primary).getLast();

  private static void lock(SimMachine node, String key) {
    node.require("SET", key, "v", "NX", "EX", "60");
    assertThat(node.call("HSETEX", "h" + key, "EX", "60", "FIELDS", "1", "f", "v")).isEqualTo("1");
  }

  private static void assertHeld(SimMachine node, String... keys) {
    try (SimClient client = node.connect()) {
      client.call("READONLY");
      for (String key : keys) {
        assertThat(Long.parseLong(client.call("TTL", key))).isBetween(45L, 61L);
        assertThat(client.call("HTTL", "h" + key, "FIELDS", "1", "f")).matches("\\[[456]\\d]");
      }
    }
  }

  private static long offsetMs(SimMachine node) {
    return Long.parseLong(node.info("vigil_group_clock_offset_ms"));
  }

  @ParameterizedTest
  @ValueSource(longs = {AHEAD, BEHIND})
  @Tag("extended")
  void aSuccessorContinuesTheGroupsTime(long skewMs) {
    first.require("CONFIG", "SET", "replica-priority", "1");
    first.jumpClock(skewMs);
    lock(primary, "before");
    scenario.run(500);
    assertHeld(first, "before");
    primary.kill();
    assertThat(group.awaitSuccessor(primary, 5_000)).isSameAs(first);
    lock(first, "after");
    assertHeld(first, "before", "after");
    primary.start();
    group.awaitWhole();
    first.kill();
    SimMachine last = group.awaitSuccessor(first, 5_000);
    assertHeld(last, "before", "after");
    scenario.run(61_000);
    assertThat(last.call("DBSIZE")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(longs = {AHEAD, BEHIND})
  void aJumpOnThePrimaryIsIgnoredEvenWithANodeDown(long skewMs) {
    second.kill();
    lock(primary, "before");
    primary.jumpClock(skewMs);
    lock(primary, "after");
    scenario.run(2_000);
    assertHeld(primary, "before", "after");
    assertHeld(first, "before", "after");
  }

  @ParameterizedTest
  @ValueSource(longs = {AHEAD, BEHIND})
  @Tag("extended")
  void aNodeThatStartsWithAWrongClockTakesTheTimeOfItsOnlyPeer(long skewMs) {
    lock(primary, "before");
    second.kill();
    first.kill().start().jumpClock(skewMs);
    scenario.await("a link", 10_000, () -> "up".equals(first.info("master_link_status")));
    assertHeld(first, "before");
  }

  @ParameterizedTest
  @ValueSource(longs = {AHEAD, BEHIND})
  void afterARestartOfAllTheThirdClockDecides(long skewMs) {
    lock(primary, "before");
    group.nodes().forEach(SimMachine::powerOff);
    primary.start().jumpClock(skewMs);
    first.start();
    scenario.run(2_000);
    assertThat(first.info("vigil_group_waiting_for")).contains("clocks");
    second.start();
    lock(group.awaitWhole().primary(), "after");
    group.awaitWhole().nodes().forEach(node -> assertHeld(node, "before", "after"));
  }

  @Test
  void withoutAThirdClockTheEarlierCounts() {
    lock(primary, "before");
    group.nodes().forEach(SimMachine::powerOff);
    primary.start().jumpClock(AHEAD);
    first.start();
    assertHeld(group.awaitSuccessor(null, 15_000), "before");
  }

  @Test
  void aFounderWhoseClockIsAheadLoadsAllOfItsRdbFile() {
    OneLineGroup next = new OneLineGroup(new Scenario(2));
    SimMachine founder = next.add();
    founder.jumpClock(BEHIND);
    lock(founder, "before");
    founder.save();
    // Its next process is ahead of the two others, and of the first.
    founder.kill().config(founder.config() + OneLineGroup.line(3)).start();
    next.add(OneLineGroup.line(3)).jumpClock(BEHIND);
    next.add(OneLineGroup.line(3)).jumpClock(BEHIND);
    next.awaitWhole().nodes().forEach(node -> assertHeld(node, "before"));
  }

  @Test
  void aSettingInATransactionMakesNoKeyLookExpiredToTheRestOfIt() {
    scenario.delay(List.of(primary), List.of(second), 200, 2_000);
    try (SimClient client = primary.connect()) {
      client.call("SET", "key", "v", "PX", "100");
      client.call("MULTI");
      client.call("CONFIG", "SET", "slowlog-max-len", "7");
      client.call("PERSIST", "key");
      assertThat(client.call("EXEC")).isEqualTo("[OK, 1]");
    }
    group.awaitWhole();
    assertThat(second.node().keyspace().digest()).isEqualTo(primary.node().keyspace().digest());
  }

  @Test
  void theTimeFollowsAMajority() {
    lock(primary, "before");
    List.of(first, second).forEach(node -> node.jumpClock(AHEAD));
    scenario.run(500);
    assertThat(primary.call("EXISTS", "before")).isEqualTo("0");
    assertThat(offsetMs(primary)).isBetween(BEHIND - 2_000, BEHIND + 2_000);
  }

  @Test
  void everyNodeReportsTheDifference() {
    String name = first.info("vigil_group_self");
    first.jumpClock(AHEAD);
    scenario.run(500);
    assertThat(offsetMs(first)).isBetween(AHEAD - 2_000, AHEAD + 2_000);
    for (SimMachine node : group.nodes()) {
      assertThat(node.call("INFO", "replication"))
          .containsPattern("vigil_group_clock\\d:addr=" + name + ",offset_ms=\\d{6}\r");
      assertThat(node.log()).anyMatch(line -> line.matches("The clock of " + name + " .*ahead.*"));
    }
    first.jumpClock(-offsetMs(first));
    scenario.run(500);
    assertThat(primary.log()).anyMatch(line -> line.contains(name + " agrees"));
  }
}
