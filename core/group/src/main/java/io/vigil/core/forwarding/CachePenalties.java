package io.vigil.core.forwarding;

import java.util.HashMap;
import java.util.Map;

/** Keeps a proxy that has delayed writers from caching, for twice as long each time. */
final class CachePenalties {
  private static final long FIRST_MS = 2_000;
  private static final long MAX_MS = 64_000;
  private static final long FORGIVEN_AFTER_MS = 60_000;

  private record Penalty(long endMs, long lengthMs) {}

  private final Map<String, Penalty> byRelay = new HashMap<>();

  /** Returns the length of the penalty. */
  long add(String relayId, long nowMs) {
    byRelay.values().removeIf(each -> nowMs - each.endMs >= FORGIVEN_AFTER_MS);
    Penalty last = byRelay.get(relayId);
    long lengthMs = last == null ? FIRST_MS : Math.min(2 * last.lengthMs, MAX_MS);
    byRelay.put(relayId, new Penalty(nowMs + lengthMs, lengthMs));
    return lengthMs;
  }

  boolean applies(String relayId, long nowMs) {
    Penalty penalty = byRelay.get(relayId);
    return penalty != null && nowMs < penalty.endMs;
  }
}
