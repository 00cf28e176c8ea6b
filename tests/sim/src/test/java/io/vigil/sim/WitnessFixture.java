package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.config.Durability;

/** A group whose last node is a witness, for scripted tests. */
abstract class WitnessFixture {
  static final long TIMEOUT_MS = 1_000;
  static final long PATIENCE_MS = 30_000;

  final Scenario scenario = new Scenario(1);
  OneLineGroup group;
  SimMachine primary;
  SimMachine replica;
  SimMachine witness;

  void start(Durability level) {
    start(3, "vigil-group-durability " + level.wireName());
  }

  /** Returns once "key" is "old", and the group can lose a node. */
  void start(int size, String... config) {
    scenario.hasWitness = true;
    group = OneLineGroup.start(scenario, size, config);
    witness = group.nodes().getLast();
    primary = group.primary();
    replica = group.others(primary).getFirst();
    primary.require("SET", "key", "old");
    awaitSpare();
  }

  void awaitSpare() {
    for (SimMachine node : group.awaitWhole().nodes()) {
      scenario.awaitNoProblem(PATIENCE_MS, () -> node.node().group().health().verdict().obstacle());
    }
  }

  void awaitValue(SimMachine node, String expected) {
    scenario.await(expected, PATIENCE_MS, () -> node.call("GET", "key").equals(expected));
  }

  /** The reply to a write, or {@link SimClient#TIMEOUT}. */
  static String write(SimMachine node, String value, long timeoutMs) {
    try (SimClient client = node.connect()) {
      return SimClient.text(client.send("SET", "key", value).read(timeoutMs));
    }
  }

  /** Increments a counter through one connection, and records each reply that is not the next. */
  final class Counter {
    private final ClientLink link;
    private long count;
    private long repliedMs = scenario.nowMs();
    private long longestWaitMs;
    private String surprise;

    Counter(SimMachine node) {
      link =
          new ClientLink(scenario.clients, node.address(), node.port(), () -> surprise = "closed");
      send();
    }

    private void send() {
      link.send(
          reply -> {
            surprise = reply.asText().equals(Long.toString(++count)) ? surprise : reply.asText();
            longestWaitMs = Math.max(longestWaitMs, scenario.nowMs() - repliedMs);
            repliedMs = scenario.nowMs();
            scenario.after(10, this::send);
          },
          "INCR",
          "counter");
    }

    void assertUndisturbed(long maxWaitMs) {
      assertThat(surprise).isNull();
      assertThat(Math.max(longestWaitMs, scenario.nowMs() - repliedMs)).isLessThan(maxWaitMs);
    }
  }
}
