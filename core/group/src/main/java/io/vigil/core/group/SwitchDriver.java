package io.vigil.core.group;

import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import java.util.function.Predicate;

/**
 * The primary's part in a {@link SiteSwitch}: it begins what a node asks for, and takes back a
 * switch that cannot finish. It obeys only replies to its heartbeats, since any user that may
 * replicate can send a request.
 */
final class SwitchDriver {
  /** Long enough for new probes after a restart or an election. */
  static final long GRACE_MS = 3_000;

  /** For causes that no probe shows. The command still waits then. */
  private static final long GIVE_UP_MS = 25_000;

  /** Generations count seconds, and each site has every other one. */
  private static final long NEXT_GENERATION_MS = 2_000;

  enum Step {
    NONE,
    TAKE_BACK,
    GIVE_UP,
    OVERRULE,
    BEGIN;

    /**
     * The times are for how long a switch has run and been impossible, and FORCE been asked for.
     */
    static Step of(long runsMs, long impossibleMs, long forcedMs, boolean mayBegin) {
      Invariant.check(impossibleMs <= runsMs, "a switch has failed before it began");
      if (impossibleMs >= GRACE_MS) {
        return TAKE_BACK;
      }
      if (runsMs >= GIVE_UP_MS) {
        return GIVE_UP;
      }
      return forcedMs >= NEXT_GENERATION_MS ? OVERRULE : mayBegin ? BEGIN : NONE;
    }
  }

  private final Group group;
  private long seenSwitches;
  private long beganMs;
  private long possibleMs;
  private long unaskedMs;

  SwitchDriver(Group group) {
    this.group = group;
  }

  /** Runs on each step of the group. */
  void step() {
    Consensus consensus = group.consensus();
    View view = consensus.view();
    Sites sites = view.sites();
    if (group.sites.own().isEmpty()) {
      return;
    }
    boolean decides = consensus.isViewFinal() && !group.replication.handOver.isActive();
    long nowMs = group.nowMs();
    watch(view, nowMs);
    if (!decides || view.isSwitching() || !isAskedToOverrule()) {
      unaskedMs = nowMs;
    }
    if (!decides) {
      return;
    }
    String other = sites.otherThan(sites.wanted());
    boolean mayBegin =
        sites.exist()
            && isAskedToSwitch(sites)
            && (other.equals(group.sites.own()) || group.sites.verdict(other).canSwitch());
    switch (Step.of(nowMs - beganMs, nowMs - possibleMs, nowMs - unaskedMs, mayBegin)) {
      case NONE -> {}
      case TAKE_BACK -> goBack(sites, group.sites.verdict(sites.wanted()).obstacle());
      case GIVE_UP -> goBack(sites, "No node of that site has taken over in time");
      case OVERRULE -> consensus.promotion.renew(group.clocks.latestMs());
      case BEGIN -> group.controls().wantSite(other);
    }
  }

  private void goBack(Sites sites, String reason) {
    group.log.warning("The switch to " + sites.wanted() + " is given up. " + reason + ".");
    group.controls().wantSite(sites.otherThan(sites.wanted()));
  }

  /** Times a switch that takes the votes from this node's site. */
  private void watch(View view, long nowMs) {
    Sites sites = view.sites();
    // The move of a new group's votes to its larger site has nothing to go back to.
    boolean leaves =
        view.isSwitching() && sites.switches() > 0 && !sites.wanted().equals(group.sites.own());
    if (!leaves || seenSwitches != sites.switches()) {
      seenSwitches = sites.switches();
      beganMs = nowMs;
      possibleMs = nowMs;
    } else if (group.sites.verdict(sites.wanted()).canSwitch()) {
      possibleMs = nowMs;
    }
  }

  private boolean isAskedToSwitch(Sites sites) {
    return group.siteSwitch.requested() != 0
        || anyFollower(peer -> peer.heartbeat().requestedSwitch() == sites.switches() + 1);
  }

  private boolean isAskedToOverrule() {
    return group.siteSwitch.asksToOverrule()
        || anyFollower(peer -> peer.status().has(Status.OVERRULES));
  }

  private boolean anyFollower(Predicate<Peer> which) {
    long epoch = group.view().epoch();
    return group.roster.anyMember(
        peer -> peer.status().position().epoch() == epoch && which.test(peer));
  }
}
