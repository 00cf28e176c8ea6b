package io.vigil.core.cluster;

/** Supplies the policies through which the rest of the cluster supports strong consistency. */
final class StrongMode {
  private final ClusterContext context;
  private final StrongShard shard;
  private final SlotTransfers transfers;

  StrongMode(ClusterContext context) {
    this.context = context;
    this.shard = new StrongShard(context);
    this.transfers = new SlotTransfers(context, shard);
  }

  OwnershipPolicy ownership() {
    return shard;
  }

  MigrationPolicy migration() {
    return transfers;
  }

  ElectionPolicy elections() {
    return new StrongElections(context, shard);
  }

  CommandPolicy commands(SlotMigrations migrations) {
    return new StrongCommandRules(context, shard, transfers, migrations);
  }

  ShardManager newManager(
      Membership membership, Failover failover, RoleChanges roles, SlotMigrations migrations) {
    return new ShardManager(context, shard, transfers, membership, failover, roles, migrations);
  }
}
