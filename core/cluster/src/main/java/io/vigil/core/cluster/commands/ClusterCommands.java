package io.vigil.core.cluster.commands;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandFlag.ADMIN;
import static io.vigil.core.spec.CommandFlag.FAST;
import static io.vigil.core.spec.CommandFlag.LOADING;
import static io.vigil.core.spec.CommandFlag.NOSCRIPT;
import static io.vigil.core.spec.CommandFlag.NO_ASYNC_LOADING;
import static io.vigil.core.spec.CommandFlag.STALE;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.Address;
import io.vigil.core.base.NumericAddress;
import io.vigil.core.cluster.bus.Bus;
import io.vigil.core.cluster.failover.Failover;
import io.vigil.core.cluster.gossip.Membership;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.cluster.ownership.RoleChanges;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodeAddress;
import io.vigil.core.cluster.topology.NodesText;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Help;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Handler;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * CLUSTER: who is in the cluster and what becomes of its nodes. The subcommands about slots stand
 * in {@link SlotCommands}.
 *
 * <p>Changes of this node's slots, peers and primary are answered once they are on disk, so that no
 * crash takes back what was said to be done. A transaction cannot wait for that.
 */
public final class ClusterCommands {
  static final String CHANCE = "nondeterministic_output";
  private static final CommandError DISABLED =
      new CommandError("ERR This instance has cluster support disabled");

  // All null on a server without cluster support.
  private final ClusterContext context;
  private final Bus bus;
  private final Membership membership;
  private final Failover failover;
  private final RoleChanges roles;
  private final SlotMigrations migrations;
  private final CommandPolicy policy;
  private final SlotUsage usage;

  public ClusterCommands(
      ClusterContext context,
      Bus bus,
      Membership membership,
      Failover failover,
      RoleChanges roles,
      SlotMigrations migrations,
      CommandPolicy policy,
      SlotUsage usage) {
    this.context = context;
    this.bus = bus;
    this.membership = membership;
    this.failover = failover;
    this.roles = roles;
    this.migrations = migrations;
    this.policy = policy;
    this.usage = usage;
  }

  /** The commands of a server without cluster support, which all reply with an error. */
  public static ClusterCommands disabled() {
    return new ClusterCommands(null, null, null, null, null, null, null, null);
  }

  /** The text of CLUSTER INFO. */
  public String infoText() {
    return new ClusterInfo(context, bus, membership.health()).text();
  }

  /** All commands of this file. */
  public List<CommandSpec> all() {
    List<CommandSpec> parts =
        new ArrayList<>(new SlotCommands(context, roles, migrations, policy, this).all());
    parts.addAll(new SlotMigrationCommands(context, migrations, policy, this).all());
    parts.addAll(
        List.of(
            bumpEpoch(),
            countFailureReports(),
            failover(),
            new FlushSlotCommand(this).spec(),
            forget(),
            help(),
            info(),
            links(),
            meet(),
            myId(),
            myShardId(),
            nodes(),
            replicas("replicas", "5.0.0", null),
            replicas("slaves", "3.0.0", "`CLUSTER REPLICAS`"),
            replicate(),
            reset(),
            saveConfig(),
            setConfigEpoch(),
            shards(),
            new SlotStatsCommand(context, usage, this).spec(),
            slots()));
    CommandSpec container =
        command("cluster")
            .routing(Routing.THIS_NODE)
            .group(CommandGroup.CLUSTER)
            .since("3.0.0")
            .arity(-2)
            .summary("Inspects and manages the cluster.")
            .complexity("That of the subcommand")
            .container(parts.toArray(CommandSpec[]::new));
    return List.of(
        container,
        asking(),
        RedisSlotMigration.trimSlots(context, migrations, this),
        new ClusterScanCommand(context, this).spec());
  }

  private CommandSpec asking() {
    return command("asking")
        .routing(Routing.THIS_NODE)
        .group(CommandGroup.CLUSTER)
        .since("3.0.0")
        .arity(1)
        .flags(FAST)
        .categories(AclCategory.CONNECTION)
        .summary("Allows the next command to access a slot that is being imported.")
        .complexity("O(1)")
        .handler(
            guarded(
                in -> {
                  in.session().asking(true);
                  in.reply().ok();
                }));
  }

  // ---- what all have in common

