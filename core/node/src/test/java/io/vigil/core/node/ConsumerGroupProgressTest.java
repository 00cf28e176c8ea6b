package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Lag and consumer activity, which Redis 7.0 gets wrong. The values are those of Redis 8.8. */
class ConsumerGroupProgressTest {
  private final CommandTester tester = Shadow.original();
  private final TestClient replica = tester.follower();

  @BeforeEach
  void fill() {
    run("XGROUP CREATE s g 0 MKSTREAM");
    for (int i = 1; i <= 5; i++) {
      run("XADD s " + i + " f v");
    }
    run("XREADGROUP GROUP g one COUNT 1 STREAMS s >");
  }

  private String run(String command) {
    return tester.text(command.split(" "));
  }

  /** A new node that has applied the replication stream. */
  private TestClient replay() {
    CommandTester copy = new CommandTester();
    replica.pump();
    copy.client().sendRaw(replica.takeText());
    copy.client().pump();
    return copy.connect();
  }

  private void assertLag(String reply) {
    assertThat(run("XINFO GROUPS s")).endsWith("lag\r\n" + reply + "\r\n");
  }

  @Test
  void trimmedEntriesAreNotLag() {
    run("XTRIM s MAXLEN 2");
    assertLag(":2");
    run("XREADGROUP GROUP g one COUNT 1 STREAMS s >");
    assertLag(":1");
    run("XTRIM s MAXLEN 0");
    assertLag(":0");
  }

  @Test
  void readingPastDeletedEntriesEndsWithoutLag() {
    run("XDEL s 2");
    assertLag("$-1");
    run("XREADGROUP GROUP g one STREAMS s >");
    assertLag(":0");
  }

  @Test
  void readCountIsReplicated() {
    run("XREADGROUP GROUP g one COUNT 2 STREAMS s >");
    assertLag(":2");
    run("XGROUP CREATE s h $ ENTRIESREAD 100");
    assertLag(":0");
    assertThat(replay().raw("XINFO", "GROUPS", "s")).isEqualTo(run("XINFO GROUPS s"));
  }

  @Test
  void pollingResetsIdleButNotInactive() {
    run("XREADGROUP GROUP g one STREAMS s >");
    tester.world().advanceMs(700);
    run("XREADGROUP GROUP g one STREAMS s >");
    assertThat(run("XINFO CONSUMERS s g")).endsWith("idle\r\n:0\r\n$8\r\ninactive\r\n:700\r\n");
  }

  @Test
  void consumersThatGetNothingExistOnReplicasToo() {
    run("XGROUP SETID s g $");
    run("XREADGROUP GROUP g polls STREAMS s >");
    run("XCLAIM s g claims 0 9");
    run("XAUTOCLAIM s g scans 9999 0");
    tester.connect().send("XREADGROUP GROUP g blocks BLOCK 0 STREAMS s >".split(" ")).pump();
    assertThat(replay().raw("XINFO", "CONSUMERS", "s", "g"))
        .contains("polls", "claims", "scans", "blocks");
  }

  @Test
  void deletedIdsCannotBeReused() {
    run("XDEL s 5");
    assertThat(run("XSETID s 4")).contains("smaller than current max_deleted_entry_id");
  }

  @Test
  void pollingConsumerSurvivesAnAofRewrite() {
    tester.configure("aof-use-rdb-preamble", "no");
    run("XGROUP SETID s g $");
    run("XREADGROUP GROUP g polls STREAMS s >");
    tester.configure("appendonly", "yes");
    tester.world().advanceMs(2000);
    assertThat(run("DEBUG LOADAOF")).isEqualTo("+OK\r\n");
    assertThat(run("XINFO CONSUMERS s g")).contains("one", "polls");
  }

  @Test
  void deliveriesAndReadCountsAreReplicatedInOneTransaction() {
    replica.pump();
    replica.takeText();
    run("MULTI");
    run("XREADGROUP GROUP g one COUNT 2 STREAMS s >");
    run("XREADGROUP GROUP g one COUNT 1 STREAMS s >");
    run("EXEC");
    replica.pump();
    assertThat(replica.takeText().lines().filter(line -> line.matches("MULTI|EXEC|X[A-Z]+")))
        .containsExactly("MULTI", "XCLAIM", "XCLAIM", "XGROUP", "XCLAIM", "XGROUP", "EXEC");
  }
}
