package io.vigil.cli.cluster;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** {@code rebalance}: gives every master as many slots as it weighs. */
final class RebalanceCommand {
  private final ClusterManager manager;
  private final ClusterOptions options;
  private final Report report;

  RebalanceCommand(ClusterManager manager) {
    this.manager = manager;
    this.options = manager.options;
    this.report = manager.report;
  }

  boolean run() throws IOException {
    Cluster cluster = manager.read();
    Map<Node, Float> weights = weights(cluster);
    manager.check.run(cluster, false);
    if (manager.check.problems() > 0) {
      throw report.failure("*** Please fix your cluster problems before rebalancing\n");
    }
    List<Node> nodes =
        cluster.masters().stream()
            .filter(node -> options.useEmptyMasters || !node.slots.isEmpty())
            .toList();
    RebalancePlan plan = RebalancePlan.of(nodes, weights, options.threshold);
    if (!plan.isNeeded()) {
      report.warning(
          "*** No rebalancing needed! All nodes are within the "
              + Report.twoDecimals(options.threshold)
              + "% threshold.\n");
      return true;
    }
    report.info(
        ">>> Rebalancing across "
            + nodes.size()
            + " nodes. Total weight = "
            + Report.twoDecimals(plan.totalWeight())
            + "\n");
    if (options.verbose) {
      for (RebalancePlan.Balance balance : plan.balances()) {
        report.plain(balance.node() + " balance is " + balance.excess() + " slots\n");
      }
    }
    for (RebalancePlan.Transfer transfer : plan.transfers()) {
      if (!carryOut(cluster, transfer)) {
        return false;
      }
    }
    return true;
  }

  private Map<Node, Float> weights(Cluster cluster) throws IOException {
    Map<Node, Float> weights = new HashMap<>();
    if (options.weights != null) {
      for (Map.Entry<String, String> entry : options.weights.entrySet()) {
        Node node = cluster.byStartOfId(entry.getKey());
        if (node == null) {
          throw report.failure("*** No such master node " + entry.getKey() + "\n");
        }
        weights.put(node, LeadingNumber.decimal(entry.getValue()));
      }
    }
    return weights;
  }

  private boolean carryOut(Cluster cluster, RebalancePlan.Transfer transfer) throws IOException {
    Node target = transfer.target();
    if (!options.simulate) {
      manager.functions.prepare(cluster, target);
    }
    report.plain(
        "Moving " + transfer.slots() + " slots from " + transfer.source() + " to " + target + "\n");
    List<ReshardPlan.Move> moves = ReshardPlan.of(List.of(transfer.source()), transfer.slots());
    if (!options.simulate && (options.atomic || manager.migrator.isRequiredBy(target))) {
      return migrate(transfer.source(), target, moves);
    }
    for (ReshardPlan.Move move : moves) {
      try {
        if (!options.simulate) {
          manager.mover.move(cluster, move.source(), target, move.slot(), false);
        }
      } catch (Refusal refusal) {
        return showRefusal(refusal);
      }
      report.plain("#");
      report.flush();
    }
    report.plain("\n");
    return true;
  }

  private boolean migrate(Node source, Node target, List<ReshardPlan.Move> moves)
      throws IOException {
    try {
      manager.migrator.move(source, target, moves.stream().map(ReshardPlan.Move::slot).toList());
      return true;
    } catch (Refusal refusal) {
      return showRefusal(refusal);
    }
  }

  private boolean showRefusal(Refusal refusal) throws IOException {
    String reason = refusal.getMessage() == null ? "(null)" : refusal.getMessage();
    report.error("*** clusterManagerMoveSlot: " + reason + "\n");
    return false;
  }
}
