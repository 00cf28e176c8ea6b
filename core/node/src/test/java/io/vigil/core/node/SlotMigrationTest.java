package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.MemoryBudget;
import io.vigil.core.cluster.Heard;
import io.vigil.core.resp.Reply;
import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Slots that change hands with their keys. This node has the slots up to 9999, the other, which the
 * tests play, the rest; the keys a, b and c are of the slots 15495, 3300 and 7365.
 */
class SlotMigrationTest {
  private static final String SELF = "a".repeat(40);
  private static final String OTHER = "b".repeat(40);
  private static final String NAME = "e".repeat(40);
  private static final String OTHER_ADDRESS = "10.0.0.2:7000";
  private static final int SLOT_OF_A = 15495;
  private static final int SLOT_OF_B = 3300;

  private final CommandTester tester = ClusterModeTest.tester("0-9999");
  private final TestClient client = tester.connect();

  private static String step(String word) {
    return TestClient.encode("CLUSTER", "SYNCSLOTS", word);
  }

  private String state() {
    List<Reply> records = ((Reply.Array) tester.run("CLUSTER", "GETSLOTMIGRATIONS")).elements();
    List<Reply> fields = ((Reply.Array) records.getFirst()).elements();
    for (int i = 0; i < fields.size(); i += 2) {
      if (fields.get(i).asText().equals("state")) {
        return fields.get(i + 1).asText();
      }
    }
    throw new AssertionError("no state: " + fields);
  }

  // ---- away from here

