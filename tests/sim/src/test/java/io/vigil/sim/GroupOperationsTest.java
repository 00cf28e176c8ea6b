package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.View;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The procedures of docs/operate/group.md and docs/operate/nodes.md. Node n is {@code noden:6379},
 * at 10.0.0.n.
 */
final class GroupOperationsTest {
  private static final long PLANNED_PAUSE_MS = 50;
  private static final String FAILBACK = "vigil-group-failback yes";

  private final Scenario scenario = new Scenario(1);

  private SimMachine node(int number) {
    return scenario.machineAt("10.0.0." + number);
  }

  private static String name(int number) {
    return "node" + number + ":6379";
  }

  private static int number(SimMachine machine) {
    return Integer.parseInt(machine.id().substring("10.0.0.".length()));
  }

  private static Consensus consensus(SimMachine machine) {
    return machine.node().replication().consensus();
  }

  private void add(int number, String config, int... listed) {
    IntStream.of(listed).forEach(each -> scenario.network.name("node" + each, "10.0.0." + each));
    String list =
        IntStream.of(listed).mapToObj(GroupOperationsTest::name).collect(Collectors.joining(" "));
    scenario.server("10.0.0." + number, "vigil-group " + list, config);
  }

  /** Node 1 leads, and has the best priority; node 2 the next. */
  private void start(int size, String config) {
    int[] all = IntStream.rangeClosed(1, size).toArray();
    for (int each : all) {
      add(each, config + "\nreplica-priority " + 10 * each, all);
    }
    awaitVoters(all);
    assertThat(primary()).isSameAs(node(1));
    node(1).require("SET", "key", "value");
  }

  private SimMachine primary() {
    return scenario.machines().stream()
        .filter(each -> each.isAlive() && !each.isPaused() && consensus(each).isServing())
        .findFirst()
        .orElse(null);
  }

  private List<String> voters() {
    return consensus(primary()).view().voters().stream().map(View.Voter::name).sorted().toList();
  }

  private void awaitVoters(int... numbers) {
    List<String> wanted = IntStream.of(numbers).mapToObj(GroupOperationsTest::name).toList();
    scenario.await(
        "the voters " + wanted,
        20_000,
        () ->
            primary() != null
                && consensus(primary()).servesWithAllOf(numbers.length)
                && voters().equals(wanted));
  }

  private void awaitPrimary(int number, long timeoutMs) {
    scenario.await("node " + number + " to lead", timeoutMs, () -> primary() == node(number));
    assertThat(node(number).call("GET", "key")).isEqualTo("value");
  }

  private void assertStable(long durationMs) {
    SimMachine before = primary();
    View view = consensus(before).view();
    scenario.run(durationMs);
    assertThat(primary()).isSameAs(before);
    assertThat(consensus(before).view()).isEqualTo(view);
  }

