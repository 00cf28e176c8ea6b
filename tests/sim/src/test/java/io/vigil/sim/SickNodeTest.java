package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.sim.SimNetwork.DialFailure;
import io.vigil.sim.SimNetwork.Way;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes that answer heartbeats, and cannot do their work. */
@Tag("extended")
class SickNodeTest {
  private static final String LARGE = "v".repeat(4_000);

  private final Scenario scenario = new Scenario(1);
  private OneLineGroup group;
  private SimMachine primary;
  private SimMachine a;
  private SimMachine b;
  private long epoch;

  private void start(int size, String... config) {
    group =
        OneLineGroup.start(
            scenario, size, "vigil-group-strict-ckquorum yes", String.join("\n", config));
    primary = group.primary();
    a = group.others(primary).getFirst();
    b = group.others(primary).getLast();
    epoch = primary.node().mode().groupEpoch();
    awaitVerdict("OK " + size, 1_000);
  }

  private List<Way> around(SimMachine node) {
    return Scenario.ways(List.of(node), group.others(node));
  }

  private void write(SimMachine node, int bytes, long everyMs) {
    repeat(new RawClient(scenario, node), "SET k " + "v".repeat(bytes), everyMs);
  }

  private void repeat(RawClient client, String command, long everyMs) {
    if (!client.isClosed()) {
      client.send(command);
      scenario.after(everyMs, () -> repeat(client, command, everyMs));
    }
  }

  private void awaitVerdict(String part, long timeoutMs) {
    long endMs = scenario.nowMs() + timeoutMs;
    for (SimMachine node : group.nodes()) {
      while (!verdict(node).contains(part) && scenario.nowMs() < endMs) {
        scenario.run(100);
      }
      assertThat(verdict(node)).contains(part);
    }
  }

  private static String verdict(SimMachine node) {
    return node.call("SENTINEL", "CKQUORUM", "mymaster");
  }

  private void assertElections(int count) {
    assertThat(a.node().mode().groupEpoch()).isEqualTo(epoch + count);
  }

  private List<SimMachine> unready() {
    return group.nodes().stream().filter(each -> each.info("vigil_ready").equals("0")).toList();
  }

  @ParameterizedTest
  @CsvSource({"3, always, 1000", "3, memory, 500", "3, everysec, 10000", "5, always, 1000"})
  @Tag("slow")
  void aPrimaryBehindABlackHoleGivesWayOnce(int size, String level, long timeoutMs) {
    start(size, "vigil-group-durability " + level, "vigil-group-timeout " + timeoutMs);
    scenario.network.dropLargePackets(around(primary));
    new RawClient(scenario, primary).send("SET k " + LARGE);
    group.awaitSuccessor(primary, 3 * timeoutMs);
    assertThat(new RawClient(scenario, b).send("SET k " + LARGE, "INCR n").read(500))
        .isEqualTo("+OK :1");
    scenario.run(10_000);
    assertElections(1);
    scenario.network.heal();
    awaitVerdict("OK " + size, 15_000);
  }

  /** No large write reaches the log, so every commit succeeds. */
  @ParameterizedTest
  @ValueSource(strings = {"SET k ", "ECHO "})
  void aPrimaryThatForwardedCommandsCannotReachGivesWay(String command) {
    start(3);
    List<RawClient> clients = List.of(new RawClient(scenario, a), new RawClient(scenario, b));
    clients.forEach(each -> each.call("GET k"));
    scenario.network.dropLargePackets(around(primary));
    clients.forEach(each -> each.send("INCR n", command + LARGE));
    group.awaitSuccessor(primary, 3_000);
    clients.forEach(each -> assertThat(each.read(200)).matches(":[12] [+$].*"));
    assertThat(a.call("GET", "n")).isEqualTo("2");
  }

  @ParameterizedTest
  @ValueSource(longs = {100, 2_000, 15_000})
  void anOperatorNeedNotWaitForTheTimeout(long afterMs) {
    start(3, "vigil-group-timeout 30000");
    scenario.network.dropLargePackets(around(primary));
    new RawClient(scenario, primary).send("SET k " + LARGE).read(afterMs);
    assertThat(a.call("SENTINEL", "FAILOVER", "mymaster")).isEqualTo("OK");
    group.awaitSuccessor(primary, 2_500);
  }

  @Test
  void aPrimaryThatItsReplicasCannotRedialGivesWay() {
    start(3);
    scenario.network.failNewConnections(around(primary), DialFailure.RESET);
    primary.call("CLIENT", "KILL", "TYPE", "replica");
    group.awaitSuccessor(primary, 3_000);
    scenario.run(15_000);
    assertElections(1);
  }

