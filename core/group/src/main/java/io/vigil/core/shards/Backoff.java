package io.vigil.core.shards;

import java.util.BitSet;
import java.util.Map;
import java.util.TreeMap;

/**
 * What failed moves mean for the next ones. Moves get rarer and smaller until one slot is to blame.
 * That slot is then set aside for a while, so that the others can move.
 */
final class Backoff {
  private static final int MOST_SLOTS = 4096;
  private static final int SHRINK = 8;
  private static final long FIRST_MS = 1_000;
  private static final long MOST_MS = 16_000;
  private static final long FIRST_ASIDE_MS = 30_000;
  private static final long MOST_ASIDE_MS = 600_000;

  private record Aside(String reason, long forMs, long untilMs) {}

  /** The size of the next move. */
  int mostSlots = MOST_SLOTS;

  private final Map<Integer, Aside> aside = new TreeMap<>();
  private long delayMs = FIRST_MS;
  private long retryAtMs = Long.MIN_VALUE;

  boolean isDue(long nowMs) {
    return nowMs >= retryAtMs;
  }

  void succeeded(BitSet slots) {
    mostSlots = Math.min(MOST_SLOTS, 2 * mostSlots);
    delayMs = FIRST_MS;
    retryAtMs = Long.MIN_VALUE;
    aside.keySet().removeIf(slots::get);
  }

  /** {@code culprit} is the slot that the source blames, or negative. */
  void failed(BitSet slots, int culprit, String reason, long nowMs) {
    retryAtMs = nowMs + delayMs;
    delayMs = Math.min(MOST_MS, 2 * delayMs);
    int slot = slots.cardinality() == 1 ? slots.nextSetBit(0) : culprit;
    if (slot < 0 || !slots.get(slot)) {
      mostSlots = Math.max(1, slots.cardinality() / SHRINK);
    } else if (!reason.isEmpty()) { // Without a reason, the source has failed over.
      Aside before = aside.get(slot);
      long forMs = before == null ? FIRST_ASIDE_MS : Math.min(MOST_ASIDE_MS, 2 * before.forMs);
      aside.put(slot, new Aside(reason, forMs, nowMs + forMs));
    }
  }

  /** The slots that are set aside now. */
  BitSet excluded(long nowMs) {
    BitSet slots = new BitSet();
    aside.forEach((slot, each) -> slots.set(slot, nowMs < each.untilMs));
    return slots;
  }

  /** When the first of those slots may move again; {@link Long#MAX_VALUE} if there is none. */
  long nextReturnMs(long nowMs) {
    return aside.values().stream()
        .mapToLong(Aside::untilMs)
        .filter(each -> each > nowMs)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /** Names one of those slots; empty if there is none. */
  String describe(long nowMs) {
    BitSet slots = excluded(nowMs);
    int slot = slots.nextSetBit(0);
    return slot < 0
        ? ""
        : "slot "
            + slot
            + (slots.cardinality() > 1 ? " and " + (slots.cardinality() - 1) + " more" : "")
            + ": "
            + aside.get(slot).reason;
  }
}
