package io.vigil.core.shards;

import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.Address;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.command.common.Help;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.router.KnownShard;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** SHARDS, which runs on the first group's primary. */
record ShardsCommand(Shards node) {
  private static final List<String> HELP =
      List.of(
          "ACCEPT-LOSS <host:port>",
          "    Give up the keys of the shard with that node, which is gone for good.",
          "AWAIT",
          "    Wait until all shards have the current users, scripts, functions and settings.",
          "KEEP <host:port>",
          "    Cancel the removal of the shard with that node, which gets its slots back.",
          "PAUSE",
          "    Stop moving slots until RESUME.",
          "REMOVE <host:port>",
          "    Move all slots off the shard with that node, and then remove it.",
          "RESUME",
          "    Move slots again, and retry those that have failed.",
          "SPREAD",
          "    Let shards join although clients have sent commands that will get CROSSSLOT.",
          "STATUS",
          "    Show the shards, their slots and load, and the running move.");

  CommandSpec spec() {
    return declare("shards", -2)
        .routing(Routing.FIRST_GROUP)
        .summary("Manages the shards of a deployment.")
        .container(
            change("accept-loss", 3)
                .arguments(arg("address", STRING))
                .summary("Gives up the keys of a shard that is gone.")
                .handler((Invocation in) -> change(in, each -> each.acceptLoss(address(in)))),
            declare("await", 2)
                .flags(CommandFlag.NO_AUTH, CommandFlag.NOSCRIPT, CommandFlag.NO_MULTI)
                .summary("Waits until all shards have the shared state.")
                .handler(this::await),
            declare("help", 2)
                .routing(Routing.THIS_NODE)
                .flags(CommandFlag.LOADING, CommandFlag.STALE)
                .summary("Lists the subcommands.")
                .handler(Help.of(HELP)),
            change("keep", 3)
                .arguments(arg("address", STRING))
                .summary("Cancels the removal of a shard.")
                .handler((Invocation in) -> change(in, each -> each.keep(address(in)))),
            change("pause", 2)
                .summary("Stops moving slots.")
                .handler(
                    (Invocation in) -> change(in, each -> coordinator().rebalancer.pause(true))),
            change("remove", 3)
                .arguments(arg("address", STRING))
                .summary("Drains a shard and removes it.")
                .handler((Invocation in) -> change(in, each -> each.drain(address(in)))),
            change("resume", 2)
                .summary("Moves slots again.")
                .handler(
                    (Invocation in) -> change(in, each -> coordinator().rebalancer.pause(false))),
            change("spread", 2)
                .summary("Lets shards join despite cross-slot commands.")
                .handler(
                    (Invocation in) ->
                        change(in, each -> node.entries.note(Admission.SPREAD_ANYWAY, "1"))),
            declare("status", 2)
                .flags(CommandFlag.NOSCRIPT)
                .summary("Shows the shards and the running move.")
                .handler((Invocation in) -> in.reply().bulk(status(coordinator()))));
  }

  private static CommandSpec.Builder declare(String name, int arity) {
    return command(name)
        .group(CommandGroup.SERVER)
        .since("7.0.0")
        .arity(arity)
        .complexity("O(N) for N shards");
  }

  private static CommandSpec.Builder change(String name, int arity) {
    return declare(name, arity)
        .flags(
            CommandFlag.ADMIN,
            CommandFlag.NOSCRIPT,
            CommandFlag.NO_MULTI,
            CommandFlag.MAY_REPLICATE);
  }

  private void change(Invocation in, Consumer<Admission> action) {
    Admission admission = coordinator().admission;
    if (!node.entries.mayPublish()) {
      throw new CommandError("TRYAGAIN The first group cannot be changed now");
    }
    action.accept(admission);
    node.soon(0);
    node.replication.gate.wrote();
    in.reply().ok();
  }

  private Coordinator coordinator() {
    if (node.coordinator == null) {
      throw new CommandError("ERR Send this to the main port of a node of the first group");
    }
    return node.coordinator;
  }

  private static Address address(Invocation in) {
    Address address = Address.parse(in.text(2));
    if (address == null) {
      throw new CommandError("ERR Name the shard by the host:port of one of its nodes");
    }
    return address;
  }

