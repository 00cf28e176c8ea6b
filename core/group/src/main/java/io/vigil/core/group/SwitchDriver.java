package io.vigil.core.group;

import io.vigil.core.consensus.Consensus;
import io.vigil.core.consensus.Sites;
import io.vigil.core.consensus.Status;
import io.vigil.core.consensus.View;
import io.vigil.core.group.health.SwitchVerdict;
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
    String failure = failureOfSwitch(view);
    if (!decides || view.isSwitching() || !isAskedToOverrule()) {
      unaskedMs = group.nowMs();
    }
    if (!decides) {
      return;
    }
    String other = sites.otherThan(sites.wanted());
    if (failure != null) {
      group.log().warning("The switch to " + sites.wanted() + " is given up. " + failure + ".");
      group.controls().wantSite(other);
    } else if (group.nowMs() - unaskedMs >= NEXT_GENERATION_MS) {
      consensus.promotion.renew(group.clocks.latestMs());
    } else if (sites.exist()
        && isAskedToSwitch(sites)
        && (other.equals(group.sites.own()) || group.sites.verdict(other).canSwitch())) {
      group.controls().wantSite(other);
    }
  }

  /** Why the votes should return to this node's site; null if they should not. */
  private String failureOfSwitch(View view) {
    Sites sites = view.sites();
    long nowMs = group.nowMs();
    // The move of a new group's votes to its larger site has nothing to go back to.
    boolean leaves =
        view.isSwitching() && sites.switches() > 0 && !sites.wanted().equals(group.sites.own());
    if (!leaves || seenSwitches != sites.switches()) {
      seenSwitches = sites.switches();
      beganMs = nowMs;
      possibleMs = nowMs;
      return null;
    }
    SwitchVerdict verdict = group.sites.verdict(sites.wanted());
    possibleMs = verdict.canSwitch() ? nowMs : possibleMs;
    if (nowMs - possibleMs >= GRACE_MS) {
      return verdict.obstacle();
    }
    return nowMs - beganMs < GIVE_UP_MS ? null : "No node of that site has taken over in time";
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
    long epoch = group.consensus().view().epoch();
    return group.roster.any(
        peer -> peer.isMember() && peer.status().position().epoch() == epoch && which.test(peer));
  }
}
