package io.vigil.core.cluster.commands;

import static io.vigil.core.spec.ArgumentSpec.Type.INTEGER;
import static io.vigil.core.spec.ArgumentSpec.arg;
import static io.vigil.core.spec.ArgumentSpec.flag;
import static io.vigil.core.spec.ArgumentSpec.oneOf;
import static io.vigil.core.spec.CommandSpec.command;

import io.vigil.core.command.data.DataInvocation;
import io.vigil.core.keyspace.NotifyClass;
import io.vigil.core.spec.AclCategory;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandFlag;
import io.vigil.core.spec.CommandGroup;
import io.vigil.core.spec.CommandSpec;
import io.vigil.core.spec.Routing;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * CLUSTER FLUSHSLOT: deletes all keys of a slot at once. Big values are taken apart later, with
 * SYNC as with ASYNC. Replicas are told of each key, as older ones do not know the command.
 */
record FlushSlotCommand(ClusterCommands common) {
  private static final byte[] DEL = "DEL".getBytes(StandardCharsets.ISO_8859_1);

  CommandSpec spec() {
    return command("flushslot")
        .routing(Routing.FIRST_GROUP)
        .group(CommandGroup.CLUSTER)
        .since("9.0.0")
        .arity(-3)
        .flags(CommandFlag.WRITE, CommandFlag.ADMIN, CommandFlag.NO_ASYNC_LOADING)
        .categories(AclCategory.KEYSPACE)
        .arguments(
            arg("slot", INTEGER),
            oneOf("flush-type", flag("async", "ASYNC"), flag("sync", "SYNC")).optional())
        .summary("Deletes all keys of a slot.")
        .complexity("O(N) for N keys in the slot")
        .handler(common.guarded((DataInvocation in) -> flush(in)));
  }

  private static void flush(DataInvocation in) {
    in.limitSubcommand(4);
    int slot = SlotCommands.slot(in, 2);
    if (in.count() == 4 && !in.is(3, "ASYNC") && !in.is(3, "SYNC")) {
      throw CommandError.SYNTAX;
    }
    in.preventPropagation();
    deleteKeys(in, slot, true, key -> in.event(NotifyClass.GENERIC, "del", key));
    in.reply().ok();
  }

  /** Deletes a slot's keys, and with {@code propagate} sends replicas a DEL for each. */
  static void deleteKeys(DataInvocation in, int slot, boolean propagate, Consumer<byte[]> notify) {
    Consumer<byte[]> deleted =
        key -> {
          in.modified(key);
          notify.accept(key);
          if (propagate) {
            in.alsoPropagate(DEL, key);
          }
        };
    in.dirty(in.database().slotKeys().delete(slot, Integer.MAX_VALUE, deleted));
  }
}
