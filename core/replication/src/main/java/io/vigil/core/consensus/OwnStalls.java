package io.vigil.core.consensus;

import io.vigil.core.base.Arithmetic;
import java.util.ArrayDeque;

/**
 * The periods in which a node of a group did not run, as during a slow command. It neither asked
 * nor read then, so they say little about its peers.
 */
final class OwnStalls {
  /** A node that is always stalled must judge its peers all the same, after so many stalls. */
  private static final int STALLS_PER_TIMEOUT = 4;

  private static final int REMEMBERED = 32;

  private record Stall(long startMs, long endMs) {}

  private final ArrayDeque<Stall> stalls = new ArrayDeque<>();
  private long ranMs = Long.MAX_VALUE;

  /** Called at least every {@code periodMs} unless the node is stalled. */
  void running(long nowMs, long periodMs) {
    if (ranMs < nowMs - periodMs - periodMs / STALLS_PER_TIMEOUT) {
      stalls.add(new Stall(ranMs, nowMs));
      if (stalls.size() > REMEMBERED) {
        stalls.remove();
      }
    }
    ranMs = nowMs;
  }

  /** How much of a timeout is left that began at {@code sinceMs}; 0 or less if it has ended. */
  long leftMs(long timeoutMs, long sinceMs, long nowMs) {
    long countedMs = timeoutMs / STALLS_PER_TIMEOUT;
    long excusedMs =
        Math.max(0, nowMs - Arithmetic.clamp(ranMs, Math.min(sinceMs, nowMs), nowMs) - countedMs);
    for (Stall stall : stalls) {
      excusedMs += Math.max(0, stall.endMs - Math.max(stall.startMs, sinceMs) - countedMs);
    }
    return timeoutMs - (nowMs - sinceMs - excusedMs);
  }
}
