package io.vigil.core.node;

import io.vigil.core.base.Address;
import io.vigil.core.router.Directory;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.shards.guard.ClusterFacade;
import io.vigil.core.shards.guard.ShardRequests;
import io.vigil.core.shards.guard.SlotGuard;
import io.vigil.core.spec.CommandSpec;
import java.util.List;
import java.util.function.Supplier;

/** Binds a shard's end of the command path. */
final class GuardWiring {
  final ShardRequests requests;
  private final Node node;
  private final ClusterFacade facade;
  private SlotGuard guard;

  GuardWiring(Node node, Directory directory, Supplier<Address> self) {
    this.node = node;
    requests =
        new ShardRequests(
            node.core,
            node.services.table(),
            new LoadedScripts(node.scripting),
            node.settings.vigilShardsDatabase.getInt());
    facade = new ClusterFacade(directory, node.settings, self);
  }

  /** From now on the node serves by {@code slots}. */
  void serve(LocalSlots slots) {
    guard =
        new SlotGuard(
            node.services,
            node.keyspace,
            slots,
            requests,
            facade,
            judge -> {
              node.core.reviewBlocked(judge);
              node.core.serveBetweenCommands();
            });
    node.conditions.guard(guard);
  }

  List<CommandSpec> adapt(List<CommandSpec> specs) {
    return specs.stream().map(requests::adapt).map(facade::adapt).map(guard::adapt).toList();
  }
}