  /** Subcommands that anybody may use. */
  static CommandSpec.Builder sub(String name, String since, int arity) {
    return command(name).group(CommandGroup.CLUSTER).since(since).arity(arity).flags(STALE);
  }

  /** Subcommands that change the cluster. */
  static CommandSpec.Builder change(String name, String since, int arity) {
    return sub(name, since, arity).flags(ADMIN, NO_ASYNC_LOADING);
  }

  /** The handler, where there is a cluster. */
  <C extends Invocation> Handler<C> guarded(Handler<C> handler) {
    return in -> {
      if (context == null) {
        throw DISABLED;
      }
      handler.run(in);
    };
  }

  /** Answers OK once what the command has changed is on disk. */
  void okOnceSaved(Invocation in) {
    answerOnceSaved(in, ReplyWriter::ok);
  }

  private void answerOnceSaved(Invocation in, Consumer<ReplyWriter> answer) {
    context.changed();
    if (!in.mayBlock()) {
      answer.accept(in.reply());
      return;
    }
    Deferred reply = in.defer();
    context.file().save(error -> reply.complete(unlessUnsaved(error, answer)));
  }

  /** {@code answer}, or the error of saving nodes.conf if there is one. */
  static Consumer<ReplyWriter> unlessUnsaved(String error, Consumer<ReplyWriter> answer) {
    return error == null
        ? answer
        : writer -> writer.error("ERR error saving the cluster node config: " + error);
  }

  /** The node whose id is the word at {@code index}, or an error. */
  ClusterNode node(Invocation in, int index, String otherwise) {
    ClusterNode node = context.map().find(in.text(index));
    if (node == null) {
      throw new CommandError("ERR " + otherwise + " " + in.text(index));
    }
    return node;
  }

  private ClusterReplies replies(Invocation in) {
    return new ClusterReplies(context, bus, in.reply(), context.routeOf(in.client()));
  }

  // ---- looking at the cluster

  private CommandSpec info() {
    return sub("info", "3.0.0", 2)
        .tips(CHANCE)
        .summary("Returns the cluster's state and statistics.")
        .complexity("O(1)")
        .handler(guarded(in -> in.reply().verbatim("txt", infoText())));
  }

  private CommandSpec nodes() {
    return sub("nodes", "3.0.0", 2)
        .tips(CHANCE)
        .summary("Lists all nodes and their slots in nodes.conf format.")
        .complexity("O(N) for N nodes")
        .handler(
            guarded(
                in ->
                    in.reply()
                        .verbatim(
                            "txt", context.nodesText().forClient(context.routeOf(in.client())))));
  }

  private CommandSpec slots() {
    return sub("slots", "3.0.0", 2)
        .flags(LOADING)
        .tips(CHANCE)
        .deprecated("7.0.0", "`CLUSTER SHARDS`")
        .history("4.0.0", "Added node IDs.")
        .history("7.0.0", "Added network metadata.")
        .summary("Returns each slot range with the nodes that serve it.")
        .complexity("O(N) for N nodes")
        .handler(guarded(in -> replies(in).slots()));
  }

  private CommandSpec shards() {
    return sub("shards", "7.0.0", 2)
        .flags(LOADING)
        .tips(CHANCE)
        .summary("Lists the primaries with their replicas and slots.")
        .complexity("O(N) for N nodes")
        .handler(guarded(in -> replies(in).shards()));
  }

  private CommandSpec links() {
    return sub("links", "7.0.0", 2)
        .tips(CHANCE)
        .summary("Lists this node's cluster bus links.")
        .complexity("O(N) for N nodes")
        .handler(guarded(in -> replies(in).links()));
  }

  private CommandSpec myId() {
    return sub("myid", "3.0.0", 2)
        .flags(LOADING)
        .summary("Returns this node's ID.")
        .complexity("O(1)")
        .handler(guarded(in -> in.reply().bulk(context.myself().id())));
  }

  private CommandSpec myShardId() {
    return sub("myshardid", "7.2.0", 2)
        .flags(LOADING)
        .tips(CHANCE)
        .summary("Returns this node's shard ID.")
        .complexity("O(1)")
        .handler(guarded(in -> in.reply().bulk(context.myself().shardId())));
  }

