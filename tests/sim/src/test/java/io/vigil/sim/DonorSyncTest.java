package io.vigil.sim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node of a group takes its full sync from a replica. */
@Tag("extended")
class DonorSyncTest {
  private final Scenario scenario = new Scenario(1);
  private final OneLineGroup group = OneLineGroup.start(scenario, 3, "repl-backlog-size 16kb");
  private final SimMachine primary = group.primary();
  private final SimMachine donor = group.others(primary).getFirst();
  private final SimMachine newcomer = group.others(primary).getLast();
  private final long fullSyncs = fullSyncs(primary);
  private final String epoch = primary.info("vigil_epoch");
  private int written;

  DonorSyncTest() {
    // A node that dials before it has both peers' first heartbeats copies from the primary.
    scenario.network.splitsMessages = false;
    IntStream.range(0, 200).forEach(i -> primary.require("SET", "old" + i, "value"));
    donor.require("CONFIG", "SET", "rdb-key-save-delay", "5000");
  }

  private static long fullSyncs(SimMachine node) {
    return Long.parseLong(node.info("sync_full"));
  }

  /** Every 40 ms of this overflows the backlog. */
  private void writeUntil(BooleanSupplier done) {
    long endMs = scenario.nowMs() + 20_000;
    while (!done.getAsBoolean()) {
      assertThat(scenario.nowMs()).isLessThan(endMs);
      long beganMs = scenario.nowMs();
      primary.require("SET", "new" + written++ % 20, written + "x".repeat(8_000));
      assertThat(scenario.nowMs() - beganMs).isLessThan(100);
      scenario.run(20);
    }
  }

  private boolean isCopying() {
    return newcomer.node().replica().donor() != null && fullSyncs(donor) > 0;
  }

  private boolean votes() {
    return OneLineGroup.consensus(newcomer).handshakes().isVoting();
  }

  private void assertEqual() {
    SimMachine leader = group.awaitWhole().primary();
    for (SimMachine node : group.others(leader)) {
      assertThat(node.node().keyspace().digest()).isEqualTo(leader.node().keyspace().digest());
    }
  }

  @Test
  void theReceivedFileIsTheAofsBaseAndSurvivesAPowerCut() {
    primary.require("ACL", "SETUSER", "app", "on", "nopass");
    newcomer.kill().wipe().start();
    writeUntil(this::votes);
    assertEqual();
    assertThat(newcomer.info("aof_rewrites")).isEqualTo("0");

    donor.kill();
    primary.require("SET", "last", "1");
    var digest = primary.node().keyspace().digest();
    primary.kill();
    newcomer.powerOff().start();
    scenario.run(1_000);
    assertThat(newcomer.node().keyspace().digest()).isEqualTo(digest);
    assertThat(newcomer.call("AUTH", "app", "any")).isEqualTo("OK");
    donor.start();
    assertThat(group.awaitSuccessor(primary, 10_000).call("GET", "last")).isEqualTo("1");
  }

  @Test
  void aWipedNodeCostsThePrimaryNoSnapshot() {
    newcomer.kill().wipe().start();
    writeUntil(this::isCopying);
    writeUntil(
        () -> {
          String link = newcomer.info("master_link_status");
          assertThat(link.equals("down") || votes()).isTrue();
          return link.equals("up");
        });
    assertEqual();
    assertThat(fullSyncs(primary)).isEqualTo(fullSyncs);
    assertThat(fullSyncs(donor)).isEqualTo(1);
    assertThat(primary.info("vigil_epoch")).isEqualTo(epoch);
    assertThat(donor.info("connected_slaves")).isEqualTo("0");
    scenario.run(500);
    assertThat(Long.parseLong(primary.info("repl_backlog_histlen"))).isLessThan(32 * 1024);
  }

  @Test
  void soDoesOneThatHasMissedTooMuch() {
    newcomer.kill();
    writeMegabytes(primary, 2);
    newcomer.start();
    writeUntil(this::isCopying);
    writeUntil(this::votes);
    assertEqual();
    assertThat(fullSyncs(primary)).isEqualTo(fullSyncs);
  }

