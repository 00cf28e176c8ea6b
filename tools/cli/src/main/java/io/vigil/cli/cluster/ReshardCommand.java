package io.vigil.cli.cluster;

import io.vigil.core.base.KeySlot;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** {@code reshard}: moves so many slots to one node; asks for what the options leave open. */
final class ReshardCommand {
  private final ClusterManager manager;
  private final ClusterOptions options;
  private final Report report;
  private final Questions questions;

  ReshardCommand(ClusterManager manager) {
    this.manager = manager;
    this.options = manager.options;
    this.report = manager.report;
    this.questions = manager.questions;
  }

  boolean run() throws IOException {
    Cluster cluster = manager.read();
    manager.check.run(cluster, true);
    if (manager.check.problems() > 0) {
      throw new CommandEnd("*** Please fix your cluster problems before resharding");
    }
    int wanted = options.slots != 0 ? options.slots : askForCount();
    Node target = master(cluster, options.to != null ? options.to : askForTarget());
    List<Node> sources = sources(cluster, target);
    if (sources.isEmpty()) {
      throw new CommandEnd("*** No source nodes given, operation aborted.");
    }
    List<ReshardPlan.Move> moves = ReshardPlan.of(sources, wanted);
    show(wanted, sources, target, moves);
    if (!options.yes
        && !questions.agrees("Do you want to proceed with the proposed reshard plan (yes/no)? ")) {
      return false;
    }
    return carryOut(cluster, target, moves);
  }

  private int askForCount() throws IOException {
    int count = 0;
    while (count <= 0 || count > KeySlot.COUNT) {
      count =
          LeadingNumber.of(
              questions.ask(
                  "How many slots do you want to move (from 1 to " + KeySlot.COUNT + ")? "));
    }
    return count;
  }

  private String askForTarget() throws IOException {
    String id = "";
    while (id.isEmpty()) {
      id = questions.ask("What is the receiving node ID? ");
    }
    return id;
  }

  private Node master(Cluster cluster, String id) throws IOException {
    Node node = cluster.byId(id);
    if (node == null || node.isReplica()) {
      throw report.failure(
          "*** The specified node (" + id + ") is not known or not a master, please retry.\n");
    }
    return node;
  }

  private List<Node> sources(Cluster cluster, Node target) throws IOException {
    List<Node> sources = new ArrayList<>();
    if (options.from == null) {
      report.plain(
          """
          Please enter all the source node IDs.
            Type 'all' to use all the nodes as source nodes for the hash slots.
            Type 'done' once you entered all the source nodes IDs.
          """);
      String answer = askForSource(1);
      while (!answer.equals("done")) {
        if (answer.equals("all")) {
          return others(cluster, target);
        }
        add(sources, master(cluster, answer), target);
        answer = askForSource(sources.size() + 1);
      }
      return sources;
    }
    for (String id : options.from.split(",")) {
      if (id.equals("all")) {
        return others(cluster, target);
      }
      if (!id.isEmpty()) {
        add(sources, master(cluster, id), target);
      }
    }
    return sources;
  }

  private String askForSource(int number) throws IOException {
    return questions.ask("Source node #" + number + ": ");
  }

  private void add(List<Node> sources, Node source, Node target) throws IOException {
    if (source == target) {
      report.error("*** It is not possible to use the target node as source node.\n");
    } else {
      sources.add(source);
    }
  }

  private static List<Node> others(Cluster cluster, Node target) {
    return cluster.masters().stream().filter(node -> node != target).toList();
  }

  private void show(int wanted, List<Node> sources, Node target, List<ReshardPlan.Move> moves)
      throws IOException {
    report.plain("\nReady to move " + wanted + " slots.\n  Source nodes:\n");
    for (Node source : sources) {
      report.plain(source.describe("    ") + "\n");
    }
    report.plain("  Destination node:\n" + target.describe("    ") + "\n  Resharding plan:\n");
    for (ReshardPlan.Move move : moves) {
      report.plain("    Moving slot " + move.slot() + " from " + move.source().id + "\n");
    }
  }

  private boolean carryOut(Cluster cluster, Node target, List<ReshardPlan.Move> moves)
      throws IOException {
    manager.functions.prepare(cluster, target);
    try {
      if (options.atomic || manager.migrator.isRequiredBy(target)) {
        for (Map.Entry<Node, List<Integer>> each : ReshardPlan.bySource(moves).entrySet()) {
          manager.migrator.move(each.getKey(), target, each.getValue());
        }
        return true;
      }
      for (ReshardPlan.Move move : moves) {
        manager.mover.move(cluster, move.source(), target, move.slot(), true);
      }
      return true;
    } catch (Refusal refusal) {
      if (refusal.getMessage() != null) {
        report.error("clusterManagerMoveSlot failed: " + refusal.getMessage() + "\n");
      }
      return false;
    }
  }
}
