package io.vigil.core.shards;

import io.vigil.core.base.Arithmetic;
import io.vigil.core.base.Invariant;
import io.vigil.core.base.SlotRanges;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/**
 * Chooses the slots to move, from one snapshot of the shards.
 *
 * <p>A shard's <i>fill</i> is the part of its capacity that its slots take. Slots move by their
 * bytes once two fills differ by more than the {@link #tolerance}. They move by their number, which
 * spreads the keys to come, only as far as half of that. So neither kind of move undoes the other.
 */
final class Planner {
  private static final double MOST_TOLERANCE = 0.2;
  private static final double LEAST_TOLERANCE = 0.08;

  /** Each slot that a plan leaves out or picks alone adds a range to two ledgers. */
  private static final int MOST_SKIPPED = 64;

  private static final int MOST_PICKED = 256;

  /** A slot is large if it takes more than one part in so many of what may move. */
  private static final int LARGE = 8;

  /** Balancing that frees less than this part of a shard is not worth its moves. */
  private static final double LEAST_RELIEF = 0.02;

  /**
   * One shard.
   *
   * @param capacityBytes its limit, without what other databases take
   * @param roomBytes what it can take without evicting or coming near its limit
   * @param share the number of slots that it should own
   */
  record Holder(
      String id,
      BitSet slots,
      long capacityBytes,
      long roomBytes,
      boolean evicts,
      int share,
      boolean leaving) {
    int surplus() {
      return slots.cardinality() - share;
    }

    /** A cache evicts for a drain, since it could otherwise never shrink. */
    long drainRoomBytes() {
      return evicts ? capacityBytes - capacityBytes / Rebalancer.HEADROOM : roomBytes;
    }
  }

  record Plan(String source, String target, BitSet slots) {}

  private record Pair(Holder source, Holder target) {}

  private final List<Holder> shards;
  private final long[] sizes;
  private final BitSet excluded;

  /** {@code sizes} has the bytes of every slot; those in {@code excluded} stay where they are. */
  Planner(List<Holder> shards, long[] sizes, BitSet excluded) {
    this.shards = shards;
    this.sizes = sizes;
    this.excluded = excluded;
  }

  /** The fuller a shard is, the less it may differ from another. */
  static double tolerance(double fill) {
    return Arithmetic.clamp(1 - fill, LEAST_TOLERANCE, MOST_TOLERANCE);
  }

  long bytes(BitSet slots) {
    return slots.stream().mapToLong(slot -> sizes[slot]).sum();
  }

  double fill(Holder shard) {
    return (double) bytes(shard.slots) / shard.capacityBytes;
  }

  // ---- draining

  /** By how much the leaving shards' keys exceed the others' room. */
  long lackingBytes() {
    if (shards.stream().anyMatch(each -> each.evicts && !each.leaving)) {
      return 0;
    }
    return shards.stream()
        .mapToLong(each -> each.leaving ? bytes(each.slots) : -each.roomBytes)
        .sum();
  }

  /** Null if no slot of a leaving shard fits anywhere. */
  Plan drain() {
    List<Holder> targets = shards.stream().filter(each -> !each.leaving).toList();
    for (Holder source : shards.stream().filter(Holder::leaving).toList()) {
      Plan plan = placeLargest(source, targets);
      for (Holder target : sorted(targets, Holder::surplus)) {
        if (plan == null) {
          int count = target.surplus() < 0 ? -target.surplus() : Integer.MAX_VALUE;
          long room = target.drainRoomBytes();
          BitSet slots =
              fromTop(movable(source), count, target.evicts ? Long.MAX_VALUE : room, room);
          plan = plan(source, target, slots);
        }
      }
      if (plan != null) {
        return plan;
      }
    }
    return null;
  }

  /** Large slots go first, while there is room for them. */
  private Plan placeLargest(Holder source, List<Holder> targets) {
    long mostRoom = targets.stream().mapToLong(Holder::drainRoomBytes).max().orElseThrow();
    int slot =
        largestFirst(movable(source)).filter(s -> sizes[s] <= mostRoom).findFirst().orElse(-1);
    if (slot < 0 || sizes[slot] <= mostRoom / LARGE) {
      return null;
    }
    BitSet alone = new BitSet();
    alone.set(slot);
    List<Holder> roomy = targets.stream().filter(t -> sizes[slot] <= t.drainRoomBytes()).toList();
    Holder target =
        sorted(roomy, each -> fill(each) + (double) sizes[slot] / each.capacityBytes).get(0);
    return plan(source, target, alone);
  }

  // ---- balancing

  /** A step towards the shares; null if they are reached, or memory allows none. */
  Plan byNumber() {
    for (Pair pair : pairs(Holder::surplus)) {
      int count = Math.min(pair.source.surplus(), -pair.target.surplus());
      double slack = tolerance(Math.max(fill(pair.source), fill(pair.target))) / 2;
      long budget = Math.min(pair.target.roomBytes, bytesToClose(pair, gap(pair) + slack));
      BitSet any = fromTop(movable(pair.source), count, budget, budget);
      BitSet small = fromTop(movable(pair.source), count, budget, budget / LARGE);
      BitSet slots = any.cardinality() >= small.cardinality() ? any : small;
      if (!slots.isEmpty()) {
        return plan(pair.source, pair.target, slots);
      }
    }
    return null;
  }

