package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.consensus.Consensus;
import io.vigil.core.role.Cause;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** When a new primary may skip the wait for the read lease, and the nearest cases where not. */
final class ResignedLeaseTest {
  private final Scenario scenario = new Scenario(1);
  private SimMachine a;
  private SimMachine b;
  private SimMachine c;

  @BeforeEach
  void start() {
    SentinelGroup group = SentinelGroup.start(scenario, 3, StrongGroupTest.DURABLE, "");
    a = group.server(0);
    b = group.server(1);
    c = group.server(2);
    scenario.await("three voters", 20_000, () -> consensus(a).servesWithAllOf(3));
    a.require("SET", "key", "old");
  }

  private static Consensus consensus(SimMachine machine) {
    return machine.node().replication().consensus();
  }

  /** As PSYNC FAILOVER does, but without the primary's consent. */
  private void usurp(SimMachine machine) {
    machine.node().replication().role.lead(Cause.TAKE_OVER, 0);
  }

  private void readUnderLease(SimMachine primary) {
    scenario.run(60);
    assertThat(primary.call("GET", "key")).isEqualTo("old");
    scenario.run(10);
    assertThat(holdsLease(primary)).isTrue();
  }

  private boolean holdsLease(SimMachine primary) {
    return SimClient.text(primary.connect().send("GET", "key").read(10)).equals("old");
  }

  private void assertWaitsFor(SimMachine isolated, SimMachine resigned, SimMachine winner) {
    scenario.await(
        "the winner's marker on a former primary",
        1_000,
        () ->
            consensus(winner).leadership() != null
                && consensus(winner).leadership().committedOffset() > 0
                && consensus(resigned).view().epoch() == consensus(winner).view().epoch());
    assertThat(holdsLease(isolated)).as("the lease that the test is about").isTrue();
    scenario.await("service", 1_000, () -> consensus(winner).isServing());
    assertThat(holdsLease(isolated)).isFalse();
  }

  @Test
  void aSuccessorDoesNotWaitForAPrimaryThatHasSteppedDown() {
    readUnderLease(a);
    a.require("FAILOVER", "TO", b.address(), "6379");

    scenario.await("service", 50, () -> consensus(b).isServing());
  }

  @Test
  void aPrimaryThatNeverServedDoesNotSpeakForItsPredecessor() {
    readUnderLease(a);
    scenario.partition(List.of(a), List.of(b, c), 10_000);
    long epoch = consensus(a).view().epoch();
    usurp(b);
    scenario.await("b's marker", 100, () -> consensus(c).view().epoch() > epoch);
    scenario.run(5);
    usurp(c);

    assertWaitsFor(a, b, c);
  }

  @Test
  void anEarlierPrimaryDoesNotSpeakForALaterOne() {
    long epoch = consensus(a).view().epoch();
    a.require("FAILOVER", "TO", b.address(), "6379");
    scenario.await("a to step down", 100, () -> !b.node().replication().role.isReplica());
    scenario.partition(List.of(a), List.of(b, c), 400);
    scenario.await("b to serve", 1_000, () -> consensus(b).isServing());
    scenario.partition(List.of(a), List.of(b), 10_000);
    scenario.run(2_000);
    assertThat(consensus(a).view().epoch()).isEqualTo(epoch);

    readUnderLease(b);
    scenario.partition(List.of(b), List.of(c), 10_000);
    usurp(c);

    assertWaitsFor(b, a, c);
  }
}
