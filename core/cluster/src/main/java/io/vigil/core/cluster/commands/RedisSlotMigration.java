package io.vigil.core.cluster.commands;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.Numbers;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.util.BitSet;

/** What a Redis 8 primary propagates while CLUSTER MIGRATION moves slots to or from it. */
final class RedisSlotMigration {

  private RedisSlotMigration() {}

  static CommandSpec trimSlots(
      ClusterContext context, SlotMigrations migrations, ClusterCommands common) {
    return command("trimslots")
        .routing(Routing.FIRST_GROUP)
        .group(CommandGroup.SERVER)
        .since("8.4.0")
        .arity(-5)
        .flags(CommandFlag.WRITE)
        .categories(AclCategory.KEYSPACE, AclCategory.DANGEROUS)
        .arguments(
            arg("numranges", INTEGER).token("RANGES"),
            block("slots", arg("startslot", INTEGER), arg("endslot", INTEGER)).multiple())
        .summary("Deletes the keys of slots that this node does not serve.")
        .complexity("O(N) for N keys in the slots")
        .handler(common.guarded((DataInvocation in) -> trim(context, migrations, in)));
  }

  private static void trim(ClusterContext context, SlotMigrations migrations, DataInvocation in) {
    BitSet slots = ranges(in);
    // A primary's command can arrive before the gossip that reassigns the slots.
    boolean fromClient = !in.origin().mustObey();
    if (fromClient) {
      slots.stream().forEach(slot -> requireUnserved(context, migrations, slot));
      in.preventPropagation(); // Valkey and older replicas do not know the command.
    }
    slots.stream().forEach(slot -> FlushSlotCommand.deleteKeys(in, slot, fromClient, key -> {}));
    in.reply().ok();
  }

  private static void requireUnserved(ClusterContext context, SlotMigrations migrations, int slot) {
    if (context.map().owner(slot) == context.myself().shardPrimary()
        || migrations.expectsKeysOf(slot)) {
      throw new CommandError("ERR the slot " + slot + " is served by this node");
    }
  }

  private static BitSet ranges(DataInvocation in) {
    if (!in.is(1, "RANGES")) {
      throw new CommandError("ERR missing ranges argument");
    }
    if (in.integer(2) != (in.count() - 3) / 2 || in.count() % 2 == 0) {
      throw new CommandError("ERR invalid number of ranges");
    }
    BitSet slots = new BitSet(KeySlot.COUNT);
    for (int i = 3; i < in.count(); i += 2) {
      int first = SlotCommands.slot(in, i);
      int last = SlotCommands.slot(in, i + 1);
      if (first > last) {
        throw new CommandError(
            "ERR start slot number " + first + " is greater than end slot number " + last);
      }
      slots.set(first, last + 1);
    }
    return slots;
  }

  /**
   * Marks the keys of an unfinished import as unserved, so that a promoted replica deletes them.
   *
   * @param task {@code id:source:target:operation:state:first-last first-last ...}
   */
  static void taskChanged(ClusterContext context, String task) {
    String[] fields = task.split(":", -1);
    if (fields.length < 6 || !fields[3].equals("import")) {
      return;
    }
    boolean unfinished = !fields[4].equals("completed");
    ClusterNode primary = context.myself().shardPrimary();
    for (String range : fields[5].split(" ")) {
      String[] ends = range.split("-", -1);
      int last = slot(ends[ends.length - 1]);
      for (int slot = slot(ends[0]); slot <= last; slot++) {
        context.map().unserved().set(slot, unfinished && context.map().owner(slot) != primary);
      }
    }
    context.changed();
  }

  private static int slot(String text) {
    long slot = Numbers.parseLong(text).orElse(-1);
    if (slot < 0 || slot >= KeySlot.COUNT) {
      throw CommandError.SYNTAX;
    }
    return (int) slot;
  }
}
