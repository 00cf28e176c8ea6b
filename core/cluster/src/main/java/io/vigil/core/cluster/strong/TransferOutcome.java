package io.vigil.core.cluster.strong;

import java.util.stream.Stream;

/** What a shard's committed ledger says about a transfer; {@link SlotTransfers} has the steps. */
enum TransferOutcome {
  OUTGOING("outgoing"),
  PENDING("pending"),
  UNKNOWN("unknown"),
  /** A standby site may lack step 3, so the source must not forget step 2. */
  UNKNOWN_IN_ONE_SITE("unknown-in-one-site");

  /** What the shard that has asked does with its own entry. */
  enum Step {
    WAIT,
    TAKE_SLOTS,
    FORGET
  }

  final String wireName;

  TransferOutcome(String wireName) {
    this.wireName = wireName;
  }

  /** {@code entry} is null if the ledger has none. */
  static TransferOutcome of(SlotLedger.Transfer entry, boolean running, boolean inAllSites) {
    if (entry != null) {
      return entry.incoming() ? PENDING : OUTGOING;
    }
    if (running) {
      return PENDING;
    }
    return inAllSites ? UNKNOWN : UNKNOWN_IN_ONE_SITE;
  }

  /** A word of a later version decides nothing. */
  static TransferOutcome parse(String word) {
    return Stream.of(values()).filter(each -> each.wireName.equals(word)).findAny().orElse(PENDING);
  }

  Step stepFor(SlotLedger.Transfer entry) {
    return switch (this) {
      case PENDING -> Step.WAIT;
      case UNKNOWN -> Step.FORGET;
      case OUTGOING -> entry.incoming() ? Step.TAKE_SLOTS : Step.WAIT;
      case UNKNOWN_IN_ONE_SITE -> entry.incoming() ? Step.FORGET : Step.WAIT;
    };
  }
}
