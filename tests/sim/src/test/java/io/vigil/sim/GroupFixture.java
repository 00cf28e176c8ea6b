package io.vigil.sim;

/** Starts the group of a forwarding test, so that {@link RoutedForwardingTest} can vary it. */
interface GroupFixture {
  default OneLineGroup startGroup(Scenario scenario, String... config) {
    return OneLineGroup.start(scenario, 3, config);
  }

  /** With {@code vigil-shards}, every client of a node or proxy passes through a router. */
  interface Routed extends GroupFixture {
    @Override
    default OneLineGroup startGroup(Scenario scenario, String... config) {
      String shards = OneLineGroup.line(3).replace("vigil-group", "vigil-shards");
      OneLineGroup group = OneLineGroup.start(scenario, 3, shards, String.join("\n", config));
      scenario.run(1_500); // A new first group listens for other shards before it serves.
      return group.awaitWhole();
    }
  }
}
