package io.vigil.core.group;

import io.vigil.core.base.Address;
import io.vigil.core.role.HandOver.Successor;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides when a primary gives way to a node with a better priority. That node must have been in
 * sync without a break, and for twice as long after each recent attempt, so that one which fails
 * whenever it leads gets the role ever more rarely.
 */
final class Failback {
  private static final long IN_SYNC_MS = 10_000;
  private static final int MAX_DOUBLINGS = 6;
  private static final long FORGET_ATTEMPTS_MS = 3_600_000;

  private final Map<Address, Long> inSyncSinceMs = new LinkedHashMap<>();
  private int attempts;
  private long attemptedMs;

  /**
   * The node to hand over to now, if any.
   *
   * @param better the nodes that are in sync and have a better priority than this one
   */
  Optional<Address> due(List<Successor> better, long nowMs) {
    inSyncSinceMs.keySet().retainAll(better.stream().map(Successor::address).toList());
    better.forEach(each -> inSyncSinceMs.putIfAbsent(each.address(), nowMs));
    attempts = nowMs - attemptedMs < FORGET_ATTEMPTS_MS ? attempts : 0;
    Successor best = better.stream().min(Comparator.comparingInt(Successor::priority)).orElse(null);
    if (best == null || nowMs - inSyncSinceMs.get(best.address()) < IN_SYNC_MS << attempts) {
      return Optional.empty();
    }
    attempts = Math.min(attempts + 1, MAX_DOUBLINGS);
    attemptedMs = nowMs;
    interrupt();
    return Optional.of(best.address());
  }

  /** This node does not watch the others now, so their time in sync starts over. */
  void interrupt() {
    inSyncSinceMs.clear();
  }
}
