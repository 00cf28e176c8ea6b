package io.vigil.core.shards;

import io.vigil.core.base.KeySlot;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import io.vigil.core.shards.Planner.Holder;
import io.vigil.core.shards.Planner.Plan;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Decides when to ask the {@link Planner}, which needs the size of every slot, and keeps its plan
 * while that is carried out. After a look that has found nothing to move, the next one waits for a
 * change, or for a time that doubles.
 */
final class Planning {
  private static final long FIRST_REST_MS = 1_000;
  private static final long MOST_REST_MS = 60_000;

  /** A shard's fill must change by so much to end the rest. */
  private static final double CHANGE = 0.02;

  /** From this fill on, a shard that cannot be relieved needs the operator. */
  private static final double NEARLY_FULL = 0.8;

  private final Shards node;
  private final Coordinator coordinator;
  private final Backoff backoff = new Backoff();

  /** True while the shards are asked for the sizes of their slots. */
  boolean wantsSizes;

  /**
   * Names the slot that keeps two shards apart or holds up a drain, and its key; otherwise empty.
   */
  String tooLarge = "";

  /** Why the last move has failed, which may name a key; empty once one has succeeded. */
  String lastFailure = "";

  /** What remains of it; null if there is none. */
  private Plan plan;

  private boolean byBytes;
  private long[] sizes;
  private String obstacle = "";

  // What the last look has seen.
  private String layout = "";
  private double[] fills = new double[0];
  private boolean foundMoves;

  private long restMs = FIRST_REST_MS;
  private long restedMs = Long.MIN_VALUE;

  Planning(Shards node, Coordinator coordinator) {
    this.node = node;
    this.coordinator = coordinator;
  }

  static String offline(String shard) {
    return "all nodes of the shard " + shard + " to be online";
  }

  /** Why the last look or move has left slots where they should not be; otherwise empty. */
  String waitingFor() {
    return obstacle;
  }

  /** Names a slot that has failed to move and is set aside; otherwise empty. */
  String cannotMove() {
    return backoff.describe(node.nowMs());
  }

  boolean isByBytes() {
    return byBytes;
  }

  int plannedSlots() {
    return plan == null ? 0 : plan.slots().cardinality();
  }

  void succeeded(BitSet slots) {
    backoff.succeeded(slots);
    lastFailure = "";
    restMs = FIRST_REST_MS;
    restedMs = Long.MIN_VALUE;
  }

  void failed(BitSet slots, ShardLink source) {
    lastFailure = source.report.failure();
    backoff.failed(slots, source.report.failedSlot(), lastFailure, node.nowMs());
    obstacle =
        "another attempt to move slots from "
            + source.name()
            + (lastFailure.isEmpty() ? "" : " (see last_failure in SHARDS STATUS)");
    plan = null;
    restedMs = Long.MIN_VALUE;
  }

  /** Gives up a plan that cannot go on now. */
  void discard(String reason) {
    obstacle = reason;
    plan = null;
    restedMs = node.nowMs() + FIRST_REST_MS;
  }

  /** True unless the shards are known to be as even as they can be. All must have reported. */
  boolean isDue(ShardMap map) {
    return plan != null || isOffShare(map) || (isUneven(map) && (foundMoves || hasChanged(map)));
  }

  /** Null while there is nothing to move, or the sizes have yet to come. */
  Plan next(ShardMap map) {
    plan = layout(map).equals(layout) ? plan : null;
    if (plan != null) {
      return plan;
    }
    boolean needed = isOffShare(map) || isUneven(map);
    // A failure says nothing about another layout, such as one without the drain or without a node.
    boolean backsOff = !backoff.isDue(node.nowMs()) && layout(map).equals(layout);
    wantsSizes = needed && !backsOff && (wantsSizes || node.nowMs() >= restedMs || hasChanged(map));
    if (!needed) {
      obstacle = "";
      tooLarge = "";
      layout = "";
    }
    if (wantsSizes && links().stream().anyMatch(link -> link.sizes == null)) {
      node.soon(Shards.BUSY_MS);
      return null;
    }
    if (wantsSizes) {
      look(map);
    }
    wantsSizes = false;
    links().forEach(link -> link.sizes = null);
    return plan;
  }

  /**
   * The next slots of the plan: at most {@code stepBytes} unless it is one, and none without room.
   */
  BitSet take(long stepBytes, long roomBytes) {
    BitSet rest = plan.slots();
    BitSet slots = new BitSet();
    long bytes = 0;
    for (int count = 0; count < backoff.mostSlots && !rest.isEmpty(); count++) {
      int slot = rest.length() - 1;
      bytes += sizes[slot];
      if (bytes > roomBytes || (bytes > stepBytes && count > 0)) {
        break;
      }
      slots.set(slot);
      rest.clear(slot);
    }
    if (slots.isEmpty()) {
      discard("");
    } else if (rest.isEmpty()) {
      plan = null;
    }
    return slots;
  }

  // ---- one look

