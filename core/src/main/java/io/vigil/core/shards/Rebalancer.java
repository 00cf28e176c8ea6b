package io.vigil.core.shards;

import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.router.Shard;
import io.vigil.core.router.ShardMap;
import io.vigil.core.spec.CommandError;
import java.util.BitSet;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Takes one step at a time towards the {@link Shares}, each from a snapshot of all ledgers. */
final class Rebalancer {
  private static final String CONFLICT = "conflict";
  private static final int MOST_SLOTS = 4096;
  private static final long MOST_BYTES = 64 << 20;
  private static final long RETRY_MS = 1_000;

  /** A target must keep this part of its limit free. */
  private static final int HEADROOM = 10;

  /** Empty unless something holds the next step up. */
  String waitingFor = "";

  /** The move that was last ordered, until it has ended; otherwise null. */
  Move move;

  private final Shards node;
  private final Coordinator coordinator;
  private int mostSlots = MOST_SLOTS;

  /** So many of the source's highest slots are passed over, because one of them fails to move. */
  private int skipped;

  private long retryAtMs = Long.MIN_VALUE;

  record Move(ShardLink source, ShardLink target, BitSet slots) {}

  Rebalancer(Shards node, Coordinator coordinator) {
    this.node = node;
    this.coordinator = coordinator;
  }

  void step(ShardMap map) {
    List<ShardLink> all = List.copyOf(coordinator.links.values());
    for (ShardLink link : all) {
      if (!link.problem.isEmpty()) {
        waitingFor = "the shard " + name(link) + ": " + link.problem;
        return;
      }
    }
    // An outgoing transfer may wait for a target that is not settled.
    if (all.stream().anyMatch(link -> link.isAwaiting() || link.askedAt <= coordinator.changedAt)
        || all.stream()
            .anyMatch(
                link ->
                    !link.report.move().isEmpty()
                        || (link.report.settled() && !link.report.ledger().moving(true).isEmpty()))
        || coordinator.state != node.state()
        || !all.stream().allMatch(link -> link.has(coordinator.state))
        || isInConflict(all)
        || settle(all)
        || all.stream().anyMatch(link -> link.report.isBusy())) {
      return;
    }
    endMove();
    if (node.nowMs() >= retryAtMs) {
      waitingFor = "";
      balance(map, all);
    }
  }

  /** The slots that two ledgers have, and that nobody serves therefore. */
  static BitSet conflict(Shards node) {
    String noted = node.entries.note(CONFLICT);
    return noted == null ? new BitSet() : SlotRanges.parse(noted);
  }

  /** That takes a shard whose files were restored from before a move. */
  private boolean isInConflict(List<ShardLink> all) {
    BitSet seen = new BitSet();
    BitSet twice = new BitSet();
    for (ShardLink link : all) {
      BitSet owned = link.report.settled() ? link.report.ledger().owned() : new BitSet();
      BitSet again = (BitSet) owned.clone();
      again.and(seen);
      twice.or(again);
      seen.or(owned);
    }
    node.entries.note(CONFLICT, twice.isEmpty() ? null : SlotRanges.text(twice));
    if (!twice.isEmpty()) {
      List<String> names =
          all.stream()
              .filter(link -> link.report.ledger().owned().intersects(twice))
              .map(this::name)
              .toList();
      waitingFor =
          "the operator: the shards "
              + String.join(" and ", names)
              + " claim the same slots, which none serves now. Run SHARDS ACCEPT-LOSS for the one"
              + " with older data";
    }
    return !twice.isEmpty();
  }

  /** Takes the slots of a conflict from that shard; false if it has none. */
  boolean yields(ShardLink link) {
    BitSet conflict = conflict(node);
    if (link == null || link.report == null || !link.report.ledger().owned().intersects(conflict)) {
      return false;
    }
    if (link.isAwaiting() || !link.problem.isEmpty()) {
      throw new CommandError("TRYAGAIN That shard has yet to reply");
    }
    BitSet kept = (BitSet) link.report.ledger().owned().clone();
    kept.andNot(conflict);
    link.order("GRANT", Long.toString(link.report.version()), kept);
    return true;
  }

  /** Confirms one ledger that is in doubt, or gives out the slots of a lost shard; true if so. */
  private boolean settle(List<ShardLink> all) {
    BitSet free = new BitSet();
    free.set(0, KeySlot.COUNT);
    all.stream()
        .filter(link -> link.report.settled())
        .forEach(link -> free.andNot(link.report.ledger().owned()));
    List<ShardLink> doubted = all.stream().filter(link -> !link.report.settled()).toList();
    if (doubted.isEmpty()
        && (free.isEmpty() || all.stream().anyMatch(link -> link.report.isBusy()))) {
      return false;
    }
    // One with data goes last, since it also gets what nobody claims.
    ShardLink next =
        doubted.stream()
            .min(Comparator.comparingInt(link -> link.report.slots()))
            .orElse(all.getFirst());
    SlotLedger ledger = next.report.ledger();
    if (doubted.isEmpty()) {
      free.or(ledger.owned());
    } else if (doubted.size() > 1) {
      // The ledger may have lost an import whose keys are on disk.
      BitSet claimed = (BitSet) next.report.stored().clone();
      claimed.andNot(ledger.moving(false));
      claimed.or(ledger.moving(true));
      doubted.stream()
          .filter(link -> link != next)
          .forEach(link -> claimed.andNot(link.report.ledger().owned()));
      claimed.or(ledger.owned());
      free.and(claimed);
    }
    if (!free.equals(ledger.owned())) {
      node.env
          .log()
          .warning(
              "After a loss of data, the shard "
                  + name(next)
                  + " owns the slots ["
                  + SlotRanges.text(free)
                  + "] instead of ["
                  + SlotRanges.text(ledger.owned())
                  + "].");
    }
    next.order("GRANT", Long.toString(next.report.version()), free);
    return true;
  }

