package io.vigil.core.role;

import static io.vigil.core.node.ReplicationTester.read;
import static io.vigil.core.node.ReplicationTester.resp;
import static io.vigil.core.node.ReplicationTester.say;
import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.node.ReplicationTester;
import io.vigil.core.node.TestClient;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A primary at 10.0.0.1 with one replica and three Sentinels, whose epochs are both 1. */
class StallCheckTest {
  private final ReplicationTester node = new ReplicationTester();
  private final TestClient replica = node.replica(7001);
  private final TestClient sentinel = node.sentinel();

  @BeforeEach
  void meetTheSentinels() {
    IntStream.of(1, 2, 3)
        .forEach(each -> assertThat(hello(each, 1, "10.0.0.1", 1)).isEqualTo(":1"));
    node.pass(10);
  }

  private String hello(int sender, int currentEpoch, String primary, int configEpoch) {
    String id = Integer.toString(sender).repeat(40);
    return say(
        sentinel,
        "PUBLISH __sentinel__:hello 10.0.1.1,26379,"
            + id
            + ","
            + currentEpoch
            + ",main,"
            + primary
            + ",6379,"
            + configEpoch);
  }

  private void stall(long ms) {
    node.world.passMs(ms);
    node.world.runTurns();
  }

  private TestClient writerAfterStall() {
    stall(1_000);
    assertThat(node.info("vigil_writes")).isEqualTo("unconfirmed");
    return node.client("SET k v");
  }

  private boolean isReplaced() {
    return node.node.replication().service.hasLostMajority();
  }

  @ParameterizedTest
  @CsvSource({"'', 1000", "400, 300", "0, 50", "8000, 6000", "400 8000, 300", "8000 400, 300"})
  void aStallCountsFromThreeQuartersOfTheShortestDownAfter(String told, long stallMs) {
    Stream.of(told.split(" "))
        .filter(ms -> !ms.isEmpty())
        .forEach(ms -> say(sentinel, "REPLCONF GROUP ? DOWN-AFTER " + ms));
    stall(stallMs - 1);
    assertThat(node.info("vigil_writes")).isEqualTo("ok");
    stall(stallMs);
    assertThat(node.info("vigil_writes")).isEqualTo("unconfirmed");
  }

  @Test
  void anIdleNodeIsNotStalledAndForgetsSilentSentinels() {
    node.pass(12_000);
    stall(5_000);
    assertThat(node.logged("Stalled for")).isZero();
  }

  @Test
  void aDownAfterThatNobodyRepeatsIsForgotten() {
    say(sentinel, "REPLCONF GROUP ? DOWN-AFTER 8000");
    for (int i = 0; i < 4; i++) {
      node.pass(8_000);
      hello(1, 1, "10.0.0.1", 1);
    }
    writerAfterStall();
  }

  @ParameterizedTest
  @ValueSource(strings = {"REPLICAOF h 1", "CONFIG SET vigil-min-sentinels-to-write 2"})
  void replicasAndLeaseHoldersNeedNoCheck(String command) {
    node.call(command);
    stall(5_000);
    assertThat(node.logged("Stalled for")).isZero();
  }

  @Test
  void aMajorityOfNewHellosConfirmsThePrimary() {
    TestClient writer = writerAfterStall();
    assertThat(isReplaced()).isFalse();
    node.pass(100);
    assertThat(hello(1, 1, "10.0.0.1", 1)).startsWith("-TRYAGAIN");
    hello(9, 1, "10.0.0.1", 1);
    node.pass(100);
    hello(2, 1, "10.0.0.1", 1);
    assertThat(node.replyAfter(10, writer)).isEqualTo("+OK");
    assertThat(hello(3, 1, "10.0.0.1", 1)).isEqualTo(":1");
  }

  @ParameterizedTest
  @CsvSource({"0, 99, false", "80, 20, false", "70, 30, true"})
  void hellosThatMayHaveWaitedInASocketConfirmNothing(int firstMs, int gapMs, boolean confirms) {
    TestClient writer = writerAfterStall();
    for (int ms : List.of(firstMs, gapMs)) {
      node.pass(ms);
      hello(1, 1, "10.0.0.1", 1);
      hello(2, 1, "10.0.0.1", 1);
    }
    assertThat(node.replyAfter(confirms ? 10 : 2_500 - firstMs - gapMs, writer)).isEqualTo("+OK");
  }

