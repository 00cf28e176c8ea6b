package io.vigil.core.cluster.migration;

import io.vigil.core.cluster.gossip.Membership;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.propagation.Position;
import java.util.List;
import java.util.function.Consumer;

/** The standard handoff: the target claims the slots under a new epoch, and gossip spreads that. */
record EpochHandoff(ClusterContext context, Membership membership) implements Handoff {

  @Override
  public List<String> establishArguments() {
    return List.of();
  }

  @Override
  public boolean accepts(String targetGroup) {
    return !Position.isId(targetGroup);
  }

  @Override
  public void release(SlotMigration migration, String targetGroup, Runnable grant) {
    grant.run();
  }

  @Override
  public String unconfirmedMessage() {
    return "The target has not taken the slots";
  }

  @Override
  public boolean isReadyToImport() {
    return true;
  }

  @Override
  public void request(SlotMigration migration, Consumer<String> send) {
    send.accept("REQUEST-FAILOVER");
  }

  @Override
  public boolean grantExpires() {
    return true;
  }

  @Override
  public void take(SlotMigration migration) {
    migration.slots.stream().forEach(slot -> context.map().reassign(slot, context.myself()));
    context.bumpEpoch();
    membership.health().update();
    membership.gossip().saveAndAnnounce();
  }
}
