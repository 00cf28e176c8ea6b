package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Address;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code vigil-shards} has names where {@code vigil-group} has IP addresses. */
class ShardSpellingTest {
  private final Scenario scenario = new Scenario(1);

  private String lineOfNames(int shards) {
    StringBuilder line = new StringBuilder("\nvigil-shards");
    for (int shard = 0; shard < shards; shard++) {
      for (Address node : ShardedGroups.addresses(shard)) {
        String name = "n" + node.host().replace('.', '-') + ".sim";
        scenario.network.name(name, node.host());
        line.append(' ').append(name).append(':').append(node.port());
      }
    }
    return line + "\n";
  }

  @ParameterizedTest
  @CsvSource({"1", "2"})
  @Tag("extended")
  void newShardsFormAndFailOver(int listed) {
    ShardedGroups groups = new ShardedGroups(scenario);
    groups.add(lineOfNames(listed));
    groups.add(lineOfNames(listed));
    scenario.run(5_000);
    groups.awaitBalanced(2);
    assertThat(groups.status()).doesNotContain(".sim");

    groups.primary(0).kill();
    groups.awaitPrimary(0);
    groups.primary(1).require("MSET", "a", "1", "b", "2");
    assertThat(groups.storedKeys(0)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({"yes", "no"})
  void aGroupGetsTheLineInARollingRestart(String openDiscovery) {
    ShardedGroups groups =
        new ShardedGroups(
            scenario, "requirepass word", "vigil-group-open-discovery " + openDiscovery);
    List<SimMachine> first = groups.add("");
    scenario.run(5_000);
    SimMachine primary = groups.awaitPrimary(0);
    first.stream().filter(node -> node != primary).forEach(this::addLine);
    addLine(primary);

    groups.add(lineOfNames(1));
    scenario.await("slots in the second shard", 30_000, () -> groups.ownerOf("a") == 1);
  }

  private void addLine(SimMachine node) {
    node.kill().config(node.config() + lineOfNames(1)).start();
    scenario.run(3_000);
    assertThat(node.node().replication().service.problem()).isNull();
    try (SimClient client = node.connect()) {
      client.call("AUTH", "word");
      assertThat(client.call("MSET", "a", "1", "b", "2")).isEqualTo("OK");
    }
  }
}
