package io.vigil.sim;

import io.vigil.core.relay.Relay;
import java.util.List;

/** Once all clients have left a healthy group, no node or proxy may keep anything for them. */
final class RelayMemoryCheck {
  private static final List<String> CONNECTIONS =
      List.of("vigil_forwarded_clients", "vigil_relayed_clients", "vigil_relay_buffer_bytes");
  private static final List<String> TABLE =
      List.of("vigil_reply_table_entries", "vigil_reply_table_bytes");

  /** A primary may take 30 s to notice a silent relay, and only then starts to time its replies. */
  private static final long TIMEOUT_MS = 40_000 + Relay.RETENTION_MS;

  private static final long POLL_MS = 300;

  /** Waiting for the expiry costs as much as forty runs, so only one in so many does. */
  private static final int EXPIRY_SAMPLE = 400;

  private RelayMemoryCheck() {}

  static void run(SelfManagedGroup group) {
    Scenario scenario = group.scenario;
    awaitNoConnections(scenario, group.servers());
    for (SimMachine proxy : group.proxies()) {
      scenario.await(
          "an idle proxy",
          TIMEOUT_MS,
          () -> proxy.isAlive() && proxy.proxy().relay().forwardedClients() == 0);
    }
    if (scenario.totals.crashes + scenario.totals.restarts == 0) {
      awaitZero(scenario, group.servers(), TABLE);
    } else if (group.rng.nextInt(EXPIRY_SAMPLE) == 0) {
      for (SimMachine node : group.servers()) {
        node.require("CONFIG", "SET", "vigil-group-client-timeout", "1000");
      }
      awaitZero(scenario, group.servers(), TABLE);
    }
  }

  static void awaitNoConnections(Scenario scenario, List<SimMachine> nodes) {
    awaitZero(scenario, nodes, CONNECTIONS);
  }

  private static void awaitZero(Scenario scenario, List<SimMachine> nodes, List<String> fields) {
    long deadlineMs = scenario.nowMs() + TIMEOUT_MS;
    for (SimMachine node : nodes) {
      try (SimClient client = node.connect()) {
        String info = client.call("INFO", "clients");
        while (!areZero(info, fields)) {
          Violation.check(
              scenario.nowMs() < deadlineMs,
              node + " keeps memory for clients that have left: " + info);
          scenario.run(POLL_MS);
          info = client.call("INFO", "clients");
        }
      }
    }
  }

  private static boolean areZero(String info, List<String> fields) {
    return fields.stream().allMatch(field -> info.contains(field + ":0\r"));
  }
}