  /** Starts to give the slot of b to the other node, which has not answered yet. */
  private TestClient giveSlotOfB() {
    assertThat(tester.text("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "3300", "3300", "NODE", OTHER))
        .isEqualTo("+OK\r\n");
    TestClient target =
        tester.world().outgoing().stream()
            .filter(link -> link.remoteAddress().equals(OTHER_ADDRESS))
            .findFirst()
            .orElseThrow();
    target.accept();
    String told = target.takeText();
    assertThat(told)
        .startsWith(
            "*10\r\n$7\r\nCLUSTER\r\n$9\r\nSYNCSLOTS\r\n$9\r\nESTABLISH\r\n$6\r\nSOURCE\r\n")
        .contains(SELF)
        .endsWith("SLOTSRANGE\r\n$4\r\n3300\r\n$4\r\n3300\r\n");
    return target;
  }

  /** The same up to where the other node has all keys. */
  private TestClient copySlotOfB() {
    TestClient target = giveSlotOfB();
    target.sendRaw("+OK\r\n");
    target.pump();
    return target;
  }

  private void claimSlotOfB() {
    BitSet slots = new BitSet();
    slots.set(10_000, 16_384);
    slots.set(SLOT_OF_B);
    Heard.claim(tester.node().cluster(), OTHER, slots);
    tester.world().runTurns();
  }

  @Test
  void keysGoFirstAndThenWhatChangesThem() {
    tester.run("SET", "b", "1");
    tester.run("SET", "c", "1");
    TestClient target = copySlotOfB();
    String copied =
        step("ACK")
            + TestClient.encode("SELECT", "0")
            + TestClient.encode("SET", "b", "1")
            + step("SNAPSHOT-EOF");
    assertThat(target.takeText()).isEqualTo(copied);
    tester.run("INCR", "b");
    tester.run("INCR", "c");
    tester.run("MSET", "{b}1", "x", "{b}2", "y");
    assertThat(target.takeText())
        .isEqualTo(
            TestClient.encode("INCR", "b") + TestClient.encode("MSET", "{b}1", "x", "{b}2", "y"));
    assertThat(state()).isEqualTo("replicating");
  }

  @Test
  void writesThatReplicasGetInAScriptReachTheTarget() {
    tester.run("HSET", "b", "f", "1");
    TestClient target = copySlotOfB();
    target.takeText();
    String[] expire = {"HPEXPIREAT", "b", "9000000000000", "FIELDS", "1", "f"};
    String[] persist = {"HPERSIST", "b", "FIELDS", "1", "f"};
    String[] array = {"ARSET", "{b}1", "0", "x"};
    tester.run(expire);
    tester.run(persist);
    tester.run("MULTI");
    tester.run(array);
    tester.run("EXEC");
    assertThat(target.takeText())
        .isEqualTo(
            TestClient.encode(expire) + TestClient.encode(persist) + TestClient.encode(array));
  }

  /** What changes a key that is yet to be copied would find none there. */
  @Test
  void whatChangesDuringTheCopyFollowsIt() {
    tester.run("SET", "b", "1");
    TestClient target = giveSlotOfB();
    target.arrives("+OK\r\n");
    client.arrives(TestClient.encode("INCR", "b"));
    target.pump();
    assertThat(target.takeText())
        .endsWith(
            TestClient.encode("SET", "b", "1")
                + step("SNAPSHOT-EOF")
                + TestClient.encode("INCR", "b"));
  }

  @Test
  void writesWaitUntilTheSlotIsTheOthers() {
    tester.run("SET", "b", "1");
    TestClient target = copySlotOfB();
    target.takeText();
    target.sendRaw(step("REQUEST-PAUSE"));
    assertThat(target.takeText()).isEqualTo(step("PAUSED"));
    assertThat(client.raw("INCR", "b")).isEmpty();
    assertThat(tester.text("GET", "b")).isEqualTo("$1\r\n1\r\n");
    target.sendRaw(step("REQUEST-FAILOVER"));
    assertThat(target.takeText()).isEqualTo(step("FAILOVER-GRANTED"));
    target.hangUp();
    assertThat(client.takeText()).isEmpty();
    claimSlotOfB();
    assertThat(client.takeText()).isEqualTo("-MOVED 3300 " + OTHER_ADDRESS + "\r\n");
    assertThat(state()).isEqualTo("success");
    tester.world().advanceMs(100);
    assertThat(tester.text("DBSIZE")).isEqualTo(":0\r\n");
  }

  /** It may have taken it and be unable to say so: others would have heard of it by then. */
  @Test
  void aTargetThatDoesNotTakeTheSlotLeavesItHere() {
    TestClient target = copySlotOfB();
    target.sendRaw(step("REQUEST-PAUSE"));
    target.sendRaw(step("REQUEST-FAILOVER"));
    client.send("INCR", "b");
    tester.world().advanceMs(3900);
    Heard.from(tester.node().cluster(), OTHER);
    assertThat(client.takeText()).isEmpty();
    tester.world().advanceMs(300);
    Heard.from(tester.node().cluster(), OTHER);
    tester.world().advanceMs(200);
    assertThat(state()).isEqualTo("failed");
    assertThat(client.takeText()).isEqualTo(":1\r\n");
  }

  @Test
  void aTargetThatRefusesOrGoesLeavesTheSlotHere() {
    TestClient target = giveSlotOfB();
    target.sendRaw("-ERR no\r\n");
    assertThat(state()).isEqualTo("failed");
    assertThat(target.isClosed()).isTrue();
    assertThat(tester.text("CLUSTER", "GETSLOTMIGRATIONS"))
        .contains("The target has refused: ERR no");
    assertThat(tester.text("SET", "b", "2")).isEqualTo("+OK\r\n");
  }

  @Test
  void anOperatorMayChangeHisMind() {
    TestClient target = copySlotOfB();
    target.sendRaw(step("REQUEST-PAUSE"));
    client.send("INCR", "b");
    assertThat(tester.text("CLUSTER", "CANCELSLOTMIGRATIONS")).isEqualTo("+OK\r\n");
    assertThat(state()).isEqualTo("cancelled");
    tester.world().runTurns();
    assertThat(client.takeText()).isEqualTo(":1\r\n");
    assertThat(target.isClosed()).isTrue();
    assertThat(tester.text("CLUSTER", "CANCELSLOTMIGRATIONS"))
        .isEqualTo("-ERR No migrations ongoing\r\n");
  }

  @Test
  void nobodyMovesASlotTwice() {
    giveSlotOfB();
    assertThat(tester.text("CLUSTER", "SETSLOT", "3300", "MIGRATING", OTHER))
        .isEqualTo("-ERR Slot export in progress.\r\n");
    assertThat(tester.text("CLUSTER", "MIGRATESLOTS", "SLOTSRANGE", "0", "9999", "NODE", OTHER))
        .isEqualTo("-ERR I am already migrating slot 3300.\r\n");
  }

  @Test
  void whoDeletesEverythingEndsTheMove() {
    copySlotOfB();
    tester.run("FLUSHALL");
    assertThat(state()).isEqualTo("failed");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          SLOTSRANGE 1                              | No end slot for final slot range
          SLOTSRANGE 1 2                            | syntax error
          SLOTSRANGE 1 2 NODE                       | syntax error
          SLOTSRANGE 1 2 OVER there                 | syntax error
          SLOTS 1 2 NODE OTHER                      | syntax error
          SLOTSRANGE 1 2 NODE x                     | Invalid node name: x
          SLOTSRANGE 1 2 NODE SELF                  | Target node can not be this node.
          SLOTSRANGE 2 1 NODE OTHER                 | Start slot number 2 is greater than end slot number 1.
          SLOTSRANGE 1 16384 NODE OTHER             | Invalid or out of range slot
          SLOTSRANGE 1 x NODE OTHER                 | Invalid or out of range slot
          SLOTSRANGE x 1 NODE OTHER                 | No slot ranges specified
          SLOTSRANGE 1 5 5 6 NODE OTHER             | Slot range 5-6 overlaps with previous range 1-5.
          SLOTSRANGE 9999 10000 NODE OTHER          | Requested slots span multiple shards
          SLOTSRANGE 10000 10001 NODE OTHER         | Slots are not served by this node.
          SLOTSRANGE 1 1 NODE OTHER SLOTSRANGE 1 1 NODE OTHER | Slot ranges in migrations overlap
          """)
  void whatCannotBeMovedIsRefused(String words, String error) {
    assertThat(migrate(words)).isEqualTo("-ERR " + error + "\r\n");
    assertThat(tester.text("CLUSTER", "GETSLOTMIGRATIONS")).isEqualTo("*0\r\n");
  }

  @Test
  void acceptsTheTrailingNulOfValkeyCli() {
    assertThat(migrate("SLOTSRANGE\0 1 2 NODE OTHER SLOTSRANGE\0 5 6 NODE OTHER"))
        .isEqualTo("+OK\r\n");
    assertThat(tester.text("CLUSTER", "GETSLOTMIGRATIONS")).contains("1-2", "5-6");
  }

  private String migrate(String words) {
    String all = "CLUSTER MIGRATESLOTS " + words.replace("OTHER", OTHER).replace("SELF", SELF);
    return tester.text(all.split(" "));
  }

  // ---- to here

  private TestClient takeSlotOfA() {
    client.send(
        "CLUSTER",
        "SYNCSLOTS",
        "ESTABLISH",
        "SOURCE",
        OTHER,
        "NAME",
        NAME,
        "SLOTSRANGE",
        Integer.toString(SLOT_OF_A),
        Integer.toString(SLOT_OF_A));
    tester.world().advanceMs(10);
    assertThat(client.takeText()).isEqualTo("+OK\r\n");
    client.sendRaw(step("ACK"));
    return client;
  }

  @Test
  void keysComeUnseenUntilTheirSlotDoes() {
    tester.run("SET", "b", "1");
    TestClient source = takeSlotOfA();
    source.send("SET", "a", "1");
    source.send("PEXPIREAT", "a", Long.toString(tester.world().wallMs() + 500));
    source.send("SET", "{a}2", "2");
    assertThat(source.takeText()).isEmpty();
    tester.world().advanceMs(2000);
    source.send("PERSIST", "a"); // The source decides what has passed.
    assertThat(tester.text("DBSIZE")).isEqualTo(":1\r\n");
    assertThat(tester.text("KEYS", "*")).isEqualTo("*1\r\n$1\r\nb\r\n");
    assertThat(tester.text("SCAN", "0", "COUNT", "100"))
        .isEqualTo("*2\r\n$1\r\n0\r\n*1\r\n$1\r\nb\r\n");
    assertThat(tester.text("RANDOMKEY")).isEqualTo("$1\r\nb\r\n");
    assertThat(tester.text("GET", "a")).startsWith("-MOVED 15495");
    source.takeText();
    source.sendRaw(step("SNAPSHOT-EOF"));
    assertThat(source.takeText()).isEqualTo(step("REQUEST-PAUSE"));
    source.sendRaw(step("PAUSED"));
    assertThat(source.takeText()).isEqualTo(step("REQUEST-FAILOVER"));
    source.sendRaw(step("FAILOVER-GRANTED"));
    assertThat(source.isClosed()).isTrue();
    assertThat(state()).isEqualTo("success");
    assertThat(tester.text("GET", "a")).isEqualTo("$1\r\n1\r\n");
    assertThat(tester.text("DBSIZE")).isEqualTo(":3\r\n");
  }

  /** By then the source may serve the slot again. */
  @Test
  void aGrantThatComesLateIsNotUsed() {
    TestClient source = takeSlotOfA();
    source.send("SET", "a", "1");
    source.sendRaw(step("SNAPSHOT-EOF"));
    source.sendRaw(step("PAUSED"));
    tester.world().advanceMs(2000);
    source.sendRaw(step("FAILOVER-GRANTED"));
    assertThat(state()).isEqualTo("failed");
    assertThat(tester.text("GET", "a")).startsWith("-MOVED 15495");
  }

  @Test
  void whatHasComeGoesWithItsSource() {
    TestClient source = takeSlotOfA();
    source.send("SET", "a", "1");
    assertThat(tester.text("CLUSTER", "COUNTKEYSINSLOT", "15495")).isEqualTo(":1\r\n");
    source.hangUp();
    tester.world().advanceMs(10);
    assertThat(state()).isEqualTo("failed");
    assertThat(tester.text("CLUSTER", "COUNTKEYSINSLOT", "15495")).isEqualTo(":0\r\n");
  }

  /** A value of which a part is missing must not be served. */
  @Test
  void aCommandThatFailsEndsTheMove() {
    TestClient source = takeSlotOfA();
    source.send("SET", "a", "1");
    source.send("RPUSH", "a", "1");
    assertThat(source.takeText()).contains("-ERR The key 'a' in slot 15495 ");
    assertThat(state()).isEqualTo("failed");
    source.send("SET", "{a}2", "1");
    tester.world().advanceMs(3000);
    assertThat(source.isClosed()).isTrue();
    assertThat(tester.text("CLUSTER", "COUNTKEYSINSLOT", "15495")).isEqualTo(":0\r\n");
  }

  @Test
  void aRequestBeyondTheBudgetIsRefusedByItsKey() {
    TestClient source = takeSlotOfA();
    MemoryBudget budget = tester.node().sessions().budget();
    budget.charge(budget.availableBytes() - (1 << 20));
    source.sendRaw("*4\r\n$4\r\nHSET\r\n$1\r\na\r\n$400000000\r\n" + "x".repeat(100_000));
    assertThat(source.takeText()).contains("-ERR The key 'a' in slot 15495 ");
    assertThat(state()).isEqualTo("failed");
  }

  /** Whoever may speak for slots must not thereby be able to do everything. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "CONFIG SET maxclients 9",
        "ACL SETUSER x on",
        "SET b 1",
        "GET a",
        "EVAL return 1 a",
        "FLUSHALL",
        "MSET a 1 b 1",
        "NOSUCH a"
      })
  void aSourceMayOnlyWriteToItsSlots(String words) {
    takeSlotOfA().send(words.split(" "));
    assertThat(client.isClosed()).isTrue();
    assertThat(state()).isEqualTo("failed");
    assertThat(tester.text("DBSIZE")).isEqualTo(":0\r\n");
    assertThat(tester.text("ACL", "LIST")).doesNotContain("user x");
  }

  @Test
  void onlyTheSourceMaySayHowFarItIs() {
    assertThat(tester.text("CLUSTER", "SYNCSLOTS", "paused"))
        .isEqualTo(
            "-ERR CLUSTER SYNCSLOTS PAUSED should only be used by slot migration clients\r\n");
    assertThat(tester.text("CLUSTER", "SYNCSLOTS", "x")).isEqualTo("-ERR syntax error\r\n");
    assertThat(
            tester.text(
                "CLUSTER",
                "SYNCSLOTS",
                "ESTABLISH",
                "SOURCE",
                OTHER,
                "NAME",
                NAME,
                "SLOTSRANGE",
                "1",
                "1"))
        .isEqualTo("-ERR Target node does not agree about current slot ownership\r\n");
  }
}