  private void look(ShardMap map) {
    restMs = hasChanged(map) ? FIRST_REST_MS : Math.min(MOST_REST_MS, 2 * restMs);
    restedMs = Math.min(node.nowMs() + restMs, backoff.nextReturnMs(node.nowMs()));
    layout = layout(map);
    fills = fills(map);
    sizes = new long[KeySlot.COUNT];
    links().forEach(link -> link.sizes.copyTo(sizes, link.report.ledger().owned()));
    List<Holder> holders = holders(map);
    Planner planner = new Planner(holders, sizes, backoff.excluded(node.nowMs()));
    obstacle = "";
    tooLarge = "";
    byBytes = false;
    Holder leaving =
        holders.stream()
            .filter(each -> each.leaving() && !each.slots().isEmpty())
            .findFirst()
            .orElse(null);
    if (leaving != null) {
      planDrain(planner, leaving);
    } else {
      planBalance(planner, map);
    }
    foundMoves = plan != null;
  }

  private void planDrain(Planner planner, Holder leaving) {
    long lacking = planner.lackingBytes();
    plan = lacking > 0 ? null : planner.drain();
    if (plan != null) {
      return;
    }
    String shard = coordinator.nameOf(leaving.id());
    String remedy = ". SHARDS KEEP " + shard.split(" ", -1)[0] + " cancels the drain";
    if (lacking > 0) {
      obstacle =
          "free memory: the other shards lack " + lacking + " bytes to drain " + shard + remedy;
    } else if (!cannotMove().isEmpty()) {
      obstacle = anotherAttempt() + remedy;
    } else {
      tooLarge = describeLargest(planner, leaving);
      obstacle =
          "free memory: no shard has room for "
              + refer(planner.largest(leaving), "too_large")
              + remedy;
    }
  }

  private void planBalance(Planner planner, ShardMap map) {
    plan = planner.byNumber();
    if (plan != null) {
      return;
    }
    // A shard that lacks a node may misjudge its limit.
    ShardLink unfit = links().stream().filter(link -> !link.report.fit()).findFirst().orElse(null);
    if (unfit != null) {
      obstacle = offline(unfit.name());
      return;
    }
    plan = planner.byBytes();
    byBytes = true;
    if (plan != null) {
      return;
    }
    Holder full = planner.unbalanced();
    tooLarge = full == null ? "" : describeLargest(planner, full);
    if (!cannotMove().isEmpty()) {
      obstacle = anotherAttempt();
      return;
    }
    if (full != null && planner.fill(full) >= NEARLY_FULL) {
      obstacle =
          "more memory or smaller hash tags: balancing cannot split "
              + refer(planner.largest(full), "too_large");
    }
    if (isOffShare(map)) {
      Shares.keepAsTheyAre(node, links());
    }
  }

  private String anotherAttempt() {
    return "another attempt to move "
        + refer(backoff.excluded(node.nowMs()).nextSetBit(0), "cannot_move");
  }

  private static String refer(int slot, String field) {
    return "slot " + slot + " (see " + field + " in SHARDS STATUS)";
  }

  private String describeLargest(Planner planner, Holder shard) {
    int slot = planner.largest(shard);
    String name = coordinator.links.get(shard.id()).sizes.largest();
    return "slot "
        + slot
        + (name.isEmpty() ? "" : " (" + name + ")")
        + ", which takes "
        + sizes[slot]
        + " bytes in the shard "
        + coordinator.nameOf(shard.id());
  }

  private List<Holder> holders(ShardMap map) {
    Map<String, Integer> shares = Shares.parse(node.entries.note(Shares.NOTE));
    List<Holder> holders = new ArrayList<>();
    for (Shard shard : map.shards()) {
      ShardReport report = report(shard);
      ShardHost.Load load = report.load();
      if (!shard.leaving() || report.slots() > 0) {
        holders.add(
            new Holder(
                shard.id(),
                report.ledger().owned(),
                Shares.capacityBytes(load),
                Math.max(0, Rebalancer.roomBytes(load)),
                load.evicts(),
                shares.getOrDefault(shard.id(), 0),
                shard.leaving()));
      }
    }
    return holders;
  }

  // ---- what the reports show without the sizes

  private boolean isOffShare(ShardMap map) {
    Map<String, Integer> shares = Shares.parse(node.entries.note(Shares.NOTE));
    return map.shards().stream()
        .anyMatch(each -> report(each).slots() != shares.getOrDefault(each.id(), 0));
  }

  private boolean isUneven(ShardMap map) {
    double[] staying =
        map.shards().stream()
            .filter(each -> !each.leaving())
            .mapToDouble(this::fill)
            .sorted()
            .toArray();
    double most = staying[staying.length - 1];
    return most - staying[0] > Planner.tolerance(most);
  }

  private boolean hasChanged(ShardMap map) {
    double[] now = fills(map);
    return !layout(map).equals(layout)
        || IntStream.range(0, now.length).anyMatch(i -> Math.abs(now[i] - fills[i]) > CHANGE);
  }

  /** All that a plan relies on, apart from memory and its own moves. */
  private String layout(ShardMap map) {
    return map.encode()
        + node.entries.note(Shares.BASIS)
        + links().stream().map(link -> link.report.ledger().shardId() + link.report.fit()).toList();
  }

  private double[] fills(ShardMap map) {
    return map.shards().stream().mapToDouble(this::fill).toArray();
  }

  private double fill(Shard shard) {
    ShardHost.Load load = report(shard).load();
    return (double) Math.max(0, load.usedBytes() - load.wholeBytes()) / Shares.capacityBytes(load);
  }

  private ShardReport report(Shard shard) {
    return coordinator.links.get(shard.id()).report;
  }

  private List<ShardLink> links() {
    return List.copyOf(coordinator.links.values());
  }
}
