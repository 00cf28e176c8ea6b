package io.vigil.core.consensus;

import static io.vigil.core.consensus.Status.SETTLED;
import static io.vigil.core.consensus.Status.WITHHOLDS;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Collections;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** ADR 37: a healthy group skips steps, and anything unusual ends that by the next tick. */
class SteadyStateTest {
  private static Trace settling(boolean leads) {
    Trace a = new Trace().inGroup();
    a.manager.settled = true;
    a.manager.flags += WITHHOLDS;
    a.b.with(SETTLED);
    a.c.with(SETTLED);
    return leads ? a.lead() : a.follow();
  }

  /** Returns 200 ms into a second. A leader first has to stop being new. */
  private static Trace steady(boolean leads) {
    Trace a = settling(leads);
    a.run(leads ? 3_900 : 2_200);
    assertThat(a.node.steady.isSteady()).isTrue();
    a.manager.events.clear();
    a.b.requests.clear();
    return a;
  }

  @Test
  void aNodeSettlesAfterTwoQuietSecondsAndIsSteadyWithItsPeers() {
    Trace a = settling(false);
    Caller peer = new Caller(a);
    a.c.without(SETTLED);
    a.run(1_900);
    assertThat(a.reports(SETTLED)).isFalse();
    assertThat(peer.call("REPLCONF VOTER RENEW")).isEqualTo("[]");
    a.run(100);
    assertThat(a.reports(SETTLED)).isTrue();
    assertThat(peer.call("REPLCONF VOTER RENEW")).isEqualTo("[100, 1, 100]");
    assertThat(a.node.steady.isSteady()).isFalse();
    assertThat(a.b.requests).containsOnly("STATUS");
    a.c.with(SETTLED);
    a.run(100);
    assertThat(a.node.steady.isSteady()).isTrue();
    a.node.nominate();
    assertThat(a.reports(SETTLED)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSteadyNodeStepsAndReportsOnceASecondEvenUnderWrites(boolean leads) {
    Trace a = steady(leads);
    a.write();
    a.b.at(1, 110);
    a.run(1_000);
    assertThat(Collections.frequency(a.b.requests, "STATUS")).isEqualTo(1);
    assertThat(Collections.frequency(a.manager.events, "b renewed")).isEqualTo(9);
    assertThat(Collections.frequency(a.manager.events, "skip")).isEqualTo(9);
    assertThat(Collections.frequency(a.manager.events, "step")).isEqualTo(1);
    assertThat(a.controls.leftMs(1_000, a.world.monotonicMs() - 1_000))
        .as("skipped steps are no stall")
        .isEqualTo(0);
  }

  private static void assertUnsettles(boolean leads, long withinMs, Consumer<Trace> change) {
    Trace a = steady(leads);
    change.accept(a);
    a.run(withinMs - 100);
    assertThat(a.reports(SETTLED)).isTrue();
    a.run(100);
    assertThat(a.reports(SETTLED)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLocalChangeOrALateReplyUnsettles(boolean leads) {
    assertUnsettles(leads, 100, a -> a.manager.quiet = false);
    assertUnsettles(leads, 100, a -> a.log.busy = true);
    assertUnsettles(leads, 100, a -> a.log.damaged = true);
    assertUnsettles(leads, 100, a -> a.node.install(a.node.view().withSlots("1")));
    assertUnsettles(leads, 300, a -> a.b.silent());
    assertUnsettles(
        leads,
        100,
        a -> {
          a.manager.settled = false;
          a.manager.stepDue = true;
        });
    assertUnsettles(
        leads,
        200,
        a -> {
          a.storage.fsynced = false;
          a.write();
        });
  }

  @Test
  void troubleWithReplicationUnsettles() {
    assertUnsettles(false, 100, a -> a.log.linked = false);
    assertUnsettles(true, 100, a -> a.replica("b").close("lost"));
    assertUnsettles(true, 100, a -> a.attach(a.peer("d").status()));
    assertUnsettles(true, 1_000, a -> a.replica("b").keepsUp = false);
    assertUnsettles(
        true,
        200,
        a -> {
          a.replica("b").keepsUp = false;
          a.write();
        });
  }

  @ParameterizedTest
  @ValueSource(strings = {"refused", "news from the peer", "own news"})
  void aRenewalThatNoLongerSufficesIsFollowedByAStatus(String why) {
    Trace a = steady(false);
    a.b.silent();
    a.run(200);
    assertThat(a.b.requests).containsExactly("RENEW");
    switch (why) {
      case "refused" -> a.b.without(SETTLED);
      case "own news" -> a.node.steady.disturb();
      default -> a.node.peers.askedBy(a.b.with(WITHHOLDS).status());
    }
    a.b.up();
    a.settle();
    assertThat(a.b.requests).containsExactly("RENEW", "STATUS");
  }

  @Test
  void anAuditedStepLeavesOneTick() {
    Trace a = steady(false);
    a.node.steady.audit(Runnable::run);
    a.run(300);
    assertThat(Collections.frequency(a.manager.events, "step")).isEqualTo(3);
    assertThat(a.manager.events).doesNotContain("skip");
  }
}
