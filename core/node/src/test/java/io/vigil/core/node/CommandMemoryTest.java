package io.vigil.core.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.vigil.core.base.Arguments;
import io.vigil.core.base.MemoryBudget;
import io.vigil.core.keyspace.Keyspace;
import io.vigil.core.resp.Reply;
import io.vigil.core.spec.Command;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Commands whose need for memory does not show in their arguments. */
class CommandMemoryTest {
  private static final String VALUE = "{0123456789}*20";
  private static final String STRINGS = "SETRANGE a 200000 x; SETRANGE b 50000 x";
  private static final String LIST = "RPUSH a {%" + VALUE + " }*500";
  private static final String SETS = "SADD a {%" + VALUE + " }*1200; SADD b {%" + VALUE + " }*200";
  private static final String ZSETS = "GEOADD a {0.% 1 %" + VALUE + " }*800; ZRANGESTORE b a 0 199";
  private static final String WEIGHTS = "RPUSH a {1 }*9; SETRANGE w1 50000 x";

  private final CommandTester tester = Shadow.original();
  private final Keyspace keyspace = tester.node().keyspace();

  /** A transaction is admitted by these estimates, so that it does not fail half way. */
  @ParameterizedTest
  @CsvSource({
    STRINGS
        + ", SETRANGE to 300000 x; SETRANGE a 400000 x; SETRANGE a 9 x; SETRANGE to 999999999 x",
    STRINGS + ", SETBIT to 2400000 1; SETBIT to x 1; COPY a to; COPY none to; BITOP OR to b a none",
    STRINGS + ", BITFIELD to SET u8 2400000 1; BITFIELD to INCRBY u16 #150000 1 SET u8 0 1",
    STRINGS + ", BITFIELD to GET u8 2400000; BITFIELD to SET u8; BITFIELD to SET u8 #300000 1",
    STRINGS + ", BITFIELD to SET u8 \"\" 1; BITFIELD to SET \"\" #1 1",
    SETS + ", SINTERSTORE to a b; SUNIONSTORE to b a; SDIFFSTORE to a none; SDIFFSTORE to none a",
    ZSETS + ", ZINTERSTORE to 2 a b; ZUNIONSTORE to 2 b a; ZDIFFSTORE to 2 b none"
  })
  void estimatedGrowthIsNearTheRealOne(String fill, String commands) {
    tester.runAll(fill);
    for (String[] words : Template.commands(commands)) {
      Arguments arguments = Arguments.of(words);
      Command command = tester.node().services().table().find(arguments, 0);
      long estimate =
          command.spec().growth().bytes(command, arguments, keyspace.database(0), 512 << 20);
      long before = keyspace.usedBytes();
      tester.run(words);
      long growth = keyspace.usedBytes() - before;
      assertThat(estimate).as(String.join(" ", words)).isBetween(growth * 2 / 3, growth * 3 / 2);
      tester.run("DEL", "to");
      keyspace.verify();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "MSET a " + VALUE + " b " + VALUE + ", LCS a b",
    LIST
        + ", SORT a ALPHA LIMIT 0 1; SORT a BY nosort STORE to; LMOVEM a to LEFT LEFT COUNT 30"
        + " BULK",
    WEIGHTS + ", SORT a BY w* ALPHA; SORT a GET w* STORE to",
    SETS + ", SPOP a 900; ZUNIONSTORE to 2 a b",
    ZSETS
        + ", ZINTERSTORE to 2 a b; ZDIFFSTORE to 2 a b; ZUNIONSTORE to 2 a b; ZRANGESTORE to a 0"
        + " -1",
    ZSETS + ", GEOSEARCH a FROMLONLAT 0 0 BYRADIUS 900 km COUNT 1"
  })
  void aCommandWaitsForWorkingMemoryAndThenRunsOnce(String fill, String commands) {
    tester.runAll(fill);
    MemoryBudget budget = tester.node().sessions().budget();
    for (String[] words : Template.commands(commands)) {
      long taken = budget.availableBytes() - 1000;
      budget.charge(taken);
      assertThat(replyWithoutChanges(words)).as(words[0]).isEmpty();
      budget.charge(-taken);
      tester.world().advanceMs(1000);
      assertThat(tester.client().next()).as(words[0]).isNotInstanceOf(Reply.Failure.class);
      assertThat(tester.client().takeText()).isEmpty();
    }
  }

