package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A self-managed group forms once, loses no data in doing so, and says what keeps it from it. */
@Tag("extended")
class GroupFormationTest {
  private static final String LINE = OneLineGroup.line(3);

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = new OneLineGroup(scenario);

  /** A server that has run on its own, and is now stopped with the group's line in its file. */
  private SimMachine formerServer(String value) {
    SimMachine server = group.add("appendonly yes", "appendfsync always");
    server.require("SET", "key", value);
    return server.kill().config(server.config() + LINE + "\n");
  }

  private static List<String> linesWith(SimMachine node, String text) {
    return node.log().stream().filter(line -> line.contains(text)).toList();
  }

  private void assertNoPrimaryFor(long durationMs) {
    assertThat(scenario.runUntil(durationMs, () -> group.primary() != null)).isFalse();
  }

  @Test
  void itWaitsForEveryListedNodeAndSaysSo() {
    SimMachine first = group.add(LINE);
    group.add(LINE);
    assertNoPrimaryFor(10_000);
    assertThat(linesWith(first, "no primary")).singleElement().asString().contains("node3.sim");
    assertThat(first.info("vigil_group_waiting_for")).startsWith("waiting for node3.sim:6379");
    assertThat(first.call("SET", "key", "value")).contains("MASTERDOWN", "node3.sim");

    group.add(LINE);
    scenario.await("a primary", 1_000, () -> group.primary() != null);
    group.awaitWhole();
    for (SimMachine node : group.nodes()) {
      assertThat(node.info("vigil_group_primary")).isEqualTo("node1.sim:6379");
      assertThat(node.info("vigil_group_waiting_for")).isEmpty();
    }
  }

  private void startAll() {
    for (int i = 0; i < 3; i++) {
      group.add(LINE);
    }
  }

  @Test
  void aFounderThatLosesTheOnlyViewSaysWhatToDo() {
    startAll();
    scenario.awaitLog("Elected primary", 1_000);
    SimMachine founder = group.node(0);
    scenario.partition(List.of(founder), group.nodes(), 300);
    scenario.run(200);
    founder.kill().disk().paths().stream()
        .filter(path -> path.contains("appendonly"))
        .forEach(founder.disk()::delete);
    founder.start();
    assertNoPrimaryFor(12_000);
    assertThat(linesWith(founder, "No listed node has them")).hasSize(1);
    founder.require("CONSISTENCY", "ACCEPT-LOSS");
    group.awaitWhole();
  }

  @Test
  void aNodeThatRestartsBeforeItsFirstSyncIsOnDiskKeepsItsVote() {
    startAll();
    SimMachine late = group.node(1);
    scenario.awaitLog("Elected primary", 1_000);
    late.slowDisk(150);
    scenario.await("a view", 2_000, () -> OneLineGroup.consensus(late).view().version() > 0);
    group.node(0).kill().wipe().start();
    scenario.await("a vote", 1_000, () -> !linesWith(late, "epoch 2").isEmpty());
    late.kill().start();
    assertThat(linesWith(late, "may have lost")).isEmpty();
    group.awaitWhole();
  }

