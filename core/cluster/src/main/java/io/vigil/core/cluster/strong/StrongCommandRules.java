package io.vigil.core.cluster.strong;

import io.vigil.core.cluster.bus.BusMessage;
import io.vigil.core.cluster.commands.CommandPolicy;
import io.vigil.core.cluster.local.ClusterContext;
import io.vigil.core.cluster.migration.SlotMigrations;
import io.vigil.core.spec.CommandError;
import java.util.BitSet;

/** Refuses the CLUSTER subcommands that would break a strong shard's guarantees. */
record StrongCommandRules(
    ClusterContext context, StrongShard shard, SlotTransfers transfers, SlotMigrations migrations)
    implements CommandPolicy {

  @Override
  public void checkTakeover() {
    if (shard.isActive() || context.myself().primary().has(BusMessage.STRONG)) {
      throw new CommandError(
          "ERR TAKEOVER could lose acknowledged writes under vigil-consistency strong. Use FORCE,"
              + " or CONSISTENCY ACCEPT-LOSS");
    }
  }

  @Override
  public void checkLeaveShard() {
    if (context.myself().isPrimary() && !shard.ledger().transfers().isEmpty()) {
      throw new CommandError("TRYAGAIN A slot migration of this shard has yet to finish");
    }
  }

  @Override
  public void checkKeyByKeyMigration() {
    if (shard.applies()) {
      throw new CommandError(
          "ERR Key-by-key slot migration can lose writes under vigil-consistency strong. Use"
              + " CLUSTER MIGRATESLOTS");
    }
  }

  @Override
  public void checkExport(BitSet slots) {
    if (shard.applies()
        && (!shard.consensus.isServing() || slots.stream().anyMatch(shard::withholds))) {
      throw new CommandError("TRYAGAIN This primary does not serve these slots at the moment");
    }
  }

  @Override
  public void checkImport(String sourceGroup) {
    if ((sourceGroup != null) != shard.applies()) {
      throw new CommandError("ERR Source and target must have the same vigil-consistency");
    }
  }

  /** ADDSLOTS and DELSLOTS change the ledger of a shard that has formed. */
  @Override
  public void assign(BitSet slots, boolean owned) {
    if (!shard.isActive() || (!owned && !shard.ledger().owned().intersects(slots))) {
      return;
    }
    if (shard.consensus.leadership() == null) {
      throw new CommandError(
          "ERR Only the elected primary of a strongly consistent shard can change its slots");
    }
    if (slots.intersects(shard.ledger().moving(true))
        || slots.intersects(shard.ledger().moving(false))) {
      throw new CommandError("ERR A migration of these slots has yet to finish");
    }
    shard.record(shard.ledger().withOwned(slots, owned));
  }

  @Override
  public String outcome(String group, String name) {
    return transfers.outcome(group, name, migrations.isRunning(name));
  }
}
