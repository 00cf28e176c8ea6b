package io.vigil.core.role;

import static io.vigil.core.node.ReplicationTester.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** When a primary's disk is a reason to replace it, and what replicas say about theirs. */
class FitnessTest implements Fitness.Manager {
  private static final String ALWAYS = "appendonly yes\nappendfsync always";

  private final List<Fitness.Verdict> verdicts = new ArrayList<>();
  private ReplicationTester node = new ReplicationTester(ALWAYS);
  private final TestClient replica = node.replica(7001);

  @BeforeEach
  void bind() {
    node.node.replication().fitness.bind(this);
  }

  @Override
  public String nodeName() {
    return "me";
  }

  @Override
  public void unfit(Fitness.Verdict verdict) {
    verdicts.add(verdict);
  }

  private void report(String disk) {
    say(replica, "REPLCONF ACK " + node.offset() + " FACK 0 DISK " + disk + " NODE other");
  }

  private void reportTwice(String disk) {
    report(disk);
    node.pass(900);
    report(disk);
  }

  private void writeWithFsyncsOf(long ms, TestClient writer) {
    for (int i = 0; i < 3; i++) {
      int before = node.disk.operations.size();
      node.disk.beforeOperation =
          () -> {
            boolean written =
                node.disk.operations.size() > before
                    && node.disk.operations.getLast().matches("write .*aof");
            node.world.passMs(written ? ms : 0);
          };
      say(writer, "SET k v");
    }
    node.disk.beforeOperation = () -> {};
  }

  private void failSave() {
    node.client().call("CONFIG", "SET", "save", "3600 1");
    node.disk.fail("create temp.*");
    node.call("BGSAVE");
  }

  private String ownReport() {
    return String.join(" ", node.node.replication().fitness.report());
  }

  @Test
  void aFailingDiskCountsOnceReplicasHaveHadTimeToFailToo() {
    failSave();
    assertThat(ownReport()).isEqualTo("DISK failing NODE me");
    report("working");
    node.pass(899);
    report("working");
    node.pass(1);
    node.call("REPLCONF ACK 0 DISK working NODE stranger");
    say(replica, "REPLCONF ACK 0 DISK working OTHER x", "REPLCONF ACK 0 OTHER working NODE x");
    report("failing");
    assertThat(verdicts).isEmpty();
    report("working");
    report("5000");
    assertThat(verdicts)
        .hasSize(2)
        .containsOnly(new Fitness.Verdict(Fitness.Trouble.FAILING_DISK, 900, 0, List.of("other")));
    assertThat(node.logged("should be replaced")).isOne();
  }

  @Test
  void oldReportsAndAFailoverInProgressNameNoSuccessor() {
    TestClient silent = node.replica(7002);
    failSave();
    reportTwice("failing");
    say(silent, "REPLCONF ACK 0 DISK working NODE silent");
    node.pass(1_500);
    report("failing");
    assertThat(verdicts).hasSize(2);
    node.pass(1);
    report("failing");
    node.call("FAILOVER TO 127.0.0.1 7002");
    report("working");
    assertThat(verdicts).hasSize(2);
  }

  @ParameterizedTest
  @CsvSource({
    "100, 10, 0, 1",
    "99, 0, 0, 0",
    "100, 11, 0, 0",
    "100, working, 0, 0",
    "100, 0, 9099, 1",
    "100, 0, 9100, 0"
  })
  void aSlowDiskNeedsRecentSamplesAndAReplicaTenTimesAsFast(
      long ownMs, String theirs, long idleMs, int count) {
    writeWithFsyncsOf(ownMs, node.client());
    node.pass(idleMs);
    reportTwice(theirs);
    assertThat(verdicts)
        .hasSize(count)
        .allMatch(each -> each.trouble() == Fitness.Trouble.SLOW_DISK && each.hungMs() == 0);
  }

  @Test
  void aSlowDiskIsHarmlessWhereNoWriteWaitsForIt() {
    writeWithFsyncsOf(100, node.client());
    node.configure("appendfsync everysec");
    reportTwice("0");
    assertThat(verdicts).isEmpty();
    assertThat(ownReport()).isEqualTo("DISK working NODE me");
  }

  @ParameterizedTest
  @CsvSource({"0, working", "50, 100"})
  void aNodeThatWasReplacedForSlownessDoesNotOfferItselfForTenMinutes(
      String theirs, String report) {
    writeWithFsyncsOf(100, node.client());
    reportTwice(theirs);
    node.call("REPLICAOF h 1");
    node.world.passMs(599_999);
    assertThat(ownReport()).isEqualTo("DISK " + report + " NODE me");
    node.world.passMs(1);
    assertThat(ownReport()).isEqualTo("DISK 100 NODE me");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aBackgroundFsyncHangsUnlessTheEventLoopWasStalled(boolean stalled) {
    node.configure("vigil-min-replicas-to-answer 1");
    node.world.holdJobs(true);
    node.client("SET k v");
    node.pass(100);
    report("0");
    node.pass(20);
    node.world.passMs(stalled ? 880 : 0);
    node.pass(stalled ? 0 : 880);
    report("0");
    assertThat(verdicts)
        .extracting(Fitness.Verdict::hungMs)
        .isEqualTo(stalled ? List.of() : List.of(1_000L));
  }

  @Test
  void aReplicaIsHeldUpByItsOwnScriptsAndPauses() {
    node = ReplicationTester.syncedReplica();
    Fitness fitness = node.node.replication().fitness;
    TestClient script = node.script();
    assertThat(fitness.isHeldUp()).isTrue();
    say(script, "continue");
    node.call("CLIENT PAUSE 100 WRITE");
    assertThat(fitness.isHeldUp()).isFalse();
    say(node.link(), "SET k v");
    assertThat(fitness.isHeldUp()).isTrue();
  }
}
