package io.vigil.cli.cluster;

import io.vigil.core.base.Ascii;
import io.vigil.core.resp.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/** {@code add-node} and {@code del-node}: who belongs to the cluster. */
final class Membership {
  private final ClusterManager manager;
  private final ClusterOptions options;
  private final Links links;
  private final Report report;

  Membership(ClusterManager manager) {
    this.manager = manager;
    this.options = manager.options;
    this.links = manager.links;
    this.report = manager.report;
  }

  boolean add() throws IOException {
    NodeAddress known = ClusterManager.address(options.arguments.subList(1, 2));
    Node node = new Node(ClusterManager.address(options.arguments.subList(0, 1)));
    report.info(">>> Adding node " + node + " to cluster " + known + "\n");
    Cluster cluster = manager.reader.read(known);
    if (!manager.check.run(cluster, true)) {
      return false;
    }
    if (!links.connect(node)) {
      throw report.failure("[ERR] Sorry, can't connect to node " + node + "\n");
    }
    manager.reader.requireClusterMode(node);
    Node master = options.asReplica ? masterOfNewReplica(cluster, node) : null;
    manager.reader.describe(node);
    manager.reader.requireEmpty(node);
    Node first = cluster.nodes.getFirst();
    if (master == null) {
      if (!copyFunctions(first, node)) {
        return false;
      }
      manager.functions.prepare(cluster, node);
    } else if (master.sharesZoneWith(node)) {
      report.warning("[WARNING] The new replica is in the same zone as its master\n");
    }
    report.info(">>> Send CLUSTER MEET to node " + node + " to make it join the cluster.\n");
    links.order(node, CreateCommand.meet(first));
    if (master != null) {
      List<Node> all = new ArrayList<>(cluster.nodes);
      all.add(node);
      manager.agreement.await(all);
      report.info(">>> Configure node as replica of " + master + ".\n");
      links.order(node, "CLUSTER", "REPLICATE", master.id);
    }
    report.success("[OK] New node added correctly.\n");
    return true;
  }

  private Node masterOfNewReplica(Cluster cluster, Node replica) throws IOException {
    manager.reader.readZones(cluster.nodes);
    manager.reader.readZones(List.of(replica));
    if (options.masterId == null) {
      Node master = cluster.masterFor(replica, null);
      report.plain("Automatically selected master " + master + "\n");
      return master;
    }
    Node master = cluster.byId(options.masterId);
    if (master == null) {
      throw report.failure("[ERR] No such master ID " + options.masterId + "\n");
    }
    return master;
  }

  /** Gives a new master the functions of the others; a replica gets them from its master. */
  private boolean copyFunctions(Node from, Node to) throws IOException {
    report.info(">>> Getting functions from cluster\n");
    Reply dump = links.ask(from, "FUNCTION", "DUMP");
    if (!(dump instanceof Reply.Bulk functions)) {
      report.info(
          ">>> Failed retrieving Functions from the cluster, skip this step as Redis version do not"
              + " support function command (error = '"
              + dump.utf8()
              + "')\n");
      return true;
    }
    report.info(">>> Send FUNCTION LIST to " + to + " to verify there is no functions in it\n");
    Reply list = links.ask(to, "FUNCTION", "LIST");
    if (list instanceof Reply.Failure failure) {
      report.error(">>> Failed on CLUSTER LIST (error = '" + failure.utf8() + "')\r\n");
      return false;
    }
    if (!list.elements().isEmpty()) {
      report.error(
          ">>> New node already contains functions and can not be added to the cluster. Use"
              + " FUNCTION FLUSH and try again.\r\n");
      return false;
    }
    report.info(">>> Send FUNCTION RESTORE to " + to + "\n");
    List<byte[]> restore =
        List.of(Ascii.bytes("FUNCTION"), Ascii.bytes("RESTORE"), functions.bytes());
    if (links.ask(to, restore) instanceof Reply.Failure failure) {
      report.error(
          ">>> Failed loading functions to the new node (error = '" + failure.utf8() + "')\r\n");
      return false;
    }
    return true;
  }

  boolean delete() throws IOException {
    NodeAddress known = ClusterManager.address(options.arguments.subList(0, 1));
    String id = new String(options.arguments.get(1), StandardCharsets.UTF_8);
    report.info(">>> Removing node " + id + " from cluster " + known + "\n");
    Cluster cluster = manager.reader.read(known);
    Node node = cluster.byId(id);
    if (node == null) {
      throw report.failure("[ERR] No such node ID " + id + "\n");
    }
    if (!node.slots.isEmpty()) {
      throw report.failure(
          "[ERR] Node " + node + " is not empty! Reshard data away and try again.\n");
    }
    requireNothingLeft(cluster, node);
    manager.reader.readZones(cluster.nodes);
    report.info(">>> Sending CLUSTER FORGET messages to the cluster...\n");
    for (Node other : cluster.nodes) {
      if (other != node) {
        forget(cluster, other, node);
      }
    }
    report.info(">>> Sending CLUSTER RESET SOFT to the deleted node.\n");
    links.order(node, "CLUSTER", "RESET", "SOFT");
    return true;
  }

  /** Refuses to remove a node that has keys, as after a move that has stopped halfway. */
  private void requireNothingLeft(Cluster cluster, Node node) throws IOException {
    if (cluster.nodes.stream().anyMatch(other -> other.hasOpenSlotWith(node))) {
      throw report.failure(
          "[ERR] A slot is migrating from or to node " + node + "! Fix that and try again.\n");
    }
    if (!node.isReplica() && links.number(node, "DBSIZE") > 0) {
      throw report.failure(
          ("[ERR] Node " + node + " has keys in slots that it does not own!")
              + " Fix with --cluster-search-multiple-owners and try again.\n");
    }
  }

  /** Has a node forget another one, once it copies somebody else. */
  private void forget(Cluster cluster, Node node, Node gone) throws IOException {
    if (gone.id.equals(node.primary)) {
      Node master = cluster.masterFor(node, gone);
      report.info(">>> " + node + " as replica of " + master + "\n");
      links.order(node, "CLUSTER", "REPLICATE", master.id);
    }
    links.order(node, "CLUSTER", "FORGET", gone.id);
  }
}
