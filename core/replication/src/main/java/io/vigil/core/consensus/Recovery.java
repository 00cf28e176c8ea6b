package io.vigil.core.consensus;

import io.vigil.core.base.Address;
import io.vigil.core.config.Durability;
import io.vigil.core.consensus.RecoveryVerdict.None;
import io.vigil.core.consensus.RecoveryVerdict.Plan;
import io.vigil.core.env.Env;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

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
  private static final long NEVER = Long.MAX_VALUE;

  /** What this node holds. {@code group} is the one that its voter file names. */
  record Own(
      Status status,
      View view,
      String group,
      boolean amnesic,
      Durability durability,
      String site) {}

  private final Env env;
  private final Peers peers;
  private final SitePromotion promotion;
  private final Supplier<Own> self;

  /** When a loss first became possible since this node last had a primary. */
  private long possibleSinceMs = NEVER;

  private boolean waiting;

  Recovery(Env env, Peers peers, SitePromotion promotion, Supplier<Own> self) {
    this.env = env;
    this.peers = peers;
    this.promotion = promotion;
    this.self = self;
  }

  RecoveryVerdict plan() {
    if (promotion.isOrdered()) {
      return plan(others());
    }
    Own own = self.get();
    RecoveryVerdict verdict = None.NOT_NEEDED;
    if (own.durability != Durability.ALWAYS || own.amnesic || peers.any(Status::isAmnesic)) {
      verdict = plan(others());
    }
    waiting = false;
    if (verdict instanceof Plan plan && plan.losesData()) {
      possibleSinceMs = Math.min(possibleSinceMs, env.clock().monotonicMs());
      AbsentNodes absent = absent();
      waiting = awaits(absent) || absent.awaitsRemoved(plan.view().removed());
    }
    return waiting ? None.AWAITS_NODES : verdict;
  }

  /** The election that this node and {@code others} could hold by themselves. */
  RecoveryVerdict plan(List<Status> others) {
    if (promotion.isOrdered()) {
      return promotion.planner(others).plan();
    }
    List<Status> all = new ArrayList<>(others);
    Own own = self.get();
    all.add(own.status);
    return new RecoveryPlanner(
            own.view, own.group, all, own.durability, peers.silent().isEmpty(), peers.closedPorts())
        .plan();
  }

  /** The statuses of the other nodes that reply. */
  List<Status> others() {
    // A site that overrules the other must not catch up from it.
    boolean onlyVoters = promotion.isRenewing();
    View view = self.get().view;
    return peers.statuses().stream()
        .filter(each -> !(onlyVoters && (view.isRemoved(each.id()) || view.isStandby(each.id()))))
        .toList();
  }

  /** True while a node that does not reply may still return with a better copy. */
  boolean awaitsAbsent() {
    return awaits(absent());
  }

  private boolean awaits(AbsentNodes absent) {
    return absent.verdict() != AbsentNodes.Wait.NONE && !promotion.isOrdered();
  }

  AbsentNodes absent() {
    Own own = self.get();
    long nowMs = env.clock().monotonicMs();
    List<Address> silent = peers.silent();
    List<Address> lately =
        silent.stream()
            .filter(at -> peers.wasPresentAfter(nowMs - AbsentNodes.WAIT_MS, at))
            .toList();
    long waitedMs = nowMs - Math.min(possibleSinceMs, nowMs);
    return new AbsentNodes(own.view.sites(), own.site, peers.statuses(), silent, lately, waitedMs);
  }

  /** Runs on each step. */
  void step(boolean hasPrimary) {
    if (hasPrimary) {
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
}
