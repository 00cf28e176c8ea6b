package io.vigil.core.group;

import io.vigil.core.base.PlantedBug;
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
    if (self == null || !mayAct || group.env.hasBug(PlantedBug.SICK_PRIMARY_KEEPS_ROLE)) {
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
    if (isDue(self.vitals(), leadership)) {
      giveWay(self.vitals());
    }
  }

  private boolean isDue(Vitals own, Leadership leadership) {
    long timeoutMs = group.timeoutMs();
    boolean lasts = group.nowMs() - troubleMs >= Math.max(timeoutMs, COMPARISON_MS);
    return switch (verdict.trouble()) {
      case NONE -> false;
      case BLOCKED, NARROW_LINKS ->
          isConfirmed()
              && !leadership.isTakingOffice()
              && (requested
                  || group.replication.handOver.isActive()
                  || hasPassed(timeoutMs * 3 / 4, troubleMs)
                  // The evidence crosses the same slow links, and may arrive late.
                  || own.commitDelayMs() >= timeoutMs * 3 / 2);
      case FAILING_DISK -> hasPassed(timeoutMs, troubleMs);
      case SLOW_DISK -> lasts && own.fsync().sustainedMs() >= group.replication.fitness.slowMs();
      case SLOW_CPU, CUT_OFF -> lasts;
    };
  }

  /** An acknowledgement that was on its way has arrived by then. */
  private boolean isConfirmed() {
    return verdict.trouble().needsElection() && hasPassed(suspicionMs(), troubleMs);
  }

  private boolean hasPassed(long durationMs, long sinceMs) {
    return group.controls().leftMs(durationMs, sinceMs) <= 0;
  }

  private void giveWay(Vitals own) {
    Trouble trouble = verdict.trouble();
    slowMs = trouble.isSlowness() ? group.nowMs() : slowMs;
    // A hand-over pauses writes for about ten iterations of this node's event loop.
    if (trouble.needsElection()
        || (trouble == Trouble.SLOW_CPU && own.stallMs() >= group.timeoutMs() / 4)) {
      abdicatedMs = group.nowMs();
      verdict = PrimaryVerdict.FIT;
      group.log().warning("This primary steps down: " + trouble.text + ".");
      group.replication.handOver.abandon("the other nodes elect a primary");
      group.controls().stepDown(trouble.text);
    } else {
      group.planned.unfit(verdict);
    }
  }

  /** For FAILOVER: steps down, after the reply, if no hand-over could finish. */
  boolean abdicatesOnRequest() {
    requested = isConfirmed();
    return requested;
  }
}
