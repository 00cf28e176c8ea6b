package io.vigil.cli.cluster;

import io.vigil.core.base.KeySlot;
import java.io.IOException;
import java.util.List;

/**
 * {@code --cluster}: makes, checks and changes clusters, in the words of redis-cli.
 *
 * <pre>
 *   ClusterReader -> Cluster of Nodes -> Checks, CreatePlan, ReshardPlan, RebalancePlan
 *                                              |
 *                        a command, by Links to the nodes, saying in the Report what it does
 * </pre>
 */
public final class ClusterManager {
  final ClusterOptions options;
  final Surroundings around;
  final Report report;
  final Links links;
  final ClusterReader reader;
  final Agreement agreement;
  final Questions questions;
  final ClusterCheck check;
  final SlotMover mover;
  final SlotMigrator migrator;
  final FunctionSync functions;

  public ClusterManager(ClusterOptions options, Access access, Surroundings around) {
    this.options = options;
    this.around = around;
    this.report = new Report(around.out(), around.colours());
    this.links = new Links(access, report, around.err());
    this.reader = new ClusterReader(links, report);
    this.agreement = new Agreement(links, report, around.pause());
    this.questions = new Questions(around.in(), report);
    boolean repairs = options.command.equals("fix");
    SlotOwner slotOwner = new SlotOwner(links);
    this.mover = new SlotMover(options, links, report, slotOwner, repairs);
    this.migrator = new SlotMigrator(links, report, around.pause());
    this.functions = new FunctionSync(links, report);
    ClusterCheck.Repair repair =
        repairs ? new ClusterRepair(options, report, questions, mover, slotOwner) : null;
    this.check =
        new ClusterCheck(report, agreement, slotOwner, options.searchMultipleOwners, repair);
  }

  /** Does what the options say and returns the exit code. */
  public int run() throws IOException {
    try (links) {
      return dispatch() ? 0 : 1;
    } catch (Refusal refusal) {
      refusal.show(report);
      return 1;
    } catch (CommandEnd end) {
      if (end.getMessage() != null) {
        around.err().println(end.getMessage());
      }
      return 1;
    } finally {
      report.flush();
    }
  }

  private boolean dispatch() throws IOException {
    if (options.hasWeightsTwice) {
      throw new CommandEnd(
          """
          WARNING: you cannot use --cluster-weight more than once.
          You can set more weights by adding them as a space-separated list, ie:
          --cluster-weight n1=w n2=w\
          """);
    }
    if (options.pipeline < 1) {
      throw new CommandEnd("[ERR] --cluster-pipeline has to be a number above 0.");
    }
    int arguments = options.arguments.size();
    return switch (options.command) {
      case "help" -> help();
      case "create" -> {
        requireArguments(arguments >= 2);
        yield new CreateCommand(this).run();
      }
      case "check", "fix" -> check();
      case "info" -> {
        showInfo(read());
        yield true;
      }
      case "reshard" -> new ReshardCommand(this).run();
      case "rebalance" -> new RebalanceCommand(this).run();
      case "add-node" -> {
        requireArguments(arguments == 2);
        yield new Membership(this).add();
      }
      case "del-node" -> {
        requireArguments(arguments == 2);
        yield new Membership(this).delete();
      }
      case "call" -> {
        requireArguments(arguments >= 2);
        yield new CallCommand(this).run();
      }
      case "set-timeout" -> {
        requireArguments(arguments == 2);
        yield new TimeoutCommand(this).run();
      }
      case "import" -> {
        requireArguments(arguments == 1);
        yield new ImportCommand(this).run();
      }
      case "backup" -> {
        requireArguments(arguments == 2);
        yield new BackupCommand(this).run();
      }
      default -> throw new CommandEnd("Unknown --cluster subcommand");
    };
  }

  /** The help, which counts as a failure as it does in redis-cli. */
  private boolean help() throws IOException {
    report.plain(ClusterHelp.TEXT);
    return false;
  }

  private boolean check() throws IOException {
    Cluster cluster = read();
    showInfo(cluster);
    if (options.command.equals("fix") && cluster.coveredSlots().cardinality() < KeySlot.COUNT) {
      // Any of them may be given an uncovered slot.
      for (Node master : cluster.masters()) {
        functions.prepare(cluster, master);
      }
    }
    return check.run(cluster, true);
  }

  static void requireArguments(boolean areRight) {
    if (!areRight) {
      throw new CommandEnd("[ERR] Wrong number of arguments for specified --cluster sub command");
    }
  }

  /** The cluster of the node that the arguments name. */
  Cluster read() throws IOException {
    requireArguments(!options.arguments.isEmpty());
    return reader.read(address(options.arguments));
  }

  /** The address that arguments give. */
  static NodeAddress address(List<byte[]> arguments) {
    NodeAddress address = NodeAddress.of(arguments);
    if (address == null) {
      throw new CommandEnd(
          "[ERR] Invalid arguments: you need to pass either a valid address (ie. 120.0.0.1:7000) or"
              + " space separated IP and port (ie. 120.0.0.1 7000)");
    }
    return address;
  }

  void showInfo(Cluster cluster) throws IOException {
    long allKeys = 0;
    List<Node> masters = cluster.masters();
    for (Node node : masters) {
      long keys;
      try {
        keys = links.number(node, "DBSIZE");
      } catch (Refusal refusal) {
        refusal.show(report);
        return;
      }
      allKeys += keys;
      report.plain(
          node
              + (" (" + node.id.substring(0, 8) + "...) -> ")
              + (keys + " keys | ")
              + (node.slots.cardinality() + " slots | ")
              + (node.replicas + " slaves.\n"));
    }
    report.success("[OK] " + allKeys + " keys in " + masters.size() + " masters.\n");
    report.plain(
        Report.twoDecimals(allKeys / (float) KeySlot.COUNT) + " keys per slot on average.\n");
  }
}
