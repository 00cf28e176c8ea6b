package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The log names the cause of the usual mistakes in a first set-up, and is not flooded by it. */
final class FirstMistakesTest {
  private static final String MONITOR = "sentinel monitor g 10.0.0.1 6379 2";
  private static final String USERS =
      "user pinger on >x +ping\nuser deaf on >x resetchannels +@all";

  private final Scenario scenario = new Scenario(1);

  private List<String> linesWith(SimMachine node, String text) {
    return node.log().stream().filter(line -> line.contains(text)).toList();
  }

  @ParameterizedTest
  @CsvSource({
    "'# none', NOAUTH Authentication required. Set masterauth",
    "vigil-shared-state yes, NOAUTH Authentication required. Set masterauth",
    "masterauth wrong, WRONGPASS",
    "masteruser pinger;masterauth x, needs +ping +psync +replconf"
  })
  void aReplicaThatCannotLogIn(String lines, String cause) {
    scenario.server("10.0.0.1", "requirepass secret", USERS);
    SimMachine replica =
        scenario.server("10.0.0.2", "replicaof 10.0.0.1 6379", lines.replace(';', '\n'));
    scenario.run(5_000);

    assertThat(linesWith(replica, cause)).hasSizeBetween(1, 10);
    assertThat(linesWith(replica, "did not respond")).isEmpty();
  }

  @Test
  void aReplicaOfASentinel() {
    scenario.sentinel("10.0.1.1", MONITOR);
    SimMachine replica = scenario.server("10.0.0.2", "replicaof 10.0.1.1 26379");
    scenario.run(5_000);

    assertThat(linesWith(replica, "unknown command 'SYNC'")).hasSizeBetween(1, 10);
  }

  @ParameterizedTest
  @CsvSource({
    "'# none', sentinel auth-pass g",
    "sentinel auth-pass g wrong, sentinel auth-pass g",
    "sentinel auth-user g deaf;sentinel auth-pass g x, &__sentinel__:hello",
    "sentinel monitor other 10.0.0.1 6380 1, Cannot reach master other"
  })
  void aSentinelThatCannotMonitor(String lines, String cause) {
    scenario.server("10.0.0.1", "requirepass secret", USERS);
    SimMachine sentinel = scenario.sentinel("10.0.1.1", MONITOR, lines.replace(';', '\n'));
    scenario.run(5_000);

    assertThat(linesWith(sentinel, cause)).hasSize(1);
  }

  @ParameterizedTest
  @CsvSource({"'# none'", "requirepass secret"})
  void sentinelsWithOneId(String line) {
    scenario.server("10.0.0.1");
    String id = "sentinel myid " + "a".repeat(40);
    SimMachine first = scenario.sentinel("10.0.1.1", MONITOR, id, line);
    SimMachine second = scenario.sentinel("10.0.1.2", MONITOR, id, line);
    SimMachine third = scenario.sentinel("10.0.1.3", MONITOR, line);
    scenario.run(10_000);

    assertThat(linesWith(first, "10.0.1.2:26379 has the same ID")).hasSize(1);
    assertThat(linesWith(second, "10.0.1.1:26379 has the same ID")).hasSize(1);
    assertThat(linesWith(third, "has the same ID")).isEmpty();
  }

  @Test
  void clusterNodesWithOneId() {
    SimMachine first = scenario.server("10.0.0.1", "cluster-enabled yes");
    SimMachine copy = scenario.server("10.0.0.2", "cluster-enabled yes");
    scenario.run(1_000);
    copy.kill().disk().install("nodes.conf", first.disk().contentOf("nodes.conf"));
    copy.start();
    first.require("CLUSTER", "MEET", "10.0.0.1", "6379");
    scenario.run(2_000);
    assertThat(linesWith(first, "has this node's ID")).isEmpty();

    first.require("CLUSTER", "MEET", "10.0.0.2", "6379");
    scenario.run(2_000);
    assertThat(linesWith(first, "10.0.0.2:16379 has this node's ID")).hasSize(1);
  }
}
