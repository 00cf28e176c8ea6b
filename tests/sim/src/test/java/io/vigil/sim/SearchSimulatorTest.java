package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Search in groups and shards. */
@Tag("extended")
final class SearchSimulatorTest {
  @Test
  void theFirstSeedHolds() {
    var summary = SimMain.search(1, 1, List.of());
    assertThat(summary.failures()).as(summary.toString()).isEmpty();
  }

  @Test
  @Tag("slow")
  void everySeedHolds() {
    FixedSeeds.assertHold(5, seed -> SimMain.search(seed, seed, List.of()));
  }

  @Test
  @Planted("INDEX_ORDER_NOT_SENT")
  void controlReplicasThatBuildByThemselvesAnswerDifferently() {
    assertThat(new SearchWorld(1, false).run().violation()).contains("answers differently");
  }

  @Test
  @Tag("slow")
  @Planted("INDEX_ORDER_NOT_SENT")
  void replicasThatBuiltByThemselvesCopyThePrimarysGraph() {
    assertCopies(1, 3);
  }

  private static void assertCopies(int firstSeed, int lastSeed) {
    long disturbed = 0;
    // Whether a seed catches a copy under way depends on timing, so search on until one does.
    for (int seed = firstSeed;
        seed <= lastSeed || (disturbed == 0 && seed <= lastSeed + 10);
        seed++) {
      var outcome = SearchWorld.buildsApart(seed).run();
      assertThat(outcome.violation()).as("seed " + seed).isNull();
      disturbed += outcome.totals().disturbedCopies;
    }
    assertThat(disturbed).isPositive();
  }

  @Test
  void shardsSearchDatabaseZeroOnlyIfItIsWhole() {
    String[] create = "FT.CREATE i SCHEMA t TAG".split(" ");
    assertThat(ShardedGroups.start(new Scenario(1), 1).primary(0).call(create))
        .contains("not supported on a spread database");
    SimMachine other =
        ShardedGroups.start(new Scenario(1), 2, "vigil-shards-database 1").primary(1);
    other.require(create);
    other.call("HSET", "k", "t", "a");
    assertThat(other.call("FT.SEARCH", "i", "@t:{a}")).isEqualTo("[1, k, [t, a]]");
  }

  @Test
  void aGroupThatIsQueriedDoesNotSpreadWithoutTheOperator() {
    Scenario scenario = new Scenario(1);
    ShardedGroups groups = new ShardedGroups(scenario);
    List<SimMachine> first = groups.add("");
    groups.awaitPrimary(0).require("FT.CREATE", "i", "SCHEMA", "t", "TAG");
    scenario.run(500);
    first.forEach(
        node ->
            node.kill()
                .config(node.config() + "\n" + ShardedGroups.line("vigil-shards", 0))
                .start());
    assertThat(groups.awaitPrimary(0).call("FT.SEARCH", "i", "*")).isEqualTo("[0]");
    groups.add();
    scenario.run(5_000);
    assertThat(groups.status()).contains("ft.search", "SHARDS SPREAD");
    groups.primary(0).require("SHARDS", "SPREAD");
    groups.awaitBalanced(2);
    assertThat(groups.primary(1).call("FT.SEARCH", "i", "*")).contains("spread database");
    groups.primary(1).require("FT.DROPINDEX", "i");
  }

  @Test
  void aSecondShardWaitsWhileAnIndexExists() {
    Scenario scenario = new Scenario(1);
    ShardedGroups groups = new ShardedGroups(scenario);
    List<SimMachine> first = groups.add("");
    groups.awaitPrimary(0).require("FT.CREATE", "i", "SCHEMA", "t", "TAG");
    scenario.run(500);
    String line = "\n" + ShardedGroups.line("vigil-shards", 0);
    first.forEach(node -> node.kill().config(node.config() + line).start());
    groups.awaitStatus("cross_slot_commands:search-indexes\r");

    groups.add();
    groups.awaitStatus("to join: the spread database has search indexes");
    groups.primary(0).require("FT.DROPINDEX", "i");
    groups.awaitBalanced(2);
  }
}