  private void endMove() {
    if (move != null && !move.target.report.ledger().owned().intersects(move.slots)) {
      String failure = move.source.report.failure();
      waitingFor =
          "another attempt to move slots from "
              + name(move.source)
              + (failure.isEmpty() ? "" : ": " + failure);
      retryAtMs = node.nowMs() + RETRY_MS;
      skipped += mostSlots == 1 ? 1 : 0;
      mostSlots = Math.max(1, mostSlots / 2);
    } else if (move != null) {
      mostSlots = Math.min(MOST_SLOTS, 2 * mostSlots);
    }
    move = null;
  }

  private void balance(ShardMap map, List<ShardLink> all) {
    for (Shard shard : map.shards()) {
      if (shard.leaving() && coordinator.links.get(shard.id()).report.slots() == 0) {
        coordinator.admission.drop(shard);
        return;
      }
    }
    Map<String, ShardHost.Load> loads = new LinkedHashMap<>();
    all.forEach(link -> loads.put(link.id, link.report.load()));
    Map<String, Integer> stored = Shares.parse(node.entries.note(Shares.NOTE));
    // A shard that lacks a node may misjudge its limit.
    boolean fit = all.stream().allMatch(link -> link.report.fit());
    boolean sameShards =
        map.shards().stream().allMatch(each -> stored.containsKey(each.id()) && !each.leaving())
            && stored.size() == all.size();
    Map<String, Integer> shares =
        fit || !sameShards ? Shares.choose(stored, Shares.ideal(map, loads)) : stored;
    if (!shares.equals(stored)) {
      node.entries.note(Shares.NOTE, Shares.encode(shares));
      node.soon(0);
      return;
    }
    Comparator<ShardLink> bySurplus =
        Comparator.comparingInt(link -> link.report.slots() - shares.get(link.id));
    ShardLink source = all.stream().max(bySurplus).orElseThrow();
    ShardLink target = all.stream().min(bySurplus).orElseThrow();
    int count =
        Math.min(
            source.report.slots() - shares.get(source.id),
            shares.get(target.id) - target.report.slots());
    if (count > 0) {
      begin(source, target, count);
    } else {
      skipped = 0;
    }
  }

  private void begin(ShardLink source, ShardLink target, int wanted) {
    ShardHost.Load from = source.report.load();

    long slotBytes = 1 + Math.max(0, from.usedBytes() - from.wholeBytes()) / source.report.slots();
    long room = roomBytes(target.report.load());
    if (!source.report.fit() || !target.report.fit()) {
      waitingFor =
          "all nodes of the shard " + name(source.report.fit() ? target : source) + " to be online";
    } else if (room < slotBytes) {
      waitingFor = "free memory in the shard " + name(target);
    } else {
      int count =
          Math.clamp(Math.min(room, MOST_BYTES) / slotBytes, 1, Math.min(wanted, mostSlots));
      skipped %= source.report.slots();
      int end = source.report.slots() - skipped;
      int start = Math.max(0, end - count);
      BitSet slots = new BitSet();
      source.report.ledger().owned().stream().limit(end).skip(start).forEach(slots::set);
      move = new Move(source, target, slots);
      source.order("MOVE", target.id, slots);
    }
  }

  private static long roomBytes(ShardHost.Load load) {
    return load.evicts()
        ? Long.MAX_VALUE / ShardMap.MAX_SHARDS
        : load.limitBytes() - load.limitBytes() / HEADROOM - load.usedBytes();
  }

  /** A drain that does not fit would fill the other shards, and never end. */
  void requireRoomWithout(Shard leaving) {
    long spareBytes = 0;
    for (Shard shard : node.map().shards()) {
      ShardLink link = coordinator.links.get(shard.id());
      if (link == null || link.report == null) {
        return; // Nothing moves before all shards reply.
      }
      ShardHost.Load load = link.report.load();
      spareBytes +=
          shard.leaving() || shard.equals(leaving)
              ? -load.usedBytes()
              : Math.max(0, roomBytes(load));
    }
    if (spareBytes < 0) {
      throw new CommandError(
          "ERR The other shards lack "
              + -spareBytes
              + " bytes for its keys. Add memory or a shard first");
    }
  }

  private String name(ShardLink link) {
    return coordinator.nameOf(link.id);
  }
}
