package io.vigil.sim;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** With so many users, nodes add to their state files instead of replacing them. */
class ManyUsersTest {
  private static final int USERS = 400;
  private static final String CHANGES = "dump.rdb.shared.changes";

  private final Scenario scenario = new Scenario(1);

  private static String textOf(SimMachine node, String path) {
    return new String(node.disk().contentOf(path), ISO_8859_1);
  }

  private static String library(int result) {
    return "#!lua name=lib\nredis.register_function('f', function() return " + result + " end)";
  }

  private OneLineGroup start(String level) {
    String users =
        IntStream.range(0, USERS)
            .mapToObj(i -> "user u" + i + " on >old")
            .collect(Collectors.joining("\n"));
    OneLineGroup group = OneLineGroup.start(scenario, 3, users, "vigil-group-durability " + level);
    scenario.run(2_000);
    return group;
  }

  private static void changeUsers(SimMachine primary) {
    primary.require("ACL", "SETUSER", "u1", "resetpass", ">new");
    assertThat(primary.call("ACL", "DELUSER", "u2")).isEqualTo("1");
  }

  private static void assertChanged(SimMachine node) {
    assertThat(node.node().services().access().user("u1").accepts("old")).isFalse();
    assertThat(node.node().services().access().user("u1").accepts("new")).isTrue();
    assertThat(node.node().services().access().user("u2")).isNull();
    assertThat(node.node().services().access().user("u3").accepts("old")).isTrue();
  }

  private void cutPower(List<SimMachine> nodes) {
    nodes.forEach(SimMachine::powerOff);
    nodes.forEach(SimMachine::start);
  }

  @Test
  void atMemoryEveryKindOfChangeOutlastsAPowerCut() {
    OneLineGroup group = start("memory");
    SimMachine primary = group.primary();
    String before = textOf(primary, "dump.rdb.state").split("\n", 2)[1];
    primary.call("FUNCTION", "LOAD", library(1));
    String sha = primary.call("SCRIPT", "LOAD", "return 7");
    changeUsers(primary);
    String after = textOf(primary, "dump.rdb.state").split("\n", 2)[1];
    assertThat(after).startsWith(before).isNotEqualTo(before);

    cutPower(group.nodes());
    primary = group.awaitWhole().primary();
    group.nodes().forEach(ManyUsersTest::assertChanged);
    assertThat(primary.call("EVALSHA", sha, "0")).isEqualTo("7");
    assertThat(primary.call("FCALL", "f", "0")).isEqualTo("1");

    primary.call("FUNCTION", "LOAD", "REPLACE", library(2));
    primary.require("SCRIPT", "FLUSH");
    cutPower(group.nodes());
    primary = group.awaitWhole().primary();
    assertThat(primary.call("EVALSHA", sha, "0")).startsWith("NOSCRIPT");
    assertThat(primary.call("FCALL", "f", "0")).isEqualTo("2");
  }

  @Test
  void theFilesDoNotGrowWithRepeatedChanges() {
    SimMachine primary = start("memory").primary();
    int stateBytes = textOf(primary, "dump.rdb.state").length();
    int sharedBytes = textOf(primary, "dump.rdb.shared").length();
    for (int i = 0; i < 100; i++) {
      primary.require("ACL", "SETUSER", "u1", "resetkeys", "~" + "k".repeat(2_000) + i);
      scenario.run(100);
    }
    assertThat(textOf(primary, "dump.rdb.state").length()).isLessThan(2 * stateBytes + 10_000);
    assertThat(textOf(primary, CHANGES).length()).isLessThan(sharedBytes + 10_000);
  }

  @Test
  void aNodeWithoutItsDataHasTheLatestUsersAndAShutdownLeavesThemInOneFile() {
    OneLineGroup group = start("always");
    changeUsers(group.primary());
    scenario.run(1_500);
    SimMachine stopped = group.others(group.primary()).getFirst();
    SimMachine killed = group.others(group.primary()).getLast().kill();
    stopped.terminate();
    scenario.await("the shutdown", 30_000, () -> !stopped.isAlive());
    group.nodes().stream().filter(SimMachine::isAlive).forEach(SimMachine::kill);

    assertThat(stopped.disk().exists(CHANGES)).isFalse();
    assertThat(textOf(stopped, "dump.rdb.shared")).doesNotContain("entry-user:u2 ");
    byte[] file = killed.disk().contentOf("dump.rdb.shared");
    byte[] changes = killed.disk().contentOf(CHANGES);
    killed.wipe().disk().install("dump.rdb.shared", file);
    killed.disk().install(CHANGES, changes);
    killed.start();
    scenario.run(500);
    assertChanged(killed);
  }

  @Test
  void underSentinelTheChangesOutlastAPowerCut() {
    SentinelGroup group = SentinelGroup.start(scenario, 3, "", "");
    SimMachine primary = group.primary();
    for (int i = 0; i < USERS; i++) {
      primary.require("ACL", "SETUSER", "u" + i, "on", ">old");
    }
    changeUsers(primary);
    scenario.run(1_000);
    assertThat(group.servers()).allMatch(node -> node.disk().exists(CHANGES));

    cutPower(group.servers());
    scenario.run(100);
    group.servers().forEach(ManyUsersTest::assertChanged);
  }
}
