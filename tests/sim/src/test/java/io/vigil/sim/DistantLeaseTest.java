package io.vigil.sim;

import static io.vigil.sim.OneLineGroup.consensus;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The read lease of a group whose voters are far apart. */
@Tag("extended")
final class DistantLeaseTest {
  private static final long ADAPT_MS = 8_000;

  private final Scenario scenario = new Scenario(1);
  private OneLineGroup group;
  private SimMachine a;
  private SimMachine b;
  private SimMachine c;

  private void start(String... config) {
    group = OneLineGroup.start(scenario, 3, config);
    a = group.primary();
    b = group.others(a).getFirst();
    c = group.others(a).getLast();
    a.require("SET", "key", "old");
  }

  private void separate(SimMachine node, long roundTripMs) {
    scenario.network.distance(Scenario.ways(List.of(node), group.others(node)), roundTripMs / 2);
    scenario.run(ADAPT_MS);
  }

  private static long leaseMs(SimMachine node) {
    return consensus(node).view().leaseMs();
  }

  private boolean readsAtOnce(SimMachine node) {
    try (SimClient client = node.connect()) {
      return SimClient.text(client.send("GET", "key").read(15)).equals("old");
    }
  }

  private int waitingReads(SimMachine node, long durationMs) {
    int waiting = 0;
    for (long endMs = scenario.nowMs() + durationMs; scenario.nowMs() < endMs; scenario.run(20)) {
      waiting += readsAtOnce(node) ? 0 : 1;
    }
    return waiting;
  }

  private void assertNoReadWaits(SimMachine node) {
    waitingReads(node, 1_500);
    assertThat(waitingReads(node, 3_000)).isZero();
  }

  @ParameterizedTest
  @ValueSource(longs = {150, 300})
  void noReadWaitsInThreeSitesNorAfterTheLossOfOne(long roundTripMs) {
    start("vigil-group-timeout 3000");
    separate(a, roundTripMs);
    separate(b, roundTripMs);
    assertNoReadWaits(a);

    a.kill();
    assertNoReadWaits(group.awaitSuccessor(a, 15_000));
  }

  @Test
  void theLeaseFollowsTheNearestMajority() {
    start();
    separate(c, 150);
    assertThat(leaseMs(a)).isEqualTo(200);

    b.kill();
    scenario.run(1_000);
    assertNoReadWaits(a);

    b.start();
    scenario.await("a short lease", ADAPT_MS, () -> leaseMs(a) == 200);
  }

  @Test
  void aFailoverIsQuickAgainOnceTheLinksAre() {
    start();
    separate(a, 150);
    assertThat(leaseMs(a)).isGreaterThan(400);
    separate(a, 0);
    b.kill().start();
    group.awaitWhole();

    a.require("SET", "key", "new");
    a.kill();
    group.awaitSuccessor(a, 300);
  }

  /** Refused connections let the two near voters elect at once, while the old primary reads on. */
  @ParameterizedTest
  @CsvSource({"always, false", "always, true", "everysec, true", "memory, false"})
  void aSuccessorOutwaitsALongLease(String durability, boolean votersRestart) {
    scenario.clockErrorPercent = 5;
    start("vigil-group-timeout 3000", "vigil-group-durability " + durability);
    separate(a, 600);
    assertNoReadWaits(a);

    List<SimNetwork.Way> toPrimary = SimNetwork.ways(a.id(), List.of(b.id(), c.id()), false, true);
    scenario.network.distance(toPrimary, 60_000); // The primary does not see the resets.
    scenario.run(300);
    scenario.network.reject(toPrimary);
    scenario.network.distance(toPrimary, 0);
    if (votersRestart) {
      b.kill().start();
      c.kill().start();
    }
    scenario.await(
        "an election",
        1_000,
        () -> consensus(b).leadership() != null || consensus(c).leadership() != null);
    scenario.run(300);
    assertThat(readsAtOnce(a)).as("the lease that the test is about").isTrue();
    group.awaitSuccessor(a, 3_000);
    assertThat(readsAtOnce(a)).isFalse();
  }

  @Test
  void readsDoNotHoldUpAHandOverToADistantVoter() {
    start();
    separate(c, 150);
    waitingReads(a, 500);

    a.require("FAILOVER", "TO", c.address(), "6379");
    waitingReads(a, 500);

    assertThat(a.log()).anyMatch(line -> line.endsWith("is synced, failing over."));
  }
}
