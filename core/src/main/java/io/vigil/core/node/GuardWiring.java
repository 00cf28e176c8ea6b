package io.vigil.core.node;

import io.vigil.core.router.Directory;
import io.vigil.core.router.LocalSlots;
import io.vigil.core.script.LoadedScripts;
import io.vigil.core.shards.guard.ClusterFacade;
import io.vigil.core.shards.guard.ShardRequests;
import io.vigil.core.shards.guard.SlotGuard;
import io.vigil.core.spec.CommandSpec;
import java.util.List;

/** Binds a shard's end of the command path. */
final class GuardWiring {
  final ShardRequests requests;
  private final GroupMode mode;
  private final ClusterFacade facade;
  private SlotGuard guard;

  GuardWiring(GroupMode mode, Directory directory) {
    this.mode = mode;
    requests =
        new ShardRequests(
            mode.node.core, mode.node.services.table(), new LoadedScripts(mode.node.scripting));
    facade = new ClusterFacade(directory, mode.node.settings, () -> mode.group.self());
  }

  /** From now on the node serves by {@code slots}. */
  void serve(LocalSlots slots) {
    Node node = mode.node;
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
    slots.listen(lost -> mode.forwarding.requireRouters(slots.isSpread()));
  }

  List<CommandSpec> adapt(List<CommandSpec> specs) {
    return specs.stream().map(requests::adapt).map(facade::adapt).map(guard::adapt).toList();
  }
}
