package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A node that starts empty or from a copy knows which other nodes belong to it. */
final class GroupLineageTest {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = OneLineGroup.start(scenario, 3);
  private final SimMachine first = group.primary();

  @Test
  void theMembersRejoinANodeThatHasRestoredAForeignFile() {
    SimMachine source = scenario.server("10.0.9.1");
    scenario.run(100);
    source.require("SET", "key", "backup");
    source.require("SAVE");
    first.require("SET", "key", "mistake");
    scenario.run(500);
    group.nodes().forEach(SimMachine::kill);
    first.wipe().disk().install("backup.rdb", source.disk().contentOf("dump.rdb"));
    first.config(first.config() + "preload-file rdb:backup.rdb\n").start();
    scenario.run(3_000);
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    group.others(first).forEach(SimMachine::start);
    group.awaitWhole();

    for (SimMachine node : group.others(first)) {
      assertThat(new RawClient(scenario, node).call("READONLY", "GET key")).endsWith("backup");
    }
  }

  @Test
  void aStagingCopyGivesClientsNoAddressOfProduction() {
    first.require("SET", "key", "value");
    scenario.run(300);
    SimMachine copy = scenario.outsider().restore(first.disk());
    String others = " 10.0.8.2:6379 10.0.8.3:6379\n";
    copy.config("protected-mode no\nvigil-group " + copy.address() + ":6379" + others).start();
    scenario.run(1_000);

    assertThat(copy.call("SENTINEL", "SENTINELS", "mymaster"))
        .contains("10.0.8.2", "10.0.8.3")
        .doesNotContain(".sim");
  }

  @Test
  void anEmptiedNodeThatWasForcedToLeadStopsWhenItsFormerGroupReturns() {
    first.require("SET", "key", "old");
    scenario.run(500);
    group.nodes().forEach(SimMachine::kill);
    first.wipe().start();
    scenario.run(2_000);
    first.require("CONSISTENCY", "ACCEPT-LOSS");
    scenario.run(500);
    first.require("SET", "key", "new");
    group.others(first).forEach(SimMachine::start);
    scenario.run(3_000);

    assertThat(first.call("GET", "key")).startsWith("MASTERDOWN").contains("another group");
  }

  @Test
  void anEmptiedNodeKeepsTheFileThatItReceivesAsItsAof() {
    first.require("SET", "key", "value");
    SimMachine emptied = group.others(first).getFirst().kill().wipe().start();
    group.awaitWhole();

    assertThat(emptied.node().keyspace().size()).isOne();
    assertThat(emptied.info("aof_rewrites")).isEqualTo("0");
  }
}
