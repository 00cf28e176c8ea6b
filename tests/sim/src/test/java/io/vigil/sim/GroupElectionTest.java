package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When a self-managed group replaces its primary, how fast, and when it must not. */
@Tag("extended")
class GroupElectionTest {
  private final Scenario scenario = new Scenario(1);

  private static long epoch(SimMachine node) {
    return OneLineGroup.consensus(node).view().epoch();
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 5})
  void aKilledPrimaryIsReplacedInOneEpochWithin400Ms(int size) {
    OneLineGroup group = OneLineGroup.start(scenario, size);
    for (int round = 0; round < 4; round++) {
      SimMachine old = group.primary();
      long before = epoch(old);
      old.require("SET", "key", "v" + round);
      SimMachine next = group.awaitSuccessor(old.kill(), 400);
      assertThat(epoch(next)).isEqualTo(before + 1);
      assertThat(next.call("GET", "key")).isEqualTo("v" + round);
      old.start();
      assertThat(group.awaitWhole().primary()).isSameAs(next);
      assertThat(old.config()).doesNotContain("replicaof");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aSilentPrimaryIsReplacedWithinTheTimeoutPlus400Ms(boolean frozen) {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    for (int round = 0; round < 4; round++) {
      SimMachine old = group.primary();
      old.require("SET", "key", "v" + round);
      if (frozen) {
        old.pause(3_000);
      } else {
        scenario.partition(List.of(old), group.others(old), 3_000);
      }
      SimMachine next = group.awaitSuccessor(old, 1_400);
      scenario.run(500);
      assertThat(frozen || OneLineGroup.consensus(old).leadership() == null).isTrue();
      scenario.run(2_000);
      assertThat(group.awaitWhole().primary()).isSameAs(next);
      assertThat(old.call("GET", "key")).isEqualTo("v" + round);
    }
  }

  @Test
  void aSplitVoteIsSettledInTheNextEpoch() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    long splits = 0;
    for (int round = 0; round < 20; round++) {
      SimMachine old = group.primary();
      long before = epoch(old);
      old.kill();
      group.others(old).forEach(node -> OneLineGroup.consensus(node).nominate());
      scenario.await(
          "a winner",
          170,
          () ->
              group.others(old).stream()
                  .anyMatch(node -> OneLineGroup.consensus(node).leadership() != null));
      long attempts = epoch(group.awaitSuccessor(old, 400)) - before;
      assertThat(attempts).isBetween(1L, 2L);
      splits += attempts - 1;
      old.start();
      group.awaitWhole();
    }
    assertThat(splits).isPositive();
  }

  @Test
  void aKilledPrimaryWhoseNameVanishesIsReplacedAsFast() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    group.primary().require("SET", "key", "value");
    scenario.network.removeName(OneLineGroup.host(0));
    assertThat(group.awaitSuccessor(group.node(0).kill(), 400).call("GET", "key"))
        .isEqualTo("value");
  }

  @Test
  void aTenSecondScriptDeposesNobody() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    SimMachine primary = group.primary();
    primary.slowCpu(300); // Simulated time passes only between a script's turns.
    try (SimClient client = primary.connect()) {
      client.send("EVAL", "while true do end", "0");
      scenario.run(10_000);
      assertThat(primary.call("GET", "key")).contains("BUSY");
      primary.require("SCRIPT", "KILL");
      primary.slowCpu(0);
    }
    assertThat(epoch(group.awaitWhole().primary())).isEqualTo(1);
  }

  @Test
  void anEndlessScriptThatHasWrittenEndsWithShutdownNosave() {
    OneLineGroup group = OneLineGroup.start(scenario, 3, "busy-reply-threshold 500");
    SimMachine primary = group.primary();
    primary.require("SET", "key", "before");
    primary.slowCpu(300);
    primary.connect().send("EVAL", "redis.call('SET', 'key', 'half') while true do end", "0");
    scenario.run(2_000);
    assertThat(primary.call("SCRIPT", "KILL")).startsWith("UNKILLABLE");
    assertThat(group.others(primary).getFirst().call("SENTINEL", "FAILOVER", "mymaster"))
        .contains("BUSY");

    primary.connect().send("SHUTDOWN", "NOSAVE");

    assertThat(group.awaitSuccessor(primary, 1_000).call("GET", "key")).isEqualTo("before");
    primary.slowCpu(0);
    primary.start();
    group.awaitWhole();
    assertThat(primary.call("GET", "key")).isEqualTo("before");
  }

  @Test
  void aPauseOfAllNodesStartsNoElection() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    group.nodes().forEach(node -> node.pause(5_000));
    scenario.run(7_000);
    assertThat(epoch(group.awaitWhole().primary())).isEqualTo(1);
  }

  @Test
  void aCutOffOrFlappingNodeDeposesNobody() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    SimMachine primary = group.primary();
    long before = epoch(primary);
    SimMachine flapping = group.others(primary).getFirst();
    for (long downMs : new long[] {900, 1_050, 1_200, 5_000}) {
      scenario.partition(List.of(flapping), List.of(primary), downMs);
      scenario.run(downMs + 300);
      scenario.partition(List.of(flapping), group.others(flapping), downMs);
      scenario.run(downMs + 300);
      flapping.pause(downMs);
      scenario.run(downMs + 300);
      flapping.kill().start();
      primary.require("SET", "key", "value");
    }
    assertThat(group.awaitWhole().primary()).isSameAs(primary);
    assertThat(epoch(primary)).isEqualTo(before);
  }

  @Test
  void aBusyPrimaryKeepsItsRole() {
    OneLineGroup group = OneLineGroup.start(scenario, 3, "enable-debug-command yes");
    SimMachine primary = group.primary();
    long before = epoch(primary);

    group.nodes().forEach(node -> node.require("CLIENT", "PAUSE", "3000", "ALL"));
    scenario.run(3_100);

    primary.require("DEBUG", "RELOAD");
    try (SimClient admin = primary.connect()) {
      assertThat(admin.call("CONFIG", "SET", "maxclients", "1")).isEqualTo("OK");
      admin.call("CLIENT", "KILL", "TYPE", "NORMAL");
      scenario.run(3_000);
      assertThat(admin.call("CONFIG", "SET", "maxclients", "100")).isEqualTo("OK");
    }

    assertThat(group.awaitWhole().primary()).isSameAs(primary);
    assertThat(epoch(primary)).isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(ints = {150, 700, 2_000})
  void electionsEndAndTheWinnerStaysWhenEveryDiskIsSlow(int fsyncMs) {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    group.nodes().forEach(node -> node.slowFsync(fsyncMs));
    SimMachine next = group.awaitSuccessor(group.primary().kill(), 1_000 + 15 * fsyncMs);
    long won = epoch(next);
    scenario.run(20_000);
    assertThat(group.primary()).isSameAs(next);
    assertThat(epoch(next)).isEqualTo(won);
  }

  @Test
  void theBestPriorityWinsAndZeroNeverDoes() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    group.node(1).require("CONFIG", "SET", "replica-priority", "0");
    group.node(2).require("CONFIG", "SET", "replica-priority", "200");
    scenario.partition(List.of(group.node(2)), List.of(group.node(0)), 5_000);
    group.node(0).require("SET", "key", "value");
    assertThat(group.awaitSuccessor(group.node(0).kill(), 1_400)).isSameAs(group.node(2));
    assertThat(group.node(2).call("GET", "key")).isEqualTo("value");
  }

  @Test
  void aUserWithoutPsyncCannotRequestVotes() {
    OneLineGroup group = OneLineGroup.start(scenario, 3, "user app on >pw ~* &* +@all -psync");
    SimMachine primary = group.primary();
    long before = epoch(primary);
    String status = OneLineGroup.consensus(group.others(primary).getFirst()).handshakes().offer();
    for (SimMachine node : group.nodes()) {
      try (SimClient app = node.connect()) {
        assertThat(app.call("AUTH", "app", "pw")).isEqualTo("OK");
        assertThat(app.call("REPLCONF", "VOTER", status)).contains("NOPERM");
      }
      // Even a voter's request changes nothing while the primary is heard.
      String id = OneLineGroup.consensus(node).handshakes().offer().substring(0, 40);
      node.call("REPLCONF", "VOTER", status + ",run;1;0;0;0;;-;", "ELECT", id, "EPOCH", "99");
      assertThat(node.call("REPLCONF", "NOMINATE", "token")).contains("vigil-group");
    }
    scenario.run(3_000);
    assertThat(epoch(group.primary())).isEqualTo(before);
  }

  @Test
  void aFailoverCommandMakesItsTargetThePrimary() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    SimMachine old = group.primary();
    SimMachine target = group.others(old).getLast();
    old.require("FAILOVER", "TO", target.address(), "6379");
    assertThat(group.awaitSuccessor(old, 400)).isSameAs(target);
    assertThat(epoch(group.awaitWhole().primary())).isEqualTo(2);
  }

  @Test
  void aNodeWithASlowDiskGetsItsVoteUnderWrites() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    SimMachine primary = group.primary();
    SimMachine slow = group.add(OneLineGroup.line(4));
    slow.slowFsync(300);
    SimClient writer = primary.connect();
    for (int i = 0; i < 400; i++) {
      writer.send("INCR", "count");
      scenario.run(20);
    }
    assertThat(primary.info("vigil_voters_online")).isEqualTo("4");
  }

  @Test
  void theFormerIdOfAWipedNodeStaysOutWhileItsLinkIsOpen() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    SimMachine primary = group.primary();
    scenario.run(3_000);
    SimMachine wiped = group.others(primary).getFirst();
    // A host without power resets no connection, so the link lasts until a retransmission.
    scenario.network.backOffRetransmissions();
    scenario.partition(List.of(wiped), group.others(wiped), 20);
    wiped.powerOff().wipe();
    primary.require("SET", "key", "value");
    scenario.run(20);
    wiped.start();
    scenario.run(3_000);

    assertThat(primary.log()).noneMatch(line -> line.matches(".*Voters: (.*,){3}.*"));
    assertThat(primary.info("vigil_voters_online")).isEqualTo("3");
  }

  @Test
  void aWipedOrMovedNodeRejoins() {
    OneLineGroup group = OneLineGroup.start(scenario, 3);
    group.primary().require("SET", "key", "value");
    for (SimMachine node : group.nodes()) {
      node.kill().wipe().start();
      group.awaitWhole();
      node.kill().moveTo(scenario.newAddress()).start();
      assertThat(group.awaitWhole().primary().call("GET", "key")).isEqualTo("value");
    }
  }
}
