package io.vigil.core.shards;

import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.router.ShardMap;
import java.util.BitSet;

/** Which changes of its slots a shard accepts. The map is null unless it lists this shard. */
record OrderGuard(
    ShardMap map,
    SlotLedger ledger,
    long version,
    boolean settled,
    boolean moving,
    boolean granting) {
  boolean obeys(String sender) {
    return map != null && map.first().id().equals(sender);
  }

  boolean mayGive(String sender, BitSet slots, boolean targetHasPrimary) {
    boolean owned = !slots.isEmpty() && SlotRanges.minus(slots, ledger.owned()).isEmpty();
    return obeys(sender) && isIdle() && owned && targetHasPrimary;
  }

  boolean mayTake(String source, String self, BitSet slots) {
    boolean listed = map != null && map.find(source) != null && !map.find(self).leaving();
    return listed && isIdle() && !slots.intersects(ledger.owned());
  }

  boolean takesGrantFrom(String sender) {
    return obeys(sender) && !moving && !granting;
  }

  /** A grant is valid only for the ledger from which it was computed. */
  boolean isStillAt(long reportedVersion) {
    return reportedVersion == version && !moving;
  }

  private boolean isIdle() {
    return settled && !moving && ledger.transfers().isEmpty();
  }
}
