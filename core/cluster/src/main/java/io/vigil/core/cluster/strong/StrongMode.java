package io.vigil.core.cluster.strong;

import io.vigil.core.cluster.commands.CommandPolicy;
import io.vigil.core.cluster.failover.ElectionPolicy;
import io.vigil.core.cluster.failover.Failover;
import io.vigil.core.cluster.gossip.Membership;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.MigrationPolicy;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.cluster.ownership.OwnershipPolicy;
import io.vigil.core.cluster.ownership.RoleChanges;

/** Supplies the policies through which the rest of the cluster supports strong consistency. */
public final class StrongMode {
  private final ClusterContext context;
  private final StrongShard shard;
  private final SlotTransfers transfers;

  public StrongMode(ClusterContext context) {
    this.context = context;
    this.shard = new StrongShard(context);
    this.transfers = new SlotTransfers(context.env(), shard);
  }

  public OwnershipPolicy ownership() {
    return shard;
  }

  public MigrationPolicy migration() {
    return transfers;
  }

  public ElectionPolicy elections() {
    return new StrongElections(context, shard);
  }

  public CommandPolicy commands(SlotMigrations migrations) {
    return new StrongCommandRules(context, shard, transfers, migrations);
  }

  public ShardManager newManager(
      Membership membership, Failover failover, RoleChanges roles, SlotMigrations migrations) {
    return new ShardManager(context, shard, transfers, membership, failover, roles, migrations);
  }
}
