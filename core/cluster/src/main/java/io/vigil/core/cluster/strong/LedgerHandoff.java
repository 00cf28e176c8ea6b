package io.vigil.core.cluster.strong;

import io.vigil.core.cluster.migration.Handoff;
import io.vigil.core.cluster.migration.SlotMigration;
import io.vigil.core.propagation.Position;
import java.util.List;
import java.util.function.Consumer;

/** Hands slots over through the ledgers of two strong shards; see {@link SlotTransfers}. */
final class LedgerHandoff implements Handoff {
  private final LedgerKeeper shard;
  private final SlotTransfers transfers;
  private final String sourceGroup;

  /** Runs once the last change of the ledger has committed; null if nothing waits. */
  private Runnable afterCommit;

  /** {@code sourceGroup} is null at the source. */
  LedgerHandoff(LedgerKeeper shard, SlotTransfers transfers, String sourceGroup) {
    this.shard = shard;
    this.transfers = transfers;
    this.sourceGroup = sourceGroup;
  }

  /** All changes of the ledger have committed. */
  void committed() {
    Runnable next = afterCommit;
    afterCommit = null;
    if (next != null) {
      next.run();
    }
  }

  @Override
  public List<String> establishArguments() {
    return List.of("STRONG", shard.groupId());
  }

  @Override
  public boolean accepts(String targetGroup) {
    return Position.isId(targetGroup);
  }

  @Override
  public void release(SlotMigration migration, String targetGroup, Runnable grant) {
    afterCommit = grant;
    SlotLedger.Transfer transfer =
        new SlotLedger.Transfer(
            migration.name(), false, targetGroup, migration.targetId(), migration.slots());
    shard.record(shard.ledger().withOwned(migration.slots(), false).with(transfer));
  }

  @Override
  public String unconfirmedMessage() {
    return "The target has not confirmed yet; it takes the slots once it can reach this shard";
  }

  @Override
  public boolean isReadyToImport() {
    return shard.consensus().isServing();
  }

  @Override
  public void request(SlotMigration migration, Consumer<String> send) {
    SlotLedger.Transfer transfer =
        new SlotLedger.Transfer(
            migration.name(), true, sourceGroup, migration.sourceId(), migration.slots());
    shard.record(shard.ledger().with(transfer));
    afterCommit = () -> send.accept(PREPARED + shard.groupId());
  }

  @Override
  public boolean grantExpires() {
    return false;
  }

  /** The slot map follows the ledger later. */
  @Override
  public void take(SlotMigration migration) {
    transfers.accept(migration.name());
  }
}
