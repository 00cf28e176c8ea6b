package io.vigil.core.shards;

import io.vigil.core.base.Invariant;
import io.vigil.core.base.KeySlot;
import io.vigil.core.base.SlotRanges;
import io.vigil.core.cluster.strong.SlotLedger;
import io.vigil.core.spec.CommandError;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Gives every slot exactly one owner again after a loss of data, from a snapshot of the ledgers.
 */
record Reconciler(Shards node, Coordinator coordinator) {
  private static final String CONFLICT = "conflict";

  /** The slots that two ledgers have, and that nobody serves therefore. */
  static BitSet conflict(Shards node) {
    String noted = node.entries.note(CONFLICT);
    return noted == null ? new BitSet() : SlotRanges.parse(noted);
  }

  /** What a conflict waits for, or null. It takes a shard restored from before a move. */
  String findConflict(List<ShardLink> all) {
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
    if (twice.isEmpty()) {
      return null;
    }
    List<String> names =
        all.stream()
            .filter(link -> link.report.ledger().owned().intersects(twice))
            .map(ShardLink::name)
            .toList();
    return "the operator: the shards "
        + String.join(" and ", names)
        + " claim the same slots, which none serves now. Run SHARDS ACCEPT-LOSS for the one"
        + " with older data";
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
    BitSet kept = SlotRanges.minus(link.report.ledger().owned(), conflict);
    link.order("GRANT", Long.toString(link.report.version()), kept);
    return true;
  }

  /** All that the shard of that report is to own. */
  record Grant(ShardReport shard, BitSet slots) {}

  /** Confirms one ledger that is in doubt, or gives out the slots of a lost shard. */
  static Optional<Grant> nextGrant(List<ShardReport> all) {
    BitSet free = new BitSet();
    free.set(0, KeySlot.COUNT);
    all.stream().filter(ShardReport::settled).forEach(each -> free.andNot(each.ledger().owned()));
    List<ShardReport> doubted = all.stream().filter(each -> !each.settled()).toList();
    if (doubted.isEmpty() && (free.isEmpty() || all.stream().anyMatch(ShardReport::isBusy))) {
      return Optional.empty();
    }
    // One with data goes last, since it also gets what nobody claims.
    ShardReport next =
        doubted.stream().min(Comparator.comparingInt(ShardReport::slots)).orElse(all.get(0));
    List<ShardReport> others = all.stream().filter(each -> !each.equals(next)).toList();
    SlotLedger ledger = next.ledger();
    if (doubted.isEmpty()) {
      free.or(ledger.owned());
    } else if (doubted.size() > 1) {
      // The ledger may have lost an import whose keys are on disk.
      BitSet claimed = SlotRanges.minus(next.stored(), ledger.moving(false));
      claimed.or(ledger.moving(true));
      others.forEach(each -> claimed.andNot(each.ledger().owned()));
      claimed.or(ledger.owned());
      free.and(claimed);
    }
    Invariant.check(
        others.stream().noneMatch(each -> each.settled() && each.ledger().owned().intersects(free)),
        "a slot is granted to a second shard");
    return Optional.of(new Grant(next, free));
  }

  /** Orders the next grant, if there is one. There must be no conflict. */
  boolean settle(List<ShardLink> all) {
    List<ShardReport> reports = all.stream().map(link -> link.report).toList();
    Optional<Grant> grant = nextGrant(reports);
    grant.ifPresent(each -> order(all.get(reports.indexOf(each.shard)), each.slots));
    return grant.isPresent();
  }

  private void order(ShardLink next, BitSet free) {
    SlotLedger ledger = next.report.ledger();
    if (!free.equals(ledger.owned())) {
      node.logger.warning(
          "After a loss of data, the shard %s owns the slots [%s] instead of [%s].",
          next.name(), SlotRanges.text(free), SlotRanges.text(ledger.owned()));
    }
    if (!givenUp(next.report.stored(), ledger, free).isEmpty()) {
      coordinator.admission.noteLoss(next.report.nodes().get(0));
    }
    next.order("GRANT", Long.toString(next.report.version()), free);
  }

  /**
   * The slots whose keys a GRANT takes from a shard that may have served them. A first group that
   * has served alone has an empty ledger.
   */
  static BitSet givenUp(BitSet stored, SlotLedger ledger, BitSet granted) {
    BitSet slots = SlotRanges.minus(stored, granted);
    if (!ledger.owned().isEmpty()) {
      slots.and(ledger.owned());
    }
    return slots;
  }
}
