package io.vigil.cli.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;

/** {@code set-timeout}: after how long without an answer nodes take each other for failed. */
final class TimeoutCommand {
  private static final int SHORTEST_MS = 100;

  private final ClusterManager manager;
  private final Report report;

  TimeoutCommand(ClusterManager manager) {
    this.manager = manager;
    this.report = manager.report;
  }

  boolean run() throws IOException {
    NodeAddress address = ClusterManager.address(manager.options.arguments.subList(0, 1));
    int timeoutMs =
        LeadingNumber.of(new String(manager.options.arguments.get(1), StandardCharsets.UTF_8));
    if (timeoutMs < SHORTEST_MS) {
      throw new CommandEnd("Setting a node timeout of less than 100 milliseconds is a bad idea.");
    }
    Cluster cluster = manager.reader.read(address);
    report.info(">>> Reconfiguring node timeout in every cluster node...\n");
    int failed = 0;
    for (Node node : cluster.nodes) {
      try {
        configure(node, timeoutMs);
        report.warning("*** New timeout set for " + node + "\n");
      } catch (Refusal refusal) {
        failed++;
        report.error("ERR setting node-timeout for " + node + ": " + refusal.getMessage() + "\n");
      }
    }
    int done = cluster.nodes.size() - failed;
    report.info(">>> New node timeout set. " + done + " OK, " + failed + " ERR.\n");
    return true;
  }

  private void configure(Node node, int timeoutMs) throws IOException {
    manager.links.order(node, "CONFIG", "SET", "cluster-node-timeout", Integer.toString(timeoutMs));
    manager.links.order(node, "CONFIG", "REWRITE");
  }
}
