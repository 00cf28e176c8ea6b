package io.vigil.core.sentinel.lease;

import io.vigil.core.base.Address;
import io.vigil.core.sentinel.net.HostNames;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * To which node of a group this Sentinel has lent the right to write, and until when by its own
 * clock. It lends to one at a time: to the next only when the last loan is over or was taken back.
 */
public final class WriteLoans {
  private final HostNames names;
  private final Map<Address, Long> endsMs = new LinkedHashMap<>();

  public WriteLoans(HostNames names) {
    this.names = names;
  }

  /** {@code node} may write until {@code untilMs}, as far as this Sentinel is concerned. */
  public void lent(Address node, long untilMs) {
    endsMs.merge(sameAs(node), untilMs, Math::max);
  }

  /** {@code node} has given it back. */
  void returned(Address node) {
    endsMs.remove(sameAs(node));
  }

  boolean isHeldBy(Address node, long nowMs) {
    return endsMs.getOrDefault(sameAs(node), Long.MIN_VALUE) > nowMs;
  }

  /** From when on {@code node} may be lent it: not before all others have lost it. */
  long freeForMs(Address node) {
    Address same = sameAs(node);
    return endsMs.entrySet().stream()
        .filter(loan -> !loan.getKey().equals(same))
        .mapToLong(Map.Entry::getValue)
        .max()
        .orElse(Long.MIN_VALUE);
  }

  /** The address by which this node is known here: a host name and an address may be one. */
  private Address sameAs(Address node) {
    for (Address known : endsMs.keySet()) {
      if (names.areSame(known, node)) {
        return known;
      }
    }
    return node;
  }
}
