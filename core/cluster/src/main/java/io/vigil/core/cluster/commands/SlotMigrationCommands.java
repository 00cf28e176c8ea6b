package io.vigil.core.cluster.commands;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;

import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.SlotMigration;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.propagation.Position;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.Audit;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Origin;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Locale;

/**
 * The subcommands of CLUSTER that move slots with their keys: see {@link SlotMigrations}. Only
 * {@code common} is set on a server without cluster support.
 */
record SlotMigrationCommands(
    ClusterContext context,
    SlotMigrations migrations,
    CommandPolicy policy,
    ClusterCommands common) {

  List<CommandSpec> all() {
    return List.of(cancel(), list(), migrate(), synchronise());
  }

  // ---- begin

  private CommandSpec migrate() {
    return ClusterCommands.change("migrateslots", "9.0.0", -4)
        .arguments(
            block(
                    "migration-group",
                    flag("slotsrange-token", "SLOTSRANGE"),
                    block("range", arg("start-slot", INTEGER), arg("end-slot", INTEGER)).multiple(),
                    flag("node-token", "NODE"),
                    arg("node-id", STRING))
                .multiple())
        .summary("Starts an atomic migration of slots to other nodes.")
        .complexity("O(N) for N slots; the migration runs in the background")
        .handler(common.guarded(this::migrate));
  }

  /** Slots that are to go to one node. */
  private record Move(BitSet slots, ClusterNode target) {}

  private void migrate(Invocation in) {
    if (context.myself().isReplica()) {
      throw new CommandError("ERR Slot migration can only be used on primary nodes.");
    }
    List<Move> moves = new ArrayList<>();
    BitSet all = new BitSet(KeySlot.COUNT);
    int at = 2;
    while (at < in.count()) {
      // valkey-cli 9.1 sends the C string's terminator too, and Valkey stops comparing there.
      if (!in.is(at, "SLOTSRANGE") && !in.is(at, "SLOTSRANGE\0")) {
        throw CommandError.SYNTAX;
      }
      BitSet slots = new BitSet(KeySlot.COUNT);
      at = readRanges(in, at + 1, slots);
      requireOwn(slots);
      if (at + 1 >= in.count() || !in.is(at, "NODE")) {
        throw CommandError.SYNTAX;
      }
      moves.add(new Move(slots, target(in.text(at + 1))));
      if (all.intersects(slots)) {
        throw new CommandError("ERR Slot ranges in migrations overlap");
      }
      all.or(slots);
      at += 2;
    }
    all.stream().forEach(this::requireAtRest);
    policy.checkExport(all);
    moves.forEach(move -> migrations.give(move.slots(), move.target));
    in.reply().ok();
  }

  /** Reads ranges of slots as far as they go; returns the index of the word behind them. */
  private static int readRanges(Invocation in, int first, BitSet slots) {
    List<int[]> ranges = new ArrayList<>();
    int at = first;
    while (at < in.count() && in.isInteger(at)) {
      int from = SlotCommands.slot(in, at);
      if (at + 1 >= in.count()) {
        throw new CommandError("ERR No end slot for final slot range");
      }
      int to = SlotCommands.slot(in, at + 1);
      if (from > to) {
        throw new CommandError(
            "ERR Start slot number " + from + " is greater than end slot number " + to + ".");
      }
      for (int[] range : ranges) {
        if (from <= range[1] && range[0] <= to) {
          throw new CommandError(
              "ERR Slot range "
                  + (from + "-" + to)
                  + " overlaps with previous range "
                  + (range[0] + "-" + range[1])
                  + ".");
        }
      }
      ranges.add(new int[] {from, to});
      slots.set(from, to + 1);
      at += 2;
    }
    if (at == first) {
      throw new CommandError("ERR No slot ranges specified");
    }
    return at;
  }

  private void requireOwn(BitSet slots) {
    ClusterNode owner = ownerOf(slots);
    if (owner != context.myself()) {
      throw new CommandError("ERR Slots are not served by this node.");
    }
  }

  private ClusterNode ownerOf(BitSet slots) {
    ClusterNode owner = null;
    for (int slot = slots.nextSetBit(0); slot >= 0; slot = slots.nextSetBit(slot + 1)) {
      ClusterNode next = context.map().owner(slot);
      if (next == null) {
        throw new CommandError("ERR Slot " + slot + " has no node served.");
      }
      if (owner != null && next != owner) {
        throw new CommandError("ERR Requested slots span multiple shards");
      }
      owner = next;
    }
    return owner;
  }

  private ClusterNode target(String id) {
    if (!ClusterNode.isId(id)) {
      throw new CommandError("ERR Invalid node name: " + id);
    }
    ClusterNode node = context.map().find(id);
    if (node == null) {
      throw new CommandError("ERR Unknown node name: " + id);
    }
    if (node == context.myself()) {
      throw new CommandError("ERR Target node can not be this node.");
    }
    if (node.isReplica()) {
      throw new CommandError("ERR Target node is not a master");
    }
    return node;
  }

  private void requireAtRest(int slot) {
    if (migrations.gives(slot)) {
      throw new CommandError("ERR I am already migrating slot " + slot + ".");
    }
    if (context.map().isInTransit(slot)) {
      throw new CommandError("ERR Slots are being manually migrated");
    }
  }

  // ---- look, and end

  private CommandSpec cancel() {
    return ClusterCommands.change("cancelslotmigrations", "9.0.0", 2)
        .summary("Cancels all outgoing slot migrations.")
        .complexity("O(N) for N migrations")
        .handler(
            common.guarded(
                in -> {
                  if (!migrations.cancel()) {
                    throw new CommandError("ERR No migrations ongoing");
                  }
                  in.reply().ok();
                }));
  }

  private CommandSpec list() {
    return ClusterCommands.change("getslotmigrations", "9.0.0", 2)
        .audit(Audit.NEVER)
        .summary("Lists active and recent slot migrations.")
        .complexity("O(N) for N migrations")
        .handler(common.guarded(this::list));
  }

  private void list(Invocation in) {
    Collection<SlotMigration> records = migrations.records();
    in.reply().array(records.size());
    records.forEach(record -> tell(record, in.reply()));
  }

  private static void tell(SlotMigration record, ReplyWriter out) {
    boolean named = record.sourceId() != null;
    out.map(named ? 12 : 10);
    text(out, "name", record.name());
    text(out, "operation", record.export() ? "EXPORT" : "IMPORT");
    text(out, "slot_ranges", record.ranges());
    if (named) {
      text(out, "target_node", record.targetId());
      text(out, "source_node", record.sourceId());
    }
    out.field("create_time", record.createdSeconds());
    out.field("last_update_time", record.updatedSeconds());
    out.field("last_ack_time", record.heardSeconds());
    text(out, "state", record.state().word());
    text(out, "message", record.message());
    out.field("cow_size", 0);
    out.field("remaining_repl_size", 0);
  }

  private static void text(ReplyWriter out, String name, String value) {
    out.bulk(name);
    out.bulk(value);
  }

  // ---- what nodes say to each other

  private CommandSpec synchronise() {
    return ClusterCommands.change("syncslots", "9.0.0", -3)
        .audit(Audit.NEVER)
        .summary("Coordinates a slot migration between nodes. Internal.")
        .complexity("That of the subcommand")
        .handler(common.guarded(this::synchronise));
  }

  private void synchronise(Invocation in) {
    boolean fromPrimary = in.origin() == Origin.PRIMARY_LINK;
    if (in.origin() == Origin.LOADING) {
      return; // Valkey logs these in its AOF, but a migration does not survive a restart.
    }
    if (in.is(2, "CONF") && fromPrimary) {
      if (in.count() == 5 && in.is(3, "ASM-TASK")) {
        RedisSlotMigration.taskChanged(context, in.text(4));
      }
    } else if (in.is(2, "ESTABLISH")) {
      establish(in, fromPrimary);
    } else if (in.is(2, "OUTCOME") && in.count() == 5) {
      in.reply().bulk(policy.outcome(in.text(3), in.text(4)));
    } else if (in.is(2, "FINISH") && fromPrimary) {
      finish(in);
    } else if (!isStep(in)) {
      throw CommandError.SYNTAX;
    } else if (!fromPrimary) { // Valkey passes all that it hears on to its replicas.
      throw new CommandError(
          "ERR CLUSTER SYNCSLOTS "
              + in.text(2).toUpperCase(Locale.ROOT)
              + " should only be used by slot migration clients");
    }
  }

  private static boolean isStep(Invocation in) {
    List<String> steps =
        List.of(
            "ACK",
            "SNAPSHOT-EOF",
            "REQUEST-PAUSE",
            "PAUSED",
            "REQUEST-FAILOVER",
            "FAILOVER-GRANTED");
    return steps.stream().anyMatch(step -> in.is(2, step));
  }

  /** ESTABLISH SOURCE id NAME name SLOTSRANGE start end ... [STRONG group] */
  private void establish(Invocation in, boolean fromPrimary) {
    boolean formed =
        in.count() >= 10
            && in.is(3, "SOURCE")
            && ClusterNode.isId(in.text(4))
            && in.is(5, "NAME")
            && ClusterNode.isId(in.text(6))
            && in.is(7, "SLOTSRANGE");
    if (!formed) {
      throw CommandError.SYNTAX;
    }
    BitSet slots = new BitSet(KeySlot.COUNT);
    int end = readRanges(in, 8, slots);
    boolean grouped =
        end + 2 == in.count() && in.is(end, "STRONG") && Position.isId(in.text(end + 1));
    if (end != in.count() && !grouped) {
      throw CommandError.SYNTAX;
    }
    String name = in.text(6);
    if (fromPrimary) {
      migrations.watch(name, slots);
      return;
    }
    ClusterNode source = source(in.text(4), slots);
    if (!in.mayBlock()) {
      throw new CommandError("ERR Slots cannot be imported inside a transaction or script");
    }
    String sourceGroup = grouped ? in.text(end + 1) : null;
    policy.checkImport(sourceGroup);
    migrations.take(name, slots, source, sourceGroup, in.session(), in.defer());
  }

  private ClusterNode source(String id, BitSet slots) {
    ClusterNode self = context.myself();
    if (self.isReplica()) {
      throw new CommandError("ERR Slot migration can only be used on primary nodes.");
    }
    ClusterNode source = context.map().find(id);
    if (source == null) {
      throw new CommandError("ERR Target node does not know the source node");
    }
    if (source == self) {
      throw new CommandError("ERR Source node is target node itself");
    }
    if (ownerOf(slots) != source) {
      throw new CommandError("ERR Target node does not agree about current slot ownership");
    }
    boolean busy = slots.stream().anyMatch(migrations::expectsKeysOf);
    if (busy) {
      throw new CommandError("ERR Slot import in progress.");
    }
    return source;
  }

  /** FINISH STATE state NAME name [MESSAGE message] */
  private void finish(Invocation in) {
    boolean formed = in.count() >= 7 && in.is(3, "STATE") && in.is(5, "NAME");
    if (!formed) {
      throw CommandError.SYNTAX;
    }
    String message = in.count() > 8 ? in.text(8) : "";
    migrations.watched(in.text(6), in.is(4, "SUCCESS"), message);
  }
}
