package io.vigil.core.shards;

import io.vigil.core.base.Generations;
import io.vigil.core.shards.CommonSite.Decision;
import io.vigil.core.shards.CommonSite.RollBack;
import io.vigil.core.shards.CommonSite.ShardState;
import io.vigil.core.shards.CommonSite.Store;
import java.util.ArrayList;
import java.util.List;

/** Keeps the {@link CommonSite} in the shared state, and carries out its decisions. */
final class SwitchRollback {
  private static final String NOTE = "common-site";

  private final Shards node;
  private final Coordinator coordinator;
  private Decision last;
  private long sinceMs;

  SwitchRollback(Shards node, Coordinator coordinator) {
    this.node = node;
    this.coordinator = coordinator;
  }

  void step() {
    if (node.group.sites().own().isEmpty()) {
      return;
    }
    CommonSite common = CommonSite.parse(node.entries.note(NOTE));
    Decision decision = common.decide(snapshot());
    if (!decision.equals(last)) {
      last = decision;
      sinceMs = node.nowMs();
    }
    if (decision instanceof Store(CommonSite next)) {
      node.entries.note(NOTE, next.encode());
    } else if (decision instanceof RollBack(List<ShardState> shards, long delayMs)
        && node.nowMs() - sinceMs >= delayMs
        && shards.stream().allMatch(each -> coordinator.links.get(each.id()).takesOrder())) {
      last = null;
      node.entries.note(NOTE, common.afterRollback().encode());
      shards.forEach(each -> order(each, common.name()));
    }
  }

  private List<ShardState> snapshot() {
    List<ShardState> shards = new ArrayList<>();
    for (ShardLink link : coordinator.links.values()) {
      ShardReport report = link.report;
      if (!link.problem.isEmpty()) {
        shards.add(new ShardState(link.id, 0, null));
      } else if (report.slots() > 0) { // A new shard starts in either site.
        shards.add(new ShardState(link.id, Generations.of(report.epoch()), report.sites()));
      }
    }
    return shards;
  }

  private void order(ShardState shard, String site) {
    String name = coordinator.nameOf(shard.id());
    node.logger.warning(
        "A switch of sites has stopped halfway. The shard " + name + " goes back to " + site + ".");
    coordinator.links.get(shard.id()).order("RETURN", shard.sites().switches() + " " + site);
  }
}
