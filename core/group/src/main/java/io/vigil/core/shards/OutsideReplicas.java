package io.vigil.core.shards;

import io.vigil.core.command.common.Invocation;
import io.vigil.core.replication.primary.Replica;
import io.vigil.core.spec.CommandError;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/** Keeps a replica, tool or backup script from taking one shard's keys for all keys. */
record OutsideReplicas(Shards node) {
  private static final String REASON =
      "this node has the keys of only one shard. Copy all shards with vigil backup, or this one"
          + " through its vigil-shards-cluster-port";

  CommandSpec adapt(CommandSpec spec) {
    return switch (spec.name()) {
      case "sync", "psync" -> guardSync(spec);
      case "save", "bgsave" -> guardSave(spec);
      case "backup" ->
          spec.withSubcommands(
              each -> List.of("start", "seal").contains(each.name()) ? guardSave(each) : each);
      default -> spec;
    };
  }

  private CommandSpec guardSave(CommandSpec spec) {
    return spec.withHandler(
        context -> {
          Invocation in = (Invocation) context;
          boolean cancels = in.count() == 2 && in.is(1, "CANCEL");
          if (isOneOfSeveral() && !in.session().isClusterClient() && !cancels) {
            throw new CommandError("ERR Can't save: " + REASON);
          }
          spec.handler().run(context);
        });
  }

  private CommandSpec guardSync(CommandSpec spec) {
    return spec.withHandler(
        context -> {
          if (isOneOfSeveral()
              && expectsAllKeys(node.replication.primary.of(((Invocation) context).session()))) {
            // After ERR a replica would forget its offset and try SYNC.
            throw new CommandError("NOMASTERLINK Can't SYNC: " + REASON);
          }
          spec.handler().run(context);
        });
  }

  /** Disconnects those that attached while this group was alone, before they lose keys. */
  void step() {
    if (!isOneOfSeveral()) {
      return;
    }
    for (Replica replica : node.replication.primary.links()) {
      if (expectsAllKeys(replica) && !replica.session().isClosing()) {
        node.logger.warning("Disconnecting replica " + replica.name() + ": " + REASON + ".");
        replica.session().close("it would get only one shard");
      }
    }
  }

  private boolean isOneOfSeveral() {
    return node.map() != null && node.map().shards().size() > 1;
  }

  /** An observer is {@code vigil backup}, which follows every shard. */
  private static boolean expectsAllKeys(Replica replica) {
    return replica.voter() == null
        && !replica.isObserver()
        && !replica.wantsOnlyFunctions()
        && !replica.session().isClusterClient();
  }
}