  /** It needs no right, because routers send it in the name of any user. */
  private void await(Invocation in) {
    if (in.session().needsAuthentication()) {
      throw new CommandError("NOAUTH Authentication required.");
    }
    if (node.map() == null || node.map().shards().size() == 1 || !in.mayBlock()) {
      in.reply().ok();
    } else {
      coordinator().awaitCopies(in.defer());
    }
  }

  /** In the format of INFO. */
  String status(Coordinator coordinator) {
    ShardMap map = node.map();
    Map<String, Integer> shares = Shares.parse(node.entries.note(Shares.NOTE));
    List<String> lines = new ArrayList<>();
    boolean balanced = true;
    int toMove = 0;
    for (Shard shard : map == null ? List.<Shard>of() : map.shards()) {
      ShardLink link = coordinator.links.get(shard.id());
      ShardReport report =
          link != null
              ? link.report
              : shard.equals(map.first()) ? node.orders.report(false, true) : null;
      BitSet slots =
          report == null
              ? new BitSet()
              : map.spread() ? report.ledger().owned() : node.slots.owned();
      int share =
          shard.leaving()
              ? 0
              : map.spread() ? shares.getOrDefault(shard.id(), 0) : slots.cardinality();
      String state = map.spread() ? stateOf(shard, link, shares) : "serving";
      balanced &=
          state.equals("serving")
              && share == slots.cardinality()
              && report != null
              && !report.isBusy();
      toMove += Math.max(0, slots.cardinality() - share);
      lines.add("shard" + lines.size() + ":" + describe(shard, state, slots, share, report));
    }
    Planning planning = coordinator.rebalancer.planning;
    if (balanced && map != null && map.spread()) {
      balanced = lines.size() > 1 && !planning.isDue(map);
    }
    lines.addAll(
        0, summary(coordinator, balanced, lines.size(), Math.max(toMove, planning.plannedSlots())));
    return String.join("\r\n", lines) + "\r\n";
  }

  private List<String> summary(Coordinator coordinator, boolean balanced, int shards, int toMove) {
    String waitingFor = coordinator.waitingFor();
    Rebalancer.Move move = coordinator.rebalancer.move;
    return List.of(
        "state:"
            + (!waitingFor.isEmpty() || node.map() == null
                ? "waiting"
                : balanced ? "balanced" : "moving"),
        "waiting_for:" + waitingFor,
        "shards:" + shards,
        "database:" + node.slots.database(),
        "spread:" + (node.slots.isSpread() ? 1 : 0),
        "cross_slot_commands:" + node.crossSlotCommands(),
        "last_loss_timestamp_seconds:" + node.notedNumber(Admission.LAST_LOSS),
        "slots_to_move:" + toMove,
        "move:"
            + (move == null
                ? ""
                : "from="
                    + move.source().name()
                    + ",to="
                    + move.target().name()
                    + ",ranges="
                    + ranges(move.slots())),
        "paused:" + (Rebalancer.isPaused(node) ? 1 : 0),
        "cannot_move:" + coordinator.rebalancer.planning.cannotMove(),
        "too_large:" + coordinator.rebalancer.planning.tooLarge,
        "last_failure:" + coordinator.rebalancer.planning.lastFailure);
  }

  private static String stateOf(Shard shard, ShardLink link, Map<String, Integer> shares) {
    if (link == null || !link.problem.isEmpty()) {
      return "unreachable";
    }
    if (shard.leaving()) {
      return "leaving";
    }
    if (!shares.containsKey(shard.id())) {
      return "joining";
    }
    return link.report.settled() ? "serving" : "recovering";
  }

  private String describe(Shard shard, String state, BitSet slots, int share, ShardReport report) {
    KnownShard known = node.directory.find(shard.id());
    ShardHost.Load load = report == null ? new ShardHost.Load(0, 0, 0, 0, 0, false) : report.load();
    return String.join(
        ",",
        "id=" + shard.id(),
        "nodes=" + shard.name(),
        "primary=" + (known == null || known.primary() == null ? "" : known.primary().joined()),
        "state=" + state,
        "slots=" + slots.cardinality(),
        "share=" + share,
        "keys=" + load.keys(),
        "used_bytes=" + load.usedBytes(),
        "limit_bytes=" + load.limitBytes(),
        "commands=" + load.commands(),
        "ranges=" + ranges(slots));
  }

  private static String ranges(BitSet slots) {
    return SlotRanges.text(slots).replace(',', ' ');
  }
}
