package io.vigil.core.group;

import io.vigil.core.base.Invariant;
import io.vigil.core.consensus.Leadership;
import io.vigil.core.group.health.PrimaryVerdict;
import io.vigil.core.group.health.PrimaryVerdict.Trouble;
import io.vigil.core.group.health.SpareVerdict;
import io.vigil.core.group.health.Vitals;
import io.vigil.core.group.health.Voter;
import io.vigil.core.role.Fitness;

/** Has this primary give way once a {@link PrimaryVerdict} has held for long enough. */
final class SickPrimary {
  /** A long timeout delays only the reaction, so that an operator's FAILOVER need not wait. */
  private static final long MAX_SUSPICION_MS = 500;

  /** Nodes measure in seconds of their own, so the others may report the same trouble this late. */
  private static final long COMPARISON_MS = 2_000;

  /** Slowness that begins this soon after a slow primary has given way has come with the role. */
  private static final long INHERITED_MS = 6_000;

  private static final long DISTANCE_WINDOW_MS = 5_000;
  private static final long NEVER = Long.MIN_VALUE / 2;

  enum Reaction {
    WAIT,
    HAND_OVER,
    STEP_DOWN
  }

  /** {@code ripe}: it has been seen for long enough that late reports cannot explain it. */
  record Symptom(Trouble trouble, Vitals own, boolean ripe, boolean urgent) {
    Reaction reaction(long timeoutMs, long slowDiskMs) {
      boolean due =
          switch (trouble) {
            case NONE -> false;
            // The evidence crosses the same slow links, and may arrive late.
            case BLOCKED, NARROW_LINKS -> urgent || own.commitDelayMs() >= timeoutMs * 3 / 2;
            case SLOW_DISK -> own.fsync().sustainedMs() >= slowDiskMs;
            case FAILING_DISK, SLOW_CPU, CUT_OFF -> true;
          };
      if (!ripe || !due) {
        return Reaction.WAIT;
      }
      // A hand-over pauses writes for about ten iterations of this node's event loop.
      boolean starved = trouble == Trouble.SLOW_CPU && own.stallMs() >= timeoutMs / 4;
      return trouble.needsElection() || starved ? Reaction.STEP_DOWN : Reaction.HAND_OVER;
    }
  }

  private final Group group;
  private PrimaryVerdict verdict = PrimaryVerdict.FIT;
  private long troubleMs;
  private boolean requested;
  private long epoch;
  private long roundTripMs;
  private long distanceMs;
  private long shortestMs = Long.MAX_VALUE;
  private long measuredMs = NEVER;
  private long inheritedUntilMs = NEVER;
  private long slowMs = NEVER;
  private long abdicatedMs = NEVER;

  SickPrimary(Group group) {
    this.group = group;
  }

  private long suspicionMs() {
    return Math.min(group.timeoutMs() / 2, MAX_SUSPICION_MS);
  }

  /** Distance delays heartbeats as much as it delays work, and is the operator's choice. */
  boolean isOverdue(long delayMs) {
    return delayMs >= Math.max(suspicionMs() + 2 * distanceMs, 2 * roundTripMs);
  }

  /** The shortest recent round trip, because a congested link also delays heartbeats. */
  private void measureDistance() {
    roundTripMs = 0;
    for (Peer peer : group.roster.peers()) {
      if (peer.isMember() && !group.sites.isRemote(peer)) {
        roundTripMs = Math.max(roundTripMs, peer.contact().heardMs() - peer.contact().askedMs());
      }
    }
    shortestMs = Math.min(shortestMs, roundTripMs);
    if (group.nowMs() - measuredMs >= DISTANCE_WINDOW_MS) {
      distanceMs = shortestMs;
      shortestMs = roundTripMs;
      measuredMs = group.nowMs();
    }
  }

  boolean hasTrouble() {
    return verdict.trouble() != Trouble.NONE;
  }

  boolean isQuarantined() {
    return group.nowMs() - slowMs < Fitness.QUARANTINE_MS;
  }

  /** True while this node leaves the election to those for whom it has stepped down. */
  boolean hasAbdicated() {
    return group.nowMs() - abdicatedMs < Math.max(group.timeoutMs(), COMPARISON_MS);
  }

  void step(SpareVerdict health, boolean mayAct) {
    measureDistance();
    Leadership leadership = group.consensus().leadership();
    Voter self = leadership == null ? null : health.primary();
    if (self == null || !mayAct) {
      verdict = PrimaryVerdict.FIT;
      return;
    }
    long nowMs = group.nowMs();
    if (epoch != leadership.epoch()) {
      epoch = leadership.epoch();
      boolean follows = health.voters().stream().anyMatch(v -> v.vitals().has(Vitals.QUARANTINED));
      inheritedUntilMs = follows ? nowMs + INHERITED_MS : NEVER;
    }
    PrimaryVerdict next = PrimaryVerdict.of(self, health);
    if (next.trouble().needsElection() && leadership.isWitnessAhead()) {
      next = PrimaryVerdict.FIT; // A successor would have to copy the log over the same links.
    }
    if (next.trouble().isSlowness() && nowMs < inheritedUntilMs) {
      inheritedUntilMs = nowMs + Fitness.QUARANTINE_MS;
      next = PrimaryVerdict.FIT;
    }
    boolean continues =
        next.trouble() == verdict.trouble()
            || (next.trouble().needsElection() && verdict.trouble().needsElection());
    troubleMs = continues ? troubleMs : nowMs;
    requested &= continues;
    verdict = next;
    long timeoutMs = group.timeoutMs();
    boolean urgent =
        requested || group.replication.handOver.isActive() || hasPassed(timeoutMs * 3 / 4);
    Symptom symptom = new Symptom(next.trouble(), self.vitals(), isRipe(leadership), urgent);
    Reaction reaction = symptom.reaction(timeoutMs, group.replication.fitness.slowMs());
    if (reaction != Reaction.WAIT) {
      giveWay(reaction);
    }
  }

  private boolean isRipe(Leadership leadership) {
    return switch (verdict.trouble()) {
      case BLOCKED, NARROW_LINKS -> isConfirmed() && !leadership.isTakingOffice();
      case FAILING_DISK -> hasPassed(group.timeoutMs());
      default -> group.nowMs() - troubleMs >= Math.max(group.timeoutMs(), COMPARISON_MS);
    };
  }

  /** An acknowledgement that was on its way has arrived by then. */
  private boolean isConfirmed() {
    return verdict.trouble().needsElection() && hasPassed(suspicionMs());
  }

  private boolean hasPassed(long durationMs) {
    return group.controls().leftMs(durationMs, troubleMs) <= 0;
  }

  private void giveWay(Reaction reaction) {
    Invariant.check(!verdict.successors().isEmpty(), "a primary gives way to nobody");
    Trouble trouble = verdict.trouble();
    slowMs = trouble.isSlowness() ? group.nowMs() : slowMs;
    if (reaction == Reaction.STEP_DOWN) {
      abdicate(trouble.text);
    } else {
      group.planned.unfit(verdict);
    }
  }

  /** Steps down, and leaves the election to the other nodes. */
  void abdicate(String reason) {
    abdicatedMs = group.nowMs();
    verdict = PrimaryVerdict.FIT;
    group.log.warning("This primary steps down: " + reason + ".");
    group.replication.handOver.abandon("the other nodes elect a primary");
    group.controls().stepDown(reason);
  }

  /** For FAILOVER: steps down, after the reply, if no hand-over could finish. */
  boolean abdicatesOnRequest() {
    requested = isConfirmed();
    return requested;
  }
}