  private CommandSpec replicas(String name, String since, String replacedBy) {
    CommandSpec.Builder builder =
        sub(name, since, 3)
            .flags(ADMIN)
            .tips(CHANCE)
            .arguments(arg("node-id", STRING))
            .audit(Audit.NEVER)
            .summary("Lists a primary's replicas in nodes.conf format.")
            .complexity("O(N) for N replicas");
    if (replacedBy != null) {
      builder.deprecated("5.0.0", replacedBy);
    }
    return builder.handler(guarded(this::listReplicas));
  }

  private void listReplicas(Invocation in) {
    ClusterNode node = node(in, 2, "Unknown node");
    if (node.isReplica()) {
      throw new CommandError("ERR The specified node is not a master");
    }
    NodesText text = context.nodesText();
    in.reply().array(node.replicas().size());
    for (ClusterNode replica : node.replicas()) {
      in.reply().bulk(text.line(replica, context.routeOf(in.client())));
    }
  }

  private CommandSpec countFailureReports() {
    return sub("count-failure-reports", "3.0.0", 3)
        .flags(ADMIN)
        .tips(CHANCE)
        .arguments(arg("node-id", STRING))
        .audit(Audit.NEVER)
        .summary("Counts the active failure reports for a node.")
        .complexity("O(N) for N reports")
        .handler(
            guarded(
                in -> in.reply().integer(membership.failureReports(node(in, 2, "Unknown node")))));
  }

  // ---- who is in the cluster

  private CommandSpec meet() {
    return change("meet", "3.0.0", -4)
        .arguments(
            arg("ip", STRING),
            arg("port", INTEGER),
            arg("cluster_bus_port", INTEGER).since("4.0.0").optional())
        .history("4.0.0", "Added the cluster bus port.")
        .summary("Starts a handshake that joins another node to the cluster.")
        .complexity("O(1)")
        .handler(guarded(this::meet));
  }

  private void meet(Invocation in) {
    in.limitSubcommand(5);
    String host = in.text(2);
    long port =
        in.integer(3, new CommandError("ERR Invalid TCP base port specified: " + in.text(3)));
    long busPort =
        in.count() == 5
            ? in.integer(4, new CommandError("ERR Invalid TCP bus port specified: " + in.text(4)))
            : port + NodeAddress.BUS_OFFSET;
    if (!NumericAddress.isValid(host) || !isPort(port) || !isPort(busPort)) {
      throw new CommandError("ERR Invalid node address specified: " + host + ":" + in.text(3));
    }
    membership.meet(new NodeAddress(host, (int) port, 0, (int) busPort));
    in.reply().ok();
  }

  private static boolean isPort(long number) {
    return number > 0 && number <= Address.MAX_PORT;
  }

  private CommandSpec forget() {
    return change("forget", "3.0.0", 3)
        .arguments(arg("node-id", STRING))
        .summary("Removes a node and bans it from rejoining for one minute.")
        .complexity("O(1)")
        .handler(guarded(this::forget));
  }

  private void forget(Invocation in) {
    if (context.map().find(in.text(2)) == null
        && membership.forgotten().contains(in.text(2), context.nowMs())) {
      in.reply().ok(); // another node that was told so has passed it on
      return;
    }
    ClusterNode node = node(in, 2, "Unknown node");
    if (node == context.myself()) {
      throw new CommandError("ERR I tried hard but I can't forget myself...");
    }
    if (node == context.myself().primary()) {
      throw new CommandError("ERR Can't forget my master!");
    }
    membership.forgotten().forget(node);
    okOnceSaved(in);
  }

  private CommandSpec replicate() {
    return change("replicate", "3.0.0", -3)
        .arguments(
            oneOf(
                "primary",
                arg("node-id", STRING),
                block("no-one", flag("no", "NO"), flag("one", "ONE"))))
        .summary("Makes this node a replica of a primary.")
        .complexity("O(1)")
        .handler(guarded(this::replicate));
  }

  private void replicateNoOne(Invocation in) {
    if (in.count() != 4 || !in.is(2, "NO") || !in.is(3, "ONE")) {
      throw new CommandError("ERR wrong number of arguments for 'cluster|replicate' command");
    }
    if (context.myself().isReplica()) {
      policy.checkLeaveShard();
      roles.leaveShard();
    }
    okOnceSaved(in);
  }