  @Test
  @Tag("slow")
  void anElectionDoesNotWaitForASickPrimaryThatStallsInItsHandOver() {
    start(3, "vigil-group-timeout 20000", "vigil-group-durability memory");
    sicken(primary, "no dial");
    awaitVerdict("NOQUORUM", 15_000);
    scenario.run(6_000);
    primary.require("FAILOVER");
    scenario.await(
        "the end of the epoch",
        2_000,
        () ->
            group.others(primary).stream()
                .allMatch(
                    node ->
                        node.log().stream()
                            .anyMatch(line -> line.contains("its epoch has ended"))));
    scenario.partition(List.of(primary), group.others(primary), 60_000);
    group.awaitSuccessor(primary, 5_000);
    assertElections(1);
  }

  private void sicken(SimMachine node, String fault) {
    switch (fault) {
      case "slow disk" -> node.slowFsync(2_000);
      case "full disk" -> node.disk().full(true);
      case "slow CPU" -> node.slowCpu(200);
      case "narrow" -> scenario.network.narrow(around(node), 50_000);
      case "black hole" -> scenario.network.dropLargePackets(around(node));
      case "no dial" -> scenario.network.failNewConnections(around(node), DialFailure.TIMEOUT);
      default -> throw new IllegalArgumentException(fault);
    }
  }

  @ParameterizedTest
  @CsvSource({"slow disk, 8000", "full disk, 3000", "slow CPU, 10000", "narrow, 5000"})
  void aPrimaryThatAloneIsSickGivesWayAndIsNotFailedBackTo(String fault, long boundMs) {
    start(3, "vigil-group-failback yes");
    primary.require("CONFIG", "SET", "replica-priority", "1");
    write(primary, 20_000, 200);
    sicken(primary, fault);
    group.awaitSuccessor(primary, boundMs);
    scenario.run(25_000);
    assertElections(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"slow disk", "full disk", "slow CPU", "narrow", "black hole", "no dial"})
  void troubleThatAllNodesShareDeposesNobody(String fault) {
    start(3);
    write(primary, 20_000, 200);
    group.nodes().forEach(node -> sicken(node, fault));
    scenario.run(15_000);
    assertElections(0);
  }

  @Test
  void slownessThatFollowsTheRoleMovesItOnce() {
    start(3);
    primary.slowCpu(200);
    group.awaitSuccessor(primary, 10_000).slowCpu(200);
    primary.slowCpu(0);
    scenario.run(30_000);
    assertElections(1);
  }

  @Test
  void aPrimaryThatIsAlwaysInSlowCommandsStays() {
    start(3);
    write(a, 10, 200);
    for (int i = 0; i < 40; i++) {
      primary.compute(400);
      scenario.run(410);
    }
    assertElections(0);
    assertThat(Double.parseDouble(primary.info("vigil_group_stall_seconds"))).isBetween(0.2, 0.5);
  }

  @ParameterizedTest
  @CsvSource({
    "slow disk, has a slow disk",
    "full disk, cannot write to its disk",
    "slow CPU, gets too little CPU",
    "black hole, cannot exchange large packets",
    "no dial, cannot open a new connection"
  })
  void anIdleGroupFindsItsSickReplica(String fault, String cause) {
    start(3, "vigil-group-durability memory");
    sicken(b, fault);
    awaitVerdict(b.info("vigil_group_self") + " " + cause, 15_000);
    assertThat(verdict(a)).startsWith("NOQUORUM 2 usable");
    assertElections(0);
  }

  @Test
  void onlyALastingLagMakesAReplicaUnready() {
    start(3, "repl-backlog-size 8mb");
    scenario.network.narrow(List.of(new Way(primary.id(), b.id())), 50_000);
    write(primary, 20_000, 200);
    awaitVerdict("s behind the primary", 6_000);
    assertThat(primary.info("vigil_voters_online")).isEqualTo("2");
    scenario.run(25_000);
    assertThat(unready()).isEmpty();
    scenario.run(6_000);
    assertThat(unready()).containsExactly(b);
    scenario.network.heal();
    awaitVerdict("OK 3", 5_000);
    scenario.run(200);
    assertThat(unready()).isEmpty();
  }

  @Test
  void whenAllNodesAreSickOneHoldsARolloutAndTheOthersServe() {
    start(3);
    group.nodes().forEach(node -> sicken(node, "no dial"));
    scenario.run(42_000);
    assertThat(unready()).hasSize(1).doesNotContain(primary);
  }

  @Test
  void aRestartedVoterCountsOnceItHasTheData() {
    start(3, "repl-backlog-size 8mb");
    b.kill();
    for (int i = 0; i < 100; i++) {
      primary.require("SET", "k" + i, LARGE);
    }
    long offset = Long.parseLong(primary.info("master_repl_offset"));
    scenario.network.narrow(List.of(new Way(primary.id(), b.id())), 100_000);
    b.start();
    scenario.run(1_500);
    assertThat(Long.parseLong(b.info("master_repl_offset"))).isBetween(offset / 10, offset - 1);
    assertThat(primary.info("vigil_voters_online")).isEqualTo("2");
    assertThat(verdict(a)).contains(b.info("vigil_group_self") + " has not caught up");
    awaitVerdict("OK 3", 10_000);
    assertThat(primary.info("vigil_voters_online")).isEqualTo("3");
  }
}
