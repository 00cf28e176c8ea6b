package io.vigil.sim;

import io.vigil.core.base.Address;
import java.util.List;

/** Starts the group of a forwarding test, so that {@link RoutedForwardingTest} can vary it. */
interface GroupFixture {
  default OneLineGroup startGroup(Scenario scenario, String... config) {
    return OneLineGroup.start(scenario, 3, config);
  }

  /** Where a client connects. */
  enum Entry {
    PRIMARY,
    REPLICA,
    PROXY;

    /** Starts the proxy, with this configuration, if that is the entry. */
    SimMachine of(Scenario scenario, OneLineGroup group, String... proxyConfig) {
      if (this != PROXY) {
        return this == PRIMARY ? group.primary() : group.others(group.primary()).getFirst();
      }
      List<Address> nodes =
          group.nodes().stream().map(node -> new Address(node.address(), node.port())).toList();
      SimMachine proxy = scenario.proxy("10.0.1.1", nodes, proxyConfig);
      scenario.run(500);
      return proxy;
    }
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