  private void replicate(Invocation in) {
    if (in.count() > 3) {
      replicateNoOne(in);
      return;
    }
    ClusterNode primary = node(in, 2, "Unknown node");
    RoleVerdict.ofReplicate(context.myself(), primary, context.server().hasKeys()).enforce();
    policy.checkLeaveShard();
    roles.replicate(primary);
    okOnceSaved(in);
  }

  private CommandSpec failover() {
    return change("failover", "3.0.0", -2)
        .arguments(
            oneOf("options", flag("force", "FORCE"), flag("takeover", "TAKEOVER")).optional())
        .summary("Promotes this replica in a manual failover.")
        .complexity("O(1)")
        .handler(guarded(this::failover));
  }

  private void failover(Invocation in) {
    boolean takeover = in.count() == 3 && in.is(2, "TAKEOVER");
    boolean forced = takeover || in.count() == 3 && in.is(2, "FORCE");
    if (in.count() > 3 || in.count() == 3 && !forced) {
      throw CommandError.SYNTAX;
    }
    RoleVerdict.ofFailover(context.myself(), forced, takeover, context.isSynced()).enforce();
    if (takeover) {
      policy.checkTakeover();
      roles.takeOver();
      okOnceSaved(in);
    } else {
      failover.beginHandover(forced);
      in.reply().ok();
    }
  }

  private CommandSpec reset() {
    return sub("reset", "3.0.0", -2)
        .flags(ADMIN, NOSCRIPT)
        .arguments(oneOf("hard_soft", flag("hard", "HARD"), flag("soft", "SOFT")).optional())
        .summary("Clears this node's peers and slot assignments.")
        .complexity("O(N) for N nodes; a replica also deletes its data")
        .handler(guarded(this::reset));
  }

  private void reset(Invocation in) {
    boolean hard = in.count() == 3 && in.is(2, "HARD");
    if (in.count() > 3 || in.count() == 3 && !hard && !in.is(2, "SOFT")) {
      throw CommandError.SYNTAX;
    }
    if (context.myself().isPrimary() && context.server().hasKeys()) {
      throw new CommandError("ERR CLUSTER RESET can't be called with master nodes containing keys");
    }
    policy.checkLeaveShard();
    roles.reset(hard);
    okOnceSaved(in);
  }

  // ---- epochs and the file

  private CommandSpec bumpEpoch() {
    return change("bumpepoch", "3.0.0", 2)
        .tips(CHANCE)
        .summary("Advances this node's configuration epoch.")
        .complexity("O(1)")
        .handler(
            guarded(
                in -> {
                  String what = context.bumpEpoch() ? "BUMPED " : "STILL ";
                  String answer = what + context.myself().configEpoch();
                  answerOnceSaved(in, reply -> reply.simple(answer));
                }));
  }

  private CommandSpec setConfigEpoch() {
    return change("set-config-epoch", "3.0.0", 3)
        .arguments(arg("config-epoch", INTEGER))
        .summary("Sets a new node's configuration epoch.")
        .complexity("O(1)")
        .handler(guarded(this::setConfigEpoch));
  }

  private void setConfigEpoch(Invocation in) {
    long epoch = in.integer(2);
    if (epoch < 0) {
      throw new CommandError("ERR Invalid config epoch specified: " + epoch);
    }
    if (context.map().count() > 1) {
      throw new CommandError(
          "ERR The user can assign a config epoch only when the node does not know any other"
              + " node.");
    }
    ClusterNode self = context.myself();
    if (self.configEpoch() != 0) {
      throw new CommandError("ERR Node config epoch is already non-zero");
    }
    self.configEpoch(epoch);
    context.map().observeEpoch(epoch);
    context.log().warning("configEpoch set to " + epoch + " via CLUSTER SET-CONFIG-EPOCH");
    okOnceSaved(in);
  }

  private CommandSpec saveConfig() {
    return change("saveconfig", "3.0.0", 2)
        .summary("Saves the cluster configuration file.")
        .complexity("O(1)")
        .handler(guarded(this::okOnceSaved));
  }

  private CommandSpec help() {
    return Help.command(CommandGroup.CLUSTER, "5.0.0")
        .handler(guarded(in -> Help.reply(in, ClusterHelp.LINES)));
  }
}
