package io.vigil.core.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Rng;
import io.vigil.core.node.ManualEnv;
import org.junit.jupiter.api.Test;

/** The timeouts of ADR 10, and the measurements that they follow. */
class TimingTest {
  private final ManualEnv world = new ManualEnv();
  private final ElectionTiming timing = new ElectionTiming(world.env(null));

  @Test
  void repeatedFailuresDoubleAnAttemptForHalfAMinute() {
    for (long expected : new long[] {1_500, 3_000, 6_000, 12_000, 12_000}) {
      timing.attemptFailed();
      assertThat(timing.attemptMs()).isEqualTo(expected);
    }
    world.passMs(29_999);
    assertThat(timing.attemptMs()).isEqualTo(12_000);
    world.passMs(1);
    assertThat(timing.attemptMs()).isEqualTo(1_500);
  }

  @Test
  void oneSlowReplyOrTimerMayBeAPauseButASlowVoteOrFsyncCounts() {
    timing.lagged(500);
    timing.replied(600, false);
    assertThat(timing.attemptMs()).isEqualTo(1_500);
    timing.lagged(500);
    assertThat(timing.attemptMs()).isEqualTo(4 * 500);
    timing.replied(600, false);
    assertThat(timing.attemptMs()).isEqualTo(4 * 600);
    timing.replied(700, true);
    assertThat(timing.attemptMs()).isEqualTo(4 * 700);
    timing.synced(800);
    assertThat(timing.replyTimeoutMs(false)).isEqualTo(4 * 800);
    assertThat(timing.replyTimeoutMs(true)).isEqualTo(10_000);
    assertThat(timing.isLagging()).isTrue();
    world.passMs(20_000);
    timing.lagged(20);
    assertThat(timing.isLagging()).isFalse();
    assertThat(timing.attemptMs()).isEqualTo(1_500);
  }

  @Test
  void halfASecondWithoutAMajorityCountsAsAPartitionForTwoSeconds() {
    timing.missedMajority(500);
    assertThat(timing.wasJustCutOff()).isFalse();
    timing.missedMajority(501);
    world.passMs(1_999);
    assertThat(timing.wasJustCutOff()).isTrue();
    world.passMs(1);
    assertThat(timing.wasJustCutOff()).isFalse();
  }

  @Test
  void onlyAGroupTakesTurnsOnAFastMachine() {
    assertThat(timing.backoffMs(new Rng(1), 2, true)).isBetween(400L, 449L);
    assertThat(timing.backoffMs(new Rng(1), 2, false)).isLessThan(300);
  }

  @Test
  void anOwnStallUsesAQuarterOfATimeoutAtMost() {
    var stalls = new OwnStalls();
    stalls.running(0, 100);
    stalls.running(125, 100);
    assertThat(stalls.leftMs(400, 0, 125)).as("jitter is no stall").isEqualTo(275);
    assertThat(stalls.leftMs(400, 0, 9_000)).isEqualTo(175);
    stalls.running(9_000, 100);
    assertThat(stalls.leftMs(400, 0, 9_000)).isEqualTo(175);
  }

  @Test
  void aLeaseIsRenewedAfterAQuarterAndOnceAtATime() {
    var lease = new ReadLease();
    lease.renewBy(10, 0);
    assertThat(lease.isRenewalDue(100)).isFalse();
    lease.committed(9);
    assertThat(lease.isHeld(0)).isFalse();
    lease.committed(10);
    assertThat(lease.isRenewalDue(49)).isFalse();
    assertThat(lease.isRenewalDue(50)).isTrue();
    assertThat(ReadLease.waitFor(0)).isEqualTo(0);
  }

  @Test
  void aLinksDelayIsTheShortestOfEightRoundTrips() {
    var delay = new LinkDelay();
    for (int ms = 1; ms <= 8; ms++) {
      assertThat(delay.ms()).isEqualTo(LinkDelay.UNKNOWN);
      delay.record(ms);
    }
    assertThat(delay.ms()).isEqualTo(1);
    delay.record(9);
    assertThat(delay.ms()).isEqualTo(2);
  }
}