  /** Evens out two shards that differ by much; null if there are none, or no slot would help. */
  Plan byBytes() {
    for (Pair pair : uneven()) {
      long wanted = Math.min(pair.target.roomBytes, bytesToClose(pair, gap(pair)));
      BitSet rest = movable(pair.source);
      BitSet slots = new BitSet();
      long taken = 0;
      for (int slot : largestFirst(rest).limit(MOST_PICKED).toArray()) {
        // A slot may overshoot, as long as the difference is halved.
        if (sizes[slot] > wanted / MOST_PICKED
            && sizes[slot] <= Math.min((wanted - taken) * 3 / 2, pair.target.roomBytes - taken)) {
          slots.set(slot);
          taken += sizes[slot];
        }
      }
      rest.andNot(slots);
      BitSet small = fromTop(rest, Integer.MAX_VALUE, wanted - taken, wanted / MOST_PICKED);
      slots.or(withoutEmptyEnds(small));
      double worthwhile = Math.min(wanted / 4.0, LEAST_RELIEF * pair.source.capacityBytes);
      if (bytes(slots) > worthwhile && !slots.equals(pair.source.slots)) {
        return plan(pair.source, pair.target, slots);
      }
    }
    return null;
  }

  /** Call when there is no plan: the shard that one slot keeps out of balance, or null. */
  Holder unbalanced() {
    return uneven().stream()
        .map(Pair::source)
        .filter(each -> sizes[largest(each)] >= tolerance(fill(each)) / 2 * each.capacityBytes)
        .findFirst()
        .orElse(null);
  }

  /** Only for a shard with slots. */
  int largest(Holder shard) {
    return largestFirst(shard.slots).findFirst().orElseThrow();
  }

  private List<Pair> uneven() {
    return pairs(this::fill).stream()
        .filter(pair -> gap(pair) > tolerance(fill(pair.source)))
        .filter(pair -> pair.target.roomBytes > LEAST_RELIEF * pair.target.capacityBytes)
        .toList();
  }

  private double gap(Pair pair) {
    return fill(pair.source) - fill(pair.target);
  }

  private static long bytesToClose(Pair pair, double gap) {
    return (long) (gap / (1.0 / pair.source.capacityBytes + 1.0 / pair.target.capacityBytes));
  }

  /** Each shard with those that have less of something, the extremes first. */
  private List<Pair> pairs(ToDoubleFunction<Holder> measure) {
    List<Holder> rising = sorted(shards, measure);
    List<Pair> pairs = new ArrayList<>();
    for (int source = rising.size() - 1; source > 0; source--) {
      for (int target = 0; target < source; target++) {
        pairs.add(new Pair(rising.get(source), rising.get(target)));
      }
    }
    return pairs;
  }

  private static List<Holder> sorted(List<Holder> holders, ToDoubleFunction<Holder> measure) {
    return holders.stream().sorted(Comparator.comparingDouble(measure)).toList();
  }

  // ---- slots

  private BitSet movable(Holder shard) {
    return SlotRanges.minus(shard.slots, excluded);
  }

  private IntStream largestFirst(BitSet slots) {
    return slots.stream()
        .boxed()
        .sorted(Comparator.comparingLong(slot -> -sizes[slot]))
        .mapToInt(Integer::intValue);
  }

  /** The highest slots within a number, a total size and a size for each. */
  private BitSet fromTop(BitSet from, int count, long totalBytes, long eachBytes) {
    BitSet slots = new BitSet();
    int taken = 0;
    int skipped = 0;
    long left = totalBytes;
    for (int slot = from.length() - 1;
        slot >= 0 && taken < count && skipped < MOST_SKIPPED;
        slot = from.previousSetBit(slot - 1)) {
      if (sizes[slot] <= Math.min(left, eachBytes)) {
        slots.set(slot);
        left -= sizes[slot];
        taken++;
      } else {
        skipped++;
      }
    }
    return slots;
  }

  private BitSet withoutEmptyEnds(BitSet slots) {
    BitSet inner = new BitSet();
    slots.stream().filter(slot -> sizes[slot] > 0).forEach(inner::set);
    inner.set(Math.max(0, inner.nextSetBit(0)), inner.length());
    inner.and(slots);
    return inner;
  }

  private Plan plan(Holder source, Holder target, BitSet slots) {
    Invariant.check(slots.stream().allMatch(source.slots::get), "a shard gives another's slot");
    Invariant.check(!slots.intersects(excluded), "a slot that is set aside moves");
    return slots.isEmpty() ? null : new Plan(source.id, target.id, slots);
  }
}
