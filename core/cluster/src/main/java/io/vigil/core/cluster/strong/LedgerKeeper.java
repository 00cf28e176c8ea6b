package io.vigil.core.cluster.strong;

import io.vigil.core.base.Address;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.ReplicatedLog;
import java.util.List;

/** A shard that keeps a {@link SlotLedger} in its log: a cluster's, or a group. */
public interface LedgerKeeper {
  Consensus consensus();

  ReplicatedLog log();

  /** False while the ledger does not decide which keys are kept. */
  boolean isActive();

  boolean isPrimary();

  /** How other shards name this one in their transfers. */
  String groupId();

  SlotLedger ledger();

  void record(SlotLedger next);

  /** An import has begun, so this shard may need a ledger. */
  default void slotsChanged() {}

  /** True if the keys of slots that the ledger lacks can never be needed again. */
  default boolean isFinal() {
    return consensus().isViewFinal();
  }

  /** Where to ask for the outcome of a transfer; null if nowhere for now. */
  Address whomToAsk(SlotLedger.Transfer transfer, int attempt);

  /** The command that carries these words to it. */
  String[] request(List<String> words);
}