  /** 8 MB, and a backlog that spills beyond 1 MB. */
  private void addData() {
    donor.require("CONFIG", "SET", "rdb-key-save-delay", "0");
    for (SimMachine node : List.of(primary, donor)) {
      node.require("CONFIG", "SET", "vigil-backlog-memory", "1mb");
    }
    IntStream.range(0, 100).forEach(i -> primary.require("SET", "big" + i, "x".repeat(80_000)));
    group.awaitWhole();
  }

  private void writeMegabytes(SimMachine node, int megabytes) {
    for (int i = 0; i < 10 * megabytes; i++) {
      node.require("SET", "new", i + "x".repeat(100_000));
    }
  }

  private void assertReturnsWithoutFullSync(SimMachine absent, SimMachine leader) {
    long before = group.others(absent).stream().mapToLong(DonorSyncTest::fullSyncs).sum();
    writeMegabytes(leader, 6);
    scenario.run(2_000);
    assertThat(leader.info("vigil_backlog_spilled_bytes")).isNotEqualTo("0");
    absent.start();
    assertEqual();
    assertThat(group.others(absent).stream().mapToLong(DonorSyncTest::fullSyncs).sum())
        .isEqualTo(before);
    scenario.run(500);
    assertThat(leader.info("vigil_backlog_spilled_bytes")).isEqualTo("0");
  }

  @Test
  void aRestartedReplicaThatMissedLessThanTheDataNeedsNone() {
    addData();
    assertReturnsWithoutFullSync(newcomer.kill(), primary);
  }

  @Test
  void norDoesARestartedPrimary() {
    addData();
    newcomer.require("CONFIG", "SET", "vigil-backlog-memory", "1mb");
    primary.kill();
    assertReturnsWithoutFullSync(primary, group.awaitSuccessor(primary, 5_000));
  }

  @Test
  void nothingIsKeptForANodeThatMissedMoreThanTheData() {
    addData();
    newcomer.kill();
    writeMegabytes(primary, 12);
    scenario.run(500);
    assertThat(Long.parseLong(primary.info("repl_backlog_histlen"))).isLessThan(32 * 1024);
    assertThat(primary.info("connected_slaves")).isEqualTo("1");
  }

  @Test
  void thePrimaryStepsInForADonorThatBreaksOff() {
    newcomer.kill().wipe().start();
    writeUntil(this::isCopying);
    donor.call("CLIENT", "KILL", "TYPE", "replica");
    writeUntil(this::votes);
    assertEqual();
    assertThat(fullSyncs(primary)).isEqualTo(fullSyncs + 1);
  }

  @Test
  void andForOneThatFallsSilent() {
    newcomer.kill().wipe().start();
    writeUntil(this::isCopying);
    scenario.partition(List.of(donor), List.of(newcomer), 30_000);
    writeUntil(this::votes);
    assertEqual();
    assertThat(fullSyncs(primary)).isEqualTo(fullSyncs + 1);
  }

  @Test
  void andForOneThatIsStuckInASave() {
    donor.require("CONFIG", "SET", "rdb-key-save-delay", "1000000");
    assertThat(donor.call("BGSAVE")).contains("started");
    newcomer.kill().wipe().config(newcomer.config() + "\nrepl-timeout 3\n").start();
    writeUntil(this::isCopying);
    writeUntil(this::votes);
    assertThat(fullSyncs(primary)).isEqualTo(fullSyncs + 1);
  }

  @Test
  void andIfItCannotBridgeTheGap() {
    primary.require("CONFIG", "SET", "vigil-backlog-limit", "1mb");
    newcomer.kill().wipe().start();
    writeUntil(this::isCopying);
    scenario.partition(List.of(primary), List.of(newcomer), 1_500);
    int before = written;
    writeUntil(() -> written > before + 80 && votes());
    assertEqual();
    assertThat(fullSyncs(primary)).isEqualTo(fullSyncs + 1);
  }

  @Test
  void theDonorMayBecomeThePrimary() {
    newcomer.kill().wipe().start();
    writeUntil(this::isCopying);
    primary.require("SENTINEL", "FAILOVER", primary.info("vigil_group_name"));
    assertThat(group.awaitSuccessor(primary, 5_000)).isSameAs(donor);
    assertEqual();
    assertThat(newcomer.node().role().primary()).isEqualTo(donor.node().group().self());
  }
}