  @Test
  void withoutDataMemoryACommandIsRefusedAndChangesNothing() {
    tester.runAll("SETRANGE a 5000000 x; RPUSH list 1; SET w1 x; COPY a w1 REPLACE");
    keyspace.memory().setLimitBytes(keyspace.memory().committedBytes() + 4096);
    Template.commands(
            "SETRANGE to 9000000 x; SETBIT to 72000000 1; BITFIELD to SET u8 #9000000 1;"
                + "BITOP NOT to a; COPY a to; MOVE a 1; SORT list GET w* STORE to")
        .forEach(
            words ->
                assertThat(replyWithoutChanges(words))
                    .as(words[0])
                    .startsWith("-OOM ")
                    .hasLineCount(1));
  }

  private String replyWithoutChanges(String[] words) {
    keyspace.verify();
    long used = keyspace.usedBytes();
    long changes = tester.node().persistence().state().changes;
    tester.client().send(words);
    tester.world().advanceMs(1000);

    keyspace.verify();
    assertThat(keyspace.usedBytes()).isEqualTo(used);
    assertThat(tester.node().persistence().state().changes).isEqualTo(changes);
    return tester.client().takeText();
  }

  @ParameterizedTest
  @CsvSource({
    "SADD k {e% }*600, SRANDMEMBER",
    "HSET k {e% 1 }*600, HRANDFIELD",
    "ZADD k {1 e% }*600, ZRANDMEMBER"
  })
  void randomElementsAreDistinctWithOrWithoutRoomForCopies(String fill, String command) {
    tester.runAll(fill);
    MemoryBudget budget = tester.node().sessions().budget();
    for (long left : new long[] {10_000_000, 10_000}) {
      budget.charge(budget.availableBytes() - left);
      assertThat(tester.run(command, "k", "150").elements()).hasSize(150).doesNotHaveDuplicates();
      assertThat(tester.client().takeText()).isEmpty();
    }
  }

  @Test
  void aScanReturnsAboutItsCountUnlessMemoryIsShort() {
    tester.runAll("MSET {% v }*3500");
    assertThat(scanned(2000)).isBetween(2000, 2200);
    assertThat(scanned(9000)).isEqualTo(3500);
    MemoryBudget budget = tester.node().sessions().budget();
    budget.charge(budget.availableBytes() - 100_000);
    assertThat(scanned(9000)).isBetween(1, 1200);
  }

  private int scanned(int count) {
    return tester.run("SCAN", "0", "COUNT", "" + count).elements().getLast().elements().size();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aSlicedReadReturnsItsMemoryEvenIfItsClientLeaves(boolean leaves) {
    tester.runAll("FT.CREATE i SCHEMA n NUMERIC; {HSET % n %;}*2000");
    MemoryBudget budget = tester.node().sessions().budget();
    tester.world().advanceMs(3000);
    long before = budget.availableBytes();
    TestClient reader = tester.connect();
    reader.arrives(
        TestClient.encode(
            "FT.AGGREGATE i * LOAD 1 @n GROUPBY 1 @n GROUPBY 0 REDUCE COUNT 0".split(" ")));
    assertThat(reader.output().isEmpty()).isTrue();
    if (!leaves) {
      tester.world().runTurns();
      assertThat(reader.takeText()).contains("2000");
    }
    reader.hangUp();
    tester.world().advanceMs(3000);
    assertThat(budget.availableBytes()).isEqualTo(before);
  }
}
