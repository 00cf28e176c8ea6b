package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.base.PlantedBug;
import io.vigil.core.config.Durability;
import io.vigil.core.consensus.RecoveryVerdict.None;
import io.vigil.core.consensus.RecoveryVerdict.Plan;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Lets a group elect a primary when too many voters have lost acknowledged writes in a restart.
 *
 * <p>Such an amnesic voter still has its votes and its latest view, so a majority that includes it
 * excludes a second primary. But the winner may lack committed writes. Unless that can be ruled
 * out, the election is held only once no majority with its state can be left. A node that has lost
 * its files too counts only if every node replies.
 *
 * <p>Every copy counts, also that of a node without a vote. Neither silence nor a refused
 * connection shows that a copy is gone, so an election that may lose data first waits for all
 * absent nodes.
 */
final class Recovery {
  /** Long enough for a machine to reboot. */
  private static final long WAIT_MS = 120_000;

  /** A removed node that no list names has dialed this one again by then. */
  private static final long REDIAL_MS = 3_000;

  private static final long NEVER = Long.MAX_VALUE;

  private final Consensus node;

  /** When a loss first became possible since this node last had a primary. */
  private long possibleSinceMs = NEVER;

  private boolean waiting;

  Recovery(Consensus node) {
    this.node = node;
  }

  RecoveryVerdict plan() {
    if (node.promotion.isOrdered()) {
      return plan(others());
    }
    RecoveryVerdict verdict = None.NOT_NEEDED;
    if (node.storage.durability() != Durability.ALWAYS
        || node.voter.isAmnesic()
        || node.peers.any(Status::isAmnesic)) {
      verdict = plan(others());
    }
    waiting = false;
    if (verdict instanceof Plan plan && plan.losesData()) {
      possibleSinceMs = Math.min(possibleSinceMs, node.nowMs());
      waiting =
          awaitsAbsent()
              || (!plan.view().removed().isEmpty() && node.nowMs() - possibleSinceMs < REDIAL_MS);
    }
    return waiting ? None.AWAITS_NODES : verdict;
  }

  /** The election that this node and {@code others} could hold by themselves. */
  RecoveryVerdict plan(List<Status> others) {
    if (node.promotion.isOrdered()) {
      return node.promotion.planner(others).plan();
    }
    List<Status> all = new ArrayList<>(others);
    all.add(node.status());
    return new RecoveryPlanner(
            node.view(),
            node.voter.group(),
            all,
            node.storage.durability(),
            node.peers.silent().isEmpty(),
            node.peers.closedPorts(),
            node.env::hasBug)
        .plan();
  }

  /** The statuses of the other nodes that reply. */
  List<Status> others() {
    // A site that overrules the other must not catch up from it.
    boolean onlyVoters =
        node.promotion.isRenewing() || node.hasBug(PlantedBug.NON_VOTER_COPY_IGNORED);
    return node.peers.statuses().stream()
        .filter(
            each ->
                !(onlyVoters
                    && (node.view().isRemoved(each.id()) || node.view().isStandby(each.id()))))
        .toList();
  }

  /** True while a node that does not reply may still return with a better copy. */
  boolean awaitsAbsent() {
    return (!awaited().isEmpty() || awaitsOtherSite())
        && !node.promotion.isOrdered()
        && !node.hasBug(PlantedBug.ABSENT_COPY_NOT_AWAITED);
  }

  /** That site has not shared this one's fate, and may have been promoted meanwhile. */
  private boolean awaitsOtherSite() {
    Sites sites = node.view().sites();
    List<View.Voter> nodes = sites.nodesOf(sites.otherThan(node.manager.site()));
    // By address, since a wiped node has a new id and no copy to wait for.
    long replying =
        nodes.stream()
            .filter(
                each ->
                    node.peers.any(
                        peer -> peer.id().equals(each.id()) || peer.nodeId().equals(each.name())))
            .count();
    return !nodes.isEmpty() && replying <= nodes.size() / 2;
  }

  private List<Address> awaited() {
    long startMs = node.nowMs() - WAIT_MS;
    return node.peers.silent().stream()
        .filter(each -> possibleSinceMs > startMs || node.peers.wasPresentAfter(startMs, each))
        .toList();
  }

  /** Runs on each step. */
  void step() {
    if (node.isServing() || node.handshakes().isVoting()) {
      possibleSinceMs = NEVER;
      waiting = false;
    } else if (waiting) {
      plan();
    }
  }

  /** True while only the wait for absent nodes delays an election. */
  boolean isWaiting() {
    return waiting;
  }

  /** Why no node is elected although a majority may reply; null if that is not the case. */
  String obstacle() {
    if (waiting && awaitsOtherSite()) {
      return "a majority has lost its state, and the other site may have a better copy. The group"
          + " waits for it, or for CONSISTENCY ACCEPT-LOSS";
    }
    if (waiting) {
      String names = awaited().stream().map(Address::toString).collect(Collectors.joining(" or "));
      return "a majority has lost its state, and "
          + (names.isEmpty() ? "a removed node" : names)
          + " may have a better copy. The group waits for it for up to "
          + WAIT_MS / 1000
          + " s, or until CONSISTENCY ACCEPT-LOSS";
    }
    if (node.forced.overruleView()) {
      return node.forced.explanation();
    }
    boolean damaged = node.log.isDamaged() || node.peers.any(peer -> peer.has(Status.DAMAGED));
    return damaged
            && node.view().hasMajority(node::replies)
            && !node.view().hasMajority(node::canVote)
        ? "files that were set aside as damaged may hold writes that no running node has. Repair"
            + " them, or restore a backup"
        : null;
  }
}
