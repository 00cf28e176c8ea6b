package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.memory.MemoryAccount;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Scripts, functions, users and index definitions beside keys that fill the heap. */
@Tag("extended")
class StateBudgetTest {
  private static final String TEXT = "x".repeat(12_000);
  private final Scenario scenario = new Scenario(1);

  StateBudgetTest() {
    scenario.dataLimitBytes = 48 << 20;
  }

  enum State {
    SCRIPTS,
    FUNCTIONS,
    USERS,
    INDEXES;

    String add(SimMachine node, int n) {
      return switch (this) {
        case SCRIPTS -> node.call("SCRIPT", "LOAD", "return '" + n + TEXT + "'");
        case FUNCTIONS ->
            node.call(
                "FUNCTION",
                "LOAD",
                "#!lua name=l"
                    + n
                    + "\nredis.register_function('f"
                    + n
                    + "', function() end) --"
                    + TEXT);
        case USERS -> node.call("ACL", "SETUSER", "u" + n, "~" + TEXT);
        case INDEXES ->
            node.call(
                ("FT.CREATE i"
                        + n
                        + " STOPWORDS 1000 "
                        + IntStream.range(0, 1000)
                            .mapToObj(i -> "w" + i)
                            .collect(Collectors.joining(" "))
                        + " SCHEMA f TEXT")
                    .split(" "));
      };
    }
  }

  private static void fill(SimMachine node, int count) {
    for (int i = 0; i < count; i++) {
      assertThat(node.call("SETRANGE", "k" + i, "29999", "x")).isEqualTo("30000");
    }
  }

  @ParameterizedTest
  @CsvSource({"SCRIPTS, memory", "FUNCTIONS, everysec", "USERS, always", "INDEXES, memory"})
  void aFullCacheMakesRoomUpToTheLimit(State state, String level) {
    OneLineGroup group =
        OneLineGroup.start(
            scenario, 3, "maxmemory-policy allkeys-lru", "vigil-group-durability " + level);
    SimMachine primary = group.primary();
    fill(primary, 1_800);
    int added = 0;
    while (added < 1_000 && !state.add(primary, added).contains("vigil_memory_budget")) {
      added++;
    }
    assertThat(added).isBetween(80, 600);
    fill(primary, 1_000);
    scenario.run(2_000);
    for (SimMachine node : group.nodes()) {
      MemoryBudget budget = node.node().sessions().budget();
      long replicaGrace = node.node().keyspace().memory().graceBytes();
      assertThat(budget.capacityBytes() + replicaGrace).isGreaterThan(budget.stateBytes());
      assertThat(node.log()).noneMatch(line -> line.contains("cannot be applied"));
    }

    long scripts = primary.node().scripting().cachedScripts();
    long libraries = primary.node().scripting().libraryCount();
    primary.kill().start();
    group.awaitWhole();
    assertThat(primary.node().keyspace().size()).isGreaterThan(300);
    group.nodes().forEach(SimMachine::kill);
    group.nodes().forEach(SimMachine::start);
    group.awaitWhole();
    assertThat(primary.node().scripting().cachedScripts()).isEqualTo(scripts);
    assertThat(primary.node().scripting().libraryCount()).isEqualTo(libraries);
  }

  @Test
  void aFullSyncBesideOldDataLeavesTheRoomOfScripts() {
    SimMachine primary = scenario.server("10.0.0.1");
    SimMachine replica = scenario.server("10.0.0.2");
    for (int n = 0; n < 600; n++) {
      State.SCRIPTS.add(replica, n);
    }
    fill(primary, 900);
    fill(replica, 800);
    replica.require("REPLICAOF", primary.address(), "6379");
    MemoryAccount memory = replica.node().keyspace().memory();
    memory.setSource(
        bytes -> {
          assertThat(memory.committedBytes()).isLessThan(40 << 20);
          return new byte[bytes];
        });
    scenario.await("the sync", 60_000, () -> replica.node().keyspace().size() == 900);
  }

  @Test
  void scriptsThatEvalHasCachedCountOnceTheyAreLoaded() {
    SimMachine server = scenario.server("10.0.0.1");
    String reply = "";
    for (int n = 0; n < 1_500 && !reply.contains("OOM"); n++) {
      server.call("EVAL", "return '" + n + TEXT + "'", "0");
      reply = State.SCRIPTS.add(server, n);
    }
    assertThat(reply).contains("OOM", "SCRIPT FLUSH");
    server.require("SCRIPT", "FLUSH");
    assertThat(server.node().sessions().budget().stateRoomBytes()).isZero();
  }
}
