package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Ill-timed commands, crashes and uneven configurations cost a self-managed group no data. */
final class GroupMishapTest {
  private static final String LINE = OneLineGroup.line(3) + "\n";
  private static final String OLD = "10.0.2.1";
  private static final String FOLLOWS_OLD = "replicaof " + OLD + " 6379";
  private static final String NO_DELAY = "repl-diskless-sync-delay 0";

  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = new OneLineGroup(scenario);

  @Test
  void anEmptyNodeThatHearsThePrimaryRefusesAcceptLoss() {
    OneLineGroup formed = OneLineGroup.start(scenario, 3);
    formed.primary().require("SET", "key", "value");
    formed.primary().slowDisk(500);
    SimMachine empty = formed.node(2).kill().wipe().start();
    scenario.await("a heartbeat", 2_000, () -> empty.node().group().primary() != null);

    assertThat(empty.call("CONSISTENCY", "ACCEPT-LOSS")).contains("hears an elected primary");

    formed.node(0).slowDisk(0);
    assertThat(formed.awaitWhole().primary().call("GET", "key")).isEqualTo("value");
  }

  @Test
  void aNodeWhoseDiskWasFullAfterItsSyncVotesSoonAfterwards() {
    // Without a received file to keep as its base, the AOF has to be rewritten.
    OneLineGroup formed = OneLineGroup.start(scenario, 3, "repl-diskless-load swapdb");
    SimMachine empty = formed.node(2).kill().wipe().start();
    scenario.awaitLog("MASTER <-> REPLICA sync: Finished", 2_000);
    empty.disk().full(true);
    scenario.run(2_000);
    assertThat(OneLineGroup.consensus(empty).isVoter()).isFalse();

    empty.disk().full(false);
    scenario.await("its vote", 5_000, OneLineGroup.consensus(empty)::isVoter);
  }

  @Test
  void anEmptyNodeLeavesAcceptLossToTheSurvivor() {
    OneLineGroup formed = OneLineGroup.start(scenario, 3);
    formed.primary().require("SET", "key", "value");
    formed.awaitWhole();
    formed.node(0).kill();
    SimMachine empty = formed.node(1).kill().wipe().start();

    for (int waitMs : new int[] {0, 3_000}) {
      scenario.run(waitMs);
      assertThat(empty.call("CONSISTENCY", "ACCEPT-LOSS"))
          .containsAnyOf("TRYAGAIN", "node3.sim:6379 has newer data");
    }

    formed.node(2).require("CONSISTENCY", "ACCEPT-LOSS");
    formed.awaitWhole();
    assertThat(empty.call("GET", "key")).isEqualTo("value");
  }

  @Test
  void listsMayDifferInCase() {
    scenario.network.name("NODE2.sim", "10.0.0.2");
    group.add(LINE.replace("node2", "NODE2"));
    group.add(LINE);
    group.add(LINE);
    assertThat(group.awaitWhole().primary()).isSameAs(group.node(0));
  }

  @Test
  void theSuccessorOfAnEmptyOutsidePrimaryFormsTheGroup() {
    SimMachine old = scenario.server(OLD, NO_DELAY);
    group.add(LINE);
    SimMachine successor = group.add(LINE, FOLLOWS_OLD);
    group.add(LINE, FOLLOWS_OLD);
    scenario.run(2_000);

    old.require("FAILOVER", "TO", successor.address(), "6379");

    assertThat(group.awaitWhole().primary()).isSameAs(successor);
  }

  @Test
  void aDeadPrimaryIsLoggedOnceASecond() {
    OneLineGroup formed = OneLineGroup.start(scenario, 3);
    SimMachine survivor = formed.node(2);
    int before = survivor.log().size();
    formed.others(survivor).forEach(SimMachine::kill);
    scenario.run(3_000);
    assertThat(survivor.log().stream().skip(before))
        .filteredOn(line -> line.contains("socket for SYNC") || line.contains("sync started"))
        .hasSizeBetween(2, 10);
  }
}
