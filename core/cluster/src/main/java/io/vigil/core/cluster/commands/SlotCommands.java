package io.vigil.core.cluster.commands;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.Type.STRING;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.block;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.KeySlot;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.cluster.ownership.RoleChanges;
import io.vigil.core.cluster.topology.ClusterMap;
import io.vigil.core.cluster.topology.ClusterNode;
import io.vigil.core.cluster.topology.NodesFile;
import io.vigil.core.command.common.Deferred;
import io.vigil.core.command.common.Invocation;
import io.vigil.core.resp.Phrase;
import io.vigil.core.resp.ReplyWriter;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Origin;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The subcommands of CLUSTER about slots: who has them, and which keys are in them. Only {@code
 * common} is set on a server without cluster support.
 */
record SlotCommands(
    ClusterContext context,
    RoleChanges roles,
    SlotMigrations migrations,
    CommandPolicy policy,
    ClusterCommands common) {
  private static final CommandError WRONG_SLOT =
      new CommandError("ERR Invalid or out of range slot");
  private static final CommandError NOT_PRIMARY =
      new CommandError("ERR Target node is not a master");

  private static final long REPLICA_TIMEOUT_MS = 2000;

  List<CommandSpec> all() {
    return List.of(
        several("addslots", true),
        ranges("addslotsrange", true),
        countKeys(),
        several("delslots", false),
        ranges("delslotsrange", false),
        flushSlots(),
        getKeys(),
        keySlot(),
        setSlot());
  }

  // ---- who has a slot

  private CommandSpec several(String name, boolean add) {
    return ClusterCommands.change(name, "3.0.0", -3)
        .arguments(arg("slot", INTEGER).multiple())
        .summary(add ? "Assigns slots to this node." : "Marks slots as unassigned.")
        .complexity("O(N) for N slots named")
        .handler(
            common.guarded(
                in -> {
                  Chosen chosen = new Chosen(add);
                  for (int i = 2; i < in.count(); i++) {
                    slot(in, i);
                  }
                  for (int i = 2; i < in.count(); i++) {
                    chosen.add(slot(in, i));
                  }
                  chosen.apply(in);
                }));
  }

  private CommandSpec ranges(String name, boolean add) {
    return ClusterCommands.change(name, "7.0.0", -4)
        .arguments(
            block("start-slot_end-slot", arg("start-slot", INTEGER), arg("end-slot", INTEGER))
                .multiple())
        .summary(add ? "Assigns slot ranges to this node." : "Marks slot ranges as unassigned.")
        .complexity("O(N) for N slots in the ranges")
        .handler(common.guarded(in -> changeRanges(in, add)));
  }

  private void changeRanges(Invocation in, boolean add) {
    if (in.count() % 2 == 1) {
      throw CommandError.wrongArity(in.command().fullName());
    }
    Chosen chosen = new Chosen(add);
    for (int i = 2; i < in.count(); i += 2) {
      int first = slot(in, i);
      int last = slot(in, i + 1);
      if (first > last) {
        throw new CommandError(
            "ERR start slot number " + first + " is greater than end slot number " + last);
      }
      for (int slot = first; slot <= last; slot++) {
        chosen.add(slot);
      }
    }
    chosen.apply(in);
  }

  /** Slots that are to be given to this node, or taken from theirs: all or none. */
  private final class Chosen {
    private final boolean add;
    private final BitSet slots = new BitSet(KeySlot.COUNT);

    Chosen(boolean add) {
      this.add = add;
    }

    void add(int slot) {
      boolean taken = context.map().owner(slot) != null;
      if (taken == add) {
        throw new CommandError("ERR Slot " + slot + " is already " + (add ? "busy" : "unassigned"));
      }
      if (slots.get(slot)) {
        throw new CommandError("ERR Slot " + slot + " specified multiple times");
      }
      slots.set(slot);
    }

    void apply(Invocation in) {
      policy.assign(slots, add);
      roles.assign(slots, add);
      common.okOnceSaved(in);
    }
  }

  static int slot(Invocation in, int index) {
    long slot = in.integer(index, WRONG_SLOT);
    if (slot < 0 || slot >= KeySlot.COUNT) {
      throw WRONG_SLOT;
    }
    return (int) slot;
  }

  private CommandSpec flushSlots() {
    return ClusterCommands.change("flushslots", "3.0.0", 2)
        .summary("Unassigns all slots of this node, which must be empty.")
        .complexity("O(1)")
        .handler(
            common.guarded(
                in -> {
                  if (context.server().hasKeys()) {
                    throw new CommandError("ERR DB must be empty to perform CLUSTER FLUSHSLOTS.");
                  }
                  policy.assign(context.myself().slots(), false);
                  context.map().releaseAll(context.myself());
                  common.okOnceSaved(in);
                }));
  }

  private CommandSpec setSlot() {
    return ClusterCommands.change("setslot", "3.0.0", -4)
        .arguments(
            arg("slot", INTEGER),
            oneOf(
                "subcommand",
                arg("node-id", STRING).token("IMPORTING"),
                arg("node-id", STRING).token("MIGRATING"),
                arg("node-id", STRING).token("NODE"),
                flag("stable", "STABLE")),
            arg("timeout", INTEGER).token("TIMEOUT").optional())
        .summary("Sets a slot's migration state or owner.")
        .complexity("O(1)")
        .handler(common.guarded(this::setSlot));
  }

  private void setSlot(Invocation in) {
    if (in.origin().mustObey()) {
      if (in.origin() == Origin.PRIMARY_LINK) {
        migrations
            .marks()
            .changeReceived(IntStream.range(2, in.count()).mapToObj(in::text).toList());
      }
      return;
    }
    if (context.myself().isReplica()) {
      throw new CommandError(Phrase.SETSLOT_ON_REPLICA.error(""));
    }
    int slot = slot(in, 2);
    boolean timed = in.count() >= 6 && in.is(in.count() - 2, "TIMEOUT");
    long timeoutMs = timed ? timeoutMs(in) : REPLICA_TIMEOUT_MS;
    int count = timed ? in.count() - 2 : in.count();
    boolean named = count == 5;
    if (migrations.gives(slot)) {
      throw new CommandError("ERR Slot export in progress.");
    }
    if (migrations.takes(slot)) {
      throw new CommandError("ERR Slot import in progress.");
    }
    if (named && !(in.is(3, "NODE") && keepsOwnSlots(in, slot))) {
      policy.checkKeyByKeyMigration();
    }
    boolean opens = named && (in.is(3, "MIGRATING") || in.is(3, "IMPORTING"));
    boolean replicated = opens || context.map().isInTransit(slot);
    if (replicated && context.server().isHandingOver()) {
      throw new CommandError("TRYAGAIN A failover of this node is in progress");
    }
    boolean gained = false;
    if (named && in.is(3, "MIGRATING")) {
      migrate(in, slot);
    } else if (named && in.is(3, "IMPORTING")) {
      importSlot(in, slot);
    } else if (named && in.is(3, "NODE")) {
      gained = give(in, slot);
    } else if (count == 4 && in.is(3, "STABLE")) {
      migrations.marks().close(slot);
    } else {
      throw new CommandError(
          "ERR Invalid CLUSTER SETSLOT action or number of arguments. Try CLUSTER HELP");
    }
    context.changed();
    if (replicated && in.mayBlock()) {
      okOnceSafe(in, timeoutMs, gained);
    } else if (gained) {
      common.okOnceSaved(in);
    } else {
      in.reply().ok();
    }
  }

  private static long timeoutMs(Invocation in) {
    long timeoutMs =
        in.integer(
            in.count() - 1, new CommandError("ERR timeout is not an integer or out of range"));
    if (timeoutMs < 0) {
      throw new CommandError("ERR timeout is negative");
    }
    return timeoutMs == 0 ? Long.MAX_VALUE : timeoutMs;
  }

  /**
   * Replies once the replicas have the change. A source that forgot its mark in a crash would
   * report the moved keys as missing, so that is saved first too; but a full disk must not prevent
   * moving slots away from it.
   */
  private void okOnceSafe(Invocation in, long timeoutMs, boolean gained) {
    Deferred reply = in.defer();
    NodesFile.Outcome saved =
        error ->
            migrations
                .marks()
                .whenReplicated(
                    timeoutMs,
                    () ->
                        reply.complete(
                            ClusterCommands.unlessUnsaved(gained ? error : null, ReplyWriter::ok)));
    if (gained || in.is(3, "MIGRATING")) {
      context.file().save(saved);
    } else {
      context.schedule(0, () -> saved.saved(null));
    }
  }

  private boolean keepsOwnSlots(Invocation in, int slot) {
    ClusterNode self = context.myself();
    return (context.map().owner(slot) == self) == in.text(4).equals(self.id());
  }

  private void migrate(Invocation in, int slot) {
    if (context.map().owner(slot) != context.myself()) {
      throw new CommandError("ERR I'm not the owner of hash slot " + slot);
    }
    migrations.marks().open(slot, false, primary(in, "I don't know about node"));
  }

  private void importSlot(Invocation in, int slot) {
    if (context.map().owner(slot) == context.myself()) {
      throw new CommandError("ERR I'm already the owner of hash slot " + slot);
    }
    migrations.marks().open(slot, true, primary(in, "I don't know about node"));
  }

  private ClusterNode primary(Invocation in, String otherwise) {
    ClusterNode node = common.node(in, 4, otherwise);
    if (node.isReplica()) {
      throw NOT_PRIMARY;
    }
    return node;
  }

  /**
   * The keys have moved: from now on the slot is another's, or this node's.
   *
   * @return true when this node has a slot more, which it must not forget; if it forgets that it
   *     has one less, the greater epoch of the new owner settles it
   */
  private boolean give(Invocation in, int slot) {
    ClusterMap map = context.map();
    ClusterNode self = map.myself();
    ClusterNode node = primary(in, "Unknown node");
    boolean mine = map.owner(slot) == self;
    long keys = context.server().keysIn(slot);
    if (mine && node != self && keys > 0) {
      throw new CommandError(
          "ERR Can't assign hashslot "
              + slot
              + " to a different node while I still hold keys for this hash slot.");
    }
    if (keys == 0 && map.migratingTo(slot) != null) {
      migrations.marks().finish(slot, node);
    }
    map.reassign(slot, node);
    if (node == self) {
      roles.finishImport(slot);
    } else if (mine) {
      followAfterLastSlot(node);
    }
    context.server().reviewWaitingClients();
    return !mine && node == self;
  }

  private void followAfterLastSlot(ClusterNode node) {
    if (context.myself().slotCount() == 0
        && context.settings().clusterAllowReplicaMigration.get()) {
      roles.reconfigureAsReplicaOf(node);
    }
  }

  // ---- keys

  private CommandSpec keySlot() {
    return ClusterCommands.sub("keyslot", "3.0.0", 3)
        .arguments(arg("key", STRING))
        .summary("Returns a key's hash slot.")
        .complexity("O(N) for a key of N bytes")
        .handler(
            common.guarded(
                in -> {
                  Arguments words = in.arguments();
                  in.reply().integer(KeySlot.of(words, 2));
                }));
  }

  private CommandSpec countKeys() {
    return ClusterCommands.sub("countkeysinslot", "3.0.0", 3)
        .arguments(arg("slot", INTEGER))
        .summary("Counts the keys that this node has in a slot.")
        .complexity("O(1)")
        .handler(
            common.guarded(
                in -> {
                  long slot = in.integer(2);
                  if (slot < 0 || slot >= KeySlot.COUNT) {
                    throw new CommandError("ERR Invalid slot");
                  }
                  in.reply().integer(context.server().keysIn((int) slot));
                }));
  }

  private CommandSpec getKeys() {
    return ClusterCommands.sub("getkeysinslot", "3.0.0", 4)
        .tips(ClusterCommands.CHANCE)
        .arguments(arg("slot", INTEGER), arg("count", INTEGER))
        .summary("Lists this node's keys in a slot, up to a count.")
        .complexity("O(N) for N keys requested")
        .handler(
            common.guarded(
                in -> {
                  long slot = in.integer(2);
                  long most = in.integer(3);
                  if (slot < 0 || slot >= KeySlot.COUNT || most < 0) {
                    throw new CommandError("ERR Invalid slot or number of keys");
                  }
                  List<byte[]> keys =
                      context.server().keysIn((int) slot, (int) Math.min(most, Integer.MAX_VALUE));
                  in.reply().array(keys.size());
                  keys.forEach(in.reply()::bulk);
                }));
  }
}
