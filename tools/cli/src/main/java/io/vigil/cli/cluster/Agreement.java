package io.vigil.cli.cluster;

import io.vigil.admin.discovery.NodeClient;
import io.vigil.admin.discovery.NodeLine;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/** Whether the nodes see the same cluster, and the time until they do. */
final class Agreement {
  private static final int PATIENCE_SECONDS = 20;

  private final NodeClient<Node, IOException> client;
  private final Report report;
  private final LongConsumer pause;

  Agreement(Links links, Report report, LongConsumer pause) {
    this.client = links::ask;
    this.report = report;
    this.pause = pause;
  }

  /** Whether all nodes tell the same owners of the slots; one that has gone tells nothing. */
  boolean holds(List<Node> nodes) throws IOException {
    try {
      return agree(nodes);
    } catch (Refusal refusal) {
      refusal.show(report);
      return false;
    }
  }

  private boolean agree(List<Node> nodes) throws IOException {
    if (nodes.size() == 1) {
      return true;
    }
    String first = Checks.view(client.clusterNodes(nodes.getFirst()));
    for (Node node : nodes) {
      String view = Checks.view(client.clusterNodes(node));
      if (view == null || !view.equals(first)) {
        return false;
      }
    }
    return true;
  }

  /** Waits until nodes that have been introduced to each other agree. */
  void await(List<Node> nodes) throws IOException {
    // At first they agree on having no cluster.
    report.flush();
    pause.accept(1000);
    report.plain("Waiting for the cluster to join\n");
    int patience = PATIENCE_SECONDS + (int) (nodes.size() * 0.15f);
    int waited = 0;
    while (!agree(nodes)) {
      report.plain(".");
      report.flush();
      pause.accept(1000);
      if (++waited > patience) {
        showBrokenLinks(nodes);
        waited = 0;
      }
    }
    report.plain("\n");
  }

  private void showBrokenLinks(List<Node> nodes) throws IOException {
    Map<String, List<Node>> askersByAddress = new LinkedHashMap<>();
    for (Node node : nodes) {
      for (NodeLine line : client.clusterNodes(node)) {
        if (line.isOutOfReach()) {
          askersByAddress.computeIfAbsent(line.endpoint(), unused -> new ArrayList<>()).add(node);
        }
      }
    }
    if (askersByAddress.isEmpty()) {
      return;
    }
    report.plain("\n");
    report.error("Warning: " + askersByAddress.size() + " node(s) may be unreachable\n");
    for (Map.Entry<String, List<Node>> entry : askersByAddress.entrySet()) {
      NodeAddress address = NodeAddress.parse(entry.getKey());
      report.error(
          address.busPort() != 0
              ? " - The port "
                  + address.busPort()
                  + " of node "
                  + address.host()
                  + " may be unreachable from:\n"
              : " - Node " + address + " may be unreachable from:\n");
      for (Node asker : entry.getValue()) {
        report.error("   " + asker + "\n");
      }
      report.error(
          "Cluster bus ports must be reachable by every node.\n"
              + "Remember that cluster bus ports are different from standard instance ports.\n");
    }
  }
}