  @Test
  void aSecondStallVoidsEarlierConfirmations() {
    TestClient writer = writerAfterStall();
    node.pass(100);
    hello(1, 1, "10.0.0.1", 1);
    stall(1_000);
    node.pass(100);
    hello(2, 1, "10.0.0.1", 1);
    assertThat(node.replyAfter(2_400, writer)).isEqualTo("+OK");
    assertThat(node.logged("Stalled for")).isOne();
  }

  @ParameterizedTest
  @CsvSource({"false, 1000", "true, 10000"})
  void anElectionIsWaitedForLongerIfAReplicaHasLeft(boolean leaves, long waitMs) {
    TestClient writer = writerAfterStall();
    hello(1, 2, "10.0.0.1", 1);
    hello(2, 2, "10.0.0.1", 1);
    if (leaves) {
      replica.hangUp();
    }
    node.pass(100);
    hello(1, 1, "10.0.0.1", 1);
    hello(2, 1, "10.0.0.1", 1);
    assertThat(node.replyAfter(waitMs - 100, writer)).isEqualTo("+OK");
  }

  @ParameterizedTest
  @CsvSource({"10.0.0.1, 2", "other-name, 1"})
  void neitherAReelectionNorAnotherNameIsAReplacement(String primary, int epoch) {
    TestClient writer = writerAfterStall();
    node.pass(100);
    hello(1, epoch, primary, epoch);
    hello(2, epoch, primary, epoch);
    assertThat(node.replyAfter(10, writer)).isEqualTo("+OK");
  }

  @Test
  void aReplacedPrimaryAcknowledgesNothingAndDisconnectsWaitingClients() {
    TestClient popper = node.client("BLPOP list 0");
    TestClient idle = node.client();
    TestClient unanswered = node.client();
    unanswered.arrives(resp("SET before stall", "PING"));
    sentinel.arrives(resp("PING"));
    TestClient writer = writerAfterStall();
    assertThat(read(sentinel)).isEqualTo("+PONG");
    assertThat(read(replica)).contains("before");
    assertThat(node.node.replication().isCommitted(0)).isFalse();

    assertThat(hello(1, 2, "10.0.0.2", 2)).isEqualTo(":1");
    assertThat(read(unanswered)).matches("(-INDOUBT [^-]*){2}");
    assertThat(List.of(popper, unanswered, writer))
        .allMatch(each -> read(each).isEmpty() && each.isClosed());
    assertThat(idle.isClosed()).isFalse();
    hello(1, 2, "10.0.0.1", 1);
    stall(1_000);
    assertThat(isReplaced()).as("after an older hello and another stall").isTrue();
    hello(2, 2, "10.0.0.2", 2);
    assertThat(node.logged("was replaced by 10.0.0.2:6379")).isOne();
    say(sentinel, "REPLICAOF 10.0.0.2 6379");
    assertThat(node.call("GET k")).isEqualTo("$-1");
    assertThat(isReplaced()).isFalse();
  }

  @Test
  void ofUnsentRepliesOnlyThoseToWritesWait() {
    TestClient reader = node.client();
    TestClient writer = node.client();
    node.client();
    reader.arrives(resp("GET k"));
    writer.arrives(resp("DEL k"));
    stall(1_000);
    assertThat(read(reader)).isEqualTo("$-1");
    assertThat(node.replyAfter(2_500, writer)).isEqualTo(":0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void theFirstNewsOfItsOwnPromotionIsNoReplacement(boolean heardBeforeTheStall) {
    say(sentinel, "REPLICAOF 10.0.0.2 6379");
    hello(1, 2, "10.0.0.2", 2);
    say(sentinel, "REPLICAOF NO ONE");
    hello(1, 3, "10.0.0.2", 2);
    if (!heardBeforeTheStall) {
      stall(1_000);
    }
    hello(1, 3, "10.0.0.1", 3);
    stall(1_000);
    assertThat(isReplaced()).isFalse();
    hello(1, 4, "10.0.0.2", 4);
    assertThat(isReplaced()).isTrue();
  }

  @Test
  void aLongScriptThatWritesNothingCountsAsAStallOnceItEnds() {
    TestClient script = node.script();
    node.pass(12_000);
    assertThat(node.logged("Stalled for")).isZero();
    say(script, "continue");
    assertThat(node.replyAfter(2_500, node.client("SET k v"))).isEqualTo("+OK");
  }
}