  @Test
  void aNodeThatCopiedAFailedFounderJoinsTheNextAttempt() {
    startAll();
    SimMachine founder = group.node(0);
    SimMachine copier = group.node(1);
    scenario.awaitLog("Full resync from", 1_000);
    founder.kill().wipe().start();
    scenario.partition(List.of(group.node(2)), group.nodes(), 1_500);
    scenario.run(1_000);
    assertThat(linesWith(copier, "sync: Finished with success")).isNotEmpty();
    founder.kill().wipe().start();
    copier.kill().start();
    scenario.awaitLog("Elected primary", 3_000);
    scenario.partition(List.of(copier), group.nodes(), 3_000);
    scenario.run(1_000);
    group.others(copier).forEach(node -> node.kill().start());
    group.awaitWhole();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 2})
  void theOnlyNodeWithDataIsTheFirstPrimary(int holder) {
    for (int i = 0; i < 3; i++) {
      var _ = i == holder ? formerServer("value") : group.add(LINE, "replica-priority 1");
    }
    assertNoPrimaryFor(2_000);
    group.node(holder).start();
    assertThat(group.awaitWhole().primary()).isSameAs(group.node(holder));
    group.nodes().forEach(node -> assertThat(node.call("GET", "key")).isEqualTo("value"));
  }

  @Test
  void functionsCountAsData() {
    group.add(LINE);
    group.add(LINE);
    SimMachine server = group.add("appendonly yes", "appendfsync always");
    server.call(
        "FUNCTION",
        "LOAD",
        "#!lua name=lib\nredis.register_function('f', function() return 7 end)");
    server.kill().config(server.config() + LINE + "\n").start();
    assertThat(group.awaitWhole().primary().call("FCALL", "f", "0")).isEqualTo("7");
  }

  @Test
  void ofNodesWithACommonHistoryTheFurthestLeads() {
    String durable = "appendonly yes\nappendfsync always\nrepl-diskless-sync-delay 0";
    SimMachine behind = group.add(durable, "replicaof node2.sim 6379");
    SimMachine source = group.add(durable);
    group.add(LINE);
    source.require("SET", "key", "old");
    scenario.await("the copy", 5_000, () -> behind.call("GET", "key").equals("old"));
    scenario.run(1_000); // Its AOF is rewritten after the full sync.
    behind.kill();
    source.require("SET", "key", "new");
    for (SimMachine node : List.of(behind, source)) {
      node.kill().config(String.join("\n", "protected-mode no", durable, LINE, "")).start();
    }
    assertThat(group.awaitWhole().primary()).isSameAs(source);
    assertThat(behind.call("GET", "key")).isEqualTo("new");
  }

  @Test
  void aNodeKilledRightAfterItsFirstFullSyncRejoins() {
    OneLineGroup formed = OneLineGroup.start(scenario, 3);
    formed.primary().require("SET", "key", "value");
    SimMachine node = formed.node(2).kill().wipe().start();
    scenario.awaitLog("MASTER <-> REPLICA sync: Finished with success", 10_000);
    node.kill().start();
    formed.awaitWhole();
    assertThat(node.call("GET", "key")).isEqualTo("value");
  }

  @Test
  void unrelatedDataAreRefusedUntilOneNodeIsEmptied() {
    formerServer("one").start();
    group.add(LINE);
    formerServer("other").start();
    assertNoPrimaryFor(10_000);
    for (SimMachine node : group.nodes()) {
      assertThat(linesWith(node, "unrelated data"))
          .singleElement()
          .asString()
          .contains("node1.sim", "node3.sim", "empty data directory");
    }
    group.node(0).kill().wipe().start();
    assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("other");
  }

  @Test
  void aNodeWithUnrelatedDataKeepsThemFromAFormedGroup() {
    OneLineGroup formed = OneLineGroup.start(scenario, 3);
    SimMachine node = formed.others(formed.primary()).getFirst().kill().wipe();
    String config = node.config();
    node.config("protected-mode no\nappendonly yes\nappendfsync always\n").start();
    node.require("SET", "key", "mine");
    node.kill().config(config).start();
    scenario.run(10_000);
    assertThat(linesWith(node, "unrelated to those of the group")).hasSize(1);
    assertThat(node.node().keyspace().size()).isEqualTo(1);
    formed.primary().require("SET", "key", "the group's");
  }

  @Test
  void differingListsAreRefusedButTheirOrderIsFree() {
    group.add(LINE);
    group.add("vigil-group node3.sim:6379 node2.sim:6379 node1.sim:6379");
    SimMachine odd = group.add("vigil-group node3.sim:6379 node1.sim:6379");
    assertNoPrimaryFor(5_000);
    assertThat(linesWith(group.node(0), "vigil-group differs on node3.sim:6379 from")).hasSize(1);
    assertThat(linesWith(odd, "vigil-group differs on node1.sim:6379 from")).hasSize(1);
    odd.kill().config("protected-mode no\n" + LINE + "\n").start();
    group.awaitWhole();
  }

  @Test
  void aNodeThatIsListedTwiceOrNotAtAllSaysSo() {
    SimMachine twice = group.add("vigil-group node1.sim:6379 10.0.0.1:6379 node2.sim:6379");
    group.add("vigil-group node1.sim:6379 10.0.0.1:6379 node2.sim:6379");
    SimMachine missing = group.add("vigil-group node1.sim:6379 node2.sim:6379");
    assertNoPrimaryFor(5_000);
    assertThat(linesWith(twice, "names this node twice")).hasSize(1);
    assertThat(linesWith(missing, "no address in vigil-group leads to this node")).hasSize(1);
  }

  @Test
  void wipedNodesFormNoSecondGroup() {
    OneLineGroup formed = OneLineGroup.start(scenario, 3);
    SimMachine survivor = formed.node(2);
    formed.primary().require("SET", "key", "value");
    formed.awaitWhole();
    scenario.partition(List.of(survivor), formed.others(survivor), 5_000);
    formed.others(survivor).forEach(SimMachine::kill);
    formed.others(survivor).forEach(node -> node.wipe().start());
    assertThat(scenario.runUntil(20_000, () -> formed.primary() != null)).isFalse();
    assertThat(linesWith(survivor, "CONSISTENCY ACCEPT-LOSS")).isNotEmpty();

    survivor.require("CONSISTENCY", "ACCEPT-LOSS");
    formed.awaitWhole();
    formed.nodes().forEach(node -> assertThat(node.call("GET", "key")).isEqualTo("value"));
  }

  @Test
  void theListedNodesFormNoSecondGroupWhileALaterMemberSeeksThem() {
    OneLineGroup formed = OneLineGroup.start(scenario, 3);
    List<SimMachine> founders = List.copyOf(formed.nodes());
    formed.add(OneLineGroup.line(4));
    formed.awaitWhole();
    scenario.run(100); // The primary logs in to the new voter and learns its priority.
    formed.node(0).require("FAILOVER", "TO", formed.node(3).address(), "6379");
    formed.awaitSuccessor(formed.node(0), 1_000);
    founders.forEach(SimMachine::kill);
    scenario.run(2_000);
    founders.forEach(node -> node.wipe().start());
    assertThat(scenario.runUntil(10_000, () -> formed.primary() != null)).isFalse();
    assertThat(founders.getFirst().info("vigil_group_waiting_for")).contains("node4.sim");
  }

  @Test
  void aRestartedPrimaryServesNothingWithoutAnElection() {
    OneLineGroup formed = OneLineGroup.start(scenario, 3, "vigil-group-client-timeout 5000");
    SimMachine old = formed.primary();
    old.require("SET", "key", "old");
    formed.awaitSuccessor(old.kill(), 400).require("SET", "key", "new");
    scenario.partition(List.of(old), formed.others(old), 10_000);
    old.start();
    scenario.run(2_000);
    assertThat(old.call("GET", "key")).contains("MASTERDOWN");
    formed.awaitWhole().nodes().forEach(SimMachine::powerOff);
    formed.nodes().forEach(SimMachine::start);
    assertThat(formed.awaitWhole().primary().call("GET", "key")).isEqualTo("new");
  }
}
