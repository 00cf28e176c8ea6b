package io.vigil.cli.cluster;

import io.vigil.admin.discovery.NodeClient;
import io.vigil.admin.discovery.NodeLine;
import io.vigil.admin.discovery.NodeView;
import io.vigil.admin.discovery.Survey;
import io.vigil.core.env.IoError;
import io.vigil.core.observe.InfoFields;
import io.vigil.core.resp.Reply;
import io.vigil.transport.SystemErrors;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Finds the nodes of a cluster by asking one of them for the others, and each for itself. */
final class ClusterReader {
  private static final List<String> GONE = List.of("noaddr", "disconnected", "fail");

  private final Links links;
  private final NodeClient<Node, IOException> client;
  private final Report report;

  ClusterReader(Links links, Report report) {
    this.links = links;
    this.client = links::order;
    this.report = report;
  }

  /**
   * Reads the cluster that a node belongs to.
   *
   * @throws CommandEnd if the node cannot be asked, once that has been said
   */
  Cluster read(NodeAddress address) throws IOException {
    Node first = new Node(address);
    connect(first);
    return read(first);
  }

  /** Reads the cluster of a node that is connected. */
  Cluster read(Node first) throws IOException {
    List<NodeLine> lines = client.clusterNodes(first);
    NodeLine.myself(lines).ifPresent(first::describe);
    Map<Node, NodeLine> others = new LinkedHashMap<>();
    for (NodeLine line : lines) {
      if (!line.isMyself()) {
        Node node = new Node(NodeAddress.parse(line.endpoint()));
        node.describe(line);
        others.put(node, line);
      }
    }
    Survey<Node, Boolean> survey = Survey.of(others.keySet(), this::reach);
    Map<Node, Boolean> reached = survey.answers();
    Cluster cluster = new Cluster();
    cluster.nodes.add(first);
    for (Node node : others.keySet()) {
      if (!reached.containsKey(node)) {
        report.error("[ERR] Unable to load info for node " + node + "\n");
      }
      if (reached.getOrDefault(node, false)
          && others.get(node).flags().stream().noneMatch(GONE::contains)) {
        cluster.nodes.add(node);
      } else if (!node.isReplica()) {
        cluster.unreachableMasters++;
      }
    }
    countReplicas(cluster);
    return cluster;
  }

  /** Connects to a node, which has to be one of a cluster. */
  void connect(Node node) throws IOException {
    if (!links.connect(node)) {
      throw new CommandEnd(null);
    }
    requireClusterMode(node);
  }

  /** Refuses a node that can be of no cluster. */
  void requireClusterMode(Node node) throws IOException {
    Reply info;
    try {
      info = links.ask(node, "INFO");
    } catch (IOException e) {
      if (SystemErrors.classify(e) == IoError.TLS) {
        throw e;
      }
      info = Reply.NIL; // what closes the connection is no node either
    }
    if (info instanceof Reply.Failure failure) {
      throw report.failure("[ERR] Node " + node + " " + failure.utf8() + "\n");
    }
    if (!NodeView.of(info).isClustered()) {
      throw report.failure("[ERR] Node " + node + " is not configured as a cluster node.\n");
    }
  }

  /** Has a connected node describe itself. */
  void describe(Node node) throws IOException {
    NodeLine.myself(client.clusterNodes(node)).ifPresent(node::describe);
  }

  void readZones(List<Node> nodes) throws IOException {
    for (Node node : nodes) {
      node.zone = NodeView.of(links.ask(node, "INFO", "server")).info().text("availability_zone");
    }
  }

  /** Refuses a node that has keys or knows others. */
  void requireEmpty(Node node) throws IOException {
    if (client.info(node).info().has("db0")
        || !InfoFields.parse(links.order(node, "CLUSTER", "INFO").utf8())
            .is("cluster_known_nodes", "1")) {
      throw report.failure(
          "[ERR] Node "
              + node
              + " is not empty. Either the node already knows other nodes (check with CLUSTER"
              + " NODES) or contains some key in database 0.\n");
    }
  }

  private boolean reach(Node node) throws IOException {
    if (node.given.port() == 0 || !links.connect(node)) {
      return false;
    }
    describe(node);
    return true;
  }

  private void countReplicas(Cluster cluster) throws IOException {
    cluster.nodes.forEach(node -> node.replicas = 0);
    for (Node node : cluster.nodes) {
      if (node.isReplica()) {
        Node primary = cluster.byId(node.primary);
        if (primary != null) {
          primary.replicas++;
        } else {
          report.warning(
              "*** WARNING: "
                  + node
                  + " claims to be slave of unknown node ID "
                  + node.primary
                  + ".\n");
        }
      }
    }
  }
}