  // ---- changing the primary

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void aHandOverRightAfterTheStartKeepsClients(int size) {
    start(size, "");
    for (int to : new int[] {3, 2, 1, 2}) {
      SimMachine from = primary();
      SimClient client = from.connect();
      client.call("GET", "key");
      long startMs = scenario.nowMs();
      from.require("FAILOVER", "TO", "node" + to, "6379");

      client.call("INCR", "count");
      assertThat(from.node().group().primary()).hasToString(name(to));
      assertThat(scenario.nowMs() - startMs).isLessThan(PLANNED_PAUSE_MS);
      awaitVoters(IntStream.rangeClosed(1, size).toArray());
    }
    assertThat(primary().call("GET", "count")).isEqualTo("4");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void anyNodeStartsAHandOverToTheBestPriority(int asked) {
    start(3, "");
    scenario.delay(List.of(node(1)), List.of(node(2)), 5, 60_000);
    node(asked).require("SENTINEL", "FAILOVER", "mymaster");

    awaitPrimary(2, 250);
  }

  @Test
  void aFrozenFavouriteDelaysAHandOverOnlyBriefly() {
    start(3, "");
    node(2).pause(10_000);
    node(1).require("FAILOVER");

    awaitPrimary(3, 400);
  }

  @Test
  void aHandOverToAFrozenNodeEndsByItself() {
    start(3, "");
    node(2).pause(60_000);
    node(1).require("FAILOVER", "TO", "node2", "6379");
    scenario.run(2_500);
    assertThat(node(1).info("master_failover_state")).isEqualTo("no-failover");

    node(1).require("SET", "other", "value");
  }

  @Test
  void theGroupRecoversIfTheSuccessorDiesInTheHandOver() {
    start(3, "");
    node(1).connect().send("FAILOVER", "TO", "node2", "6379");
    scenario.onLog(
        (machine, line) -> {
          if (line.startsWith("Failover target")) {
            scenario.after(0, node(2)::powerOff);
          }
        });
    scenario.run(100);

    awaitPrimary(1, 1_500);
    node(1).require("SET", "other", "value");
  }

  @Test
  void priorityZeroNeverTakesOver() {
    start(3, "");
    node(2).require("CONFIG", "SET", "replica-priority", "0");
    node(3).require("CONFIG", "SET", "replica-priority", "0");
    scenario.run(500);

    assertThat(node(1).call("FAILOVER")).contains("replica-priority above 0");
    assertThat(node(1).call("FAILOVER", "TO", "node2", "6379")).contains("replica-priority 0");
    assertThat(node(2).call("SENTINEL", "FAILOVER", "mymaster")).contains("NOGOODSLAVE");
  }

  @Test
  void aPrimaryWithPriorityZeroHandsOver() {
    start(3, "");
    node(1).require("CONFIG", "SET", "replica-priority", "0");

    awaitPrimary(2, 500);
  }

  @Test
  void aPrimaryWithAFullDiskHandsOverToOneThatWorks() {
    start(3, FAILBACK);
    node(1).disk().full(true);
    node(1).connect().send("SET", "other", "value");

    awaitPrimary(2, 4_000);
    node(2).require("SET", "other", "value");
    assertStable(15_000);
  }

  @Test
  void aRollingRestartPausesOnlyForTheHandOver() {
    start(3, "");
    for (int each : new int[] {3, 2, 1}) {
      node(each).connect().send("SHUTDOWN");
      scenario.run(PLANNED_PAUSE_MS);
      assertThat(primary()).isSameAs(node(each == 1 ? 2 : 1));
      primary().call("INCR", "count");
      scenario.await("the exit", 500, () -> !node(each).isAlive());
      node(each).start();
      awaitVoters(1, 2, 3);
    }
    assertStable(15_000);
    assertThat(node(2).call("GET", "count")).isEqualTo("3");
  }

  // ---- failback

  private long failBack() {
    node(1).kill();
    awaitPrimary(2, 2_000);
    node(1).start();
    long startMs = scenario.nowMs();
    awaitPrimary(1, 60_000);
    return scenario.nowMs() - startMs;
  }

  @Test
  @Tag("extended")
  void aPreferredNodeThatKeepsFailingWaitsLongerEachTime() {
    start(3, FAILBACK);

    assertThat(failBack()).isBetween(10_000L, 12_000L);
    assertThat(failBack()).isBetween(20_000L, 22_000L);
  }

  @Test
  void aPreferredNodeOnAFlappingLinkStaysAReplica() {
    start(3, FAILBACK);
    node(1).require("FAILOVER");
    awaitPrimary(2, 100);
    for (int i = 0; i < 3; i++) {
      scenario.partition(List.of(node(1)), List.of(node(2), node(3)), 1_500);
      assertStable(8_000);
    }
    awaitPrimary(1, 10_000);
  }

  // ---- members

  @Test
  void aGrownGroupSurvivesRestartsWithTheOldList() {
    start(3, "");
    add(4, "", 1, 2, 3, 4, 5);
    awaitVoters(1, 2, 3, 4);
    add(5, "", 1, 2, 3, 4, 5);
    awaitVoters(1, 2, 3, 4, 5);

    scenario.machines().forEach(SimMachine::powerOff);
    List.of(3, 4, 5).forEach(each -> node(each).start());
    // Who wins depends on what the power loss has left of each AOF.
    scenario.await("a primary", 5_000, () -> primary() != null);
    scenario.run(1_000);
    int next = primary() == node(5) ? 4 : 5;
    primary().require("FAILOVER", "TO", "node" + next, "6379");
    awaitPrimary(next, 500);
    node(1).start();
    node(2).wipe().start();
    awaitVoters(1, 2, 3, 4, 5);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aNewMachineTakesTheVoteOfOneThatIsDown(boolean downBefore) {
    start(3, "");
    if (downBefore) {
      node(3).powerOff();
    }
    add(4, "", 1, 2, 4);
    if (!downBefore) {
      awaitVoters(1, 2, 3, 4);
      node(3).powerOff();
    }
    awaitVoters(1, 2, 4);
    // The priority counts only among nodes with equal logs.
    scenario.await(
        "node 2 to catch up",
        1_000,
        () -> node(2).info("master_repl_offset").equals(node(1).info("master_repl_offset")));

    node(1).kill();
    awaitPrimary(2, 2_000);
  }

  @Test
  void removedNodesStayOutWhetherTheyRunOrReturn() {
    start(5, "");
    node(5).kill();
    node(4).require("CONFIG", "SET", "replica-priority", "1");
    node(1).require("CONSISTENCY", "REMOVE", name(4), name(5));
    awaitVoters(1, 2, 3);
    node(5).start();
    assertStable(3_000);
    for (int each : new int[] {4, 5}) {
      assertThat(node(each).log()).anyMatch(line -> line.contains("removed from its group"));
    }

    scenario.machines().forEach(each -> each.powerOff().start());
    awaitVoters(1, 2, 3);
    SimMachine lost = primary().kill();
    scenario.await("a successor", 2_000, () -> primary() != null);
    assertThat(number(primary())).isLessThan(4);
    lost.start();
    awaitVoters(1, 2, 3);
    assertStable(3_000);

    node(4).kill().wipe().start();
    awaitVoters(1, 2, 3, 4);
  }

  @Test
  void aRemovedPrimaryHandsOverFirst() {
    start(5, "");
    node(1).require("CONSISTENCY", "REMOVE", name(1), name(2));

    awaitVoters(3, 4, 5);
    awaitPrimary(3, 0);
    assertStable(3_000);
  }

  @Test
  void aRemovalThatWouldStopTheGroupChangesNothing() {
    start(3, "");
    node(3).kill();
    scenario.run(100);
    View before = consensus(node(1)).view();

    assertThat(node(1).call("CONSISTENCY", "REMOVE", name(2))).contains("No majority");
    assertThat(node(1).call("CONSISTENCY", "REMOVE", name(1), name(2), name(3)))
        .contains("No majority");
    assertThat(node(1).call("CONSISTENCY", "REMOVE", name(3), name(9))).contains("No such voter");
    assertThat(consensus(node(1)).view()).isEqualTo(before);
  }

  @Test
  void theLastSurvivorAcceptsTheLossAndGetsNewPeers() {
    start(3, "");
    node(1).powerOff();
    node(2).powerOff().wipe().start();
    scenario.run(5_000);
    assertThat(primary()).isNull();

    node(3).require("CONSISTENCY", "ACCEPT-LOSS");
    add(4, "", 2, 3, 4);
    awaitVoters(2, 3, 4);
    awaitPrimary(3, 0);
  }
}
